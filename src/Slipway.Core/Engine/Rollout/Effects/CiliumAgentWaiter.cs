using Slipway.Core.Etcd;
using Slipway.Core.Reporting;

namespace Slipway.Core.Rollouts;

/// <summary>
/// Waits for a node's Cilium agent after a reboot. The Node is Ready immediately because the CNI config file still exists, and the agent's
/// pod keeps its status from before the reboot until the kubelet updates it.
/// </summary>
internal sealed class CiliumAgentWaiter(ICluster kubernetes, DesiredState desired, IFacts latest, RunLog log, RunClock clock)
{
    public static CiliumAgentWaiter For(RunContext run) => new(run.Kubernetes, run.Wanted, run.Facts, run.Log, run.Clock);

    /// <summary>The agents of all nodes; none while Cilium is not installed.</summary>
    public Task<IReadOnlyList<ClusterPod>> ListAsync(CancellationToken cancellationToken) =>
        CiliumPods.ListAsync(kubernetes, cancellationToken);

    /// <summary>The agent of a node among <paramref name="agents"/>.</summary>
    public ClusterPod? Select(NodeSpec node, IEnumerable<ClusterPod> agents) =>
        CiliumPods.ByNode(agents).GetValueOrDefault(latest.Cluster.NodeFor(node)?.Name ?? node.Name);

    /// <summary>Returns the agent of a node that is about to go down.</summary>
    /// <returns>
    /// Null if the node has no agent or the API is unreachable. That is not an error, because the reboot may be what repairs the API.
    /// </returns>
    public async Task<ClusterPod?> FindAsync(NodeSpec node, CancellationToken cancellationToken)
    {
        try
        {
            return EtcdBootstrap.HasHappened(desired.Spec, latest.Snapshot()) == false
                ? null
                : Select(node, await ListAsync(cancellationToken));
        }
        catch (SlipwayException error)
        {
            log.Report(node, "could not look at its Cilium agent", error.Message);
            return null;
        }
    }

    /// <summary>Waits until the node has a ready agent that started after <paramref name="before"/> was observed.</summary>
    /// <param name="next">What to do once the agent is repaired.</param>
    /// <exception cref="SlipwayException">TimedOut: the agent did not become ready in time.</exception>
    public Task WaitAsync(NodeSpec node, ClusterPod before, string next, CancellationToken cancellationToken)
    {
        string? lastReported = null;
        return clock.RetryUntilAsync(
            clock.Options.CiliumTimeout,
            async token =>
            {
                var reason = await FindProblemAsync(node, before, token);
                if (reason is not null && reason != lastReported)
                {
                    lastReported = reason;
                    log.ReportWait(node, "waiting for its Cilium agent", clock.Options.CiliumTimeout, reason);
                }

                return reason;
            },
            reason => new SlipwayException(
                FailureReason.TimedOut,
                $"{node.Name} ({node.Address}): timed out after {DurationText.Format(clock.Options.CiliumTimeout)} waiting for its "
                    + "Cilium agent"
            )
            {
                Node = node.Name,
                Expected = "a ready Cilium agent",
                Found = reason,
                Hint =
                    $"'slipway doctor network' and 'kubectl -n {CiliumPods.Namespace} describe pods -l {CiliumPods.Labels}' "
                    + $"show why; {next}",
            },
            cancellationToken
        );
    }

    /// <returns>Why the agent is not ready; null when it is.</returns>
    public static string? Describe(ClusterPod? agent) =>
        agent is null ? CiliumPods.Missing
        : agent.Ready ? null
        : $"pod {agent.Name}: {agent.Problem ?? "not ready"}";

    private async Task<string?> FindProblemAsync(NodeSpec node, ClusterPod before, CancellationToken cancellationToken)
    {
        try
        {
            var agents = await ListAsync(cancellationToken);
            var fresh = Select(node, agents.Where(pod => pod.Started is null || pod.Started != before.Started));
            return fresh is null && Select(node, agents) is { } stale ? $"pod {stale.Name} has not started again yet" : Describe(fresh);
        }
        catch (SlipwayException error) when (error.Reason != FailureReason.PermissionDenied)
        {
            return error.Message;
        }
    }
}
