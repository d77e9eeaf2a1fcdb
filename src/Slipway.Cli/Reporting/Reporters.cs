using System.Globalization;
using Slipway.Cli.Commands;
using Slipway.Cli.Output;
using Slipway.Core.Planning;
using Slipway.Core.Ports;
using Slipway.Core.Reporting;
using Spectre.Console;

namespace Slipway.Cli.Reporting;

/// <summary>Creates the reporter for --progress. Dispose it before printing anything else.</summary>
internal static class Reporters
{
    public static IReporter For(CommandContext context)
    {
        var output = context.Output;
        var capabilities = output.Screen.Profile.Capabilities;
        return context.Settings.Progress switch
        {
            ProgressMode.None => new NoReporter(),
            ProgressMode.Json => new JsonReporter(output.Stream),
            ProgressMode.Brief => new BriefReporter(output.Notes),
            ProgressMode.Auto when capabilities is { Ansi: true, Interactive: true } => new LiveReporter(
                output.Screen,
                context.Environment.Time
            ),
            _ => new PlainReporter(output.Notes),
        };
    }
}

/// <summary>For --progress none: reports nothing.</summary>
internal sealed class NoReporter : IReporter
{
    public void Report(RunEvent runEvent) { }
}

public enum ProgressMode
{
    /// <summary>Live view on a terminal, otherwise plain lines.</summary>
    Auto,
    Plain,

    /// <summary>One JSON object per line on standard output.</summary>
    Json,
    None,

    /// <summary>One line for each phase that had work, and warnings.</summary>
    Brief,
}

/// <summary>Prints a line at the end of each phase that did work, and each warning immediately.</summary>
internal sealed class BriefReporter(IAnsiConsole console) : IReporter
{
    private const int TitleWidth = 44;

    private readonly Lock _lock = new();
    private readonly RunProgress _state = new();

    public void Report(RunEvent runEvent)
    {
        lock (_lock)
        {
            _state.Apply(runEvent);
            if (runEvent is Notice { PrintsAsWarning: true } warning)
            {
                console.Line($"[yellow]warning:[/] {warning.Message}");
            }
            else if (runEvent is PhaseFinished && _state.Phases is [.., { WasIdle: false } phase])
            {
                var mark = phase switch
                {
                    { IsPlannedStop: true } => "!",
                    { Outcome: PhaseOutcome.Failed } => "✗",
                    _ => "✓",
                };
                console.Line($"{mark}  {phase.Text, -TitleWidth} {Durations.Format(phase.Elapsed), 6}");
            }
        }
    }
}

/// <summary>
/// Prints one timestamped line per event, for logs, pipes and simple terminals. Omits phases that only confirm the existing state.
/// </summary>
internal sealed class PlainReporter(IAnsiConsole console) : IReporter
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, string> _last = new(StringComparer.Ordinal);
    private readonly Dictionary<string, string?> _awaited = new(StringComparer.Ordinal);

    /// <summary>The buffered events of the current phase, held until it has something to report.</summary>
    private readonly List<RunEvent> _held = [];

    private bool _onlyWaits;

    public void Report(RunEvent runEvent)
    {
        lock (_lock)
        {
            if (runEvent is PhaseStarted phase)
            {
                _onlyWaits = phase.OnlyWaits;
            }

            if (runEvent is PhaseStarted { Phase: not PhaseIds.Verify } || (_held.Count > 0 && RunProgress.IsConfirmation(runEvent)))
            {
                _held.Add(runEvent);
                return;
            }

            if (_held.Count == 0 || runEvent is not PhaseFinished { Outcome: PhaseOutcome.Unchanged })
            {
                _held.ForEach(Print);
                // Report a phase that only waited as changed, because "no change" would be misleading after minutes of waiting for an
                // installation.
                Print(
                    _onlyWaits && runEvent is PhaseFinished { Outcome: PhaseOutcome.Unchanged } end
                        ? end with
                        {
                            Outcome = PhaseOutcome.Changed,
                        }
                        : runEvent
                );
            }

            _held.Clear();
        }
    }

    private void Print(RunEvent runEvent)
    {
        if (EventText.Format(WithoutKnownWait(runEvent)) is not { } line || Repeats(runEvent, line.Text))
        {
            return;
        }

        var time = runEvent.Time.ToString("HH:mm:ss", CultureInfo.InvariantCulture);
        // Messages from nodes may contain line breaks.
        console.Write(new Text($"{time} {CommandPrinter.Complete(console, line.Text).ReplaceLineEndings(" ")}", line.Style));
        console.WriteLine();
    }

    /// <summary>
    /// Removes the awaited condition from an event if it was already printed. A node passes through several states during one wait.
    /// </summary>
    private RunEvent WithoutKnownWait(RunEvent runEvent)
    {
        if (runEvent is not NodeProgress node)
        {
            return runEvent;
        }

        var isKnown = node.Awaited is not null && _awaited.GetValueOrDefault(node.Node) == node.Awaited;
        _awaited[node.Node] = node.Awaited;
        return isKnown ? node with { Awaited = null, Timeout = null } : node;
    }

    /// <summary>Whether the line repeats the previous one for this node or condition, which happens because both are polled.</summary>
    private bool Repeats(RunEvent runEvent, string text)
    {
        var subject = runEvent switch
        {
            NodeProgress node => $"node {node.Node}",
            ConditionChanged condition => $"condition {condition.Phase} {condition.Description}",
            _ => null,
        };
        if (subject is null)
        {
            return false;
        }

        var repeats = _last.TryGetValue(subject, out var before) && before == text;
        _last[subject] = text;
        return repeats;
    }
}

/// <summary>Prints one JSON object per line (NDJSON): apiVersion, kind Event, the event's name, its time and its own fields.</summary>
internal sealed class JsonReporter(TextWriter writer) : IReporter
{
    private readonly Lock _lock = new();

    public void Report(RunEvent runEvent)
    {
        var line = Line(runEvent);
        lock (_lock)
        {
            writer.Write(line + "\n");
            writer.Flush();
        }
    }

    /// <summary>Serializes the event as its base type, because only then is the discriminator (the event's name) written.</summary>
    public static string Line(RunEvent runEvent) => Json.Document("Event", runEvent).ToJsonString(Json.Line);
}
