using System.Globalization;
using System.Text;
using Slipway.Cli.Output.Views;
using Slipway.Core.Benchmarks;
using static Slipway.Cli.Output.Pages.HtmlPage;

namespace Slipway.Cli.Output.Pages;

/// <summary>All runs of 'bench network' as one web page: each value with a plot over the runs and its target as a line.</summary>
internal static class BenchPage
{
    private const int Width = 300;
    private const int Height = 90;

    private const string Style = """
        main { max-width: 66rem; margin: 0 auto; padding: 2.5rem 1.25rem 4rem; }
        h1 { font-size: 1.75rem; line-height: 1.2; margin: 0; }
        .about { color: var(--soft); margin: .4rem 0 1.5rem; }
        .figures { display: grid; grid-template-columns: repeat(auto-fill, minmax(19rem, 1fr)); gap: .9rem; }
        article { background: var(--card); border: 1px solid var(--edge); border-radius: .6rem; padding: .8rem 1rem; break-inside: avoid; }
        h2 { font-size: .95rem; font-weight: 600; margin: 0; }
        .value { font-size: 1.5rem; line-height: 1.4; } .value small { display: block; font-size: .85rem; color: var(--soft); }
        .met { color: var(--good); } .missed { color: var(--bad); } .unknown { color: var(--unknown); }
        svg { display: block; width: 100%; height: auto; margin-top: .4rem; }
        polyline { fill: none; stroke: var(--info); stroke-width: 2; } circle { fill: var(--info); }
        .target { stroke: var(--soft); stroke-dasharray: 4 4; }
        p { margin: .3rem 0 0; font-size: .85rem; color: var(--soft); overflow-wrap: anywhere; }
        """;

    /// <param name="runs">Oldest first; the last one is described.</param>
    public static string Render(string cluster, IReadOnlyList<NetworkBenchReport> runs)
    {
        var report = runs[^1];
        var time = report.Time.UtcDateTime.ToString("d MMMM yyyy, HH:mm", CultureInfo.InvariantCulture);
        var page = new StringBuilder(HtmlPage.Begin($"Network of cluster {cluster}", Style, report.Simulated));
        page.Append(
            CultureInfo.InvariantCulture,
            $"""
            <h1>Network of cluster {Text(cluster)}</h1>
            <p class="about"><b>{BenchView.Totals(report)}.</b>
            From {Text(report.From)} to {Text(report.To)}, on {time} UTC by <code>slipway bench network</code>.
            The plots show all runs between these nodes; a dashed line is the target.</p>
            <div class="figures">

            """
        );
        foreach (var figure in report.Figures)
        {
            Append(page, figure, BenchView.Values(runs, figure));
        }

        return page.Append("</div>\n</main>\n</body>\n</html>\n").ToString();
    }

    private static void Append(StringBuilder page, BenchFigure figure, IReadOnlyList<double> values)
    {
        var kind = figure.Value is null ? "unknown" : BenchView.Verdict(figure);
        var target = BenchView.Target(figure) is "-" ? "" : $" <small>target: {BenchView.Target(figure)}</small>";
        page.Append(
            CultureInfo.InvariantCulture,
            $"""
            <article id="{Text(figure.Id)}"><h2>{Text(figure.Title)}</h2>
            <div class="value"><span class="{kind}">{Text(BenchView.Value(figure))}</span>{target}</div>
            {Plot(figure, values)}
            <p>{Text(figure.Unknown ?? figure.Detail ?? "")}</p></article>

            """
        );
    }

    /// <summary>Plots the values. The axis starts at 0, so that a small change looks small.</summary>
    private static string Plot(BenchFigure figure, IReadOnlyList<double> values)
    {
        if (values.Count == 0)
        {
            return "";
        }

        var target = figure.AtLeast ?? figure.AtMost;
        var top = Math.Max(Math.Max(values.Max(), target ?? 0), double.Epsilon) * 1.1;
        var points = values.Select((value, run) => (X: X(run, values.Count), Y: Y(value, top))).ToList();
        var line = string.Join(' ', points.Select(point => Invariant($"{point.X:0.#},{point.Y:0.#}")));
        var dashed = target is { } wanted
            ? Invariant($"""<line class="target" x1="0" x2="{Width}" y1="{Y(wanted, top):0.#}" y2="{Y(wanted, top):0.#}"/>""")
            : "";
        var last = Invariant($"""<circle cx="{points[^1].X:0.#}" cy="{points[^1].Y:0.#}" r="3.5"/>""");
        return $"""
            <svg viewBox="0 0 {Width} {Height}" role="img" aria-label="{values.Count} runs">
            {dashed}<polyline points="{line}"/>{last}</svg>
            """;
    }

    private static double X(int run, int runs) => runs == 1 ? Width / 2.0 : 5 + (run * (Width - 10.0) / (runs - 1));

    private static double Y(double value, double top) => Height - 4 - (value / top * (Height - 8));

    private static string Invariant(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
