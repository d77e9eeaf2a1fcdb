using Slipway.Core.Reporting;

namespace Slipway.Core.Cilium.Effects;

/// <summary>
/// Finishes a Cilium rollout that has stalled because nodes are down, by deleting the outdated pods on the other nodes one at a time. The
/// release is not modified, so an interrupted run leaves nothing to undo.
/// </summary>
internal sealed class RolloutFinisher(
    ICluster kubernetes,
    CiliumStatus status,
    DesiredState desired,
    EffectRecorder effects,
    RunLog log,
    RunClock clock
)
{
    /// <summary>
    /// The nodes whose agent was restarted. If such a node goes down, the rollout does not skip it, because the new values may be the
    /// cause.
    /// </summary>
    private readonly HashSet<string> _restarted = [];

    private ClusterPod? _next;

    public static RolloutFinisher For(RunContext run) =>
        new(run.Kubernetes, CiliumStatus.For(run), run.Wanted, run.Effects, run.Log, run.Clock);

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        // Do not return early if the run excludes nodes. They may already be down, and Kubernetes needs almost a minute to detect that.
        if (desired.LeftOut.Count == 0 && !status.HasDead)
        {
            return;
        }

        using var waits = effects.UntilStopped(cancellationToken);
        var poller = new ConditionPoller(log, clock.Time, clock.Options);
        Condition[] ready = [new("Cilium is ready on the nodes that are up", null, FindNextAsync)];
        while (true)
        {
            await poller.WaitAsync(PhaseIds.Cilium, ready, status.Verify().Timeout, waits.Token);
            if (_next is not { } pod)
            {
                return;
            }

            await effects.ThrowIfStoppedAsync();
            log.Notice($"replacing the pod {pod.Name} on {pod.Node}");
            await effects.StepAsync(pod.Node, $"delete the pod {pod.Name}", () =>
                kubernetes.DeleteAsync(new ManifestId("v1", "Pod", pod.Namespace, pod.Name), cancellationToken)
            );
            if (pod.DaemonSet is not null)
            {
                _restarted.Add(pod.Node);
            }
        }
    }

    /// <summary>Selects the next pod to delete. The condition is met if there is such a pod or if the rollout is complete.</summary>
    private async Task<Verdict> FindNextAsync(CancellationToken cancellationToken)
    {
        var dead = (await status.FindDeadAsync(cancellationToken)).Except(_restarted).ToList();
        var workloads = await kubernetes.WorkloadsAsync(CiliumPlanner.ReleaseNamespace, cancellationToken);
        var pods = await kubernetes.FindPodsAsync(CiliumPlanner.ReleaseNamespace, "", cancellationToken);
        var open = workloads
            .Where(AgentRollout.IsOfCilium)
            .Select(set => new AgentRollout(set, pods, dead))
            .Where(set => !set.IsDone)
            .ToList();

        // First delete a cilium-operator pod on a node that is down, because it tolerates that node's taints and is never evicted. The
        // deleted pod stays in Terminating, which keeps its replacement off that node.
        _next = pods.Where(pod => pod.Name.StartsWith("cilium-operator-", StringComparison.Ordinal) && dead.Contains(pod.Node))
            .GroupBy(pod => pod.Node)
            .FirstOrDefault(onNode => !onNode.Any(pod => pod.IsTerminating))
            ?.First();
        _next ??= open.Find(set => set is { IsReady: true, IsStalled: true })?.Outdated[0];
        if (_next is not null)
        {
            return Verdict.Met;
        }

        var whole = await status.CheckReadyAsync(cancellationToken);
        return open.Count == 0 || whole.State != ConditionState.Met
            ? whole
            : Verdict.Waiting($"{open.Sum(set => set.Outdated.Count)} pods are outdated, and a new one is not ready");
    }
}
