using Slipway.Core.Evidence;
using Slipway.MachineConfig.Diagnostics;
using Spectre.Console;

namespace Slipway.Cli.Output.Views;

/// <summary>Prints the result of 'verify': one line per criterion, with its evidence below.</summary>
internal static class EvidenceView
{
    private const int NamedNodes = 5;

    private const string NextLabel = "next: ";

    /// <summary>The column at which a criterion's text starts, after its outcome.</summary>
    private const int Column = 7;

    /// <summary>
    /// The rows available for failed or unknown criteria on a 24-row screen. The other rows hold the headline, the eight success criteria,
    /// blank lines, simulation notices and the prompt.
    /// </summary>
    private const int BriefRows = 9;

    private const int MaxReasonsPerGroup = 3;

    private static readonly string s_indent = new(' ', 9);

    public static void Write(IAnsiConsole console, EvidenceReport report)
    {
        if (console.IsBrief())
        {
            WriteForTerminal(console, report);
            return;
        }

        foreach (var area in report.Lines.GroupBy(line => line.Area))
        {
            console.Line($"[bold]{area.Key}[/]");
            foreach (var line in area)
            {
                Write(console, line, report.Simulated);
            }

            console.WriteLine();
        }

        console.EndLine(0, $"{report.Lines.Count} criteria: {Totals(report)}");
        console.EndLine(0, report.Headline, "bold");
        foreach (var line in NotMeasured(report))
        {
            const string Label = "  not measured: ";
            console.Markup(Label);
            console.EndLine(Label.Length, line.Asked);
        }

        WriteEnd(console, report);
    }

    /// <summary>Prints the headline and the report's summary so that they fit on one 80x24 screen.</summary>
    public static void WriteBriefly(IAnsiConsole console, EvidenceReport report)
    {
        WriteHeadline(console, report);
        WriteEnd(console, report, BriefRows);
    }

    /// <summary>Prints the headline, the success criteria, and then whatever needs attention, with the failures last.</summary>
    private static void WriteForTerminal(IAnsiConsole console, EvidenceReport report)
    {
        WriteHeadline(console, report);
        WriteSuccess(console, report, showsNextSteps: true);
        if (report.Obstacle is { } obstacle)
        {
            WriteObstacle(console, obstacle);
            return;
        }

        WriteUnknown(console, [.. report.Lines.Where(line => line.Outcome == EvidenceOutcome.Unknown)]);
        WriteProblems(console, [.. report.Lines.Where(line => line.Outcome == EvidenceOutcome.Failed)], room: int.MaxValue);
    }

    /// <summary>
    /// Groups the reasons by the nodes that they apply to, and prints only the first ones of each group, because a single unreachable node
    /// makes most criteria unknown.
    /// </summary>
    private static void WriteUnknown(IAnsiConsole console, List<EvidenceLine> unknown)
    {
        if (unknown.Count == 0)
        {
            return;
        }

        console.WriteLine();
        console.Paragraph(
            "?  ",
            unknown is [var only] ? only.Asked : $"{unknown.Count} criteria could not be checked (-v lists them)",
            "yellow"
        );
        var reasons = unknown.SelectMany(SelectDecisive).DistinctBy(DescribeWithNodes).ToList();
        var shown = reasons.GroupBy(proof => Names(proof.Nodes)).SelectMany(group => group.Take(MaxReasonsPerGroup)).ToList();
        var omitted = reasons.Count - shown.Count;
        string[] more = omitted > 0 ? [$"and {omitted} more: run with -v"] : [];
        Wrap(console, [.. Explain(shown), .. more]).ForEach(row => console.WriteLine(row));
    }

    private static void WriteObstacle(IAnsiConsole console, string obstacle)
    {
        console.WriteLine();
        console.Paragraph("?  ", $"The cluster could not be checked: {obstacle}", "yellow");
    }

    private static void WriteHeadline(IAnsiConsole console, EvidenceReport report)
    {
        if (report.Obstacle is null)
        {
            console.Paragraph("", report.BriefHeadline, "bold");
        }
    }

