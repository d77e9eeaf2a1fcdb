using Slipway.Xdp.Status;

namespace Slipway.Xdp.Maps;

/// <summary>The roles of local ports, by protocol. Unlisted ports are not filtered.</summary>
public sealed record PortRoles
{
    public IReadOnlyDictionary<ushort, PortRole> Udp { get; init; } = new Dictionary<ushort, PortRole>();

    public IReadOnlyDictionary<ushort, PortRole> Tcp { get; init; } = new Dictionary<ushort, PortRole>();

    /// <summary>Expands port ranges into roles by port. Where ranges overlap, the first one wins.</summary>
    public static PortRoles Create(IEnumerable<PortStatus> ranges)
    {
        ArgumentNullException.ThrowIfNull(ranges);
        var byProtocol = ranges.ToLookup(range => range.Protocol == "udp");
        return new PortRoles { Udp = Expand(byProtocol[true]), Tcp = Expand(byProtocol[false]) };
    }

    /// <summary>
    /// Expands the ranges of one protocol. The ranges may come from an untrusted node, so they are clamped to valid ports, and ports that
    /// already have a role are skipped with a fast search.
    /// </summary>
    private static Dictionary<ushort, PortRole> Expand(IEnumerable<PortStatus> ranges)
    {
        var roles = new Dictionary<ushort, PortRole>();
        var taken = new bool[ushort.MaxValue + 1];
        foreach (var range in ranges)
        {
            var port = Math.Max(range.First, 0);
            var last = Math.Min(range.Last, ushort.MaxValue);
            while (port <= last && Array.IndexOf(taken, false, port, last - port + 1) is >= 0 and var free)
            {
                taken[free] = true;
                roles[(ushort)free] = range.Role;
                port = free + 1;
            }
        }

        return roles;
    }
}
