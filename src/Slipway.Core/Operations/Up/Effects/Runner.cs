using System.ComponentModel;
using Slipway.Core.Operating;

namespace Slipway.Core.Running;

/// <summary>Runs phases for a caller that does the work of <see cref="OperationRunner"/> itself: lock, approval and journal.</summary>
/// <param name="other">Phases of another kind of run; null for those of day 0.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class Runner(RunContext run, RunPhases? other = null)
{
    /// <summary>The ids of a run's phases, in order.</summary>
    public static IReadOnlyList<string> PhaseIds { get; } = [.. DayZero.Phases.Select(phase => phase.Id)];

    /// <exception cref="SlipwayException">The run ended before its end; the journal says where, and another run goes on.</exception>
    public Task<RunReport> RunAsync(CancellationToken cancellationToken) =>
        new PhaseRunner(run, other ?? UpOperation.Phases).RunAsync(cancellationToken);
}
