using Slipway.Core.Configs;
using Slipway.Core.ControlPlane.Effects;
using Slipway.Core.KubernetesUpgrades;
using Slipway.Core.Verdicts;

namespace Slipway.Core.Diagnosis.Effects;

/// <summary>Finds API servers that keep exiting. Talos reports them while the Kubernetes API is unreachable.</summary>
internal static class FailingApiServers
{
    public static async Task<IReadOnlyList<ClusterFinding>> FindAsync(
        RunContext run,
        ObservedState observed,
        Plan pending,
        CancellationToken cancellationToken
    )
    {
        var findings = new List<ClusterFinding>();
        foreach (var node in run.Wanted.ActiveControlPlanes.Where(node => FailedKubernetesUpgrade.IsApiServerFailing(node, observed)))
        {
            if (await ControlPlanePods.For(run).FindApiServerFailureAsync(node, cancellationToken) is { } reason)
            {
                findings.Add(Describe(node, reason, observed.Cluster, pending));
            }
        }

        return findings;
    }

    private static ClusterFinding Describe(NodeSpec node, string reason, ClusterObservation cluster, Plan pending)
    {
        // Without the Kubernetes API, a full run would stop at any blank worker.
        var up = cluster.ApiReady ? AdvisedCommand.Up : AdvisedCommand.UpNode(node.Name);
        var step = HasPendingCorrection(node, pending)
            ? new NextStep("the spec has other settings for it: run", up)
            : ControlPlanePods.SuggestCorrection(node) with
            {
                Command = up,
            };
        return new(cluster.ApiReady ? FindingKind.NodeNotReady : FindingKind.NoKubernetes, node.Name, $"{node.Name}: {reason}", step)
        {
            Title = $"the API server of {node.Name} does not start",
            StopsKubernetes = !cluster.ApiReady,
        };
    }

    private static bool HasPendingCorrection(NodeSpec node, Plan pending) =>
        pending.Actions.Any(action =>
            action.Node == node.Name && (action.Phase == PhaseIds.ApiServers || action.Settings.Any(IsOfApiServer))
        );

    private static bool IsOfApiServer(PlannedChange change) =>
        ConfigPaths.IsBelow(change.Path, KubernetesPart.ApiServer.Field) || ConfigPaths.IsBelow(change.Path, KubernetesPart.ApiServer.Kind);
}
