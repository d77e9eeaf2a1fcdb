using Slipway.Core.Draining.Effects;
using Slipway.Core.Etcd.Effects;
using Slipway.Core.Failures;
using Slipway.Core.Observing;
using Slipway.Core.Ports;
using Slipway.Core.Reporting;
using Slipway.Core.Running;
using Slipway.Core.Spec;

namespace Slipway.Core.Reboots.Effects;

/// <summary>
/// Empties a node and takes it down. Whether etcd can do without it is asked first, so that nobody's pods move for a refusal. A node that
/// stays up after all takes pods again.
/// </summary>
internal sealed class DrainedReboot(QuorumGuard quorum, NodeDrain drain, ITalosFleet fleet, RunLog log)
{
    public static DrainedReboot For(RunContext run) => new(QuorumGuard.For(run), NodeDrain.For(run), run.Ports.Fleet, run.Log);

    /// <param name="before">The node before its drain.</param>
    /// <param name="reboot">Returns when the node is on its way down.</param>
    public async Task RunAsync(NodeSpec node, NodeObservation before, Func<Task> reboot, CancellationToken cancellationToken)
    {
        await AwaitQuorumAsync(node, before, cancellationToken);
        await drain.DrainAsync(node, cancellationToken);
        try
        {
            // Draining takes minutes, in which another member may have gone away.
            await AwaitQuorumAsync(node, before, cancellationToken);
            await reboot();
        }
        catch (SlipwayException) when (!cancellationToken.IsCancellationRequested)
        {
            await GiveBackAsync(node, before, cancellationToken);
            throw;
        }
    }

    public Task AwaitQuorumAsync(NodeSpec node, NodeObservation before, CancellationToken cancellationToken) =>
        before.EtcdMemberId is null ? Task.CompletedTask : quorum.AwaitAsync(node, cancellationToken);

    private async Task GiveBackAsync(NodeSpec node, NodeObservation before, CancellationToken cancellationToken)
    {
        try
        {
            var seen = await fleet.Node(node).ObserveAsync(ObservationDepth.Full, cancellationToken);
            if (seen is { Mode: NodeMode.Configured, Stage: NodeStage.Running or NodeStage.Booting } && seen.BootId == before.BootId)
            {
                await drain.UncordonAsync(node, cancellationToken);
                return;
            }
        }
        catch (SlipwayException)
        {
            // The failure before this one says more.
        }

        log.Notice($"{node.Name}: stays cordoned; 'slipway up' uncordons it once it is back", warning: true);
    }
}
