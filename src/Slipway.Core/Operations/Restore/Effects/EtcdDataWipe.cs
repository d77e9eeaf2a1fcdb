using Slipway.Core.Observing;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Ports;
using Slipway.Core.Reporting;
using Slipway.Core.Running;
using Slipway.Core.Spec;

namespace Slipway.Core.Etcd.Effects;

/// <summary>Deletes etcd's data on one control plane, and waits until it has rebooted.</summary>
internal sealed class EtcdDataWipe(ITalosFleet fleet, DownRequest request, NodeWaiter waiter, RunLog log, RunOptions options)
{
    public static EtcdDataWipe For(RunContext run) => new(run.Ports.Fleet, DownRequest.For(run), NodeWaiter.For(run), run.Log, run.Options);

    public async Task RunAsync(NodeSpec node, NodeObservation before, CancellationToken cancellationToken)
    {
        log.Report(node, "deleting etcd's data");
        await request.SendAsync(node, before, () => fleet.Node(node).WipeDataAsync(CancellationToken.None), cancellationToken);
        await waiter.WaitAsync(
            node,
            "the node is back without etcd's data",
            options.InstallTimeout,
            seen => seen is { Mode: NodeMode.Configured, Stage: NodeStage.Booting or NodeStage.Running } && seen.BootId != before.BootId,
            cancellationToken
        );
    }
}
