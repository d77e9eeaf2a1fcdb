using Slipway.Core.Planning;
using Slipway.Core.Reporting;

namespace Slipway.Cli.Reporting;

/// <summary>State of a run, collected from its events for the live view. Not thread-safe; the owner must lock.</summary>
internal sealed class RunProgress
{
    private const int KeptNotices = 5;

    public string Cluster { get; private set; } = "";

    public DateTimeOffset? Started { get; private set; }

    public DateTimeOffset? Finished { get; private set; }

    public List<PhaseLine> Phases { get; } = [];

    /// <summary>The nodes, in the order of their first event.</summary>
    public List<NodeLine> Nodes { get; } = [];

    /// <summary>Open conditions of the running phase.</summary>
    public List<ConditionChanged> Waiting { get; } = [];

    /// <summary>Actions in progress.</summary>
    public List<ActionStarted> Acting { get; } = [];

    public List<Notice> Notices { get; } = [];

    /// <summary>True for an event that only confirms that something is already in the required state.</summary>
    public static bool IsConfirmation(RunEvent runEvent) =>
        runEvent is ConditionChanged { State: ConditionState.Met } or NodeProgress { HasArrived: true };

    public void Apply(RunEvent runEvent)
    {
        if (
            runEvent is ActionStarted or NodeProgress { HasArrived: false } or ConditionChanged { State: ConditionState.Waiting }
            && Phases is [.., { Outcome: null } running]
        )
        {
            Phases[^1] = running with { WasBusy = true };
        }

        switch (runEvent)
        {
            case RunStarted started:
                Cluster = started.Cluster;
                Started = started.Time;
                break;
            case PhaseStarted phase:
                Phases.Add(new PhaseLine(phase.Phase, phase.Title, phase.Time) { OnlyWaits = phase.OnlyWaits });
                break;
            case PhaseFinished phase:
                Finish(phase);
                break;
            case NodeProgress node:
                Move(node);
                break;
            case ActionStarted action:
                Acting.Add(action);
                break;
            case ActionFinished finished:
                Acting.RemoveAll(acting => acting.Action == finished.Action);
                break;
            case ConditionChanged condition:
                Waiting.RemoveAll(waiting => waiting.Phase == condition.Phase && waiting.Description == condition.Description);
                if (condition.State == ConditionState.Waiting)
                {
                    Waiting.Add(condition);
                }

                break;
            case Notice notice:
                Notices.Add(notice);
                // Warnings and other notices have separate limits, so a notice never evicts a warning.
                if (Notices.Count(other => other.PrintsAsWarning == notice.PrintsAsWarning) > KeptNotices)
                {
                    Notices.RemoveAt(Notices.FindIndex(other => other.PrintsAsWarning == notice.PrintsAsWarning));
                }

                break;
            case RunFinished finished:
                Finished = finished.Time;
                break;
        }
    }

    private void Finish(PhaseFinished phase)
    {
        var index = Phases.FindLastIndex(line => line.Phase == phase.Phase);
        if (index >= 0)
        {
            Phases[index] = Phases[index] with
            {
                Outcome = phase.Outcome,
                Elapsed = phase.Elapsed,
                Message = phase.IsPlannedStop ? EventText.PlannedStop : phase.Message,
                IsPlannedStop = phase.IsPlannedStop,
            };
        }

        Waiting.RemoveAll(waiting => waiting.Phase == phase.Phase);
        Notices.RemoveAll(notice => notice.IsRemark && phase.Outcome != PhaseOutcome.Failed);
        // Clear the node states, because later phases do not update them and a healthy node would look stuck.
        Nodes.Clear();
    }

    private void Move(NodeProgress node)
    {
        var index = Nodes.FindIndex(line => line.Node == node.Node);
        var line = new NodeLine(node.Node, node.State, node.Detail, node.Time)
        {
            Awaited = EventText.Awaited(node),
            Limit = EventText.Limit(node.Timeout),
        };
        if (index < 0)
        {
            Nodes.Add(line);
        }
        else
        {
            // Keep the time when the node entered the state, not that of the last event.
            Nodes[index] = Nodes[index].State == node.State ? line with { Since = Nodes[index].Since } : line;
        }
    }

    internal sealed record PhaseLine(string Phase, string Title, DateTimeOffset Since)
    {
        /// <summary>Null while the phase is running.</summary>
        public PhaseOutcome? Outcome { get; init; }

        public TimeSpan Elapsed { get; init; }

        public string? Message { get; init; }

        public bool IsPlannedStop { get; init; }

        public bool OnlyWaits { get; init; }

        /// <summary>True once the phase has performed an action or waited.</summary>
        public bool WasBusy { get; init; }

        /// <summary>True if the phase had nothing to do or wait for. The final verification is never idle, so it is always shown.</summary>
        public bool WasIdle => Outcome == PhaseOutcome.Unchanged && !WasBusy && Phase != PhaseIds.Verify;

        /// <summary>
        /// The text to display. An unchanged phase says "no change", because a check mark next to the bare title would suggest that work
        /// was done.
        /// </summary>
        public string Text =>
            Message is not null ? $"{Title}: {Message}"
            : Outcome == PhaseOutcome.Unchanged && !OnlyWaits ? $"{Title}: no change"
            : Title;
    }

    internal sealed record NodeLine(string Node, string State, string? Detail, DateTimeOffset Since)
    {
        public string? Awaited { get; init; }

        public string? Limit { get; init; }
    }
}
