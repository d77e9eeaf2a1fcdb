using System.Globalization;
using Slipway.Core.Benchmarks;
using Spectre.Console;

namespace Slipway.Cli.Output.Views;

/// <summary>Prints the last run of 'bench network': each value with its target, its change, and a plot of the runs.</summary>
internal static class BenchView
{
    private const int Plotted = 8;
    private const string Bars = "▁▂▃▄▅▆▇█";

    /// <param name="runs">Oldest first; the last one is printed.</param>
    public static void Write(IAnsiConsole console, IReadOnlyList<NetworkBenchReport> runs)
    {
        var report = runs[^1];
        console.Paragraph("", $"{report.From} to {report.To}: {Totals(report)}", "bold");
        console.WriteLine(Line("MEASURED", "VALUE", "TARGET", "CHANGE", "RUNS"));
        var told = "";
        foreach (var figure in report.Figures)
        {
            var line = Line(figure.Title, Value(figure), Verdict(figure), Change(figure), Plot(Values(runs, figure)));
            console.Line($"[{(figure.Met == false ? "red" : figure.Value is null ? "yellow" : "default")}]{line}[/]");
            // The percentiles of one measurement share their explanation.
            var more = figure.Unknown ?? figure.Detail ?? "";
            string?[] explained = [Target(figure) is "-" ? null : $"target: {Target(figure)}", more == told ? null : more];
            told = more;
            var explanation = string.Join("; ", explained.Where(text => text?.Length > 0));
            foreach (var part in TextWrapping.Wrap(explanation, taken: 4, console.GetWidth()).Where(part => part.Length > 0))
            {
                console.Line($"[grey]    {part}[/]");
            }
        }
    }

    public static string Totals(NetworkBenchReport report)
    {
        var targets = report.Figures.Where(figure => (figure.AtLeast ?? figure.AtMost) is not null).ToList();
        return $"{Count(true)} of {targets.Count} targets met, {Count(false)} missed, {Count(null)} not measured";

        int Count(bool? met) => targets.Count(figure => figure.Met == met);
    }

    public static string Value(BenchFigure figure) => figure.Value is { } value ? $"{Number(value)} {figure.Unit}" : "unknown";

    public static string Target(BenchFigure figure) =>
        figure.AtLeast is { } least ? $"at least {Number(least)} {figure.Unit}"
        : figure.AtMost is { } most ? $"at most {Number(most)} {figure.Unit}"
        : "-";

    public static string Verdict(BenchFigure figure) =>
        figure.Met switch
        {
            true => "met",
            false => "missed",
            null => "",
        };

    /// <summary>Returns the measurement's values from all runs that used the same two nodes as the last run.</summary>
    public static IReadOnlyList<double> Values(IReadOnlyList<NetworkBenchReport> runs, BenchFigure figure) =>
        [
            .. runs.Where(run => (run.From, run.To) == (runs[^1].From, runs[^1].To))
                .Select(run => run.Figures.FirstOrDefault(other => other.Id == figure.Id)?.Value)
                .OfType<double>(),
        ];

    private static string Number(double value) => value.ToString(value >= 100 ? "N0" : "0.###", CultureInfo.InvariantCulture);

    private static string Change(BenchFigure figure) =>
        figure is { Value: { } now, Previous: { } then and not 0 }
            ? ((now / then) - 1).ToString("+0 %;-0 %;same", CultureInfo.InvariantCulture)
            : "-";

    private static string Plot(IReadOnlyList<double> values) =>
        values.Count == 0
            ? ""
            : string.Concat(
                values.TakeLast(Plotted).Select(value => Bars[values.Max() > 0 ? (int)(value / values.Max() * (Bars.Length - 1)) : 0])
            );

    private static string Line(string title, string value, string verdict, string change, string plot) =>
        $"{title, -36} {value, -18} {verdict, -6} {change, -7} {plot}".TrimEnd();
}
