using Slipway.Core.Cilium;
using Slipway.Core.Spec;
using Slipway.Core.Verdicts;
using Slipway.MachineConfig.Versions;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Operations.Daemon;

/// <summary>Another tool has upgraded a part of the cluster beyond the spec.</summary>
public sealed class AheadTests : DaemonTestBase
{
    [Theory]
    [InlineData("w1", "talos.version")]
    [InlineData(CiliumPlanner.Target, "cilium.version")]
    public async Task It_is_called_ahead_and_the_daemon_leaves_it_to_a_person(string target, string setting)
    {
        await StartAsync(DaemonPolicy.Manage);
        var (talos, cilium) = (Spec.Spec.Talos, Spec.Spec.Cilium.Version);
        if (target == "w1")
        {
            Fake.Nodes["w1"].Talos = ReleaseVersion.Parse($"v{talos.Line}.{talos.Patch + 1}");
            Fake.Nodes["w1"].Boot ??= new();
        }
        else
        {
            Fake.Release = Fake.Release! with { Chart = $"cilium-{cilium.Line}.{cilium.Patch + 1}" };
        }

        var status = await JudgeAsync();

        Assert.StartsWith("downgrade ", status.Pending.Actions.Single().Summary, StringComparison.Ordinal);
        var finding = Assert.Single(status.Findings);
        Assert.Equal((FindingKind.Ahead, target), (finding.Kind, finding.Subject));
        Assert.StartsWith($"set {setting} to", finding.Fix, StringComparison.Ordinal);
        Assert.False(await SettleAsync());
        Assert.Contains("it would downgrade", Assert.Single(Daemon.State.Held).Reason, StringComparison.Ordinal);
    }
}
