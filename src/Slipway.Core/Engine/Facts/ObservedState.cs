using System.ComponentModel;

namespace Slipway.Core.Observing;

/// <summary>The observed state of the nodes and the cluster at roughly one point in time.</summary>
/// <param name="Nodes">The observations by node name. A node that was not queried has no entry.</param>
/// <param name="Local">Contents of this machine's state folder.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ObservedState(IReadOnlyDictionary<string, NodeObservation> Nodes, ClusterObservation Cluster, LocalObservation Local)
{
    public static ObservedState Nothing { get; } =
        new(new Dictionary<string, NodeObservation>(), ClusterObservation.Nothing, new LocalObservation());

    /// <summary>
    /// True if a removal has wiped the node's machine and powered it off. The boot ID tells the machine apart from a later node of that
    /// name.
    /// </summary>
    internal bool WasPoweredOff(string node) =>
        Nodes.GetValueOrDefault(node) is { IsSilent: true }
        && Local.PoweredOff.TryGetValue(node, out var boot)
        && (Cluster.Nodes?.FirstOrDefault(registered => registered.Name == node)?.BootId ?? boot) == boot;
}
