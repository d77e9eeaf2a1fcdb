using System.ComponentModel;

namespace Slipway.Core.Benchmarks;

/// <summary>Chooses the two nodes to measure between, unless the operator names them.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class BenchNodes
{
    /// <summary>
    /// Chooses the receiver and then the sender, preferring validator nodes, then workers, then control planes. A single-node cluster uses
    /// the same node for both.
    /// </summary>
    /// <param name="from">The operator's choice, or null.</param>
    /// <param name="to">The operator's choice, or null.</param>
    public static (NodeSpec From, NodeSpec To) Choose(ClusterSpec spec, NodeSpec? from, NodeSpec? to)
    {
        var byKind = spec
            .Nodes.OrderBy(node =>
                ValidatorNodes.Contains(node) ? 0
                : node.Role == NodeRole.Worker ? 1
                : 2
            )
            .ToList();
        to ??= byKind.Find(node => node != from) ?? byKind[0];
        return (from ?? byKind.Find(node => node != to) ?? to, to);
    }
}
