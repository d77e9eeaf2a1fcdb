using System.ComponentModel;
using Slipway.Core.Operating;

namespace Slipway.Core.Running;

/// <summary>
/// Runs phases directly. Unlike <see cref="OperationRunner"/>, it leaves locking, approval and the journal to the caller.
/// </summary>
/// <param name="other">The phases to run; null for those of 'slipway up'.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class Runner(RunContext run, RunPhases? other = null)
{
    /// <summary>The IDs of the phases of 'slipway up', in order.</summary>
    public static IReadOnlyList<string> PhaseIds { get; } = [.. UpPhases.Phases.Select(phase => phase.Id)];

    /// <exception cref="SlipwayException">The run failed or was interrupted. The journal records where; run again to resume.</exception>
    public Task<RunReport> RunAsync(CancellationToken cancellationToken) =>
        new PhaseRunner(run, other ?? UpOperation.Phases).RunAsync(cancellationToken);
}
