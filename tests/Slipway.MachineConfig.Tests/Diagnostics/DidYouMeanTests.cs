using Slipway.MachineConfig.Diagnostics;

namespace Slipway.MachineConfig.Tests.Diagnostics;

public sealed class DidYouMeanTests
{
    [Theory]
    [InlineData("tpye", "type")]
    [InlineData("TYPE", "type")]
    [InlineData("tme", "time")]
    [InlineData("policyenforcment-mode", "policyEnforcementMode")]
    [InlineData("x", null)]
    [InlineData("", null)]
    [InlineData("nodes", null)]
    public void The_word_with_the_fewest_edits_is_meant_when_they_are_few(string written, string? meant) =>
        Assert.Equal(meant, DidYouMean.Suggest(written, ["time", "type", "policyEnforcementMode", "mtu"]));

    [Theory]
    [InlineData("epc", "epyc")]
    [InlineData("vesion", "version")]
    [InlineData("--vesion", "--version")]
    public void Of_two_that_are_as_near_the_one_that_begins_alike_is_meant(string written, string meant) =>
        Assert.Equal(meant, DidYouMean.Suggest(written, ["--version", "rpc", "epyc", "version"]));

    [Fact]
    public void A_text_without_end_costs_no_time() =>
        Assert.Null(DidYouMean.Suggest(new string('a', 10_000_000), ["time", new string('a', 10_000_000)]));
}
