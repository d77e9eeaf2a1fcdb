using Slipway.Cli.Filter;
using Slipway.Core.Filter;
using Spectre.Console;

namespace Slipway.Cli.Output.Views;

/// <summary>Prints the filters of a cluster, one interface per line, followed by problems.</summary>
internal static class XdpStatusView
{
    public static void Write(IAnsiConsole console, IReadOnlyList<NodeFilterReport> reports)
    {
        // A node without interfaces still gets a row.
        var rows =
            from report in reports
            let interfaces = report.Status?.Interfaces ?? []
            from link in interfaces.Where(link => link is not { Name: "lo", Attach: "none" }).DefaultIfEmpty()
            select (Report: report, Link: link);
        console.Table(
            rows,
            new(
                "NODE",
                row => row.Report.Node,
                row => row.Report is { Healthy: true, Protection.DropsFloods: true } ? Color.Green : Color.Yellow
            ),
            new("MODE", row => row.Report.Status?.Mode.ToString().ToLowerInvariant()),
            new("INTERFACE", row => row.Link?.Name.ReplaceLineEndings(" ")),
            new("ATTACHED", row => row.Link?.Attach.ReplaceLineEndings(" ") ?? "none"),
            new("SEEN", row => Count(row.Report, traffic => $"{traffic.Packets:N0}")),
            new("DROPPED", row => Count(row.Report, traffic => $"{traffic.Dropped:N0}")),
            new("WOULD DROP", row => Count(row.Report, traffic => $"{traffic.WouldDrop:N0}")),
            new("XDP HOOK OWNER", row => row.Link is { Owner.Length: > 0 } link ? link.Owner.ReplaceLineEndings(" ") : null)
            {
                IsDetail = true,
            },
            new("PEERS", row => row.Report.Status?.Tables is { } tables ? $"{tables.Peers:N0}" : null) { IsDetail = true },
            new("STAKE", row => row.Report.Status?.Stake?.AgeSeconds is { } age ? $"{age:N0} s old" : null) { IsDetail = true }
        );
        foreach (var report in reports)
        {
            WriteNotes(console, report);
        }
    }

    private static void WriteNotes(IAnsiConsole console, NodeFilterReport report)
    {
        var node = $"{report.Node} ({report.Address})";
        var protection = report.Protection;
        // Omit the cause if a problem below already states it. Print nothing for an agent that is off on a node without a validator, which
        // is normal.
        var summary = report.Problems.Contains(protection.Cause) ? protection.Label : $"{protection}";
        if (protection is not { State: FilterState.Off, Step: null })
        {
            console.Paragraph("", protection.Fix is { } fix ? $"{node}: {summary}; {fix}" : $"{node}: {summary}");
        }

        foreach (var note in report.ListNotes())
        {
            console.Paragraph("", $"{node}: {note}");
        }

        var verb = report.Status?.Mode == Xdp.FilterMode.Observe ? "would be" : "is";
        foreach (var flood in report.Status?.Floods ?? [])
        {
            console.Paragraph(
                "",
                $"{node}: flood from {XdpReportView.FormatGroup(flood.Group)} senders to {Choice.Format(flood.Role)} ports; their pool "
                    + $"{verb} at {flood.PoolPercent} % of its rate limit"
            );
        }

        // Agents before 0.6.0 list no floods.
        if (report.Status is { Floods.Count: 0, PoolPercent: { } percent })
        {
            console.Paragraph(
                "",
                $"{node}: after packet loss, the pools of staked and known senders are at {percent} % of their rate limits"
            );
        }

        if (report.Status is { Counters.Count: > 0, Observation: null, Problems.Count: 0 })
        {
            console.EndLine(0, $"{node}: runs an older agent, whose rate limits differ from those that 'slipway xdp limits' prints");
        }

        foreach (var problem in report.Problems)
        {
            console.Line($"[yellow]{report.Node} ({report.Address}): {problem}[/]");
        }
    }

    private static string? Count(NodeFilterReport report, Func<Traffic, string> format) =>
        report.Status is { } status ? format(Traffic.Read(status)) : null;
}
