using System.Text.Json.Nodes;
using Slipway.Core.Spec;
using Slipway.Tests.Running;

namespace Slipway.Tests.Policies;

/// <summary>Agents read the audit mode only when they start, and the chart restarts them only with rollOutCiliumPods.</summary>
public sealed class ModeRestartTests : RunTests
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
