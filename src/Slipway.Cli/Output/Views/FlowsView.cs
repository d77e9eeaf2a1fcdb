using System.Globalization;
using Slipway.Core.Flows;
using Slipway.Core.Flows.Effects;
using Slipway.MachineConfig.Diagnostics;
using Spectre.Console;

namespace Slipway.Cli.Output.Views;

/// <summary>Prints dropped packets, starting with those that passed only because of audit mode.</summary>
internal static class FlowsView
{
    private const int MaxRows = 50;
    private const int MaxAddresses = 3;

    /// <param name="covered">The time span that the flows cover, which may be shorter than requested.</param>
    /// <param name="nodes">The number of nodes that responded.</param>
    public static void Write(IAnsiConsole console, FlowSummary summary, TimeSpan covered, int nodes)
    {
        Write(console, summary.WouldDrop, "passed in audit mode, and would be dropped if policies were enforced");
        Write(console, summary.Dropped, "dropped");
        if (summary.WouldDrop.Count + summary.Dropped.Count == 0 && nodes > 0)
        {
            console.Paragraph(
                "",
                $"No dropped or audited packets were found in the last {FlowCoverage.Describe(covered)} on {CountNodes(nodes)}."
            );
        }

        if (summary.Probes > 0)
        {
            console.Paragraph(
                "",
                $"not shown: {summary.Probes} packets from the probes with which 'slipway verify' tests network policies",
                "grey"
            );
        }

        if (summary.Noise > 0)
        {
            console.Paragraph("", $"not shown: {summary.Noise} router solicitations, which are not needed while IPv6 is off", "grey");
        }
    }

    /// <summary>Prints how complete the results are: the covered time span, the nodes and the discarded events.</summary>
    public static void WriteCoverage(IAnsiConsole console, GatheredFlows gathered, TimeSpan asked)
    {
        if (gathered.Coverage is { Count: > 0 } nodes)
        {
            var covered = FlowCoverage.Describe(gathered.Covered);
            var wanted = FlowCoverage.Describe(asked);
            var discarded =
                nodes.Sum(node => node.Discarded) is > 0 and { } count ? count.ToString("N0", CultureInfo.InvariantCulture)
                : nodes.Any(node => node.Discarded is null) ? "unknown"
                : "none";
            var span = covered == wanted ? covered : $"{covered} of {wanted}";
            console.Paragraph("", $"Covered: the last {span} on {CountNodes(nodes.Count)}. Discarded events: {discarded}.");
        }

        if (gathered.Notes.Count > 0)
        {
            console.Paragraph("", "The list is incomplete: it does not show that policies are safe to enforce.", "yellow");
        }
    }

    /// <summary>Prints one flow on a single line, for --follow.</summary>
    public static void Write(IAnsiConsole console, FlowRow row)
    {
        var time = row.Last.ToString("HH:mm:ss'Z'", CultureInfo.InvariantCulture);
        var verdict = row.Verdict == FlowVerdict.Audit ? "would drop" : "dropped";
        console.Line(
            $"{time} {verdict, -10} {From(row)} -> {To(row)} {row.Port}: {row.Reason}{(row.Count > 1 ? $" ({row.Count} times)" : "")}"
        );
    }

    private static void Write(IAnsiConsole console, IReadOnlyList<FlowRow> rows, string what)
    {
        if (rows.Count == 0)
        {
            return;
        }

        console.Paragraph("", $"{rows.Count} {(rows.Count == 1 ? "connection" : "connections")} {what}:", "bold");
        foreach (var row in rows.Take(MaxRows))
        {
            var from = $"{row.Count, 7:N0}  {From(row)}";
            var to = $"-> {To(row)} {row.Port}";
            if (from.Length + 1 + to.Length <= console.GetWidth())
            {
                console.Line($"{from} {to}");
            }
            else
            {
                console.Paragraph($"{row.Count, 7:N0}  ", From(row));
                console.Paragraph("         -> ", $"{To(row)} {row.Port}");
            }

            console.Paragraph("         ", $"{row.Reason}; last {row.Last:HH:mm:ss}Z", "grey");
        }

        if (rows.Count > MaxRows)
        {
            console.Line($"  and {rows.Count - MaxRows} more; -o json shows all");
        }

        console.WriteLine();
    }

    private static string CountNodes(int nodes) => $"{nodes} {(nodes == 1 ? "node" : "nodes")}";

    private static string From(FlowRow row) => row.From == FlowRow.Outside ? $"{row.From} ({Addresses(row)})" : row.From;

    private static string To(FlowRow row) => row.To == FlowRow.Outside ? $"{row.To} ({Addresses(row)})" : row.To;

    private static string Addresses(FlowRow row) => ShortList.Names(row.Addresses, MaxAddresses);
}
