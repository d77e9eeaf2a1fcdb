using System.ComponentModel;
using System.Text.Json.Serialization;

namespace Slipway.Core.Reporting;

/// <summary>A progress event of a run. The same values feed the terminal, plain lines, NDJSON and the journal.</summary>
[JsonPolymorphic(TypeDiscriminatorPropertyName = "event")]
[JsonDerivedType(typeof(RunStarted), "run-started")]
[JsonDerivedType(typeof(PhaseStarted), "phase-started")]
[JsonDerivedType(typeof(PhaseFinished), "phase-finished")]
[JsonDerivedType(typeof(NodeProgress), "node-progress")]
[JsonDerivedType(typeof(ActionStarted), "action-started")]
[JsonDerivedType(typeof(ActionFinished), "action-finished")]
[JsonDerivedType(typeof(ConditionChanged), "condition")]
[JsonDerivedType(typeof(Notice), "notice")]
[JsonDerivedType(typeof(RunFinished), "run-finished")]
[EditorBrowsable(EditorBrowsableState.Never)]
public abstract record RunEvent
{
    public required DateTimeOffset Time { get; init; }
}

[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RunStarted(string Cluster, int Nodes, string JournalFolder) : RunEvent;

/// <param name="Number">1-based.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record PhaseStarted(string Phase, string Title, int Number, int Of) : RunEvent
{
    /// <summary>True for a phase that never plans a change and only waits for what earlier phases started.</summary>
    internal bool OnlyWaits { get; init; }
}

[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record PhaseFinished(string Phase, PhaseOutcome Outcome, TimeSpan Elapsed, string? Message = null) : RunEvent
{
    /// <summary>
    /// True if the phase ended only because the run stops on purpose to get an operator's confirmation, such as of a fingerprint.
    /// </summary>
    internal bool IsPlannedStop { get; init; }
}

[EditorBrowsable(EditorBrowsableState.Never)]
public enum PhaseOutcome
{
    /// <summary>There was nothing to do.</summary>
    Unchanged,
    Changed,
    Failed,
}

/// <summary>Reports a node's state in a few words, such as <c>installing</c>, <c>rebooting</c> or <c>running</c>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record NodeProgress(string Node, string State, string? Detail = null) : RunEvent
{
    /// <summary>The timeout of the wait. Set only while the run waits for the node.</summary>
    internal TimeSpan? Timeout { get; init; }

    /// <summary>The condition that the run waits for, if <see cref="State"/> does not name it.</summary>
    internal string? Awaited { get; init; }

    /// <summary>True if the node was only observed, not changed, and is in the state that the run needs.</summary>
    internal bool HasArrived { get; init; }
}

[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ActionStarted(PlannedAction Action) : RunEvent;

[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ActionFinished(PlannedAction Action, bool Succeeded, TimeSpan Elapsed, string? Message = null) : RunEvent;

[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ConditionChanged(string Phase, string Description, ConditionState State, string? Reason = null) : RunEvent
{
    /// <summary>Replaces the description in human-readable output; null to show the description.</summary>
    internal string? DisplayText { get; init; }

    /// <summary>The text for human-readable output.</summary>
    internal string Text => DisplayText ?? Description;

    /// <summary>How long the run waits for the condition at most.</summary>
    internal TimeSpan? Timeout { get; init; }
}

[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record Notice(bool IsWarning, string Message) : RunEvent
{
    /// <summary>True if the notice is irrelevant once its phase has succeeded, such as a line of Helm's output.</summary>
    internal bool IsRemark { get; init; }

    /// <summary>True for a warning that the command also prints with its plan or as its error.</summary>
    internal bool IsReportedElsewhere { get; init; }

    /// <summary>False if a command prints the notice as ordinary progress. JSON and logs use <see cref="IsWarning"/>.</summary>
    internal bool PrintsAsWarning => IsWarning && !IsReportedElsewhere;
}

[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RunFinished(bool Succeeded, int Changed, TimeSpan Elapsed, string? Message = null) : RunEvent;
