using Slipway.Core.Etcd.Effects;
using Slipway.Core.Observing;
using Slipway.MachineConfig;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Operations.Up;

/// <summary>A first run ended while the control plane was installing, and the operator changed a setting before the second one.</summary>
public sealed class InterruptedDayZeroTests : IDisposable
{
    private readonly FakeCluster _world = new(controlPlanes: 1, workers: 1);

    public void Dispose() => _world.Dispose();

    [Fact]
    public async Task A_changed_config_waits_for_no_readiness_that_only_the_bootstrap_brings()
    {
        var node = _world.Nodes["cp1"];
        node.Config = new Sensitive(_world.Desired.Configs["cp1"].Reveal() + "---\napiVersion: v1alpha1\nkind: KubePrismConfig\nport: 1\n");
        node.InstallsUntil = _world.Time.GetUtcNow() + TimeSpan.FromSeconds(40);
        new BootstrapFile(_world.Folder).Write(new BootstrapRecord(Node: null, Confirmed: false));

        await _world.UpAsync(TestContext.Current.CancellationToken);

        Assert.Equal((1, 1), (node.Applies, node.Bootstraps));
    }
}
