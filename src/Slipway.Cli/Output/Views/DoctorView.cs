using Slipway.Core.Doctor;
using Slipway.Core.Verdicts;
using Slipway.MachineConfig.Diagnostics;
using Spectre.Console;

namespace Slipway.Cli.Output.Views;

/// <summary>Prints the result of 'doctor': one line per check, with the reason and fix below each problem.</summary>
internal static class DoctorView
{
    /// <summary>
    /// The maximum number of node names printed for a group with identical results. Further nodes appear only as a count.
    /// </summary>
    private const int NamedNodes = 5;

    /// <summary>The column at which a check's text starts, after its outcome.</summary>
    private const int Column = 7;

    /// <summary>If a check passes with more distinct values than this, only the first is printed, as an example.</summary>
    private const int FineAnswers = 3;

    /// <summary>Prints the report. Lines that are identical on several nodes are printed once, with the nodes' names.</summary>
    /// <param name="brief">Prints only problems, even to a file or pipe.</param>
    public static void Write(IAnsiConsole console, DoctorReport report, bool brief)
    {
        brief |= console.IsBrief();
        if (!brief && report.Nodes is [var single])
        {
            WriteAll(console, single);
        }
        else
        {
            WriteGroups(console, report.Nodes, brief);
        }

        foreach (var line in report.ClusterChecks.Where(line => !line.IsExplained && (!brief || line.Outcome != CheckOutcome.Pass)))
        {
            Write(console, line);
        }

        var subject = report.Nodes is [var only] ? only.Node : $"{report.Nodes.Count} nodes";
        var causes = report.Findings.Where(finding => !HasLine(finding, report)).ToList();
        // Print the short all-clear only if at least one check passed. Checks that could not run or do not apply prove nothing.
        if (brief && causes.Count == 0 && report is { Passed: > 0, Warnings: 0, Failed: 0, Unknown: 0 })
        {
            var checks = report.Passed == 1 ? "1 check" : $"{report.Passed} checks";
            console.Paragraph("", $"All is well: {checks} passed on {subject}.", "green");
        }
        else if (brief || report.Nodes.Count > 1)
        {
            console.Paragraph("", $"{subject}: {Totals(report.Count)}");
        }

        VerdictView.Write(console, causes);
    }

    /// <summary>Whether the finding already appears above as a check line with its reason and fix.</summary>
    private static bool HasLine(ClusterFinding finding, DoctorReport report) =>
        finding.Kind switch
        {
            FindingKind.NoKubernetes => report.ClusterChecks.Any(line => line.Subject == finding.Subject),
            FindingKind.NodeNotReady or FindingKind.Unmet or FindingKind.Unknown => true,
            FindingKind.Pending or FindingKind.Edited or FindingKind.Leftover => true,
            _ => false,
        };

    private static void WriteAll(IAnsiConsole console, NodeCheckup node)
    {
        var about = string.Join(
            ", ",
            new[] { node.Address, node.Role, node.Talos is { } talos ? $"Talos {talos}" : null }.OfType<string>()
        );
        console.Line($"[bold]{node.Node}[/] ({about})");
        foreach (var line in node.Checks.Where(line => !line.IsExplained))
        {
            Write(console, line);
        }

        console.WriteLine($"  {Totals(node.Count)}");
        console.WriteLine();
    }

    private static void WriteGroups(IAnsiConsole console, IReadOnlyList<NodeCheckup> nodes, bool brief)
    {
        var examples = nodes
            .SelectMany(node => node.Checks)
            .Where(line => line.Outcome == CheckOutcome.Pass)
            .GroupBy(line => line.Name, line => line.Got ?? "")
            .Select(answers => (answers.Key, Different: answers.Distinct().ToList()))
            .Where(answers => answers.Different.Count > FineAnswers)
            .ToDictionary(
                answers => answers.Key,
                answers => $"{answers.Different[0]}; {answers.Different.Count - 1} other values also pass"
            );
        var groups =
            from node in nodes
            from line in node.Checks
            where !line.IsExplained
            where !brief || line.Outcome is CheckOutcome.Warn or CheckOutcome.Fail or CheckOutcome.Unknown
            group node.Node by Printed(line) into same
            group same.Key by Names([.. same]);
        foreach (var group in groups)
        {
            console.Line($"[bold]{group.Key}[/]");
            foreach (var line in group)
            {
                Write(console, line);
            }

            console.WriteLine();
        }

        // CheckLine.Why is printed only for checks with a problem. Clear it on the others, so that lines that print the same are grouped.
        CheckLine Printed(CheckLine line) =>
            line.Outcome switch
            {
                CheckOutcome.Pass => line with { Got = examples.GetValueOrDefault(line.Name) ?? line.Got, Expected = null, Why = "" },
                CheckOutcome.NotApplicable => line with { Why = "" },
                _ => line,
            };
    }

    private static string Names(IReadOnlyList<string> nodes) => ShortList.Names(nodes, NamedNodes);

    private static void Write(IAnsiConsole console, CheckLine line)
    {
        var (word, color) = line.Outcome switch
        {
            CheckOutcome.Pass => ("ok  ", "green"),
            CheckOutcome.Warn => ("warn", "yellow"),
            CheckOutcome.Fail => ("FAIL", "red"),
            CheckOutcome.Unknown => ("?   ", "yellow"),
            _ => ("-   ", "grey"),
        };
        console.MarkupInterpolated($"  [{color}]{word}[/] ");
        console.EndLine(
            Column,
            line.Outcome switch
            {
                CheckOutcome.Pass => $"{line.Name}: {line.Got}",
                CheckOutcome.NotApplicable => $"{line.Name}: does not apply: {line.Reason}",
                CheckOutcome.Unknown => $"{line.Name}: unknown: {line.Reason}",
                _ => $"{line.Name}: expected {line.DisplayText ?? line.Expected}, found {line.Got}",
            }
        );
        if (line.Outcome is not (CheckOutcome.Pass or CheckOutcome.NotApplicable))
        {
            Advice("why", line.Why);
            Advice("fix", line.Fix);
        }

        void Advice(string label, string? text)
        {
            if (text is not null)
            {
                var lead = $"         {label}  ";
                console.Markup(lead);
                console.EndLine(lead.Length, text);
            }
        }
    }

    private static string Totals(Func<CheckOutcome, int> count)
    {
        var warnings = count(CheckOutcome.Warn);
        var unknown = count(CheckOutcome.Unknown);
        return $"{count(CheckOutcome.Pass)} ok, {warnings} {(warnings == 1 ? "warning" : "warnings")}, {count(CheckOutcome.Fail)} failed, "
            + $"{(unknown > 0 ? $"{unknown} unknown, " : "")}{count(CheckOutcome.NotApplicable)} not applicable";
    }
}
