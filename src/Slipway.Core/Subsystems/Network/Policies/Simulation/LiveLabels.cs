using System.ComponentModel;

namespace Slipway.Core.Policies.Simulation;

/// <summary>
/// Adds the nodes' live Kubernetes labels to the spec, because policies also select by labels that the spec does not list.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class LiveLabels
{
    /// <summary>
    /// Returns the spec with the live labels added to its nodes. The spec's value wins in a conflict, because a run would set it.
    /// </summary>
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
