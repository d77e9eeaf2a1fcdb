using Slipway.Core.Guard;
using Slipway.Core.Guard.Effects;

namespace Slipway.Core.Draining.Effects;

/// <summary>Inspects the pods on the nodes that a plan drains, before the plan is approved.</summary>
internal sealed class DrainSurvey(ICluster kubernetes, KubernetesFacts api, ClusterSpec spec, IFacts latest, DrainOptions options)
{
    private const int MaxPods = 5;

    public static DrainSurvey For(RunContext run) =>
        new(run.Kubernetes, KubernetesFacts.For(run), run.Desired.Spec, run.Facts, run.Options.Drain);

    /// <returns>The plan with notes about the pods that lose data, and the first refusal that a drain would raise, if any.</returns>
    public async Task<(Plan Plan, SlipwayException? Refusal)> DescribeAsync(Plan plan, CancellationToken cancellationToken)
    {
        var isUnobserved = latest.Cluster is { Nodes: null, Gaps.Kubernetes: null } && !latest.Local.IsDayZero;
        if (isUnobserved && !options.Skip && plan.Actions.Any(action => Drains(action, plan)))
        {
            await api.ObserveAsync(cancellationToken);
        }

        var hasApi = !latest.Local.IsDayZero && latest.Cluster.Gaps.Kubernetes is null;
        var skips = options.Skip || DrainRules.HasOnlyOneNode(spec, latest.Cluster);
        var drains = plan.Actions.Where(action => hasApi && !skips && Drains(action, plan)).DistinctBy(action => action.Target).ToList();
        var nodes = drains.ConvertAll(drain => spec.Nodes.FirstOrDefault(node => node.Name == drain.Target));
        var pods = await InParallel.SelectAsync(nodes, ListLeavingAsync, cancellationToken);
        var refusals = nodes.Zip(pods, (node, leaving) => node is null ? null : FindRefusal(node, leaving));
        return (plan with { Actions = [.. plan.Actions.Select(AddDataLoss)] }, refusals.FirstOrDefault(refusal => refusal is not null));

        PlannedAction AddDataLoss(PlannedAction action)
        {
            var index = drains.IndexOf(action);
            if (index < 0)
            {
                return action;
            }

            var losing = pods[index].Where(DrainRules.LosesData).ToList();
            return losing.Count == 0 ? action : action with { Consequences = [.. action.Consequences, Describe(losing)] };
        }
    }

    private SlipwayException? FindRefusal(NodeSpec node, IReadOnlyList<NodePod> leaving)
    {
        const string State = "no node was changed";
        return NameRules.FindSecondMachine(node, latest.Snapshot()) is { } second
            ? DataGuard.Refuse(second, State)
            : DrainRules.FindRefusal(node, leaving, options, State);
    }

    private static string Describe(List<NodePod> losing) =>
        $"the drain deletes the emptyDir volumes of {ShortList.Names([.. losing.Select(pod => $"{pod}")], MaxPods)}";

    /// <summary>
    /// True if the action drains its node. A wipe is preceded by a separate drain action, a restore does not drain, and a newly installed
    /// machine has no pods.
    /// </summary>
    private static bool Drains(PlannedAction action, Plan plan) =>
        action.Phase == PhaseIds.Drain
        || (
            action is { Cost: ActionCost.Reboot or ActionCost.Upgrade, Phase: not (PhaseIds.Reset or PhaseIds.Restore) }
            && !plan.Actions.Any(other => other.Cost == ActionCost.Install && other.Target == action.Target)
        );

    /// <summary>
    /// Lists the pods to evict. Returns an empty list if Kubernetes is unreachable, because the drain itself waits for the API and lists
    /// them again.
    /// </summary>
    private async Task<IReadOnlyList<NodePod>> ListLeavingAsync(NodeSpec? node, CancellationToken cancellationToken)
    {
        try
        {
            return node is null
                ? []
                : DrainRules.Leaving(await kubernetes.PodsAsync(latest.Cluster.NodeFor(node)?.Name ?? node.Name, cancellationToken));
        }
        catch (SlipwayException)
        {
            return [];
        }
    }
}
