using Slipway.Cli.Output;
using Slipway.Core.Reporting;
using Spectre.Console;

namespace Slipway.Cli.Reporting;

/// <summary>Formats an event as one line; null for events that need no line.</summary>
internal static class EventText
{
    public const string PlannedStop = "stopped for your confirmation";

    public static (string Text, Style Style)? Format(RunEvent runEvent) =>
        runEvent switch
        {
            RunStarted started => ($"{started.Cluster}: {started.Nodes} nodes; journal in {started.JournalFolder}", Bold),
            PhaseStarted phase => ($"==> [{phase.Number}/{phase.Of}] {phase.Title}", Bold),
            PhaseFinished { IsPlannedStop: true } => ($"    {PlannedStop}", new Style(Color.Yellow)),
            PhaseFinished phase => (
                $"    {OutcomeLabel(phase.Outcome)} in {Durations.Format(phase.Elapsed)}{After(phase.Message)}",
                StyleOf(phase.Outcome)
            ),
            NodeProgress node => (
                $"    {node.Node}: {node.State}{InParentheses(node.Detail, Awaited(node), Limit(node.Timeout))}",
                Style.Plain
            ),
            ActionStarted { Action: var action } => (
                $"    {Symbols.ForChange(action.Kind).Sign} {action.Target}: {action.Summary}",
                new Style(Color.Blue)
            ),
            ActionFinished { Succeeded: true, Action: var action } finished => (
                $"    ok {action.Target}: {action.Summary} ({Durations.Format(finished.Elapsed)}){After(finished.Message)}",
                new Style(Color.Green)
            ),
            ActionFinished { Action: var action } finished => (
                $"    failed {action.Target}: {action.Summary}{After(finished.Message)}",
                new Style(Color.Red)
            ),
            ConditionChanged { State: ConditionState.Waiting } condition => ($"    {Describe(condition)}", Style.Plain),
            ConditionChanged condition => (
                $"    {Choice.Format(condition.State)}: {condition.Text}{InParentheses(condition.Reason)}",
                StyleOf(condition.State)
            ),
            Notice { PrintsAsWarning: true } notice => ($"warning: {notice.Message}", new Style(Color.Yellow)),
            Notice notice => (notice.Message, Style.Plain),
            // The command prints the result itself.
            RunFinished => null,
            _ => null,
        };

    public static string Describe(ConditionChanged waiting) =>
        $"waiting until {waiting.Text}{InParentheses(waiting.Reason, Limit(waiting.Timeout))}";

    public static string? Limit(TimeSpan? timeout) => timeout is { } time ? $"timeout {Durations.Format(time)}" : null;

    public static string? Awaited(NodeProgress node) => node.Awaited is { } awaited ? $"waiting for: {awaited}" : null;

    public static string Join(params string?[] parts) => string.Join("; ", parts.Where(part => !string.IsNullOrEmpty(part)));

    public static string OutcomeLabel(PhaseOutcome outcome) =>
        outcome switch
        {
            PhaseOutcome.Unchanged => "ok, no change",
            PhaseOutcome.Changed => "done",
            PhaseOutcome.Failed => "failed",
            _ => throw new ArgumentOutOfRangeException(nameof(outcome)),
        };

    public static Style StyleOf(PhaseOutcome outcome) =>
        outcome switch
        {
            PhaseOutcome.Failed => new Style(Color.Red),
            PhaseOutcome.Changed => new Style(Color.Green),
            _ => new Style(Color.Grey),
        };

    private static Style Bold { get; } = new(decoration: Decoration.Bold);

    private static Style StyleOf(ConditionState state) =>
        state switch
        {
            ConditionState.Met => new Style(Color.Green),
            ConditionState.Failed => new Style(Color.Red),
            ConditionState.Skipped => new Style(Color.Blue),
            _ => Style.Plain,
        };

    private static string InParentheses(params string?[] parts) => Join(parts) is { Length: > 0 } text ? $" ({text})" : "";

    private static string After(string? text) => string.IsNullOrEmpty(text) ? "" : $": {text}";
}
