using System.ComponentModel;
using Slipway.Core.Identity;
using Slipway.Core.Operating;
using Slipway.Core.Reporting;

namespace Slipway.Core.Daemon;

/// <summary>
/// The daemon as the approver of 'up'. Each check is reviewed; when that finds something to do, a repair looks again and runs. Checks
/// may go on during a repair, but there is only one of each at a time.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial class Repairer(TimeProvider time)
{
    private const int MaxRuns = 10;

    /// <summary>After a run that gave way or whose result could not be recorded, so that no error turns into a busy loop.</summary>
    private static readonly TimeSpan s_restTime = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan s_retryTime = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();

    private readonly PartsInForce _inForce = new();

    private OwnSpec? _spec;

    private SpecRest? _specRest;

    private DateTimeOffset _restsUntil;

    private RunSupervisor? _supervisor;

    /// <summary>Raised on any thread.</summary>
    public event EventHandler? Changed;

    public RepairState State { get; private set; } = new();

    /// <summary>Asked last, for actions that could run now: why this process must leave one to another; null when it need not.</summary>
    public Func<PlannedAction, string?> Hold { get; set; } = _ => null;

    /// <summary>False when no other daemon would carry out what <see cref="Hold"/> leaves to it.</summary>
    internal bool CanHandOver { get; set; } = true;

    /// <summary>Removes secrets from an error's message before it is kept in the cluster.</summary>
    public Func<string, string> Redact { get; init; } = text => text;

    /// <summary>Updates <see cref="State"/>, and stops a repair whose spec is out of date. Under <c>observe</c> it asks nobody.</summary>
    /// <param name="check">The context that gathered <paramref name="seen"/>.</param>
    /// <param name="leads">False writes nothing to the cluster.</param>
    /// <returns>True when <see cref="RepairAsync"/> has something to do.</returns>
    public async Task<bool> ReviewAsync(RunContext check, ClusterStatus seen, bool leads, CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            if (_supervisor is { } running)
            {
                if (running.Checksum != SpecChecksum.ForWhole(check.Desired))
                {
                    running.Stop("the spec has changed");
                }

                // What a check sees of a cluster in the middle of a run decides nothing.
                return false;
            }
        }

        return await DecideAsync(check, seen, leads, cancellationToken) is not null && leads;
    }

    /// <summary>Looks at the cluster again, and makes the changes that are due. The result is in <see cref="State"/>.</summary>
    /// <param name="runner">With a spec that was read anew, and ports that stay open until the end. Its approver is not asked.</param>
    /// <exception cref="OperationCanceledException">Only for <paramref name="cancellationToken"/>.</exception>
    public Task RepairAsync(OperationRunner runner, CancellationToken cancellationToken)
    {
        var policy =
            runner.Desired.Spec.Daemon.Policy == DaemonPolicy.Manage
                ? new CostPolicy(ActionCost.Live, ActionCost.Reboot, ActionCost.Upgrade)
                : new CostPolicy(ActionCost.Live);
        var approver = new ReinstallApprover(policy, DaemonRecords.For(runner.ReadOnlyContext()), time);
        return RunAsync(runner with { Approver = approver }, ProposeAsync, cancellationToken);

        async Task<Proposal> ProposeAsync(RunContext readOnly, CancellationToken token)
        {
            var due = await DecideAsync(readOnly, await ClusterStatus.GatherAsync(readOnly, token), leads: true, token);
            approver.Due = due?.Reinstall;
            if (due is { AppliesSpec: true })
            {
                await DaemonRecords.For(readOnly).UpdateAsync(record => record.BeginToApply(SpecParts.Hash(readOnly.Desired)), token);
            }

            return due?.Proposal ?? new Proposal(new Plan([], []), new RunPhases());
        }
    }

    /// <summary>Counts a repair that failed before it could plan, as on a full disk. The next try is a minute later.</summary>
    public void CountFailedStart(string message)
    {
        var now = time.GetUtcNow();
        var run = new RepairRun(now, [])
        {
            Ended = now,
            Result = RepairResult.Failed,
            Message = Redact(message),
        };
        _restsUntil = now + s_retryTime;
        Change(state => state with { LastRuns = [run, .. state.LastRuns.Take(MaxRuns - 1)] });
    }

    private static Proposal Propose(RepairChoice choice) =>
        new(choice.Plan, new([.. DayZero.Phases.Where(phase => choice.Needs(phase.Id))]) { IsUp = true }) { Desired = choice.Desired };

    /// <returns>Null when nothing is due.</returns>
    private async Task<DueRun?> DecideAsync(RunContext check, ClusterStatus seen, bool leads, CancellationToken cancellationToken)
    {
        var desired = check.Desired;
        var observed = check.Facts.Snapshot();
        var now = time.GetUtcNow();
        var rest = _specRest = SpecRest.Follow(_specRest, SpecChecksum.ForWhole(desired), now);
        if (desired.Spec.Daemon.Policy == DaemonPolicy.Observe)
        {
            // Without a record, nobody tells this daemon of another spec that is applied.
            _inForce.Forget();
            _spec = null;
            Publish(new RepairState());
            return null;
        }

        var checksum = SpecChecksum.ForAll(desired);
        if (_spec?.Checksum != checksum)
        {
            _spec = new OwnSpec(checksum, isEdited: _spec is not null);
        }

        var own = _spec;
        var gap = RepairBlocks.FindGap(desired, seen.Pending, observed);
        var record = new DaemonRecord { Pause = State.Pause, Failures = State.Failures };
        try
        {
            var records = DaemonRecords.For(check);
            if (seen.ApiReady)
            {
                record = leads
                    ? await records.UpdateAsync(Reconcile, cancellationToken)
                    : Reconcile(await records.FindAsync(cancellationToken) ?? new());
            }
        }
        catch (SlipwayException error) when (!cancellationToken.IsCancellationRequested)
        {
            gap ??= error.Message;
        }

        var state = new RepairState
        {
            Policy = desired.Spec.Daemon.Policy,
            Pause = record.Pause,
            Failures = record.Failures,
        };
        var hold = RepairBlocks.FindHold(record, checksum);
        var unsettled = record.Spec == checksum && rest.IsOver(record, now) ? null : "the spec is new, and may still be being written";
        var blank = await ReviewBlankAsync(check, record, hold ?? unsettled, gap, leads, cancellationToken);
        if (blank.Due is { } reinstall)
        {
            Publish(blank.Into(state with { NextTry = now < _restsUntil ? _restsUntil : null }));
            return now < _restsUntil ? null : new DueRun(Propose(reinstall), reinstall);
        }

        if ((hold ?? gap ?? unsettled) is { } blocked)
        {
            var kind = hold is null ? HeldKind.Waiting : HeldKind.Operator;
            var held = seen.Pending.Actions.Where(action => action.Phase != PhaseIds.Access);
            Publish(
                blank.Into(
                    state with
                    {
                        Blocked = blocked,
                        Held = [.. held.Select(action => new HeldRepair(action.Target, action.Summary, kind, blocked))],
                        NextTry = unsettled is not null && now < rest.Ends ? rest.Ends : null,
                    }
                )
            );
            return null;
        }

        var choice = new RepairChoice(desired, observed, seen.Pending, record, now, new(_inForce, Hold, CanHandOver));
        var rests = choice.IsDue && now < _restsUntil;
        state = state with { Held = choice.Held, NeedsHandOver = choice.NeedsHandOver, NextTry = rests ? _restsUntil : choice.NextTry };
        Publish(blank.Into(state));
        return choice.IsDue && !rests ? new DueRun(Propose(choice), Reinstall: null, choice.AppliesSpec) : null;

        DaemonRecord Reconcile(DaemonRecord found)
        {
            found = own.HoldIfOutdated(found, now);
            if (found.Applied?.Checksum == checksum)
            {
                found = RepairHistory.Adopt(found with { Applied = null }, checksum, check.Folder.Location);
            }

            if (rest.IsOver(found, now))
            {
                found = RepairHistory.Adopt(found with { Rested = rest.Checksum }, checksum, check.Folder.Location);
            }

            if (gap is not null || RepairBlocks.FindHold(found with { Pause = null }, checksum) is not null)
            {
                return found;
            }

            // Also in a pause and before the spec has rested: edits by hand may follow at once.
            found = _inForce.Learn(found, desired, seen.Pending);
            return found.Spec == checksum && found.Pause is null ? RepairHistory.Review(found, seen.Pending, now) : found;
        }
    }

    /// <summary>Runs one operation with the runner's approver. Supervises it, shows it in the state, and counts its result.</summary>
    private async Task RunAsync(OperationRunner runner, Operation operation, CancellationToken cancellationToken)
    {
        var records = DaemonRecords.For(runner.ReadOnlyContext());
        using var supervisor = new RunSupervisor(records, runner.Desired, time, Show);
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var watching = supervisor.WatchAsync(ended.Token);
        Supervise(supervisor);
        Exception? failure = null;
        try
        {
            await (
                runner with
                {
                    // The next round plans again.
                    MaxPlans = 1,
                    Options = runner.Options with { KeepsWindows = true, Supervisor = supervisor },
                    Ports = runner.Ports with { Reporter = new CompositeReporter(supervisor, runner.Ports.Reporter) },
                }
            ).RunAsync(
                async (readOnly, token) =>
                {
                    var proposal = await operation(readOnly, token);
                    supervisor.Begin(proposal.Plan);
                    return proposal;
                },
                cancellationToken
            );
        }
#pragma warning disable CA1031 // Whatever went wrong, it is counted, and the daemon goes on watching.
        catch (Exception error)
#pragma warning restore CA1031
        {
            failure = error;
        }

        try
        {
            await ended.CancelAsync();
            await watching.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await FinishAsync(records, supervisor, failure, cancellationToken);
        }
        finally
        {
            Supervise(null);
        }
    }

    private async Task FinishAsync(DaemonRecords records, RunSupervisor supervisor, Exception? error, CancellationToken cancellationToken)
    {
        var now = time.GetUtcNow();
        var message = error is null ? null : Redact(BlankMachineCheck.HideFingerprints(error.Message));
        var gaveWay =
            cancellationToken.IsCancellationRequested
            || error
                is SlipwayException { IsBusy: true }
                    or SlipwayException { Reason: FailureReason.Interrupted or FailureReason.NotApproved };
        var result =
            error is null ? RepairResult.Succeeded
            : gaveWay ? RepairResult.Interrupted
            : RepairResult.Failed;
        _restsUntil = error is null ? default : now + s_restTime;
        if (supervisor.Run is not null || result == RepairResult.Failed)
        {
            var run = (supervisor.Run ?? new RepairRun(now, [])) with { Step = null, Ended = now, Result = result, Message = message };
            Change(state => state with { Running = null, LastRuns = [run, .. state.LastRuns.Take(MaxRuns - 1)] });
        }

        cancellationToken.ThrowIfCancellationRequested();
        var (blamed, hasBegun) = result == RepairResult.Failed ? supervisor.Blame(error as SlipwayException) : default;
        if (blamed is not null || supervisor.Done.Count > 0)
        {
            await RecordAsync(records, Count, cancellationToken);
        }

        DaemonRecord Count(DaemonRecord record) =>
            blamed is null
                ? RepairHistory.Succeed(record, supervisor.Done, now)
                : RepairHistory.Fail(
                    RepairHistory.Succeed(record, [.. supervisor.Done.Where(done => done != blamed)], now),
                    blamed,
                    hasBegun,
                    message!,
                    now
                );
    }

    /// <summary>Tries until it is written: the failure may have taken the API with it, and no repair may follow before it counts.</summary>
    private async Task RecordAsync(DaemonRecords records, Func<DaemonRecord, DaemonRecord> change, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                var record = await records.UpdateAsync(change, cancellationToken);
                Change(state => state with { Failures = record.Failures });
                return;
            }
            catch (SlipwayException error)
            {
                Change(state => state with { Blocked = $"could not record the last run: {error.Message}" });
                await Task.Delay(s_restTime, time, cancellationToken);
            }
        }
    }

    private void Show(RepairRun run) => Change(state => state with { Running = run, NextTry = null });

    private void Supervise(RunSupervisor? supervisor)
    {
        lock (_gate)
        {
            _supervisor = supervisor;
        }
    }

    private void Publish(RepairState next) => Change(state => next with { Running = state.Running, LastRuns = state.LastRuns });

    private void Change(Func<RepairState, RepairState> change)
    {
        lock (_gate)
        {
            State = change(State);
        }

        Changed?.Invoke(this, EventArgs.Empty);
    }
}
