using Slipway.Core.Identity.Effects;
using Slipway.Core.Observing;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Running;
using Slipway.Core.Spec;

namespace Slipway.Core.Upgrades.Effects;

/// <summary>Waits until a node finishes its current task, such as an upgrade that an earlier run began.</summary>
internal sealed class SettledNode(NodeConnector connector, NodeWaiter waiter, RunOptions options)
{
    public static SettledNode For(RunContext run) => new(NodeConnector.For(run), NodeWaiter.For(run), run.Options);

    public Task<NodeObservation> WaitAsync(NodeSpec node, CancellationToken cancellationToken) =>
        waiter.WaitAsync(node, "the node finishes its current task", options.UpgradeTimeout, IsSettled, cancellationToken);

    /// <summary>Also asks again who the machine is: it may have been swapped since the plan.</summary>
    public async Task<NodeObservation> ReachAsync(NodeSpec node, CancellationToken cancellationToken)
    {
        await connector.ReachAsync(node, cancellationToken);
        return await WaitAsync(node, cancellationToken);
    }

    private static bool IsSettled(NodeObservation seen) =>
        seen.Mode == NodeMode.Maintenance || seen is { Mode: NodeMode.Configured, Stage: NodeStage.Booting or NodeStage.Running };
}
