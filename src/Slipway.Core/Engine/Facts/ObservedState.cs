using System.ComponentModel;

namespace Slipway.Core.Observing;

/// <summary>Nodes and cluster as they were seen at about one moment.</summary>
/// <param name="Nodes">By name in the spec; a node that was not asked is missing.</param>
/// <param name="Local">Contents of this machine's state folder.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ObservedState(IReadOnlyDictionary<string, NodeObservation> Nodes, ClusterObservation Cluster, LocalObservation Local)
{
    public static ObservedState Nothing { get; } =
        new(new Dictionary<string, NodeObservation>(), ClusterObservation.Nothing, new LocalObservation());
}
