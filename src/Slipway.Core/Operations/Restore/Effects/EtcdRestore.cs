using System.ComponentModel;

namespace Slipway.Core.Etcd.Effects;

/// <summary>A run that starts etcd again from a snapshot.</summary>
/// <param name="Desired">
/// The cluster, in which dead machines and the blank ones that are installed afterwards are left out.
/// </param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record EtcdRestore(RunPhases Phases, Plan Plan, DesiredState Desired)
{
    /// <summary>True when no control plane is left, so that the restore installs blank ones.</summary>
    internal bool Installs { get; init; }

    /// <summary>The dead nodes, including those of the interrupted restore that this one resumes.</summary>
    internal IReadOnlyCollection<string> Dead { get; init; } = [];

    /// <summary>The request resumes a restore that has finished already.</summary>
    internal bool WasFinished { get; init; }

    /// <summary>Observes the nodes and plans the restore. Changes nothing.</summary>
    /// <param name="dead">Names of nodes that are gone for good.</param>
    /// <exception cref="SlipwayException">
    /// Unsafe: the snapshot is another cluster's, a dead node answers, or no control plane is left.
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
