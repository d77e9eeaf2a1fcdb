using System.ComponentModel;

namespace Slipway.Core.Doctor.Effects;

/// <summary>Checks many nodes in parallel.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class Checkup
{
    /// <summary>Checks the nodes, and returns their results in the order of <paramref name="nodes"/>.</summary>
    /// <param name="desired">The desired state; null to check each node against its own config.</param>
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
