using Slipway.Cli.Filter;
using Spectre.Console;

namespace Slipway.Cli.Output.Views;

/// <summary>Prints rows with fixed column widths, so that successive updates align.</summary>
internal static class XdpTopView
{
    public static void Write(IAnsiConsole console, IReadOnlyList<TopRow> rows, bool heading) =>
        console.Rows(
            rows,
            [
                new("NODE", row => row.Node),
                new("MODE", row => row.Mode) { FigureWidth = 7 },
                new("PACKETS/S", row => Number(row.Seen)) { FigureWidth = 10 },
                new("DROPPED/S", row => Number(row.Dropped)) { FigureWidth = 10 },
                new("WOULD DROP/S", row => Number(row.WouldDrop)) { FigureWidth = 12 },
                new("IN", row => Bits(row.RxBits)) { FigureWidth = 10, IsDetail = true },
                new("OUT", row => Bits(row.TxBits)) { FigureWidth = 10, IsDetail = true },
                new("TOP REASON", row => row.Problem is null ? row.TopReason : null) { IsDetail = true },
                new("PROBLEM", row => row.Problem?.ReplaceLineEndings(" "), _ => Color.Yellow) { IsDetail = true },
            ],
            heading
        );

    private static string? Number(double? value) => value is { } number ? $"{number:N0}" : null;

    private static string Bits(double value) =>
        value switch
        {
            >= 1e9 => $"{value / 1e9:N1} Gb/s",
            >= 1e6 => $"{value / 1e6:N1} Mb/s",
            _ => $"{value / 1e3:N1} kb/s",
        };
}
