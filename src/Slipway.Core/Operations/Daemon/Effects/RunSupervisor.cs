using Slipway.Core.Maintenance;
using Slipway.Core.Reporting;

namespace Slipway.Core.Daemon;

/// <summary>Watches one run of the daemon: stops it when an operator steps in or the window closes, and notes how far it came.</summary>
/// <param name="show">Gets each new state of the run.</param>
internal sealed class RunSupervisor(DaemonRecords records, DesiredState spec, TimeProvider time, Action<RepairRun> show)
    : IRunSupervisor,
        IReporter,
        IDisposable
{
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(5);

    private readonly string _rendered = SpecChecksum.ForAll(spec);
    private readonly CancellationTokenSource _stop = new();
    private readonly Lock _gate = new();
    private readonly List<PlannedAction> _begun = [];
    private readonly List<PlannedAction> _done = [];
    private IReadOnlyList<PlannedAction> _planned = [];

    /// <summary>Of the whole spec that the run began with.</summary>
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
            show(Run = new RepairRun(time.GetUtcNow(), [.. _planned.Select(action => $"{action.Target}: {action.Summary}")]));
        }
    }

    public void Stop(string reason)
    {
        Reason ??= reason;
        _stop.Cancel();
    }

    /// <summary>A run can wait for hours at a validator's gate, and must not keep the lease from an operator that long.</summary>
    public async Task WatchAsync(CancellationToken cancellationToken)
    {
        while (Reason is null)
        {
            await Task.Delay(s_interval, time, cancellationToken);
            try
            {
                await CheckAsync(cancellationToken);
            }
            catch (SlipwayException)
            {
                // The API goes away with a control plane that reboots.
            }
        }
    }

    public async Task ThrowIfStoppedAsync()
    {
        try
        {
            await CheckAsync(Stopping);
        }
        catch (SlipwayException error)
        {
            Stop($"could not check for a pause: {error.Message}");
        }

        Stopping.ThrowIfCancellationRequested();
    }

    /// <summary>The action that an error is counted for: the one that did not end, else the last one whose result was awaited.</summary>
    public (PlannedAction? Action, bool HasBegun) Blame(SlipwayException? error)
    {
        var open = _begun.Except(_done).ToList();
        var begun = open.Count > 0 ? open : [.. Done.Where(action => action.Phase == error?.Phase)];
        var left = _planned.Where(action => !_done.Exists(done => done.Phase == action.Phase && done.Target == action.Target)).ToList();
        return begun.Count > 0 ? (begun.Find(IsNamed) ?? (open.Count > 0 ? open[0] : begun[^1]), true)
            : left.Exists(IsRepair)
                ? (left.Find(IsNamed) ?? left.Find(action => action.Phase == error?.Phase) ?? left.Find(IsRepair), false)
            : Done is [.., var last] ? (last, true)
            : (left.FirstOrDefault(), false);

        bool IsNamed(PlannedAction action) => action.Node is not null && action.Node == error?.Node;
    }

    public void Report(RunEvent runEvent)
    {
        lock (_gate)
        {
            _begun.AddRange(runEvent is ActionStarted started ? [started.Action] : []);
            _done.AddRange(runEvent is ActionFinished { Succeeded: true } finished ? [finished.Action] : []);
            var next = (Run, runEvent) switch
            {
                ({ } run, RunStarted first) => run with { Name = Path.GetFileName(first.JournalFolder) },
                ({ } run, PhaseStarted phase) => run with { Step = phase.Title },
                ({ } run, ActionStarted { Action: var action }) => run with { Step = $"{action.Target}: {action.Summary}" },
                ({ } run, NodeProgress node) => run with { Step = $"{node.Node}: {node.State}{Limit(node.Timeout)}" },
                ({ } run, ConditionChanged { State: ConditionState.Waiting } wait) => run with
                {
                    Step = $"waiting: {wait.Description}{Limit(wait.Timeout)}",
                },
                _ => null,
            };
            if (next is not null)
            {
                show(Run = next);
            }
        }
    }

    public void Dispose() => _stop.Dispose();

    private static string Limit(TimeSpan? timeout) => timeout is { } time ? $" (timeout {DurationText.Format(time)})" : "";

    private static bool IsRepair(PlannedAction action) => action.Phase != PhaseIds.Access;

    private async Task CheckAsync(CancellationToken cancellationToken)
    {
        if (_planned.Any(RepairRules.Disturbs) && Disruptions.ClosedUntil(spec.Spec.MaintenanceWindows, time.GetUtcNow()) is not null)
        {
            Stop("the maintenance window has closed");
        }
        else if (RepairBlocks.FindHold(await records.FindAsync(cancellationToken) ?? new(), _rendered) is { } hold)
        {
            Stop(hold);
        }
    }
}
