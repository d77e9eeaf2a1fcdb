using System.ComponentModel;
using Slipway.Core.Identity;
using Slipway.Core.Operating;
using Slipway.Core.Reporting;

namespace Slipway.Core.Daemon;

/// <summary>
/// Runs the parts of 'up' that the repair policy allows. <see cref="ReviewAsync"/> evaluates each check of the cluster; if something is
/// due, <see cref="RepairAsync"/> observes the cluster again and repairs it. At most one check and one repair run at a time.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial class Repairer(TimeProvider time)
{
    private const int MaxRuns = 10;

    /// <summary>The pause after an unsuccessful run or a failed write of its result, so that no error causes a busy loop.</summary>
    private static readonly TimeSpan s_cooldown = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan s_retryTime = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();

    private readonly AppliedPartsTracker _inForce = new();

    private DaemonSpecTracker? _spec;

    private SpecDebounce? _debounce;

    private DateTimeOffset _cooldownEnds;

    private RunSupervisor? _supervisor;

    /// <summary>Raised when the state changes, on any thread.</summary>
    public event EventHandler? Changed;

    public RepairState State { get; private set; } = new();

    /// <summary>
    /// Returns why this daemon must leave an action to another daemon, or null if it may perform it. Called only for actions that all other
    /// rules allow.
    /// </summary>
    public Func<PlannedAction, string?> Hold { get; set; } = _ => null;

    /// <summary>False if no other daemon could perform the actions for which <see cref="Hold"/> returns a reason.</summary>
    internal bool CanHandOver { get; set; } = true;

    /// <summary>Removes secrets from an error's message before it is kept in the cluster.</summary>
    public Func<string, string> Redact { get; init; } = text => text;

    /// <summary>
    /// Updates <see cref="State"/>, and stops a repair whose spec is outdated. Makes no requests under the policy <c>observe</c>.
    /// </summary>
    /// <param name="check">The context that gathered <paramref name="seen"/>.</param>
    /// <param name="leads">False for a standby, which writes nothing to the cluster.</param>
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

                // A check during a run sees an intermediate state, so it is ignored.
                return false;
            }
        }

        var due = await DecideAsync(check, seen, leads, cancellationToken);
        return due is not null && leads;
    }

    /// <summary>Observes the cluster again and makes the changes that are due. The result is in <see cref="State"/>.</summary>
    /// <param name="runner">A runner with a freshly read spec and ports that stay open until the end. Its approver is replaced.</param>
    /// <exception cref="OperationCanceledException">Thrown only if <paramref name="cancellationToken"/> is cancelled.</exception>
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
            var seen = await ClusterStatus.GatherAsync(readOnly, token);
            var due = await DecideAsync(readOnly, seen, leads: true, token);
            approver.Due = due?.Reinstall;
            if (due is { AppliesSpec: true })
            {
                await DaemonRecords.For(readOnly).UpdateAsync(record => record.BeginToApply(SpecParts.Hash(readOnly.Desired)), token);
            }

            return due?.Proposal ?? new Proposal(new Plan([], []), new RunPhases());
        }
    }

    /// <summary>
    /// Records a repair that failed before it could plan, for example because the disk is full. The next attempt is a minute later.
    /// </summary>
    public void CountFailedStart(string message)
    {
        var now = time.GetUtcNow();
        var run = new RepairRun(now, [])
        {
            Ended = now,
            Result = RepairResult.Failed,
            Message = Redact(message),
        };
        _cooldownEnds = now + s_retryTime;
        UpdateState(state => state with { LastRuns = [run, .. state.LastRuns.Take(MaxRuns - 1)] });
    }

    /// <summary>
    /// Runs and supervises one operation with the runner's approver, publishes its progress in the state, and records its result.
    /// </summary>
    private async Task RunAsync(OperationRunner runner, Operation operation, CancellationToken cancellationToken)
    {
        var records = DaemonRecords.For(runner.ReadOnlyContext());
        using var supervisor = new RunSupervisor(records, runner.Desired, time, PublishProgress);
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var watching = supervisor.WatchAsync(ended.Token);
        SetSupervisor(supervisor);
        Exception? failure = null;
        try
        {
            await RunSupervisedAsync(runner, operation, supervisor, cancellationToken);
        }
#pragma warning disable CA1031 // Every error is recorded as a failure, and the daemon keeps running.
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
            SetSupervisor(null);
        }
    }

    private static Task<RunReport> RunSupervisedAsync(
        OperationRunner runner,
        Operation operation,
        RunSupervisor supervisor,
        CancellationToken cancellationToken
    )
    {
        var supervised = runner with
        {
            // If the plan turns out to be outdated, the next round plans again.
            MaxPlans = 1,
            Options = runner.Options with { KeepsWindows = true, Supervisor = supervisor },
            Ports = runner.Ports with { Reporter = new CompositeReporter(supervisor, runner.Ports.Reporter) },
        };
        return supervised.RunAsync(ProposeAsync, cancellationToken);

        async Task<Proposal> ProposeAsync(RunContext readOnly, CancellationToken token)
        {
            var proposal = await operation(readOnly, token);
            supervisor.Begin(proposal.Plan);
            return proposal;
        }
    }

    private async Task FinishAsync(DaemonRecords records, RunSupervisor supervisor, Exception? error, CancellationToken cancellationToken)
    {
        var now = time.GetUtcNow();
        var message = error is null ? null : Redact(BlankMachineCheck.HideFingerprints(error.Message));
        var result = Classify(error, cancellationToken);
        _cooldownEnds = error is null ? default : now + s_cooldown;
        if (supervisor.Run is not null || result == RepairResult.Failed)
        {
            var run = (supervisor.Run ?? new RepairRun(now, [])) with { Step = null, Ended = now, Result = result, Message = message };
            UpdateState(state => state with { Running = null, LastRuns = [run, .. state.LastRuns.Take(MaxRuns - 1)] });
        }

        cancellationToken.ThrowIfCancellationRequested();
        var failed = result == RepairResult.Failed ? supervisor.FindFailedAction(error as SlipwayException) : null;
        if (failed is not null || supervisor.Done.Count > 0)
        {
            await RecordAsync(records, AddToHistory, cancellationToken);
        }

        DaemonRecord AddToHistory(DaemonRecord record)
        {
            record = RepairHistory.Succeed(record, [.. supervisor.Done.Where(done => done != failed?.Action)], now);
            return failed is null ? record : RepairHistory.Fail(record, failed.Action, failed.HasBegun, message!, now);
        }
    }

    private static RepairResult Classify(Exception? error, CancellationToken cancellationToken) =>
        error switch
        {
            null => RepairResult.Succeeded,
            _ when cancellationToken.IsCancellationRequested => RepairResult.Interrupted,
            SlipwayException { IsBusy: true } => RepairResult.Interrupted,
            SlipwayException { Reason: FailureReason.Interrupted or FailureReason.NotApproved } => RepairResult.Interrupted,
            _ => RepairResult.Failed,
        };

    /// <summary>
    /// Retries until the result is stored. The failed run may have taken down the Kubernetes API, and no repair may start before the
    /// failure is recorded.
    /// </summary>
    private async Task RecordAsync(DaemonRecords records, Func<DaemonRecord, DaemonRecord> change, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                var record = await records.UpdateAsync(change, cancellationToken);
                UpdateState(state => state with { Failures = record.Failures });
                return;
            }
            catch (SlipwayException error)
            {
                UpdateState(state => state with { Blocked = $"could not record the last run: {error.Message}" });
                await Task.Delay(s_cooldown, time, cancellationToken);
            }
        }
    }

    private void PublishProgress(RepairRun run) => UpdateState(state => state with { Running = run, NextTry = null });

    private void SetSupervisor(RunSupervisor? supervisor)
    {
        lock (_gate)
        {
            _supervisor = supervisor;
        }
    }

    private void Publish(RepairState next) => UpdateState(state => next with { Running = state.Running, LastRuns = state.LastRuns });

    private void UpdateState(Func<RepairState, RepairState> change)
    {
        lock (_gate)
        {
            State = change(State);
        }

        Changed?.Invoke(this, EventArgs.Empty);
    }
}
