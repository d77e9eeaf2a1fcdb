using System.Text.Json.Nodes;
using Slipway.Core.Failures;
using Slipway.Core.Spec;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Subsystems.Network.Policies;

/// <summary>Agents read the audit mode only when they start, and the chart restarts them only with rollOutCiliumPods.</summary>
public sealed class ModeRestartTests : RunTestBase
{
    [Theory]
    [InlineData(true, false, null, 1)]
    [InlineData(false, true, null, 1)]
    [InlineData(true, false, false, 1)]
    [InlineData(true, false, true, 0)]
    [InlineData(true, true, null, 0)]
    public async Task A_new_mode_restarts_the_agents_unless_the_chart_does(bool before, bool after, bool? rollsOut, int restarts)
    {
        var spec = Fake.Desired.Spec;
        Fake.Desired = Fake.Desired with { Spec = spec with { Cilium = spec.Cilium with { Defaults = CiliumDefaults.Chart } } };
        await UpAsync(before, rollsOut);

        await UpAsync(after, rollsOut);

        Assert.Empty((await UpAsync()).Done);
        Assert.Equal(restarts, Fake.AgentRestarts);
    }

    [Theory]
    [InlineData("deployed")]
    [InlineData("failed")]
    public async Task The_agents_restart_although_the_run_ends_once_helm_has_written_the_new_mode(string status)
    {
        await UpAsync(audit: true, rollsOut: null);
        Fake.AfterUpgrade = () =>
        {
            Fake.Release = Fake.Release! with { Status = status };
            throw new SlipwayException(FailureReason.Helm, "helm was killed");
        };
        await Assert.ThrowsAsync<SlipwayException>(() => UpAsync(audit: false, rollsOut: null));
        Fake.AfterUpgrade = null;

        await UpAsync();

        Assert.Equal(1, Fake.AgentRestarts);
    }

    [Fact]
    public async Task The_agents_restart_when_a_run_undoes_a_mode_that_was_set_with_helm()
    {
        await UpAsync(audit: true, rollsOut: null);
        await UpAsync(audit: false, rollsOut: null);
        Fake.Release!.Values["policyAuditMode"] = true;

        await UpAsync();

        Assert.Equal(2, Fake.AgentRestarts);
    }

    [Theory]
    [InlineData("{}")]
    [InlineData("""{"team": "network"}""")]
    public async Task A_later_change_keeps_the_pod_annotations_and_restarts_no_agent(string annotations)
    {
        foreach (var (audit, mtu) in new[] { (true, 1500), (false, 1500), (false, 9000) })
        {
            var values = new JsonObject
            {
                ["policyAuditMode"] = audit,
                ["MTU"] = mtu,
                ["podAnnotations"] = JsonNode.Parse(annotations),
            };
            Fake.Desired = Fake.Desired with { CiliumValues = values };
            await UpAsync();
        }

        Assert.Equal(1, Fake.AgentRestarts);
        Assert.Equal($"{JsonNode.Parse(annotations)!["team"]}", $"{Fake.Release!.Values["podAnnotations"]!["team"]}");
        Assert.Empty((await UpAsync()).Done);
    }

    private async Task UpAsync(bool audit, bool? rollsOut)
    {
        var values = new JsonObject { ["policyAuditMode"] = audit };
        if (rollsOut is not null)
        {
            values["rollOutCiliumPods"] = rollsOut.Value;
        }

        Fake.Desired = Fake.Desired with { CiliumValues = values };
        await UpAsync();
    }
}
