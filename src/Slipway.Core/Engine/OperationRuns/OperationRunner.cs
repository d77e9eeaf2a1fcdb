using System.ComponentModel;
using System.Security.Cryptography;
using System.Text.Json;
using Slipway.Core.Daemon;
using Slipway.Core.Journal;
using Slipway.Core.Maintenance.Effects;
using Slipway.Core.Reporting;
using Slipway.Core.Rollbacks.Effects;

namespace Slipway.Core.Operating;

/// <summary>
/// Runs every operation that changes a cluster: it locks, plans, asks for approval, and executes the phases with a journal. The state
/// directory is locked before planning. The cluster lease is acquired only before the first change (see <see cref="PhaseRunner"/>), so a
/// plan that awaits approval does not block other operators.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record OperationRunner(DesiredState Desired, RunPorts Ports, RunOptions Options, StateFolder Folder, IApprover Approver)
{
    /// <summary>
    /// The maximum number of times that one operation is planned. An operation is planned again when its run finds unapproved changes;
    /// exceeding this limit means that someone else is changing the cluster.
    /// </summary>
    public int MaxPlans { get; init; } = 5;

    /// <summary>
    /// True for a validator identity switch, which may run concurrently with any other run. <see cref="IdentityLock"/> keeps two switches
    /// from running at once.
    /// </summary>
    internal bool IsRescue { get; init; }

    /// <summary>Receives messages for the operator. Never called while a run is reporting progress.</summary>
    public Action<string> Note { get; init; } = _ => { };

    /// <inheritdoc cref="Note"/>
    public Action<string> Warn { get; init; } = _ => { };

    /// <summary>
    /// Receives the warnings about skipped nodes when a run fails with an unrelated error. The callback must store them for later output,
    /// not print them immediately.
    /// </summary>
    internal Action<IReadOnlyList<PlanWarning>> HoldSkipWarnings { get; init; } = _ => { };

    /// <summary>
    /// Creates a reporter for one run, in addition to <see cref="RunPorts.Reporter"/>. If it is an <see cref="IAsyncDisposable"/>, it is
    /// disposed when the run ends.
    /// </summary>
    public Func<IReporter> Progress { get; init; } = () => new CompositeReporter();

    /// <summary>Wraps the journal of a run, so that a host can observe each effect.</summary>
    public Func<IJournal, IJournal> Journal { get; init; } = journal => journal;

    /// <inheritdoc cref="FileJournal.Mask"/>
    internal Func<string, string> Mask { get; init; } = text => text;

    /// <summary>Serializes the approved plan for plan.json in the run's directory.</summary>
    public Func<Plan, string> PlanJson { get; init; } = plan => JsonSerializer.Serialize(plan, RunJson.Default.Plan);

    /// <summary>
    /// Checks that an error's suggested command would work in the cluster, and returns the error with corrected advice. It gets a context
    /// for the whole spec. Null leaves advice unchecked.
    /// </summary>
    internal Func<RunContext, SlipwayException, CancellationToken, Task<SlipwayException>>? CheckAdvice { get; init; }

    /// <summary>Performs a dry run: returns the proposal, including any refusal. Takes no lock and changes nothing.</summary>
    public async Task<Proposal> PlanAsync(Operation operation, CancellationToken cancellationToken)
    {
        var proposal = await ProposeAsync(operation, isDryRun: true, cancellationToken);
        return proposal switch
        {
            { Refusal: { } refusal } => proposal with { Refusal = await CorrectAdviceAsync(refusal, approved: null, cancellationToken) },
            { Ending: { } ending } => proposal with { Ending = await CorrectAdviceAsync(ending, approved: null, cancellationToken) },
            _ => proposal,
        };
    }

    /// <summary>
    /// Plans the operation and makes the approved changes. If the run finds further changes, for example on a node that was unreachable
    /// during planning, it stops before making them and submits a new plan to the approver.
    /// </summary>
    /// <returns>The report. It has no phases if there was nothing to change or verify.</returns>
    /// <exception cref="SlipwayException">
    /// The run failed. The reason is Unsafe if another run holds the lock, or if the plan was refused or not approved.
    /// </exception>
    public async Task<RunReport> RunAsync(Operation operation, CancellationToken cancellationToken)
    {
        using var folderLock = LockFolder();
        for (var plans = 1; ; plans++)
        {
            Proposal? approved = null;
            try
            {
                var proposal = await ProposeAsync(operation, isDryRun: false, cancellationToken);
                approved = await ApproveAsync(proposal, cancellationToken);
                return await ExecuteAsync(approved, isLocked: folderLock is not null, cancellationToken);
            }
            catch (SlipwayException error) when (approved is not null && IsStopForNewPlan(error) && plans < MaxPlans)
            {
                Warn($"{error.Message}. The new plan:");
            }
            catch (SlipwayException error) when (CheckAdvice is not null)
            {
                var corrected = await CorrectAdviceAsync(error, approved, cancellationToken);
                if (corrected == error)
                {
                    throw;
                }

                throw corrected;
            }
        }
    }

    /// <summary>
    /// Runs an emergency change. It takes neither the directory lock nor the cluster lease, ignores maintenance windows and earlier
    /// journals, and proceeds even if its own journal cannot be written.
    /// </summary>
    internal async Task<T> RunUnlockedAsync<T>(Proposal proposal, Func<RunContext, Task<T>> change, CancellationToken cancellationToken)
    {
        await ApproveAsync(proposal, cancellationToken);
        using var journal = new OptionalJournal(Folder, Ports.Time) { Mask = Mask };
        journal.Keep(JournalReader.UnlockedMark, "");
        var run = CreateContext(Desired, Journal(journal), Ports.Reporter, proposal.Plan, isLocked: false);
        // The daemon is notified concurrently, so that the change is not delayed.
        var daemonHold = DaemonHoldRecorder.For(run, proposal.Phases)?.HoldAsync(cancellationToken);
        try
        {
            return await change(run);
        }
        finally
        {
            // A failed change may have been made in part, so both warnings apply to it too.
            if (daemonHold is not null && await daemonHold is { } warning)
            {
                Warn(warning);
            }

            if (journal.Problem is { } unrecorded)
            {
                Warn($"this change is not in the journal: {unrecorded}");
            }
        }
    }

    internal RunContext ReadOnlyContext() =>
        CreateContext(Desired, new ReadOnlyJournal(Folder.Path), new CompositeReporter(), approved: null);

    /// <param name="approved">The proposal whose run has failed; null if no run has begun.</param>
    private async Task<SlipwayException> CorrectAdviceAsync(
        SlipwayException error,
        Proposal? approved,
        CancellationToken cancellationToken
    ) =>
        CheckAdvice is not null && FindWholeSpec(approved, error) is { } whole
            ? await CheckAdvice(ReadOnlyContext().For(whole), error, cancellationToken)
            : error;

    /// <summary>
    /// Returns the desired state that the next command will use, without this run's scope. Returns null if it is unknown, or during an
    /// identity switch.
    /// </summary>
    private DesiredState? FindWholeSpec(Proposal? approved, SlipwayException error)
    {
        var desired = Desired;
        if (approved?.Plan.Actions.Any(action => action.Phase == PhaseIds.Spec) == true)
        {
            var afterEdit = approved.Phases.All.SkipWhile(phase => phase.Id != PhaseIds.Spec).Skip(1);
            desired = afterEdit.Any(phase => phase.Id == error.Phase) ? approved.Desired : null;
        }

        return desired is { Configs.Count: > 0, LeftOut.Count: 0 } && !IsRescue ? desired with { Scope = null, Steps = null } : null;
    }

    private RunLock? LockFolder() => IsRescue ? RunLock.TryAcquire(Folder) : RunLock.Acquire(Folder);

    private async Task<Proposal> ProposeAsync(Operation operation, bool isDryRun, CancellationToken cancellationToken)
    {
        var readOnly = ReadOnlyContext();
        var proposal = await operation(readOnly, cancellationToken);
        proposal = proposal with { Refusal = proposal.Refusal ?? MaintenanceGate.For(readOnly).FindRefusal(proposal.Plan) };

        // Warn if the spec may be out of date. 'up' adds this notice itself, because it is the only command that may run before the cluster
        // exists.
        if (proposal is { Refusal: null, Plan.IsEmpty: false, Phases: { IsUp: false, Work.AppliesSpec: true } })
        {
            proposal = proposal with { Plan = await SpecHistoryStore.For(readOnly).AddNoticeAsync(proposal.Plan, cancellationToken) };
        }

        // Predict a refusal only for a dry run or a prompt. Otherwise the run's own checks follow immediately.
        var predictRefusal = isDryRun || (Approver.IsPerson && !proposal.Plan.IsEmpty);
        return await ProposalPreview.CompleteAsync(readOnly, proposal, predictRefusal, cancellationToken);
    }

    private async Task<Proposal> ApproveAsync(Proposal proposal, CancellationToken cancellationToken)
    {
        if (proposal.Refusal is null && !Approver.IsPerson)
        {
            proposal = proposal with { Refusal = proposal.Unconfirmed };
        }

        await Approver.ApproveAsync(proposal, cancellationToken);
        if (proposal.Refusal is { } refusal && !proposal.RunRefusesItself)
        {
            throw refusal;
        }

        return proposal;
    }

    private async Task<RunReport> ExecuteAsync(Proposal proposal, bool isLocked, CancellationToken cancellationToken)
    {
        var lastRun = JournalReader.FindLastLockedRun(Folder, Ports.Time.GetUtcNow()) is { } lastFolder
            ? JournalReader.Read(lastFolder)
            : null;
        var resumesInterruptedRun = isLocked && lastRun is { Finished: false } && proposal.Phases.All.Count > 0;
        var hasNothingToDo = proposal.Plan.IsEmpty && !proposal.Phases.AlwaysRuns;

        // An interrupted run is resumed even if no change is left, because it may not have verified its changes.
        if (hasNothingToDo && !resumesInterruptedRun)
        {
            return new PhaseRunner(ReadOnlyContext(), proposal.Phases).Report(Ports.Time.GetUtcNow(), TimeSpan.Zero);
        }

        if (resumesInterruptedRun)
        {
            var step = lastRun!.Unfinished is [var line, ..] ? $" during: {line.Target}: {line.Text}" : "";
            Note($"the last run was interrupted{step}; continuing from the current state");
        }

        if (isLocked && !IsRescue)
        {
            SealedConfig.SealEarlier(Desired, Folder);
        }

        proposal.Begin?.Invoke();
        using var file = FileJournal.Start(Folder, Ports.Time);
        file.Mask = Mask;
        var journal = Journal(file);
        if (!isLocked)
        {
            journal.Keep(JournalReader.UnlockedMark, "");
        }

        journal.Keep("plan.json", PlanJson(proposal.Plan));
        try
        {
            return await RunPhasesAsync(proposal, journal, isLocked, cancellationToken);
        }
        catch (Exception error)
        {
            Note($"journal: {journal.Folder}");
            if (ShouldSuggestRollback(error, journal.Folder))
            {
                Note(proposal.WayBack ?? $"to undo this run: slipway rollback {Path.GetFileName(journal.Folder)}");
            }

            throw;
        }
    }

    private async Task<RunReport> RunPhasesAsync(Proposal proposal, IJournal journal, bool isLocked, CancellationToken cancellationToken)
    {
        var progress = Progress();
        await using (progress as IAsyncDisposable)
        {
            var approved = Approver.ApprovesUnplanned ? null : proposal.Plan;
            var reporter = new CompositeReporter(progress, Ports.Reporter);
            var run = CreateContext(proposal.Desired ?? Desired, journal, reporter, approved, isLocked);
            try
            {
                return await new PhaseRunner(run, proposal.Phases).RunAsync(cancellationToken);
            }
            catch (Exception error) when (!ReferenceEquals(error, run.Skipped) && !IsStopForNewPlan(error))
            {
                HoldSkipWarnings(run.SkipWarnings);
                throw;
            }
        }
    }

    private static bool IsStopForNewPlan(Exception error) => error is SlipwayException { Reason: FailureReason.NotApproved };

    private static bool ShouldSuggestRollback(Exception error, string runFolder)
    {
        if (IsStopForNewPlan(error) || JournalReader.Effects(runFolder).Count == 0)
        {
            return false;
        }

        // A failed rollback is resumed, not rolled back.
        return FormerFiles.CanUndo(runFolder) && FormerFiles.FindUndone(runFolder) is null;
    }

    private RunContext CreateContext(DesiredState desired, IJournal journal, IReporter reporter, Plan? approved, bool isLocked = true) =>
        new()
        {
            IsRescue = IsRescue,
            UnlockedName = isLocked ? null : $"{DaemonRecords.User} {RandomNumberGenerator.GetHexString(8, lowercase: true)}",
            Approved = approved,
            Desired = desired,
            Ports = Ports with { Reporter = reporter },
            Options = Options,
            Folder = Folder,
            Journal = journal,
        };
}
