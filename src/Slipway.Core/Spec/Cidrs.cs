using System.Net;

namespace Slipway.Core.Policies;

/// <summary>Just enough arithmetic on address ranges for deny rules.</summary>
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

    /// <summary>Skips texts that are no range.</summary>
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

    /// <summary>The one way to write a range that can be written in many; other text stays as it is.</summary>
    public static string Canonical(string range) => TryParse(range.Trim(), out var network) ? network.ToString() : range;

    /// <summary>True when every address of <paramref name="inner"/> is in <paramref name="outer"/>.</summary>
    public static bool Contains(IPNetwork outer, IPNetwork inner) =>
        outer.BaseAddress.AddressFamily == inner.BaseAddress.AddressFamily
        && outer.PrefixLength <= inner.PrefixLength
        && outer.Contains(inner.BaseAddress);

    /// <summary>True when the ranges together have every address of <paramref name="inner"/>: two halves are a whole.</summary>
    public static bool Cover(IReadOnlyCollection<IPNetwork> ranges, IPNetwork inner) => !Without(inner, ranges).Any();

    /// <summary>Subtracts ranges from a range; returns as few ranges as possible.</summary>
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

    /// <summary>One address, or the address part of an interface's <c>10.0.0.5/24</c>, as a range of one.</summary>
    public static string? Single(string text) =>
        IPAddress.TryParse(text.Split('/')[0], out var address) ? $"{address}/{Bits(address)}" : null;

    /// <summary>Sorts addresses by their numbers, IPv4 first; names come by their letters.</summary>
    public static string SortKey(string address) =>
        IPAddress.TryParse(address, out var parsed) ? Convert.ToHexString(parsed.MapToIPv6().GetAddressBytes()) : address;

    private static int Bits(IPAddress address) => address.GetAddressBytes().Length * 8;
}
