using Slipway.Core.Journal;
using Slipway.Core.Operating;

namespace Slipway.Core.Failover.Effects;

/// <summary>Runs the daemon's changes of an identity.</summary>
internal static class UnattendedRuns
{
    /// <summary>A switch that cannot go on ends after this long, and the daemon judges anew.</summary>
    private static readonly TimeSpan s_maxWait = TimeSpan.FromMinutes(2);

    /// <summary>
    /// The key in the spec is the approval. Neither another run nor a full disk under the journal may hold a failover up.
    /// </summary>
    public static Task<T> RunUnattendedAsync<T>(
        this OperationRunner runner,
        Func<RunContext, Task<T>> change,
        CancellationToken cancellationToken
    )
    {
        var options = runner.Options with { Drain = new() { RestartWindow = new() { Timeout = s_maxWait } } };
        var unattended = runner with { Approver = new YesApprover(), Options = options };
        return unattended.RunUnlockedAsync(new(new Plan([], []), new RunPhases()), MarkAsync, cancellationToken);

        Task<T> MarkAsync(RunContext run)
        {
            run.Effects.Keep(JournalReader.FailoverMark, "");
            return change(run);
        }
    }
}
