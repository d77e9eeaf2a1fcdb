using System.ComponentModel;

namespace Slipway.Core.Etcd.Effects;

/// <summary>A run that starts etcd again from a snapshot.</summary>
/// <param name="Desired">
/// The desired state, without the dead nodes and without the blank machines that are installed after the restore.
/// </param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record EtcdRestore(RunPhases Phases, Plan Plan, DesiredState Desired)
{
    /// <summary>True if no control plane is left, so the restore installs blank machines as control planes.</summary>
    internal bool Installs { get; init; }

    /// <summary>The dead nodes, including those of the interrupted restore that this one resumes.</summary>
    internal IReadOnlyCollection<string> Dead { get; init; } = [];

    /// <summary>True if the request resumes a restore that has already finished.</summary>
    internal bool WasFinished { get; init; }

    /// <summary>Observes the nodes and plans the restore. Changes nothing.</summary>
    /// <param name="dead">The names of nodes that are permanently gone.</param>
    /// <exception cref="SlipwayException">
    /// Unsafe: for example, the snapshot belongs to another cluster, a node declared dead responds, or etcd has no node to start on. If no
    /// configured control plane is left, the restore plans to install the blank control planes whose fingerprints are confirmed, and is
    /// refused if there are none.
    /// </exception>
    public static Task<EtcdRestore> PrepareAsync(
        RunContext run,
        EtcdSnapshot snapshot,
        IReadOnlyCollection<string> dead,
        CancellationToken cancellationToken
    ) => PrepareAsync(run, new RestoreRequest(snapshot, dead), cancellationToken);

    /// <inheritdoc cref="PrepareAsync(RunContext, EtcdSnapshot, IReadOnlyCollection{string}, CancellationToken)"/>
    internal static Task<EtcdRestore> PrepareAsync(RunContext run, RestoreRequest request, CancellationToken cancellationToken) =>
        RestorePreparation.PrepareAsync(run, request, cancellationToken);
}
