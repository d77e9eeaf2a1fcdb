using System.Collections.Concurrent;
using Slipway.Core.Journal;
using Slipway.Core.Maintenance.Effects;
using Slipway.Core.Reporting;
using Slipway.Core.Timing;

namespace Slipway.Core.Running;

/// <summary>The only way to have an effect: nothing is done that was not approved, recorded before and reported.</summary>
/// <param name="approved">The plan that the operator approved; null approves whatever the run finds to do.</param>
/// <param name="windows">Null where no maintenance windows hold.</param>
/// <param name="held">Null where no other run can come between.</param>
/// <param name="supervisor">Null for an operator's run.</param>
/// <param name="leader">Null unless a daemon makes the run.</param>
internal sealed class EffectRecorder(
    IJournal journal,
    RunLog log,
    TimeProvider time,
    Plan? approved = null,
    MaintenanceGate? windows = null,
    ClusterLock? held = null,
    IRunSupervisor? supervisor = null,
    ILeader? leader = null,
    IdentityLock? identities = null
)
{
    /// <summary>Every effect that the run has had so far, in the order in which they were done.</summary>
    public ConcurrentQueue<PlannedAction> Done { get; } = new();

    /// <inheritdoc cref="IJournal.Folder"/>
    public string Folder => journal.Folder;

    /// <summary>Awaited before each effect is recorded.</summary>
    public Func<Task> BeforeEach { get; set; } = () => Task.CompletedTask;

    /// <summary>Also cancelled when the run's supervisor stops it. For waits that can end at any time without harm.</summary>
    public CancellationTokenSource UntilStopped(CancellationToken cancellationToken) =>
        CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, supervisor?.Stopping ?? CancellationToken.None);

    /// <inheritdoc cref="IRunSupervisor.ThrowIfStoppedAsync"/>
    public Task ThrowIfStoppedAsync() => supervisor?.ThrowIfStoppedAsync() ?? Task.CompletedTask;

    /// <summary>One effect: recorded as intended before, as done or failed after, and told to the reporter.</summary>
    /// <exception cref="SlipwayException">As <see cref="ThrowIfNotApproved"/>.</exception>
    public async Task EffectAsync(PlannedAction action, Func<Task> effect)
    {
        await ThrowIfStoppedAsync();
        ThrowIfNotApproved(action);
        var started = new Moment(time);
        try
        {
            await RecordAsync(action.Phase, action.Target, action.Summary, async () =>
            {
                log.Report(new ActionStarted(action) { Time = time.GetUtcNow() });
                await effect();
            });
        }
        catch (Exception error)
        {
            log.Report(new ActionFinished(action, false, started.Age, Describe(error)) { Time = time.GetUtcNow() });
            throw;
        }

        Done.Enqueue(action);
        log.Report(new ActionFinished(action, true, started.Age) { Time = time.GetUtcNow() });
    }

    /// <summary>
    /// A part of an effect that a node keeps when the rest of it never comes: recorded by itself, so that it can be died at by itself.
    /// </summary>
    public Task StepAsync(string target, string summary, Func<Task> step) => RecordAsync(log.Phase, target, summary, step);

    /// <summary>Keeps a file beside the record of the run. No secrets.</summary>
    public void Keep(string name, string content) => journal.Keep(name, content);

    /// <summary>
    /// Keeps how something was before this run changed it, for 'slipway rollback'. Only the first content of a name is kept: later ones are
    /// the run's own work. May hold keys.
    /// </summary>
    public void KeepFormer(string name, Sensitive content)
    {
        var path = Path.Combine(FileJournal.FormerFolder, name);
        if (!File.Exists(Path.Combine(journal.Folder, path)))
        {
            journal.Keep(path, content.Reveal());
        }
    }

    /// <exception cref="SlipwayException">
    /// NotApproved: the plan that was approved does not show this. Unsafe: it must wait for a maintenance window.
    /// </exception>
    public void ThrowIfNotApproved(PlannedAction action)
    {
        leader?.ThrowIfOwnNodeGoesDown(action);
        if (windows?.FindRefusal(action) is { } closed)
        {
            throw closed;
        }

        ThrowIfUncovered(action);
    }

    /// <exception cref="SlipwayException">NotApproved.</exception>
    public void ThrowIfUncovered(PlannedAction action)
    {
        if (approved?.Covers(action) == false)
        {
            throw new SlipwayException(FailureReason.NotApproved, $"{action.Target}: not in the approved plan: {action.Summary}")
            {
                Hint = "the cluster has changed since, or some nodes did not answer before; run the same command again for a new plan",
            };
        }
    }

    public static string Describe(Exception error) => error is OperationCanceledException ? "interrupted" : error.Message;

    private async Task RecordAsync(string phase, string target, string summary, Func<Task> step)
    {
        await (held?.ThrowIfLostAsync() ?? Task.CompletedTask);
        await (identities?.ThrowIfLostAsync() ?? Task.CompletedTask);
        await BeforeEach();
        var id = journal.Intend(phase, target, summary);
        try
        {
            await (leader?.BeforeEffectAsync(journal.Folder) ?? Task.CompletedTask);
            await step();
        }
        catch (Exception error)
        {
            journal.Failed(id, Describe(error));
            throw;
        }

        journal.Done(id);
    }
}
