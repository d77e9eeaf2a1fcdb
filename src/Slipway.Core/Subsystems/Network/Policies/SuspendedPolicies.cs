using Slipway.Core.Cilium;

namespace Slipway.Core.Policies;

/// <summary>Finds the network policies of other owners that audit mode suspends, because the mode applies to all policies.</summary>
internal static class SuspendedPolicies
{
    /// <summary>True if Cilium's release or an individually switched agent is in audit mode.</summary>
    public static bool IsAudit(ClusterObservation cluster) =>
        CiliumPlanner.IsAudit(cluster.RunningRelease?.Values ?? []) || cluster.SwitchedToAudit.Count > 0;

    /// <summary>Lists the policies that are suspended now.</summary>
    public static IReadOnlyList<string> Find(ClusterObservation cluster) => IsAudit(cluster) ? ListAffected(cluster) : [];

    /// <summary>Lists the policies that Cilium enforces outside audit mode, and that Slipway does not own.</summary>
    public static IReadOnlyList<string> ListAffected(ClusterObservation cluster) =>
        [.. cluster.OtherPolicies.Concat(SelectNetworkPolicies(cluster)).Select(policy => $"{policy.Id}").Order(StringComparer.Ordinal)];

    /// <summary>Returns the Kubernetes NetworkPolicies, unless Cilium is configured to ignore them.</summary>
    public static IReadOnlyList<Manifest> SelectNetworkPolicies(ClusterObservation cluster) =>
        new ValueReader(cluster.RunningRelease?.Values ?? []).Flag("k8sNetworkPolicy/enabled", true) ? cluster.NetworkPolicies : [];
}
