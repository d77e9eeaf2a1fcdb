using System.Collections.Concurrent;
using Slipway.Core.Journal;
using Slipway.Core.Maintenance.Effects;
using Slipway.Core.Reporting;
using Slipway.Core.Timing;

namespace Slipway.Core.Running;

/// <summary>
/// Performs a run's effects, which are its changes to nodes and to the cluster. It checks that each effect is approved, journals it before
/// it starts, and reports it.
/// </summary>
/// <param name="approved">The plan that the operator approved; null approves whatever the run finds to do.</param>
/// <param name="windows">Null if maintenance windows do not apply.</param>
/// <param name="held">The cluster lease; null if no other run can interfere.</param>
/// <param name="supervisor">Can stop an unattended run; null for an operator's run.</param>
/// <param name="leader">Null unless a daemon executes the run.</param>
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
    /// <summary>The effects that the run has completed, in order.</summary>
    public ConcurrentQueue<PlannedAction> Done { get; } = new();

    /// <summary>The effects that began and did not finish. Their steps may have changed the cluster.</summary>
    public ConcurrentQueue<PlannedAction> Unfinished { get; } = new();

    /// <inheritdoc cref="IJournal.Folder"/>
    public string Folder => journal.Folder;

    /// <summary>Awaited before each effect is recorded.</summary>
    public Func<Task> BeforeEach { get; set; } = () => Task.CompletedTask;

    /// <summary>
    /// Returns a linked token source that is also cancelled when the supervisor stops the run. Use it for waits that are safe to abort.
    /// </summary>
    public CancellationTokenSource UntilStopped(CancellationToken cancellationToken) =>
        CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, supervisor?.Stopping ?? CancellationToken.None);

    /// <inheritdoc cref="IRunSupervisor.ThrowIfStoppedAsync"/>
    public Task ThrowIfStoppedAsync() => supervisor?.ThrowIfStoppedAsync() ?? Task.CompletedTask;

    /// <summary>Performs one action. Journals the intent before it and the result after it, and reports both.</summary>
    /// <exception cref="SlipwayException">See <see cref="ThrowIfNotApproved"/>.</exception>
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
            Unfinished.Enqueue(action);
            log.Report(new ActionFinished(action, Succeeded: false, started.Age, Describe(error)) { Time = time.GetUtcNow() });
            throw;
        }

        Done.Enqueue(action);
        log.Report(new ActionFinished(action, Succeeded: true, started.Age) { Time = time.GetUtcNow() });
    }

    /// <summary>Performs a step of an action whose result persists if the run is killed, and so needs its own journal entry.</summary>
    public Task StepAsync(string target, string summary, Func<Task> step) => RecordAsync(log.Phase, target, summary, step);

    /// <summary>Stores a file with the run's journal. The content must have no secrets.</summary>
    public void Keep(string name, string content) => journal.Keep(name, content);

    /// <summary>
    /// Stores an object's previous state for 'slipway rollback'. Only the first content for a name is stored, because later contents
    /// reflect the run's own changes. The content may contain secret keys.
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
    /// NotApproved: the action is not in the approved plan. Unsafe: the action must wait for a maintenance window.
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

    /// <exception cref="SlipwayException">NotApproved: the action is not in the approved plan.</exception>
    public void ThrowIfUncovered(PlannedAction action)
    {
        if (approved?.Covers(action) == false)
        {
            throw NotApproved(action);
        }
    }

    /// <summary>Creates the error that stops a run before this action, so that the operation is planned again.</summary>
    public static SlipwayException NotApproved(PlannedAction action) =>
        new(FailureReason.NotApproved, $"{action.Target}: not in the approved plan: {action.Summary}")
        {
            Hint = "the cluster has changed since, or some nodes did not respond before; run the same command again for a new plan",
        };

    public static string Describe(Exception error) => error is OperationCanceledException ? "interrupted" : error.Message;

    private async Task RecordAsync(string phase, string target, string summary, Func<Task> step)
    {
        if (held is not null)
        {
            await held.ThrowIfLostAsync();
        }

        if (identities is not null)
        {
            await identities.ThrowIfLostAsync();
        }

        await BeforeEach();
        var id = journal.Intend(phase, target, summary);
        try
        {
            if (leader is not null)
            {
                await leader.BeforeEffectAsync(journal.Folder);
            }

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
