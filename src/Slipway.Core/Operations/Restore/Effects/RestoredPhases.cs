using Slipway.Core.Cilium;
using Slipway.Core.ControlPlane.Effects;
using Slipway.Core.KubernetesUpgrades;
using Slipway.Core.Reporting;
using Slipway.Core.Rollouts;

namespace Slipway.Core.Etcd.Effects;

/// <summary>
/// Waits until every kubelet has renewed its lease. Until then, a Node's status comes from the snapshot and may be wrong.
/// </summary>
internal sealed class HeartbeatsPhase(KubernetesFacts api, ICluster kubernetes, DesiredState desired, IFacts latest, RunOptions options)
    : Phase
{
    private Dictionary<string, string?> _restored = [];

    public static HeartbeatsPhase For(RunContext run) => new(KubernetesFacts.For(run), run.Kubernetes, run.Wanted, run.Facts, run.Options);

    /// <summary>Reads the restored leases. A renewal is detected as a changed value, so no clocks need to be compared.</summary>
    public override Task ObserveAsync(CancellationToken cancellationToken) =>
        api.AwaitAsync(async token => _restored = await kubernetes.ReadHeartbeatsAsync(token), cancellationToken);

    public override Verification Verify() =>
        new([new Condition($"all {desired.ActiveNodes.Count} kubelets have sent a new heartbeat", null, CheckAsync)], options.ReadyTimeout);

    private async Task<Verdict> CheckAsync(CancellationToken cancellationToken)
    {
        await api.ObserveAsync(cancellationToken);
        var renewals = await kubernetes.ReadHeartbeatsAsync(cancellationToken);
        List<string> silent = [.. desired.ActiveNodes.Where(node => !HasRenewed(node)).Select(node => node.Name)];
        return silent.Count == 0
            ? Verdict.Met
            : Verdict.Waiting($"none since the restore from {ShortList.Names(silent, 5)}", silent[0]) with
            {
                Step = RestorePlanner.Resume.After($"check 'slipway logs kubelet {silent[0]}'"),
            };

        bool HasRenewed(NodeSpec node) =>
            latest.Cluster.NodeFor(node) is { Name: var name }
            && renewals.GetValueOrDefault(name) is { } renewed
            && renewed != _restored.GetValueOrDefault(name);
    }
}

/// <summary>
/// Restarts Cilium, whose watches do not notice that etcd's data was rolled back. The pods are deleted directly, because a rolling restart
/// of the DaemonSet would wait forever for a dead node's agent.
/// </summary>
internal sealed class CiliumRestartPhase(
    CiliumAgentWaiter agents,
    KubernetesFacts api,
    ICluster kubernetes,
    DesiredState desired,
    IFacts latest,
    EffectRecorder effects,
    RunLog log,
    RunClock clock
) : Phase
{
    public static CiliumRestartPhase For(RunContext run) =>
        new(CiliumAgentWaiter.For(run), KubernetesFacts.For(run), run.Kubernetes, run.Wanted, run.Facts, run.Effects, run.Log, run.Clock);

    public override Task ApplyAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken) =>
        effects.EffectAsync(actions.Single(), () => RestartAsync(cancellationToken));

    private async Task RestartAsync(CancellationToken cancellationToken)
    {
        // Restart the operator first, because a starting agent may need it.
        await RestartOperatorsAsync(cancellationToken);
        foreach (var node in desired.ActiveNodes)
        {
            ClusterPod? agent = null;
            await api.AwaitAsync(async token => agent = agents.Select(node, await agents.ListAsync(token)), cancellationToken);
            if (agent is { } old)
            {
                log.Report(node, "restarting its Cilium agent");
                await api.AwaitAsync(token => DeleteAsync(old, token), cancellationToken);
                await agents.WaitAsync(node, old, RestorePlanner.Resume.ToString(), cancellationToken);
            }
        }
    }

    private async Task RestartOperatorsAsync(CancellationToken cancellationToken)
    {
        HashSet<string> old = [];
        await api.AwaitAsync(async token => old = [.. (await FindOperatorsAsync(token)).Select(pod => pod.Name)], cancellationToken);
        if (old.Count == 0)
        {
            return;
        }

        await clock.WaitUntilAsync(
            "a new Cilium operator is ready",
            clock.Options.CiliumTimeout,
            async token =>
            {
                string? reason = null;
                await api.AwaitAsync(async inner => reason = await ReplaceOperatorsAsync(old, inner), token);
                return reason;
            },
            reason => new SlipwayException(FailureReason.TimedOut, "no Cilium operator runs on a reachable node")
            {
                Found = reason,
                Step = RestorePlanner.Resume.After("remove dead nodes with 'slipway node remove NAME --dead'"),
            },
            cancellationToken
        );
    }

    /// <summary>
    /// Deletes the old operator pods, and new pods that were scheduled on a dead node. Such a node is Ready in the snapshot, and the
    /// operator tolerates its taints, so Kubernetes would not move the pod.
    /// </summary>
    /// <returns>Null once a new operator is ready on a live node; otherwise the reason to keep waiting.</returns>
    private async Task<string?> ReplaceOperatorsAsync(HashSet<string> old, CancellationToken cancellationToken)
    {
        var living = desired.ActiveNodes.Select(node => latest.Cluster.NodeFor(node)?.Name).ToHashSet();
        var placed = (await FindOperatorsAsync(cancellationToken)).Where(pod => pod.Node.Length > 0).ToList();
        var fresh = placed.FindAll(pod => living.Contains(pod.Node) && !old.Contains(pod.Name));
        foreach (var pod in placed.Except(fresh))
        {
            await DeleteAsync(pod, cancellationToken);
        }

        return fresh switch
        {
            _ when fresh.Exists(pod => pod.Ready) => null,
            [var first, ..] => $"{first.Name} on {first.Node}: {first.Problem ?? "not ready"}",
            _ => "none is scheduled on a living node",
        };
    }

    private Task<IReadOnlyList<ClusterPod>> FindOperatorsAsync(CancellationToken cancellationToken) =>
        kubernetes.FindPodsAsync(CiliumPlanner.ReleaseNamespace, "name=cilium-operator", cancellationToken);

    private Task<bool> DeleteAsync(ClusterPod pod, CancellationToken cancellationToken) =>
        kubernetes.DeleteAsync(new ManifestId("v1", "Pod", pod.Namespace, pod.Name), cancellationToken);
}

