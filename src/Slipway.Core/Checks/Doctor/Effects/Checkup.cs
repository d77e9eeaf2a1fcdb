using System.ComponentModel;

namespace Slipway.Core.Doctor.Effects;

/// <summary>A checkup of many nodes at a time.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class Checkup
{
    /// <summary>The nodes' checkups in the order of <paramref name="nodes"/>.</summary>
    /// <param name="desired">Null judges each node by the config that it has.</param>
    public static async Task<DoctorReport> RunAsync(
        ITalosFleet fleet,
        DesiredState? desired,
        IReadOnlyList<NodeSpec> nodes,
        CancellationToken cancellationToken
    )
    {
        var examiner = new NodeExaminer(fleet);
        return new DoctorReport
        {
            Cluster = desired?.Spec.Name,
            Nodes = await InParallel.SelectAsync(nodes, (node, token) => examiner.ExamineAsync(desired, node, token), cancellationToken),
        };
    }

    /// <summary>Checks nodes that a run has just observed.</summary>
    internal static Task<NodeCheckup[]> RunAsync(
        ITalosFleet fleet,
        DesiredState desired,
        IReadOnlyList<(NodeSpec Node, NodeObservation Seen)> nodes,
        CheckStages stage,
        CancellationToken cancellationToken
    )
    {
        var examiner = new NodeExaminer(fleet);
        return InParallel.SelectAsync(
            nodes,
            (pair, token) => examiner.ExamineAsync(desired, pair.Node, pair.Seen, stage, token),
            cancellationToken
        );
    }
}