    /// <summary>Prints the eight success criteria, and then the failed or unknown criteria that determine the exit code.</summary>
    /// <param name="room">
    /// The rows available for the failed or unknown criteria. If space runs out, their evidence is omitted first, starting from the last.
    /// </param>
    public static void WriteEnd(IAnsiConsole console, EvidenceReport report, int room = int.MaxValue)
    {
        var worst = report.Failed > 0 ? EvidenceOutcome.Failed : EvidenceOutcome.Unknown;
        var problems = report.Lines.Where(line => line.Outcome == worst).ToList();
        var problemRows = problems.Sum(line => 1 + CountRows(console, Wrap(console, Explain(line))));
        var hintRows = CountRows(console, Wrap(console, report.NextSteps.Values.Select(step => NextLabel + step)));
        hintRows += CountRows(console, Wrap(console, DescribeFilters(report)));
        // If the screen cannot hold both, the problems and their fixes matter more than the next steps.
        WriteSuccess(console, report, showsNextSteps: problems.Count == 0 || problemRows + hintRows <= room);
        if (report.Obstacle is { } obstacle)
        {
            WriteObstacle(console, obstacle);
            return;
        }

        WriteProblems(console, problems, room);
    }

    /// <param name="problems">Criteria with the same outcome, either failed or unknown.</param>
    private static void WriteProblems(IAnsiConsole console, List<EvidenceLine> problems, int room)
    {
        if (problems.Count == 0)
        {
            return;
        }

        var (label, color) = problems[0].Outcome == EvidenceOutcome.Failed ? ("✗  ", "red") : ("?  ", "yellow");
        console.WriteLine();
        var named = problems.Count > room ? problems[..(room - 1)] : problems;
        var spare = room - problems.Count;
        foreach (var line in named)
        {
            console.Paragraph(label, line.Asked, color);
            var rows = Wrap(console, Explain(line));
            spare -= CountRows(console, rows);
            if (spare >= 0)
            {
                rows.ForEach(row => console.WriteLine(row));
            }
        }

        if (named.Count < problems.Count)
        {
            console.Paragraph(label, $"and {problems.Count - named.Count} more: run without --brief", color);
        }
    }

    public static (string Mark, string Color, string Words) Describe(SuccessLine line, EvidenceReport report) =>
        line.Outcome switch
        {
            SuccessOutcome.Proven => ("✓", "green", Passed(report)),
            SuccessOutcome.NotMeasured => ("?", "yellow", "not measured"),
            SuccessOutcome.NotSetUp when report.IsAudit && line.Id == "policies" => ("-", "grey", "audit mode: policies only log"),
            SuccessOutcome.NotSetUp when line.Id == "xdp" && report.FilterProofs.Any() => ("-", "grey", DescribeIdleFilter(report)),
            SuccessOutcome.NotSetUp => ("-", "grey", "not set up in this cluster"),
            _ => ("✗", "red", $"failed: {line.DecidedBy[0]}"),
        };

    /// <summary>Formats node names as <c>w1, w2</c>. Returns an empty string for evidence about the whole cluster.</summary>
    public static string Names(IReadOnlyList<string> nodes) => ShortList.Names(nodes, NamedNodes);

    public static string Totals(EvidenceReport report) =>
        $"{report.Proven - report.Configured} {Passed(report)}, {report.Configured} configured, {report.Failed} failed, "
        + $"{report.Unknown} unknown, {report.Skipped} skipped, {report.NotApplicable - report.Skipped} not applicable here";

    /// <summary>Returns the word for a passed criterion. Simulated results are never called "proven".</summary>
    public static string Passed(EvidenceReport report) => report.Simulated ? "passed in simulation" : "proven";

    public static IEnumerable<EvidenceLine> NotMeasured(EvidenceReport report) =>
        report.Lines.IntersectBy(report.NotMeasured, line => line.Id);

    /// <summary>
    /// Returns the text of one piece of evidence. It is prefixed with "only configured" if it shows only configuration, while the criterion
    /// has stronger evidence too.
    /// </summary>
    public static string Describe(Proof proof, EvidenceLine line) =>
        proof.Configured && !line.Configured ? $"only configured: {proof.Value}" : proof.Value;

