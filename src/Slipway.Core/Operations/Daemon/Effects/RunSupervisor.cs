using Slipway.Core.Maintenance;
using Slipway.Core.Reporting;

namespace Slipway.Core.Daemon;

/// <summary>Tracks the progress of a daemon's run, and stops it when an operator intervenes or the maintenance window closes.</summary>
/// <param name="onProgress">Called with each new state of the run.</param>
internal sealed class RunSupervisor(DaemonRecords records, DesiredState spec, TimeProvider time, Action<RepairRun> onProgress)
    : IRunSupervisor,
        IReporter,
        IDisposable
{
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(5);

    private readonly string _renderedChecksum = SpecChecksum.ForAll(spec);
    private readonly CancellationTokenSource _stop = new();
    private readonly Lock _gate = new();
    private readonly List<PlannedAction> _begun = [];
    private readonly List<PlannedAction> _done = [];
    private IReadOnlyList<PlannedAction> _planned = [];

    /// <summary>The checksum of the whole spec that the run started with.</summary>
    public string Checksum { get; } = SpecChecksum.ForWhole(spec);

    public CancellationToken Stopping => _stop.Token;

    public string? Reason { get; private set; }

    /// <summary>Null until there is a plan with something to do.</summary>
    public RepairRun? Run { get; private set; }

    public IReadOnlyList<PlannedAction> Done => [.. _done.Where(IsRepair)];

    public void Begin(Plan plan)
    {
        _planned = plan.Actions;
        if (_planned.Count > 0)
        {
            Run = new RepairRun(time.GetUtcNow(), [.. _planned.Select(action => $"{action.Target}: {action.Summary}")]);
            onProgress(Run);
        }
    }

    public void Stop(string reason)
    {
        Reason ??= reason;
        _stop.Cancel();
    }

    /// <summary>
    /// Polls for a reason to stop the run. A run can wait for hours until a validator may be stopped, and must not block an operator from
    /// taking the lease for that long.
    /// </summary>
    public async Task WatchAsync(CancellationToken cancellationToken)
    {
        while (Reason is null)
        {
            await Task.Delay(s_interval, time, cancellationToken);
            try
            {
                await StopIfBlockedAsync(cancellationToken);
            }
            catch (SlipwayException)
            {
                // The Kubernetes API may be unavailable while a control plane reboots.
            }
        }
    }

    public async Task ThrowIfStoppedAsync()
    {
        try
        {
            await StopIfBlockedAsync(Stopping);
        }
        catch (SlipwayException error)
        {
            Stop($"could not check for a pause: {error.Message}");
        }

        Stopping.ThrowIfCancellationRequested();
    }

    /// <summary>Finds the action to which a run's error is attributed; null if the plan has no such action.</summary>
    public FailedAction? FindFailedAction(SlipwayException? error)
    {
        var unfinished = _begun.Except(_done).ToList();
        if (unfinished.Count > 0)
        {
            return new(unfinished.Find(IsOnFailedNode) ?? unfinished[0], HasBegun: true);
        }

        // The phase failed while it was verifying these actions.
        var unverified = Done.Where(IsInFailedPhase).ToList();
        if (unverified.Count > 0)
        {
            return new(unverified.Find(IsOnFailedNode) ?? unverified[^1], HasBegun: true);
        }

        var notStarted = _planned
            .Where(action => !_done.Exists(done => done.Phase == action.Phase && done.Target == action.Target))
            .ToList();
        if (notStarted.Find(IsRepair) is { } next)
        {
            return new(notStarted.Find(IsOnFailedNode) ?? notStarted.Find(IsInFailedPhase) ?? next, HasBegun: false);
        }

        if (Done is [.., var last])
        {
            return new(last, HasBegun: true);
        }

        return notStarted.Count > 0 ? new(notStarted[0], HasBegun: false) : null;

        bool IsOnFailedNode(PlannedAction action) => action.Node is not null && action.Node == error?.Node;

        bool IsInFailedPhase(PlannedAction action) => action.Phase == error?.Phase;
    }

    public void Report(RunEvent runEvent)
    {
        lock (_gate)
        {
            if (runEvent is ActionStarted started)
            {
                _begun.Add(started.Action);
            }
            else if (runEvent is ActionFinished { Succeeded: true } finished)
            {
                _done.Add(finished.Action);
            }

            if (Run is not null && ApplyProgress(Run, runEvent) is { } next)
            {
                Run = next;
                onProgress(Run);
            }
        }
    }

    public void Dispose() => _stop.Dispose();

    /// <returns>Null for an event that is not shown.</returns>
    private static RepairRun? ApplyProgress(RepairRun run, RunEvent runEvent) =>
        runEvent switch
        {
            RunStarted started => run with { Name = Path.GetFileName(started.JournalFolder) },
            PhaseStarted phase => run with { Step = phase.Title },
            ActionStarted { Action: var action } => run with { Step = $"{action.Target}: {action.Summary}" },
            NodeProgress node => run with { Step = $"{node.Node}: {node.State}{DescribeTimeout(node.Timeout)}" },
            ConditionChanged { State: ConditionState.Waiting } wait => run with
            {
                Step = $"waiting: {wait.Text}{DescribeTimeout(wait.Timeout)}",
            },
            _ => null,
        };

    private static string DescribeTimeout(TimeSpan? timeout) => timeout is { } time ? $" (timeout {DurationText.Format(time)})" : "";

    private static bool IsRepair(PlannedAction action) => action.Phase != PhaseIds.Access;

    private async Task StopIfBlockedAsync(CancellationToken cancellationToken)
    {
        if (_planned.Any(RepairRules.Disturbs) && Disruptions.ClosedUntil(spec.Spec.MaintenanceWindows, time.GetUtcNow()) is not null)
        {
            Stop("the maintenance window has closed");
            return;
        }

        var record = await records.FindAsync(cancellationToken) ?? new DaemonRecord();
        if (RepairBlocks.FindHold(record, _renderedChecksum) is { } hold)
        {
            Stop(hold);
        }
    }
}

/// <param name="HasBegun">False if the run failed before it reached the action.</param>
internal sealed record FailedAction(PlannedAction Action, bool HasBegun);
