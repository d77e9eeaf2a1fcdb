using System.ComponentModel;

namespace Slipway.Core.Registration;

/// <summary>
/// Plans a kubelet restart for running machines whose Node object was deleted. A kubelet registers its node only when it starts.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class RegistrationPlanner
{
    public static IReadOnlyList<PlannedAction> Plan(DesiredState desired, ObservedState observed) =>
        // Plan no restart in a new cluster that has no Cilium yet: its API has only just started, so the kubelets are about to register by
        // themselves.
        observed.Cluster.Nodes
            is null
        || (observed.Local.IsDayZero && observed.Cluster.Release is null)
            ? []
            :
            [
                .. desired
                    .ActiveNodes.Where(node =>
                        observed.Cluster.NodeFor(node) is null && KubeletRuns(observed.Nodes.GetValueOrDefault(node.Name))
                    )
                    .Select(node => RestartKubelet(node.Name)),
            ];

    /// <summary>True if the kubelet is running. Talos reports a completed boot only when all services run.</summary>
    private static bool KubeletRuns(NodeObservation? seen) =>
        seen is { Mode: NodeMode.Configured, Stage: NodeStage.Running } && seen.Unmet.All(unmet => unmet.Name != "services");

    private static PlannedAction RestartKubelet(string node) =>
        PlannedAction.Execute(node, "restart kubelet: it runs, but the node is not registered in Kubernetes");
}
