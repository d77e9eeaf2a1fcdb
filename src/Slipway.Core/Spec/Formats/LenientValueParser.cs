using System.Buffers.Binary;
using System.Globalization;
using System.Net;
using System.Numerics;
using System.Text.RegularExpressions;
using Slipway.MachineConfig.Formats;

namespace Slipway.Core.Spec.Formats;

/// <summary>Parses values in the notations of other tools and people. The results are used only for hints, never as settings.</summary>
internal static partial class LenientValueParser
{
    /// <summary>Parses numbers such as 1,000,000, 1_000_000, 1.000.000, 1e6, 2.5M, 50k, 5000/s and 5000 pps.</summary>
    public static long? FindNumber(string text)
    {
        if (Number().Match(text) is not { Success: true, Groups: var parts })
        {
            return null;
        }

        var digits = parts["grouped"].Success ? string.Concat(parts["grouped"].Value.Where(char.IsAsciiDigit)) : parts["plain"].Value;
        var factor = parts["unit"].Value switch
        {
            "k" or "K" => 1_000,
            "m" or "M" => 1_000_000,
            _ => 1,
        };
        var number = decimal.Parse(digits, NumberStyles.Float, CultureInfo.InvariantCulture) * factor;
        return decimal.IsInteger(number) && number <= long.MaxValue ? (long)number : null;
    }

    /// <summary>Parses ports such as 8000:8020, 8000..8020, 8000 - 8020, udp/9898 and 9898 UDP. The range may be reversed.</summary>
    public static PortRange? FindPorts(string text)
    {
        var match = Ports().Match(text);
        if (!match.Success)
        {
            return null;
        }

        var ends = match.Groups["port"].Captures.Select(port => int.Parse(port.Value, CultureInfo.InvariantCulture)).ToList();
        return ends.TrueForAll(port => port is >= 1 and <= 65535) ? new PortRange(ends[0], ends[^1]) : null;
    }

    /// <summary>Parses an address with a netmask, as hosting providers write it, an address range, or a pattern like 10.0.*.*.</summary>
    public static Cidr? FindNetwork(string text)
    {
        var words = text.Split([' ', '/', '-'], StringSplitOptions.RemoveEmptyEntries).Where(word => word is not ("netmask" or "mask"));
        return words.ToList() switch
        {
            [var pattern] => FromWildcards(pattern),
            [var first, var second] => FromTwoWords(first, second, isRange: text.Contains('-')),
            _ => null,
        };
    }

    private static Cidr? FromWildcards(string pattern)
    {
        var hasOnlyTrailingWildcards = pattern.EndsWith(".*", StringComparison.Ordinal) && !pattern.TrimEnd('.', '*').Contains('*');
        if (!hasOnlyTrailingWildcards || !IpText.TryParse(pattern.Replace('*', '0'), out var start))
        {
            return null;
        }

        return new Cidr(start, 32 - (8 * pattern.Count(c => c == '*')));
    }

    /// <param name="second">The last address of a range, a netmask, or a prefix length.</param>
    private static Cidr? FromTwoWords(string first, string second, bool isRange)
    {
        if (Ipv4(first) is { } low && Ipv4(second) is { } other)
        {
            var hostBits = isRange ? low ^ other : ~other;
            var isContiguous = (hostBits & (hostBits + 1)) == 0;
            var isAligned = !isRange || (low & hostBits) == 0;
            return isContiguous && isAligned ? new Cidr(IPAddress.Parse(first), 32 - BitOperations.PopCount(hostBits)) : null;
        }

        return !isRange && Cidr.TryParse($"{first.Trim('[', ']')}/{second}", out var cidr) ? cidr : null;

        static uint? Ipv4(string word) =>
            IpText.TryParse(word, out var address) && address.GetAddressBytes() is { Length: 4 } bytes
                ? BinaryPrimitives.ReadUInt32BigEndian(bytes)
                : null;
    }

    /// <summary>Normalizes a MAC address written with dashes, in Cisco's groups of four, or without separators.</summary>
    public static string FindMac(string text) =>
        string.Join(':', text.ToLowerInvariant().Where(c => c is not ('-' or '.' or ':' or ' ')).Chunk(2).Select(pair => new string(pair)));

    [GeneratedRegex(
        @"^\+?((?<grouped>[1-9][0-9]{0,2}([,_.' ][0-9]{3}){1,3})"
            + @"|(?<plain>(0|[1-9][0-9]{0,9})(\.[0-9]{1,6})?([eE]\+?0?[0-9])?) ?(?<unit>[kKmM])?)"
            + " ?(pps|/s|/sec)?$",
        RegexOptions.ExplicitCapture
    )]
    private static partial Regex Number();

    [GeneratedRegex(
        @"^((tcp|udp)[ /:]*)?(?<port>[0-9]{1,5})( *(-|–|:|\.\.|to) *(?<port>[0-9]{1,5}))?([ /:]*(tcp|udp))*$",
        RegexOptions.ExplicitCapture | RegexOptions.IgnoreCase | RegexOptions.CultureInvariant
    )]
    private static partial Regex Ports();
}
