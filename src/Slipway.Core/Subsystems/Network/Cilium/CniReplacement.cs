using Slipway.Core.Configs;

namespace Slipway.Core.Cilium;

/// <summary>
/// Plans the first installation of Cilium in a cluster that has, or had, another CNI. Cilium is installed before any reboot, because with
/// Talos 1.14 and later a node loses its CNI config at boot (runtime/v1alpha2/etc_overlay.go). Each node then reboots once, which removes
/// the rules of flannel and kube-proxy and recreates its pods on Cilium's network.
/// </summary>
internal static class CniReplacement
{
    public const string Flannel = "kube-flannel";

    /// <summary>Lists the DaemonSets that Talos installs by default and that Cilium replaces.</summary>
    public static IReadOnlyList<ManifestId> ListReplaceable(DesiredState desired)
    {
        string[] names = OtherNetworking.KeepsKubeProxy(desired) ? [Flannel] : [Flannel, OtherNetworking.KubeProxy];
        return [.. names.Select(name => new ManifestId("apps/v1", "DaemonSet", CiliumPlanner.ReleaseNamespace, name))];
    }

    /// <summary>True for flannel and kube-proxy as Talos installs them.</summary>
    public static bool IsFromTalos(ManifestId id) =>
        id is { Namespace: CiliumPlanner.ReleaseNamespace, Name: Flannel or OtherNetworking.KubeProxy };

    /// <summary>Lists the DaemonSets that the installation deletes.</summary>
    public static IReadOnlyList<ManifestId> FindReplaced(DesiredState desired, ClusterObservation cluster) =>
        IsFirstInstall(cluster) ? [.. ListReplaceable(desired).Where(cluster.OtherNetworking.Contains)] : [];

    /// <summary>True if flannel has run on the node since it booted.</summary>
    public static bool HasFlannelLink(IEnumerable<LinkObservation> links) => links.Any(link => link.Name is "flannel.1" or "flannel-v6.1");

    /// <summary>
    /// Plans to install Cilium before the nodes are changed. If no node reboots, this plans nothing, and Cilium is installed after the
    /// nodes have their new configs.
    /// </summary>
    /// <param name="planLaterReboots">Plans the phases that run between this phase and the regular installation of Cilium.</param>
    public static IReadOnlyList<PlannedAction> PlanInstall(
        DesiredState desired,
        ObservedState observed,
        Func<IEnumerable<PlannedAction>> planLaterReboots
    )
    {
        if (!IsFirstInstall(observed.Cluster))
        {
            return [];
        }

        // A node is Ready without Cilium only if it has the config of another CNI.
        var hadCni = observed.Cluster.Nodes!.Any(node => node.Ready);
        var comesFirst = PlanReboots(desired, observed).Count > 0 || (hadCni && planLaterReboots().Any(GoesDown));
        return comesFirst ? [.. CiliumPlanner.Plan(desired, observed).Select(action => AddOutage(action, desired, observed))] : [];
    }

    public static IReadOnlyList<PlannedAction> PlanReboots(DesiredState desired, ObservedState observed)
    {
        var getsNoCni = IsFirstInstall(observed.Cluster) && !desired.Concerns(CiliumPlanner.Target);
        if (getsNoCni || observed.Cluster.Nodes is null)
        {
            return [];
        }

        return
        [
            .. from node in desired.ActiveControlPlanes.Concat(desired.ActiveWorkers)
            let seen = observed.Nodes.GetValueOrDefault(node.Name)
            where seen is { Mode: NodeMode.Configured } && (IsMarked(node, seen, observed.Cluster) || NeedsMark(desired, seen, observed))
            select PlannedAction.Execute(node.Name, "drain and reboot, to remove the rules of the previous pod network") with
            {
                Cost = ActionCost.Reboot,
                Disks = PendingVolumes.FindDisksAtBoot(node, seen),
            },
        ];
    }

    /// <summary>True if the node has not rebooted since its CNI was replaced.</summary>
    public static bool IsMarked(NodeSpec node, NodeObservation seen, ClusterObservation cluster) =>
        cluster.NodeFor(node) is { OldNetworkBoot: { } marked } registered && marked == (seen.BootId ?? registered.BootId);

    /// <summary>
    /// True if the node will keep the previous CNI's rules after Cilium is installed. Also checks the node's links, because the operator
    /// may have deleted flannel already.
    /// </summary>
    public static bool NeedsMark(DesiredState desired, NodeObservation? seen, ObservedState observed) =>
        IsFirstInstall(observed.Cluster) && (FindReplaced(desired, observed.Cluster).Count > 0 || HasFlannelLink(seen?.Links ?? []));

    public static bool GoesDown(PlannedAction action) => action.Cost is ActionCost.Reboot or ActionCost.Upgrade;

    private static bool IsFirstInstall(ClusterObservation cluster) =>
        cluster is { ApiReady: true, Nodes: not null, Gaps.Release: null, DeployedRelease: null } && cluster.Release?.Owner is null;

    private static PlannedAction AddOutage(PlannedAction action, DesiredState desired, ObservedState observed)
    {
        if (FindReplaced(desired, observed.Cluster) is not [_, ..] replaced)
        {
            return action;
        }

        var outage = $"outage: deletes {OtherNetworking.Describe(replaced)}; pods have no working network until their node has rebooted";
        return action with { Consequences = [outage, .. action.Consequences] };
    }
}
