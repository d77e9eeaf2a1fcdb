using System.Text.RegularExpressions;
using Slipway.Cli.Output;
using Slipway.Core.Ports;
using Slipway.Core.Reporting;
using Slipway.MachineConfig.Diagnostics;
using Spectre.Console;
using Spectre.Console.Rendering;

namespace Slipway.Cli.Reporting;

/// <summary>
/// Live view of a run that updates in place. Needs a terminal with cursor movement; otherwise Spectre prints the whole table at each
/// refresh.
/// </summary>
internal sealed class LiveReporter : IReporter, IAsyncDisposable
{
    private static readonly TimeSpan s_frame = TimeSpan.FromMilliseconds(120);

    private readonly Lock _lock = new();
    private readonly RunProgress _state = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly IAnsiConsole _console;
    private readonly TimeProvider _time;
    private readonly Task _drawing;

    public LiveReporter(IAnsiConsole console, TimeProvider time)
    {
        _console = console;
        _time = time;
        _drawing = Task.Run(DrawAsync, CancellationToken.None);
    }

    public void Report(RunEvent runEvent)
    {
        lock (_lock)
        {
            _state.Apply(runEvent);
        }
    }

    /// <summary>Draws the last state and closes the view. A second call does nothing.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_drawing.IsCompleted)
        {
            return;
        }

        await _stop.CancelAsync();
        await _drawing;
        _stop.Dispose();
    }

    private async Task DrawAsync()
    {
        await _console
            .Live(Drawn())
            // The live view never shrinks from its largest height, so clear it and print the final state separately.
            .AutoClear(true)
            .Overflow(VerticalOverflow.Crop)
            .StartAsync(async live =>
            {
                using var timer = new PeriodicTimer(s_frame, _time);
                try
                {
                    while (await timer.WaitForNextTickAsync(_stop.Token))
                    {
                        live.UpdateTarget(Drawn());
                    }
                }
                catch (OperationCanceledException) when (_stop.IsCancellationRequested)
                {
                    // The run is over.
                }
            });
        _console.Write(Drawn());
    }

    private Spectre.Console.Rendering.IRenderable Drawn()
    {
        lock (_lock)
        {
            return RunView.Draw(_state, _time.GetUtcNow(), _console.Profile.Height);
        }
    }
}

/// <summary>Draws a <see cref="RunProgress"/>: phases with their times, active nodes and open conditions.</summary>
internal static partial class RunView
{
    /// <summary>Number of lines reserved for title, blank lines, conditions and actions.</summary>
    private const int Frame = 8;

    private const int MaxWaiting = 4;

    private static readonly string[] s_spinner = ["⠋", "⠙", "⠹", "⠸", "⠼", "⠴", "⠦", "⠧", "⠇", "⠏"];

    public static IRenderable Draw(RunProgress state, DateTimeOffset now, int height)
    {
        var total = state.Started is { } started ? Durations.Format((state.Finished ?? now) - started) : "";
        List<IRenderable> rows = [new Markup($"[bold]{Markup.Escape(state.Cluster)}[/] [grey]{total}[/]"), Phases(state, now)];
        if (state.Finished is null)
        {
            var room = Math.Max(height - state.Phases.Count(phase => !phase.WasIdle) - Frame, 3);
            rows.Add(Nodes(state, now, room));
            rows.AddRange(
                state.Acting.Take(MaxWaiting).Select(acting => Line("blue", $"  {acting.Action.Target}: {acting.Action.Summary}"))
            );
            var awaited = state
                .Nodes.Where(node => node.Awaited is not null)
                .GroupBy(node => $"{node.Awaited} ({node.Limit})", node => node.Node)
                .Select(nodes => $"{ShortList.Names([.. nodes], MaxWaiting)}: {nodes.Key}");
            rows.AddRange(
                awaited.Concat(state.Waiting.Select(EventText.Describe)).Take(MaxWaiting).Select(text => Line("grey", $"  {text}"))
            );
        }

        rows.AddRange(
            state.Notices.Select(notice =>
                notice.PrintsAsWarning ? Line("yellow", $"warning: {notice.Message}") : Line("grey", notice.Message)
            )
        );
        return new Rows(rows);
    }

    private static Grid Phases(RunProgress state, DateTimeOffset now)
    {
        var grid = new Grid().AddColumns(new GridColumn().NoWrap(), new GridColumn(), new GridColumn().NoWrap().RightAligned());
        foreach (var phase in state.Phases.Where(phase => !phase.WasIdle))
        {
            var (mark, color) = phase.Outcome switch
            {
                null => (
                    s_spinner[(int)((now - phase.Since).TotalMilliseconds / 100 % s_spinner.Length + s_spinner.Length) % s_spinner.Length],
                    "yellow"
                ),
                PhaseOutcome.Failed when phase.IsPlannedStop => ("!", "yellow"),
                PhaseOutcome.Failed => ("✗", "red"),
                PhaseOutcome.Unchanged when !phase.OnlyWaits => ("✓", "grey"),
                _ => ("✓", "green"),
            };
            var elapsed = Durations.Format(phase.Outcome is null ? now - phase.Since : phase.Elapsed);
            grid.AddRow(new Markup($"[{color}]{mark}[/]"), new Text(phase.Text.ReplaceLineEndings(" ")), new Markup($"[grey]{elapsed}[/]"));
        }

        return grid;
    }

    private static IRenderable Nodes(RunProgress state, DateTimeOffset now, int room)
    {
        if (state.Nodes.Count == 0)
        {
            return new Text("");
        }

        // A grid keeps its gaps when the terminal is narrow; a table without borders loses them.
        var table = new Grid().AddColumns(new GridColumn().NoWrap(), new GridColumn(), new GridColumn(), new GridColumn().NoWrap());
        table.AddRow("node", "state", "", "for");
        // Show the nodes that changed last.
        var shown = state.Nodes.Count <= room ? state.Nodes : [.. state.Nodes.OrderByDescending(node => node.Since).Take(room - 1)];
        foreach (var node in shown.OrderBy(node => PadNumbers(node.Node), StringComparer.Ordinal))
        {
            table.AddRow(
                new Text(node.Node),
                new Text(node.State),
                new Text(EventText.Join(node.Detail, node.Awaited is null ? node.Limit : null).ReplaceLineEndings(" ")),
                new Markup($"[grey]{Durations.Format(now - node.Since)}[/]")
            );
        }

        if (shown.Count == state.Nodes.Count)
        {
            return table;
        }

        var rest = state.Nodes.Except(shown).GroupBy(node => node.State).Select(group => $"{group.Count()} {group.Key}");
        return new Rows(table, Line("grey", $"and {string.Join("; ", rest)}"));
    }

    private static Text Line(string color, string text) => new(text.ReplaceLineEndings(" "), Style.Parse(color));

    /// <summary>Pads the numbers in a name, so that worker2 sorts before worker10.</summary>
    private static string PadNumbers(string name) => Number().Replace(name, number => number.Value.PadLeft(10, '0'));

    [GeneratedRegex("[0-9]+")]
    private static partial Regex Number();
}
