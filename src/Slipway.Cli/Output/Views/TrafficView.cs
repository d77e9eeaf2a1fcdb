using Slipway.Core.Policies.Simulation;
using Spectre.Console;

namespace Slipway.Cli.Output.Views;

/// <summary>
/// Prints the ports that each source can reach. If there are only a few connections, also prints the policy that decides each.
/// </summary>
internal static class TrafficView
{
    /// <summary>The maximum number of connections printed with reasons. With more, the reasons would obscure the result.</summary>
    private const int Explained = 12;

    /// <summary>The maximum width of the name column on a terminal. A longer name is printed on its own line.</summary>
    private const int LongestName = 34;

    public static void Write(IAnsiConsole console, IReadOnlyList<TrafficRow> rows, IReadOnlyList<string> cut, string? note)
    {
        foreach (var target in rows.GroupBy(row => row.To))
        {
            console.Paragraph("", $"to {target.Key}", "bold");
            if (rows.Count <= Explained)
            {
                Explain(console, target);
            }
            else
            {
                List(console, [.. target]);
            }

            console.WriteLine();
        }

        foreach (var connection in cut)
        {
            console.Line($"[red]cuts off[/] {connection}");
        }

        if (note is not null)
        {
            console.Paragraph("", note);
        }
    }

    private static void Explain(IAnsiConsole console, IEnumerable<TrafficRow> rows)
    {
        foreach (var row in rows)
        {
            var color = row.Verdict.Outcome switch
            {
                PolicyOutcome.Allowed => "green",
                PolicyOutcome.Dropped => "red",
                _ => "yellow",
            };
            console.Paragraph("  ", $"{row.From}, {Describe(row.Port)}: {Choice.Format(row.Verdict.Outcome)}", color);
            console.Paragraph("      ", row.Verdict.Reason);
        }
    }

    private static void List(IAnsiConsole console, IReadOnlyList<TrafficRow> rows)
    {
        var ports = rows.Select(row => row.Port).Distinct().ToList();
        Print("ports", string.Join(", ", ports.Select(Describe).Select(TextWrapping.Whole)), 5, "default");
        var widestName = rows.Max(row => row.From.Length);
        var width = console.GetWidth() == TextWrapping.Unlimited ? widestName : Math.Min(widestName, LongestName);
        foreach (var source in rows.GroupBy(row => row.From))
        {
            var open = source.Where(row => row.Verdict.GetsThrough).Select(row => row.Port).ToList();
            var unknown = source.Where(row => row.Verdict.Outcome == PolicyOutcome.Unknown).Select(row => row.Port).ToList();
            var found = open.Count == ports.Count ? "all of them" : string.Join(", ", Shorten(open, ports).Select(TextWrapping.Whole));
            if (unknown.Count > 0)
            {
                found += $"{(open.Count > 0 ? "; " : "")}unknown: {string.Join(", ", Shorten(unknown, ports))}";
            }

            Print(source.Key, found.Length > 0 ? found : "-", width, found.Length > 0 ? "green" : "default");
        }

        void Print(string head, string text, int column, string color)
        {
            if (head.Length > column)
            {
                console.Paragraph("  ", head);
            }

            console.Paragraph($"  {(head.Length > column ? "" : head).PadRight(column)}  ", text, color);
        }
    }

    private static string Describe(TrafficPort port) => $"{port.Name} {port.Range}".TrimStart();

    /// <summary>Lists ports by name, adding the protocol if only one of two ports with that name is included.</summary>
    private static IEnumerable<string> Shorten(IReadOnlyList<TrafficPort> some, IReadOnlyList<TrafficPort> all) =>
        some.GroupBy(port => port.Name)
            .SelectMany(alike =>
                alike.Key.Length == 0 || alike.Key.Contains(',') ? alike.Select(Describe)
                : alike.Count() == all.Count(port => port.Name == alike.Key) ? (IEnumerable<string>)[alike.Key]
                : alike.Select(port => $"{port.Name}/{port.Transport.ToString().ToLowerInvariant()}")
            );
}
