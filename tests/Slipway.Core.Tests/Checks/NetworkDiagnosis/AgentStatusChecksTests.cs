using System.Text.Json.Nodes;
using Slipway.Core.Doctor;
using Slipway.Core.Evidence.Answers;
using Slipway.Core.Troubles;

namespace Slipway.Core.Tests.Checks.NetworkDiagnosis;

public sealed class AgentStatusChecksTests
{
    [Fact]
    public void A_healthy_agent_passes()
    {
        foreach (var state in (string[])["1-no-policies", "2-audit", "3-enforced"])
        {
            var status = CiliumAgentStatus.Read(RecordedFiles.Read("cilium", state, "status.json"))!;

            Assert.All(AgentStatusChecks.Judge("w1", status, [], "IPv4: 5/254 allocated from 10.244.1.0/24, "), line =>
                Assert.Equal(CheckOutcome.Pass, line.Outcome)
            );
        }
    }

    [Fact]
    public void A_node_that_is_away_is_named()
    {
        var line = AgentStatusChecks.Judge("cp1", HealthProbe.Read(RecordedFiles.Read("cilium", "cilium-health-status.json"))!);

        Assert.Equal(CheckOutcome.Fail, line.Outcome);
        Assert.StartsWith("w2: ", line.Got, StringComparison.Ordinal);
        Assert.DoesNotContain("w1: ", line.Got, StringComparison.Ordinal);
    }

    /// <summary>An agent says that Hubble is off, and leaves health checks out.</summary>
    [Theory]
    [InlineData("{}", "hubble: Disabled; health checks: not reported")]
    [InlineData("""{"hubble": {"enabled": false}}""", "health checks: not reported")]
    [InlineData("""{"hubble": {"enabled": false}, "healthChecking": false}""", null)]
    public void A_part_may_be_off_when_the_spec_switches_it_off(string values, string? problem)
    {
        var status = CiliumAgentStatus.Read(
            """{"cilium": {"state": "Ok"}, "kubernetes": {"state": "Ok"}, "hubble": {"state": "Disabled"}}"""
        )!;

        var line = AgentStatusChecks.Judge("w1", status, JsonNode.Parse(values)!.AsObject(), null).Single();

        Assert.Equal(problem, line.Outcome == CheckOutcome.Fail ? line.Got : null);
    }

    [Theory]
    [InlineData("IPv4: 253/254 allocated from 10.244.1.0/24, ", CheckOutcome.Fail)]
    [InlineData("IPv4: 200/254 allocated from 10.244.1.0/24, ", CheckOutcome.Pass)]
    [InlineData("IPv4: 1/0 allocated", null)]
    [InlineData("another form", null)]
    [InlineData(null, null)]
    public void A_node_without_addresses_is_told_before_pods_fail(string? used, CheckOutcome? outcome)
    {
        var status = new CiliumAgentStatus { Components = [new ComponentState("cilium", "Failure", "no route")] };
        var lines = AgentStatusChecks.Judge("w1", status, [], used).ToList();

        Assert.Equal((CheckOutcome.Fail, "cilium: Failure no route"), (lines[0].Outcome, lines[0].Got));
        Assert.Equal(outcome, lines.Skip(1).SingleOrDefault()?.Outcome);
    }
}
