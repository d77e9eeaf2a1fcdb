using Slipway.Core.Configs;
using Slipway.Core.ControlPlane.Effects;
using Slipway.Core.KubernetesUpgrades;
using Slipway.Core.Verdicts;

namespace Slipway.Core.Diagnosis.Effects;

/// <summary>Finds control plane components that keep exiting. Talos reports them even while the Kubernetes API is unreachable.</summary>
internal static class FailingComponents
{
    public static async Task<IReadOnlyList<ClusterFinding>> FindAsync(
        RunContext run,
        ObservedState observed,
        Plan pending,
        CancellationToken cancellationToken
    )
    {
        var findings = new List<ClusterFinding>();
        var unready = run.Wanted.ActiveControlPlanes.Where(node => FailedKubernetesUpgrade.FindUnreadyPods(node, observed) is not null);
        foreach (var node in unready)
        {
            if (await ControlPlanePods.For(run).FindFailureAsync(node, cancellationToken) is var (pod, reason))
            {
                findings.Add(Describe(node, pod, reason, observed.Cluster, pending));
            }
        }

        return findings;
    }

    private static ClusterFinding Describe(NodeSpec node, string pod, string reason, ClusterObservation cluster, Plan pending)
    {
        // While the Kubernetes API is down, a full 'up' would stop at any blank worker, so suggest 'up --node' instead.
        var up = cluster.ApiReady ? AdvisedCommand.Up : AdvisedCommand.UpNode(node.Name);
        var step = HasPendingCorrection(node, pod, pending)
            ? new NextStep("the spec has other settings for it: run", up)
            : ControlPlanePods.SuggestCorrection(node) with
            {
                Command = up,
            };
        var isApiServer = pod == KubernetesPart.ApiServer.Name;
        var stopsKubernetes = isApiServer && !cluster.ApiReady;
        return new(stopsKubernetes ? FindingKind.NoKubernetes : FindingKind.NodeNotReady, node.Name, $"{node.Name}: {reason}", step)
        {
            Title = $"{(isApiServer ? "the API server" : pod)} of {node.Name} does not start",
            StopsKubernetes = stopsKubernetes,
        };
    }

    private static bool HasPendingCorrection(NodeSpec node, string pod, Plan pending)
    {
        var parts = KubernetesStep.All.SelectMany(step => step.Parts).Where(part => part.Name == pod);
        var roots = parts.SelectMany(part => new[] { part.Field, part.Kind }).ToList();
        var actions = pending.Actions.Where(action => action.Node == node.Name);
        return actions.Any(action => action.Phase == PhaseIds.ApiServers || action.Settings.Any(IsOfComponent));

        bool IsOfComponent(PlannedChange change) => roots.Exists(root => ConfigPaths.IsBelow(change.Path, root));
    }
}
