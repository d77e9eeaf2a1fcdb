using Slipway.Core.Spec;

namespace Slipway.Core.Tests.Spec;

public sealed class SpecTextTests
{
    [Theory]
    [InlineData("a: 1\nxdp:\n  mode: observe # for now\nb: 2\n", "a: 1\nxdp:\n  mode: enforce # for now\nb: 2\n")]
    [InlineData("xdp: {mode: 'observe'}\n", "xdp: {mode: enforce}\n")]
    [InlineData("xdp:\n  other: 1\n", "xdp:\n  mode: enforce\n  other: 1\n")]
    [InlineData("xdp: {other: 1}\n", "xdp: {mode: enforce, other: 1}\n")]
    [InlineData("# mine\na: 1\n", "# mine\na: 1\nxdp:\n  mode: enforce\n")]
    public void Only_the_mode_is_another_one(string before, string after) =>
        Assert.Equal(after, SpecText.WithXdpMode("cluster.yaml", before, FilterMode.Enforce));

    [Theory]
    [InlineData("xdp: [")]
    [InlineData("xdp: text")]
    [InlineData("{a: 1}")]
    [InlineData("")]
    public void Where_there_is_no_place_nothing_is_guessed(string text) =>
        Assert.Null(SpecText.WithXdpMode("cluster.yaml", text, FilterMode.Enforce));

    [Theory]
    [InlineData("policies:\n  # why\n  audit: true # for now\n", "policies:\n  # why\n  audit: false # for now\n")]
    [InlineData("policies: {audit: true, a: 1}\n", "policies: {audit: false, a: 1}\n")]
    [InlineData("policies: {} # none\n", "policies: {audit: false} # none\n")]
    [InlineData("policies:\r\n    a: 1\r\n", "policies:\r\n    audit: false\r\n    a: 1\r\n")]
    [InlineData("a: 1 # mine", "a: 1 # mine\npolicies:\n  audit: false\n")]
    [InlineData("a: &shared true\npolicies: {audit: *shared}\n", null)]
    public void Enforcing_policies_changes_only_the_audit_key(string before, string? after) =>
        Assert.Equal(after, SpecText.WithPolicyFlag("cluster.yaml", before, "audit", false));

    [Fact]
    public void Off_is_text_and_no_boolean() =>
        Assert.Equal("xdp: {mode: \"off\"}", SpecText.WithXdpMode("cluster.yaml", "xdp: {mode: observe}", FilterMode.Off));
}