    /// <summary>Selects the evidence that determined the outcome, because results from healthy nodes do not explain a failure.</summary>
    private static List<Proof> SelectDecisive(EvidenceLine line) => [.. line.Proofs.Where(proof => proof.Outcome == line.Outcome)];

    private static IEnumerable<string> Explain(EvidenceLine line) => Explain(SelectDecisive(line));

    private static IEnumerable<string> Explain(List<Proof> proofs) =>
        [
            .. proofs.Select(DescribeWithNodes),
            .. proofs.Select(proof => proof.Fix).OfType<string>().Distinct().Select(fix => $"fix: {fix}"),
        ];

    private static string DescribeWithNodes(Proof proof) => proof.Nodes.Count > 0 ? $"{Names(proof.Nodes)}: {proof.Value}" : proof.Value;

    private static string DescribeIdleFilter(EvidenceReport report) => $"{(report.IsFilterOff ? "off" : "observing")}: no flood is dropped";

    /// <summary>
    /// Describes the XDP filters that are proven to protect their nodes. The others are reported in the success criterion's row.
    /// </summary>
    private static IEnumerable<string> DescribeFilters(EvidenceReport report) =>
        from proof in report.FilterProofs
        where proof.Outcome == EvidenceOutcome.Proven
        select $"The XDP filter on {Names(proof.Nodes)}: {proof.Value}";

    /// <summary>Wraps texts into rows that are indented below a criterion.</summary>
    private static List<string> Wrap(IAnsiConsole console, IEnumerable<string> texts)
    {
        const string Indent = "   ";
        var completed = texts.Select(text => CommandPrinter.KeepWhole(CommandPrinter.Complete(console, text)));
        return [.. completed.SelectMany(text => TextWrapping.Wrap(text, Indent.Length, console.GetWidth())).Select(row => Indent + row)];
    }

    /// <summary>Counts screen rows, including those that the terminal adds when it wraps a long command.</summary>
    private static int CountRows(IAnsiConsole console, List<string> rows) => rows.Sum(row => 1 + ((row.Length - 1) / console.GetWidth()));

    private static void WriteSuccess(IAnsiConsole console, EvidenceReport report, bool showsNextSteps)
    {
        foreach (var filter in showsNextSteps ? DescribeFilters(report) : [])
        {
            console.Paragraph("", filter);
        }

        console.WriteLine();
        var width = SuccessCriteria.All.Max(criterion => criterion.Asked.Length);
        foreach (var line in report.Success)
        {
            var (mark, color, words) = Describe(line, report);
            console.Line($"[{color}]{mark}[/]  {line.Asked.PadRight(width)}  {words}");
            if (showsNextSteps && report.NextSteps.TryGetValue(line.Id, out var step))
            {
                Wrap(console, [NextLabel + step]).ForEach(row => console.WriteLine(row));
            }
        }
    }

    private static void Write(IAnsiConsole console, EvidenceLine line, bool simulated)
    {
        var (word, color) = line.Outcome switch
        {
            _ when line.Skipped => ("skip", "yellow"),
            _ when line.Configured => ("conf", "blue"),
            EvidenceOutcome.Proven when simulated => ("sim ", "blue"),
            EvidenceOutcome.Proven => ("ok  ", "green"),
            EvidenceOutcome.Failed => ("FAIL", "red"),
            EvidenceOutcome.Unknown => ("?   ", "yellow"),
            _ => ("-   ", "grey"),
        };
        console.MarkupInterpolated($"  [{color}]{word}[/] ");
        console.EndLine(Column, line.Asked);
        foreach (var proof in SelectDecisive(line))
        {
            var nodes = proof.Nodes.Count > 0 ? $"{Names(proof.Nodes)}: " : "";
            var command = proof.Command is { } asked ? $"  ({asked})" : "";
            console.Markup(s_indent);
            console.EndLine(s_indent.Length, $"{nodes}{Describe(proof, line)}{command}");
            if (proof.Fix is { } fix)
            {
                console.Markup($"{s_indent}[bold]fix[/]  ");
                console.EndLine(s_indent.Length + "fix  ".Length, fix);
            }
        }
    }
}
