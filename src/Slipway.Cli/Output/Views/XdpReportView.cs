using Slipway.Cli.Filter;
using Slipway.Xdp;
using Spectre.Console;

namespace Slipway.Cli.Output.Views;

/// <summary>Prints a page for each filter: the traffic, the drops, their senders, and the decision.</summary>
internal static class XdpReportView
{
    /// <summary>The maximum number of rows for drops and for senders. JSON output has all rows.</summary>
    private const int MaxRows = 6;

    public static void Write(IAnsiConsole console, IReadOnlyList<ArmingReport> reports)
    {
        foreach (var (index, report) in reports.Index())
        {
            if (index > 0)
            {
                console.WriteLine();
            }

            if (report.Since is { } since)
            {
                WriteObservation(console, report, since);
                WriteTraffic(console, report);
                WriteDrops(console, report);
                console.WriteLine();
            }

            WriteDecision(console, report);
        }

        if (reports.All(report => report.Decision == ArmingDecision.Safe) && reports.Any(report => report.Mode == FilterMode.Observe))
        {
            console.WriteLine();
            console.EndLine(0, "Next: slipway xdp mode guard");
        }
    }

    private static void WriteObservation(IAnsiConsole console, ArmingReport report, DateTimeOffset since)
    {
        console.Paragraph(
            "",
            $"{report.Node}: mode {Choice.Format(report.Mode!.Value)}, observed for {Duration(report.ObservedSeconds)} since {since:u}"
        );
        console.Paragraph("  stake   ", DescribeStake(report.SecondsWithStake));
        console.Paragraph("  losses  ", report.Lost?.Describe() ?? "the node lost no packets");
        if (report.AtTc is { } atTc)
        {
            console.Paragraph("  hook    ", atTc);
        }

        if (report.FloodDrops is { } floodDrops)
        {
            console.Paragraph("  floods  ", DescribeFloodDrops(report.Mode, floodDrops));
        }

        if (report.Guard is { } guard)
        {
            var state = guard switch
            {
                { SparesPeers: true } => "armed against unknown senders",
                { Armed: true } => "armed",
                _ => "not armed",
            };
            console.Paragraph("  guard   ", $"{state} now; times armed: {guard.Arms:N0}");
        }
    }

    private static string DescribeStake(double seconds) =>
        seconds > 0
            ? $"the stake table was fresh and included this node for {Duration(seconds)}"
            : "no fresh stake table that includes this node";

    private static string DescribeFloodDrops(FilterMode? mode, IReadOnlyList<DropRow> drops)
    {
        var subject = mode == FilterMode.Observe ? "mode guard would have dropped" : "during floods, the filter dropped";
        if (drops.Count == 0)
        {
            return $"{subject} no packets";
        }

        var groups = drops
            .GroupBy(drop => drop.Group)
            .Select(group => $"{group.Sum(drop => (double)drop.Packets):N0} packets from {FormatGroup(group.Key)} senders");
        // Observe mode does not stop the packet loss, so its adaptive rate limits shrink further than in guard mode. Its counts are
        // therefore upper bounds.
        var bound = mode == FilterMode.Observe ? "up to " : "";
        return $"{subject} {bound}{string.Join(", ", groups)}";
    }

    public static string FormatGroup(PeerGroup group) => group == PeerGroup.Special ? "other" : Choice.Format(group);

    private static void WriteTraffic(IAnsiConsole console, ArmingReport report)
    {
        console.WriteLine();
        console.WriteLine(Line("PACKETS TO", ["STAKED", "KNOWN", "UNKNOWN", "OTHER"]));
        PeerGroup[] groups = [PeerGroup.Staked, PeerGroup.Known, PeerGroup.Unknown, PeerGroup.Special];
        foreach (var role in report.Traffic.GroupBy(row => row.Role))
        {
            console.WriteLine(
                Line(
                    Choice.Format(role.Key),
                    groups.Select(group => role.FirstOrDefault(row => row.Group == group) is { } row ? $"{row.Packets:N0}" : "-")
                )
            );
        }

        static string Line(string role, IEnumerable<string> cells) => $"  {role, -13}{string.Concat(cells.Select(cell => $" {cell, 15}"))}";
    }

    private static void WriteDrops(IAnsiConsole console, ArmingReport report)
    {
        var heading = report.Mode == FilterMode.Observe ? "WOULD DROP" : "(WOULD) DROP";
        console.WriteLine();
        if (report.Drops.Count == 0)
        {
            console.WriteLine("  No packet was dropped or would have been.");
            return;
        }

        console.WriteLine($"  {"TO", -13} {"FROM", -8} {heading, 15}  WHY");
        foreach (var drop in report.Drops.Take(MaxRows))
        {
            var group = FormatGroup(drop.Group);
            console.WriteLine($"  {Choice.Format(drop.Role), -13} {group, -8} {drop.Packets, 15:N0}  {Explain(drop.Reason)}");
        }

        if (report.Drops.Count > MaxRows)
        {
            console.WriteLine($"  and {report.Drops.Count - MaxRows} smaller rows, which -o json shows");
        }

        console.WriteLine();
        if (report.Senders.Count == 0)
        {
            console.WriteLine("  No sender stands out among the sampled packets.");
            return;
        }

        console.WriteLine($"  {"TO", -13} {"FROM", -8} {"OF SAMPLES", 10}  TOP SENDER");
        foreach (var sender in report.Senders.Take(MaxRows))
        {
            var share = 100.0 * sender.Samples / Math.Max(report.Samples, 1);
            console.WriteLine(
                $"  {Choice.Format(sender.Role), -13} {Choice.Format(sender.Class), -8} {share, 8:0.0} %  "
                    + sender.Address.ReplaceLineEndings(" ")
            );
        }
    }

    private static void WriteDecision(IAnsiConsole console, ArmingReport report)
    {
        var (decision, color) = report.Decision switch
        {
            ArmingDecision.Safe => ("safe to arm", Color.Green),
            ArmingDecision.Unknown => ("not enough data to decide", Color.Yellow),
            _ => ("do not arm yet", Color.Red),
        };
        console.Paragraph("", $"{report.Node}: {decision}", color.ToMarkup());
        foreach (var finding in report.Findings)
        {
            var label = finding.Decision switch
            {
                ArmingDecision.Safe => "note",
                ArmingDecision.Unknown => "unknown",
                _ => "against",
            };
            console.Paragraph($"  {label, -8}", finding.Message);
            console.Paragraph("    fix   ", finding.Fix);
        }
    }

    private static string Explain(Reason reason) =>
        reason switch
        {
            Reason.SourceLimit or Reason.QuarantineSource => "over the per-sender rate limit",
            Reason.ClassLimit or Reason.QuarantineClass => "over the shared rate limit",
            Reason.Banned => "in policies.denyCIDRs",
            _ => $"invalid: {Choice.Format(reason)}",
        };

    private static string Duration(double seconds) => Durations.Format(TimeSpan.FromSeconds(Math.Clamp(seconds, 0, int.MaxValue)));
}
