using System.Buffers;
using System.Globalization;

namespace Slipway.MachineConfig.Schema;

/// <summary>Parses sizes as Talos does, with the rules of humanize.ParseBytes from github.com/dustin/go-humanize.</summary>
internal static class ByteSize
{
    private const string Prefixes = "kmgtpe";

    private static readonly SearchValues<char> s_number = SearchValues.Create("0123456789.,");

    /// <summary>Returns false when the text is not a size or exceeds 64 bits.</summary>
    public static bool TryParse(string text, out decimal bytes)
    {
        bytes = 0;
        var end = text.AsSpan().IndexOfAnyExcept(s_number);
        var digits = (end < 0 ? text : text[..end]).Replace(",", "", StringComparison.Ordinal);
        var unit = (end < 0 ? "" : text[end..]).Trim().ToLowerInvariant();
        if (
            digits.Length > 25
            || !decimal.TryParse(digits, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var number)
            || Factor(unit) is not { } factor
        )
        {
            return false;
        }

        // Check the limit by division, because a 25-digit number times 2^60 (EiB) would overflow a decimal.
        if (number > ulong.MaxValue / factor)
        {
            return false;
        }

        bytes = decimal.Truncate(number * factor);
        return true;
    }

    private static decimal? Factor(string unit)
    {
        if (unit is "" or "b")
        {
            return 1;
        }

        var power = Prefixes.IndexOf(unit[0], StringComparison.Ordinal) + 1;
        return (power, unit[1..]) switch
        {
            (0, _) => null,
            (_, "" or "b") => (decimal)Math.Pow(1000, power),
            (_, "i" or "ib") => (decimal)Math.Pow(1024, power),
            _ => null,
        };
    }
}