/// <summary>Waits until the nodes are Ready in Kubernetes and Talos reports that the control planes have finished booting.</summary>
internal sealed class RestoredNodesPhase(
    NodesPhase nodes,
    NodeFacts facts,
    ControlPlanePods pods,
    DesiredState desired,
    IFacts latest,
    RunLog log,
    RunOptions options
) : Phase
{
    private readonly HashSet<string> _failingNodes = [];

    public static RestoredNodesPhase For(RunContext run) =>
        new(NodesPhase.For(run), NodeFacts.For(run), ControlPlanePods.For(run), run.Wanted, run.Facts, run.Log, run.Options);

    public override Verification Verify() =>
        nodes.Verify() with
        {
            Then = new([new Condition("all control planes have booted and are ready", null, CheckBootedAsync)], options.ReadyTimeout),
        };

    private async Task<Verdict> CheckBootedAsync(CancellationToken cancellationToken)
    {
        await facts.ObserveAsync(desired.ActiveControlPlanes, ObservationDepth.Full, cancellationToken);
        await SkipFailingComponentsAsync(cancellationToken);
        var booting = desired
            .ActiveControlPlanes.Where(node => !_failingNodes.Contains(node.Name))
            .Select(node => latest.Nodes[node.Name])
            .Where(seen => seen is not { Mode: NodeMode.Configured, Stage: NodeStage.Running, Ready: true })
            .ToList();
        return booting.Count == 0
            ? Verdict.Met
            : Verdict.Waiting(
                string.Join("; ", booting.Select(seen => $"{seen.Name} is {NodeDescription.Describe(seen)}")),
                booting[0].Name
            ) with
            {
                Step = RestorePlanner.Resume.After("run 'slipway doctor'"),
            };
    }

    /// <summary>
    /// Stops waiting for control planes on which a component keeps exiting. The fix needs a config change, which a restore does not apply.
    /// </summary>
    private async Task SkipFailingComponentsAsync(CancellationToken cancellationToken)
    {
        var observed = latest.Snapshot();
        var unready = desired.ActiveControlPlanes.Where(node => FailedKubernetesUpgrade.FindUnreadyPods(node, observed) is not null);
        foreach (var node in unready)
        {
            if (await pods.FindFailureAsync(node, cancellationToken) is (_, var reason) && _failingNodes.Add(node.Name))
            {
                log.Notice($"{node.Name}: {reason}; after the restore, see the fix with 'slipway status'", warning: true);
            }
        }
    }
}
