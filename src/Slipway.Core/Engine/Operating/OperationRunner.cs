using System.ComponentModel;
using System.Security.Cryptography;
using System.Text.Json;
using Slipway.Core.Daemon;
using Slipway.Core.Draining.Effects;
using Slipway.Core.Journal;
using Slipway.Core.Maintenance.Effects;
using Slipway.Core.Reporting;
using Slipway.Core.Rollbacks.Effects;

namespace Slipway.Core.Operating;

/// <summary>
/// The one way to change a cluster: lock, plan, refuse or approve, run and journal. The state folder is locked from before the plan;
/// the cluster's lease is taken before the first change (<see cref="PhaseRunner"/>), so that a plan on a screen blocks no colleague.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record OperationRunner(DesiredState Desired, RunPorts Ports, RunOptions Options, StateFolder Folder, IApprover Approver)
{
    /// <summary>The most plans for one operation. If its plan changes more often, somebody else is changing the cluster.</summary>
    public int MaxPlans { get; init; } = 5;

    /// <summary>True when the caller holds the folder's <see cref="RunLock"/>.</summary>
    public bool HoldsLock { get; init; }

    /// <summary>A rescue goes on beside any other run. It is a switch of identity, which <see cref="IdentityLock"/> guards.</summary>
    internal bool IsRescue { get; init; }

    /// <summary>Gets sentences for the operator, never while a run reports its progress.</summary>
    public Action<string> Note { get; init; } = _ => { };

    /// <inheritdoc cref="Note"/>
    public Action<string> Warn { get; init; } = _ => { };

    /// <summary>Makes a reporter for one run, beside that of the ports. It is disposed when the run ends, if it can be.</summary>
    public Func<IReporter> Progress { get; init; } = () => new CompositeReporter();

    /// <summary>Wraps the journal of a run, for a host that has to see each effect.</summary>
    public Func<IJournal, IJournal> Journal { get; init; } = journal => journal;

    /// <summary>Writes the approved plan for plan.json in the run's folder.</summary>
    public Func<Plan, string> PlanJson { get; init; } = plan => JsonSerializer.Serialize(plan, RunJson.Default.Plan);

    /// <summary>A dry run: the proposal with its refusal. Takes no lock and changes nothing.</summary>
    public Task<Proposal> PlanAsync(Operation operation, CancellationToken cancellationToken) =>
        ProposeAsync(operation, isDryRun: true, cancellationToken);

    /// <summary>
    /// Makes only the changes of an approved plan. If the run finds more to do, such as on a node that did not answer before, it stops
    /// first, and a new plan goes to the approver.
    /// </summary>
    /// <returns>A report without phases when there was nothing to do and nothing to check.</returns>
    /// <exception cref="SlipwayException">Unsafe: locked, refused or not approved. Else the run failed.</exception>
    public async Task<RunReport> RunAsync(Operation operation, CancellationToken cancellationToken)
    {
        using var held = HoldsLock ? null : LockFolder();
        var isLocked = HoldsLock || held is not null;
        for (var plans = 1; ; plans++)
        {
            var proposal = await ApproveAsync(await ProposeAsync(operation, isDryRun: false, cancellationToken), cancellationToken);
            try
            {
                return await CarryOutAsync(proposal, isLocked, cancellationToken);
            }
            catch (SlipwayException error) when (error.Reason == FailureReason.NotApproved && plans < MaxPlans)
            {
                Warn($"{error.Message}. The new plan:");
            }
        }
    }

    /// <summary>
    /// For a change that must not wait: it takes neither lock, knows no maintenance window, reads no earlier journal, and is made also
    /// when its own journal cannot be written.
    /// </summary>
    internal async Task<T> RunUnlockedAsync<T>(Proposal proposal, Func<RunContext, Task<T>> change, CancellationToken cancellationToken)
    {
        await ApproveAsync(proposal, cancellationToken);
        using var journal = new OptionalJournal(Folder, Ports.Time);
        journal.Keep(JournalReader.UnlockedMark, "");
        var run = Context(Desired, Journal(journal), Ports.Reporter, proposal.Plan, isLocked: false);
        // Beside the change, which must not wait for it.
        var held = DaemonNotice.For(run, proposal.Phases)?.HoldAsync(cancellationToken);
        var result = await change(run);
        if (held is not null && await held is { } warning)
        {
            Warn(warning);
        }

        if (journal.Problem is { } unrecorded)
        {
            Warn($"this change is not in the journal: {unrecorded}");
        }

        return result;
    }

    internal RunContext ReadOnlyContext() => Context(Desired, new ReadOnlyJournal(Folder.Path), new CompositeReporter(), approved: null);

    private RunLock? LockFolder() => IsRescue ? RunLock.TryAcquire(Folder) : RunLock.Acquire(Folder);

    private async Task<Proposal> ProposeAsync(Operation operation, bool isDryRun, CancellationToken cancellationToken)
    {
        var readOnly = ReadOnlyContext();
        var proposal = await operation(readOnly, cancellationToken);
        var refusal = proposal.Refusal ?? MaintenanceGate.For(readOnly).FindRefusal(proposal.Plan);

        var (plan, ofDrain) = await DrainSurvey.For(readOnly).DescribeAsync(proposal.Plan, cancellationToken);
        // Where nobody is asked, the run's own checks come next.
        if (isDryRun || (Approver.IsPerson && !plan.IsEmpty))
        {
            refusal ??= (proposal.Preview is { } preview ? await preview(cancellationToken) : null) ?? ofDrain;
        }

        return proposal with
        {
            Plan = plan,
            Refusal = refusal,
        };
    }

    private async Task<Proposal> ApproveAsync(Proposal proposal, CancellationToken cancellationToken)
    {
        proposal = proposal with { Refusal = proposal.Refusal ?? (Approver.IsPerson ? null : proposal.Unconfirmed) };
        await Approver.ApproveAsync(proposal, cancellationToken);
        return proposal is { Refusal: { } refusal, RunRefusesItself: false } ? throw refusal : proposal;
    }

    private async Task<RunReport> CarryOutAsync(Proposal proposal, bool isLocked, CancellationToken cancellationToken)
    {
        var last = JournalReader.LockedRuns(Folder, Ports.Time.GetUtcNow()).TakeLast(1).Select(JournalReader.Read).FirstOrDefault();
        // After an interruption the waits are still to be done, although no change is left.
        var continues = isLocked && last is { Finished: false } && proposal.Phases.All.Count > 0;
        if (proposal.Plan.IsEmpty && !proposal.Phases.AlwaysRuns && !continues)
        {
            return new PhaseRunner(ReadOnlyContext(), proposal.Phases).Report(Ports.Time.GetUtcNow(), TimeSpan.Zero);
        }

        if (continues)
        {
            var where = last!.Unfinished is [var line, ..] ? $" during: {line.Target}: {line.Text}" : "";
            Note($"the last run was interrupted{where}; continuing from the current state");
        }

        if (isLocked && !IsRescue)
        {
            SealedConfig.SealEarlier(Desired, Folder);
        }

        proposal.Begin?.Invoke();
        using var file = FileJournal.Start(Folder, Ports.Time);
        var journal = Journal(file);
        if (!isLocked)
        {
            journal.Keep(JournalReader.UnlockedMark, "");
        }

        journal.Keep("plan.json", PlanJson(proposal.Plan));
        try
        {
            var progress = Progress();
            await using (progress as IAsyncDisposable)
            {
                var approved = Approver.ApprovesUnplanned ? null : proposal.Plan;
                var run = Context(
                    proposal.Desired ?? Desired,
                    journal,
                    new CompositeReporter(progress, Ports.Reporter),
                    approved,
                    isLocked
                );
                return await new PhaseRunner(run, proposal.Phases).RunAsync(cancellationToken);
            }
        }
        catch (Exception error)
        {
            Note($"journal: {journal.Folder}");
            // A run that changed nothing or stopped for a new plan has done nothing wrong. A failed rollback is continued, not undone.
            if (
                error is not SlipwayException { Reason: FailureReason.NotApproved }
                && JournalReader.Effects(journal.Folder).Count > 0
                && FormerFiles.CanUndo(journal.Folder)
                && FormerFiles.FindUndone(journal.Folder) is null
            )
            {
                Note($"to undo this run: slipway rollback {Path.GetFileName(journal.Folder)}");
            }

            throw;
        }
    }

    private RunContext Context(DesiredState desired, IJournal journal, IReporter reporter, Plan? approved, bool isLocked = true) =>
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
