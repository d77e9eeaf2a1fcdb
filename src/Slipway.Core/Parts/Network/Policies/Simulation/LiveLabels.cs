using System.ComponentModel;

namespace Slipway.Core.Policies.Simulation;

/// <summary>Labels that nodes have in Kubernetes: policies select by them, whether the spec names them or not.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class LiveLabels
{
    /// <summary>The spec as policies see its nodes. Where both know a label, the spec's value counts: a run sets it.</summary>
    public static ClusterSpec AddTo(ClusterSpec spec, ClusterObservation seen) =>
        spec with
        {
            Nodes = [.. spec.Nodes.Select(node => seen.NodeFor(node) is { } live ? AddTo(node, live.Labels) : node)],
        };

    private static NodeSpec AddTo(NodeSpec node, IReadOnlyDictionary<string, string> live)
    {
        var labels = new SortedDictionary<string, string>(live.ToDictionary(), StringComparer.Ordinal);
        foreach (var (key, value) in ValidatorNodes.LabelsOf(node))
        {
            labels[key] = value;
        }

        return node with
        {
            Labels = labels,
        };
    }
}
