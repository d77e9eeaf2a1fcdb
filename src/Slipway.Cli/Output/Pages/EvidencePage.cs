using System.Globalization;
using System.Text;
using Slipway.Cli.Output.Views;
using Slipway.Core.Evidence;
using static Slipway.Cli.Output.Pages.HtmlPage;

namespace Slipway.Cli.Output.Pages;

/// <summary>Renders the result of 'verify' as a self-contained, printable web page that follows the reader's light or dark theme.</summary>
internal static class EvidencePage
{
    private const string Style = """
        main { max-width: 60rem; margin: 0 auto; padding: 2.5rem 1.25rem 4rem; }
        h1 { font-size: 1.75rem; line-height: 1.2; margin: 0; }
        h2 { font-size: 1.1rem; margin: 2.25rem 0 .6rem; }
        .headline { font-size: 1.15rem; font-weight: 600; margin: .6rem 0 0; }
        .about { color: var(--soft); margin: .4rem 0 1.5rem; }
        .totals { display: grid; grid-template-columns: repeat(6, 1fr); gap: .75rem; }
        .totals div { background: var(--card); border: 1px solid var(--edge); border-radius: .6rem; padding: .7rem 1rem;
          color: var(--soft); }
        .totals b { display: block; font-size: 1.7rem; line-height: 1.2; color: var(--is); }
        .totals .zero b { color: var(--soft); }
        section { background: var(--card); border: 1px solid var(--edge); border-radius: .6rem; overflow: hidden; }
        article { padding: .8rem 1rem .85rem 7.5rem; position: relative; border-top: 1px solid var(--edge); break-inside: avoid; }
        article:first-child { border-top: 0; }
        h3 { font-size: 1rem; font-weight: 600; margin: 0; }
        .badge { position: absolute; left: 1rem; top: .85rem; white-space: nowrap; font-size: .8rem; font-weight: 600; color: var(--is); }
        .badge::before { content: ""; display: inline-block; width: .6rem; height: .6rem; border-radius: 50%; background: var(--is);
          margin-right: .45rem; }
        .proven { --is: var(--good); } .failed { --is: var(--bad); } .unknown { --is: var(--unknown); } .none { --is: var(--none); }
        .passed { --is: var(--info); }
        p { margin: .25rem 0 0; overflow-wrap: anywhere; }
        .nodes { font-weight: 600; }
        .other { color: var(--soft); }
        code { font: .85em ui-monospace, monospace; color: var(--soft); }
        .todo { border: 1px solid var(--edge); border-left: 4px solid var(--is); border-radius: .6rem; background: var(--card);
          padding: .8rem 1rem; margin-top: .75rem; }
        .todo a { color: inherit; } .todo h2 { margin: 0; font-size: 1rem; }
        .fix { border-left: 3px solid var(--is); padding-left: .6rem; margin: .35rem 0 .2rem; }
        details { margin-top: .3rem; color: var(--soft); } summary { cursor: pointer; }
        ul { margin: .3rem 0 0; padding-left: 1.2rem; font-size: .9em; overflow-wrap: anywhere; }
        footer { color: var(--soft); font-size: .9rem; margin-top: 2rem; }
        @media (max-width: 40rem) { .totals { grid-template-columns: 1fr 1fr; } article { padding-left: 1rem; }
          .badge { position: static; } }
        @media print { body { background: none; } main { padding: 0; max-width: none; } }
        """;

    public static string Render(EvidenceReport report)
    {
        var page = new StringBuilder(HtmlPage.Begin($"Checks of cluster {report.Cluster}", Style, report.Simulated));
        var time = report.Time.UtcDateTime.ToString("d MMMM yyyy, HH:mm", CultureInfo.InvariantCulture);
        page.Append(
            CultureInfo.InvariantCulture,
            $"""
            <h1>Cluster {Text(report.Cluster)}</h1>
            <p class="headline">{Text(report.Headline)}</p>
            <p class="about">Checked on {time} UTC by <code>slipway verify</code>.</p>
            <div class="totals">{Totals(report)}</div>
            {List("failed", "What failed", [.. report.Lines.Where(line => line.Outcome == EvidenceOutcome.Failed)])}
            {List("unknown", "Not measured", [.. EvidenceView.NotMeasured(report)])}
            {Success(report)}

            """
        );
        foreach (var area in report.Lines.GroupBy(line => line.Area))
        {
            page.Append(CultureInfo.InvariantCulture, $"<h2>{Text(area.Key)}</h2>\n<section>\n");
            foreach (var line in area)
            {
                Append(page, line, report.Simulated);
            }

            page.Append("</section>\n");
        }

        return page.Append(
                """
                <footer>
                <p>Commands that begin with cilium, hubble, iptables or tc run in a node's Cilium agent. To repeat one:
                <code>kubectl -n kube-system exec POD -c cilium-agent -- COMMAND</code></p>
                <p>Unknown means that Slipway could not check the criterion. It does not mean that the criterion is met.</p>
                <p>Configured means that Slipway found the setting, but did not test its effect.</p>
                </footer>
                </main>
                </body>
                </html>

                """
            )
            .ToString();
    }

