using System.Net;

namespace Slipway.Core.Policies;

/// <summary>Arithmetic on CIDR ranges, as needed for deny rules.</summary>
internal static class Cidrs
{
    public static bool TryParse(string text, out IPNetwork network)
    {
        if (IPAddress.TryParse(text, out var address))
        {
            network = new IPNetwork(address, Bits(address));
            return true;
        }

        return IPNetwork.TryParse(text, out network);
    }

    /// <summary>Parses the ranges, skipping invalid entries.</summary>
    public static IEnumerable<IPNetwork> ParseAll(IEnumerable<string> ranges)
    {
        foreach (var range in ranges)
        {
            if (TryParse(range, out var network))
            {
                yield return network;
            }
        }
    }

    /// <summary>Returns the canonical notation of a range. Other text is returned unchanged.</summary>
    public static string Canonical(string range) => TryParse(range.Trim(), out var network) ? network.ToString() : range;

    /// <summary>True when every address of <paramref name="inner"/> is in <paramref name="outer"/>.</summary>
    public static bool Contains(IPNetwork outer, IPNetwork inner) =>
        outer.BaseAddress.AddressFamily == inner.BaseAddress.AddressFamily
        && outer.PrefixLength <= inner.PrefixLength
        && outer.Contains(inner.BaseAddress);

    public static bool Overlaps(IPNetwork range, string other) =>
        TryParse(other, out var parsed) && (Contains(range, parsed) || Contains(parsed, range));

    /// <summary>True if the ranges together contain every address of <paramref name="inner"/>, even if no single range does.</summary>
    public static bool Cover(IReadOnlyCollection<IPNetwork> ranges, IPNetwork inner) => !Without(inner, ranges).Any();

    /// <summary>
    /// Subtracts the <paramref name="kept"/> ranges from a range, and returns the remainder as the fewest possible ranges.
    /// </summary>
    public static IEnumerable<IPNetwork> Without(IPNetwork range, IReadOnlyCollection<IPNetwork> kept)
    {
        if (kept.Any(keep => Contains(keep, range)))
        {
            return [];
        }

        var inside = kept.Where(keep => Contains(range, keep)).ToList();
        return inside.Count == 0 ? [range] : Halves(range).SelectMany(half => Without(half, inside));
    }

    private static IEnumerable<IPNetwork> Halves(IPNetwork range)
    {
        var upper = range.BaseAddress.GetAddressBytes();
        upper[range.PrefixLength / 8] |= (byte)(0x80 >> (range.PrefixLength % 8));
        return [new IPNetwork(range.BaseAddress, range.PrefixLength + 1), new IPNetwork(new IPAddress(upper), range.PrefixLength + 1)];
    }

    /// <summary>Converts an address, or the address part of <c>10.0.0.5/24</c>, to a single-address CIDR.</summary>
    public static string? Single(string text) =>
        IPAddress.TryParse(text.Split('/')[0], out var address) ? $"{address}/{Bits(address)}" : null;

    /// <summary>True for a CIDR in canonical form that has only one address.</summary>
    public static bool IsSingle(string range) => Single(range) == range;

    /// <summary>Returns a key that sorts addresses numerically, IPv4 first, and DNS names alphabetically.</summary>
    public static string SortKey(string address) =>
        IPAddress.TryParse(address, out var parsed) ? Convert.ToHexString(parsed.MapToIPv6().GetAddressBytes()) : address;

    /// <summary>Returns a key that sorts the sources of a firewall rule: networks keep their order, and single addresses follow.</summary>
    public static string SourceSortKey(string range) => IsSingle(range) ? SortKey(range.Split('/')[0]) : "";

    public static int Bits(IPAddress address) => address.GetAddressBytes().Length * 8;
}
