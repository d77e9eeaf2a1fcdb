namespace Slipway.Core.Rollouts;

/// <summary>
/// Waits until a node has finished booting. Talos reports a node as ready while an extension's service is still waiting, and then reboots
/// it after 70 minutes (Talos: controllers/runtime/machine_status.go; v1alpha1_sequencer_tasks.go, StartAllServices).
/// </summary>
internal sealed class BootCompletionWaiter(NodeWaiter waiter, DesiredState desired, IFacts latest, RunOptions options)
{
    public static BootCompletionWaiter For(RunContext run) => new(NodeWaiter.For(run), run.Wanted, run.Facts, run.Options);

    /// <summary>
    /// Waits until the nodes that an earlier run rebooted have finished booting, before the same change reaches the <paramref name="next"/>
    /// nodes.
    /// </summary>
    public async Task AwaitEarlierAsync(IReadOnlyList<NodeSpec> next, CancellationToken cancellationToken)
    {
        foreach (var node in next.Count == 0 ? [] : desired.NodesInScope.Except(next))
        {
            if (latest.Cluster.NodeFor(node) is { IsCordoned: true, IsCordonedByUs: true, Ready: true })
            {
                await AwaitAsync(node, cancellationToken);
            }
        }
    }

    public async Task AwaitAsync(NodeSpec node, CancellationToken cancellationToken)
    {
        if (latest.Nodes.GetValueOrDefault(node.Name)?.Stage != NodeStage.Booting)
        {
            return;
        }

        try
        {
            await waiter.WaitAsync(
                node,
                "the boot ends",
                options.UpgradeTimeout,
                seen => seen.Stage == NodeStage.Running,
                cancellationToken
            );
        }
        catch (SlipwayException error) when (error.Reason == FailureReason.TimedOut)
        {
            throw new SlipwayException(error.Reason, error.Message, error)
            {
                Node = node.Name,
                Expected = "all services of the node are up",
                Found = error.Found,
                Hint =
                    $"Talos reboots the node 70 minutes after its start. 'talosctl -n {node.Address} services' shows what a service waits "
                    + "for. Add its ExtensionServiceConfig or its kernel module as a patch, or drop its extension; then run "
                    + $"'slipway up --node {node.Name}'",
            };
        }
    }
}
