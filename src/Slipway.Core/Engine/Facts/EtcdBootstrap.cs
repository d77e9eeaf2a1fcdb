using System.ComponentModel;

namespace Slipway.Core.Etcd;

/// <summary>
/// Decides whether etcd still needs a bootstrap, and on which node. A cluster is bootstrapped only once: a second bootstrap would start an
/// empty cluster next to the existing data.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class EtcdBootstrap
{
    /// <summary>
    /// Returns whether the cluster's etcd was ever started, or null if that is unknown. Without proof of a start, it is unknown in two
    /// cases: a control plane is unreachable, or a machine is configured and this state folder has no bootstrap record.
    /// </summary>
    public static bool? HasHappened(ClusterSpec spec, ObservedState observed)
    {
        // Any one of these signs proves a bootstrap, but each may be absent. For example, Talos reports no member ID while etcd is slow or
        // has no quorum (etcd/member.go).
        if (
            observed.Cluster.ApiReady
            || observed.Cluster.HasEtcdMembers
            || observed.Local.Bootstrap is { Confirmed: true }
            || observed.Nodes.Values.Any(node => node.EtcdMemberId is not null)
        )
        {
            return true;
        }

        var allAnswer = spec.ControlPlanes.All(node => observed.Nodes.GetValueOrDefault(node.Name) is { Mode: not NodeMode.Unreachable });
        var neverRan = observed.Local.Bootstrap is not null || observed.Nodes.Values.All(node => node.Mode != NodeMode.Configured);
        return allAnswer && neverRan ? false : null;
    }

    /// <summary>
    /// True if a run from this state folder has started to create a cluster, and nothing shows that its etcd has started.
    /// </summary>
    internal static bool IsYetToCome(ClusterSpec spec, ObservedState observed) =>
        observed.Local.IsDayZero && HasHappened(spec, observed) != true;

    /// <summary>True if no run has started the cluster, and all control planes are blank.</summary>
    internal static bool HasNeverRun(ClusterSpec spec, ObservedState observed) =>
        observed.Local.Bootstrap is null && HasHappened(spec, observed) == false;

    /// <summary>True if 'up' would start a new etcd cluster.</summary>
    internal static bool IsPending(ClusterSpec spec, ObservedState observed) => IsYetToCome(spec, observed) || HasNeverRun(spec, observed);

    /// <summary>True if this run found every control plane blank and has not installed Cilium yet, so no workload runs.</summary>
    /// <remarks>False for a resumed run, because someone else may have finished the cluster and started workloads.</remarks>
    /// <param name="blank">The machines that were blank when the run began.</param>
    internal static bool IsCreatedByThisRun(ClusterSpec spec, LocalObservation local, IReadOnlySet<string> blank) =>
        local.Bootstrap is null or { Node: null, Confirmed: false } or { AwaitsCilium: true }
        && spec.ControlPlanes.All(node => blank.Contains(node.Name));

    /// <summary>
    /// True for a worker that may be unreachable only because etcd is not bootstrapped yet. A worker needs a certificate from trustd, which
    /// it may be able to reach only at a virtual IP. Talos assigns that address only while etcd runs (controllers/secrets/api.go,
    /// controllers/network/operator/vip.go).
    /// </summary>
    /// <remarks>False for a worker that was wiped for a reinstall, because a run waits for such a worker before the bootstrap.</remarks>
    internal static bool MayBeWaitingForBootstrap(ClusterSpec spec, NodeSpec node, ObservedState observed) =>
        node.Role == NodeRole.Worker
        && observed.Nodes.GetValueOrDefault(node.Name) is { IsSilent: true }
        && !observed.Local.Wiped.Contains(node.Name)
        && IsYetToCome(spec, observed);

    /// <summary>
    /// Chooses the control plane to bootstrap: the machine with the lowest UUID, or the lowest address if UUIDs are missing or equal. Every
    /// caller gets the same machine, regardless of how its spec orders and names the nodes.
    /// </summary>
    public static NodeSpec Choose(ClusterSpec spec, IReadOnlyDictionary<string, NodeObservation> nodes) =>
        Choose(spec.ControlPlanes, nodes);

    /// <inheritdoc cref="Choose(ClusterSpec, IReadOnlyDictionary{string, NodeObservation})"/>
    internal static NodeSpec Choose(IEnumerable<NodeSpec> controlPlanes, IReadOnlyDictionary<string, NodeObservation> nodes) =>
        controlPlanes
            .OrderBy(node => nodes.GetValueOrDefault(node.Name)?.Uuid?.ToUpperInvariant() ?? "~", StringComparer.Ordinal)
            .ThenBy(node => Cidrs.SortKey(node.Address), StringComparer.Ordinal)
            .First();
}
