using Slipway.Core.Journal;
using Slipway.Core.Operating;

namespace Slipway.Core.Failover.Effects;

/// <summary>Runs the daemon's changes of an identity.</summary>
internal static class UnattendedRuns
{
    /// <summary>A blocked switch gives up after this long, and the daemon evaluates the pair again.</summary>
    private static readonly TimeSpan s_maxWait = TimeSpan.FromMinutes(2);

    /// <summary>
    /// Runs a change without a prompt, because the spec's setting is the approval. Neither another run nor a full journal disk may delay a
    /// failover.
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

    /// <summary>Runs a change that has no result, in the same way.</summary>
    public static Task RunUnattendedAsync(this OperationRunner runner, Func<RunContext, Task> change, CancellationToken cancellationToken)
    {
        return runner.RunUnattendedAsync<bool>(ChangeAsync, cancellationToken);

        async Task<bool> ChangeAsync(RunContext run)
        {
            await change(run);
            return true;
        }
    }
}