    private static string Totals(EvidenceReport report) =>
        Total(report.Simulated ? "passed" : "proven", EvidenceView.Passed(report), report.Proven - report.Configured)
        + Total("passed", "configured", report.Configured)
        + Total("failed", "failed", report.Failed)
        + Total("unknown", "unknown", report.Unknown)
        + Total("unknown", "skipped", report.Skipped)
        + Total("none", "not applicable", report.NotApplicable - report.Skipped);

    private static string Total(string kind, string word, int count) =>
        string.Create(CultureInfo.InvariantCulture, $"""<div class="{kind}{(count == 0 ? " zero" : "")}"><b>{count}</b>{word}</div>""");

    /// <summary>Lists criteria at the top of the page, because many readers stop there.</summary>
    private static string List(string kind, string title, IReadOnlyList<EvidenceLine> lines)
    {
        var items = string.Concat(lines.Select(line => $"<li><a href=\"#{Text(line.Id)}\">{Text(line.Asked)}</a></li>"));
        return lines.Count == 0 ? "" : $"""<div class="todo {kind}"><h2>{title}</h2><ul>{items}</ul></div>""";
    }

    private static string Success(EvidenceReport report)
    {
        var items = report.Success.Select(line =>
            $"<li><a href=\"#{Text(line.DecidedBy[0])}\">{Text(line.Asked)}</a>: {EvidenceView.Describe(line, report).Words}</li>"
        );
        return $"""<div class="todo none"><h2>Success criteria</h2><ul>{string.Concat(items)}</ul></div>""";
    }

    private static void Append(StringBuilder page, EvidenceLine line, bool simulated)
    {
        var (kind, word) = Describe(line, simulated);
        page.Append(
            CultureInfo.InvariantCulture,
            $"""
            <article class="{kind}" id="{Text(line.Id)}"><span class="badge">{word}</span><h3>{Text(line.Asked)}</h3>

            """
        );
        foreach (var proof in line.Proofs.OrderByDescending(proof => proof.Outcome))
        {
            Append(page, proof with { Value = EvidenceView.Describe(proof, line) }, isOther: proof.Outcome != line.Outcome);
        }

        page.Append("</article>\n");
    }

    /// <param name="isOther">True if this proof's outcome differs from the criterion's overall outcome.</param>
    private static void Append(StringBuilder page, Proof proof, bool isOther)
    {
        var nodes = proof.Nodes.Count > 0 ? $"""<span class="nodes">{Text(EvidenceView.Names(proof.Nodes))}</span> """ : "";
        var value = proof.Command is null ? Sentence(proof.Value) : proof.Value;
        var command = proof.Command is { } asked ? $" <code>{Text(asked)}</code>" : "";
        page.Append(CultureInfo.InvariantCulture, $"<p{(isOther ? " class=\"other\"" : "")}>{nodes}{Text(value)}{command}</p>\n");
        if (proof.Fix is { } fix)
        {
            page.Append(CultureInfo.InvariantCulture, $"<p class=\"fix\">What to do: {Text(fix)}</p>\n");
        }

        if (proof.Details.Count > 0)
        {
            page.Append(CultureInfo.InvariantCulture, $"<details><summary>{Count(proof.Details)}</summary><ul>\n");
            foreach (var detail in proof.Details)
            {
                page.Append(CultureInfo.InvariantCulture, $"<li>{Text(detail)}</li>\n");
            }

            page.Append("</ul></details>\n");
        }
    }

    private static (string Kind, string Word) Describe(EvidenceLine line, bool simulated) =>
        line.Outcome switch
        {
            _ when line.Skipped => ("unknown", "Skipped"),
            _ when line.Configured => ("passed", "Configured"),
            EvidenceOutcome.Proven when simulated => ("passed", "Simulated"),
            EvidenceOutcome.Proven => ("proven", "Proven"),
            EvidenceOutcome.Failed => ("failed", "Failed"),
            EvidenceOutcome.Unknown => ("unknown", "Unknown"),
            _ => ("none", "Not here"),
        };

    private static string Count(IReadOnlyList<string> details) => details.Count == 1 ? "1 entry" : $"{details.Count} entries";

    private static string Sentence(string text) => text.Length == 0 ? text : char.ToUpperInvariant(text[0]) + text[1..];
}
