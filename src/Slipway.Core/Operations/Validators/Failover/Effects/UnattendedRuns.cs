using Slipway.Core.Journal;
using Slipway.Core.Operating;

namespace Slipway.Core.Failover.Effects;

/// <summary>Runs the changes that the daemon makes to a validator's identity without an operator.</summary>
internal static class UnattendedRuns
{
    /// <summary>A blocked switch gives up after this long, and the daemon evaluates the pair again.</summary>
    private static readonly TimeSpan s_maxWait = TimeSpan.FromMinutes(2);

    /// <summary>
    /// Runs a change without a prompt or the run lock. The spec's setting counts as approval, and neither another run nor a full journal
    /// disk may delay a failover.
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

    /// <summary>Runs a change that returns no result, without a prompt or the run lock.</summary>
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
