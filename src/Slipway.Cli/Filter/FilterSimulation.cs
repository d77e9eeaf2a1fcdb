using System.Net;
using Slipway.Core.Filter;
using Slipway.Core.Policies.Simulation;
using Slipway.Xdp;
using Slipway.Xdp.Status;

namespace Slipway.Cli.Filter;

/// <summary>Evaluates connections against the mode, ports and bans that each node's XDP filter has loaded.</summary>
/// <param name="reports">The reports, with tables, of the nodes that have or may have a filter.</param>
internal sealed class FilterSimulation(IEnumerable<NodeFilterReport> reports) : IPacketFilters
{
    private readonly Dictionary<string, NodeFilterReport> _filters = reports
        .Where(report => report.Protection.State != FilterState.Missing)
        .ToDictionary(report => report.Node);

    public string KindOf(NetworkEnd node) =>
        _filters.GetValueOrDefault(node.On ?? "") is { } filter
            ? $"{filter.Protection.State} {filter.Tables?.Mode} {string.Concat(filter.Tables?.Ports ?? [])} "
                + string.Concat(filter.Tables?.Peers.Where(peer => peer.Class == PeerClass.Banned) ?? [])
            : "";

    public PolicyVerdict Correct(PolicyVerdict verdict, NetworkEnd source, NetworkEnd destination, int port, Transport transport)
    {
        if (destination.Kind != EndKind.Node || source.Address is not { } address || !_filters.TryGetValue(destination.On!, out var filter))
        {
            return verdict;
        }

        var isDropped = verdict.Outcome == PolicyOutcome.Dropped;
        if (filter.Tables is not { } tables)
        {
            return isDropped || filter.Protection.State == FilterState.Off
                ? verdict
                : new(PolicyOutcome.Unknown, $"{verdict.Reason}; the bans of the XDP filter could not be read");
        }

        if (!tables.Ports.Any(range => IsOn(range, port, transport)))
        {
            return verdict;
        }

        var mode = $"{tables.Mode}".ToLowerInvariant();
        var isBanned = IsBanned(tables, address);
        if (tables.Mode is FilterMode.Off or FilterMode.Observe)
        {
            return isBanned ? Add($"the XDP filter bans {address}, but drops nothing in mode {mode}") : verdict;
        }

        if (!isBanned)
        {
            return isDropped || !filter.Protection.DropsFloods ? verdict : Add($"the XDP filter protects the port in mode {mode}");
        }

        var ban = $"the XDP filter bans {address} in mode {mode}";
        if (isDropped)
        {
            return Add(ban);
        }

        // The tables outlive an agent that has stopped or has detached its filter.
        return filter.Protection.DropsFloods
            ? new(PolicyOutcome.Dropped, ban)
            : new(PolicyOutcome.Unknown, $"{ban}, but its state is {filter.Protection}");

        PolicyVerdict Add(string note) => verdict with { Reason = $"{verdict.Reason}; {note}" };
    }

    private static bool IsOn(PortStatus range, int port, Transport transport) =>
        range.First <= port && port <= range.Last && range.Protocol.Equals($"{transport}", StringComparison.OrdinalIgnoreCase);

    /// <summary>The most specific entry decides. Operators and nodes are never banned.</summary>
    private static bool IsBanned(AgentTables tables, IPAddress address)
    {
        var entries = tables
            .Peers.Select(peer => (peer.Class, Network: IPNetwork.TryParse(peer.Network, out var network) ? network : (IPNetwork?)null))
            .Where(peer => peer.Network?.Contains(address) == true)
            .ToList();
        var longest = entries.Max(peer => peer.Network?.PrefixLength);
        return entries.Exists(peer => peer.Class == PeerClass.Banned && peer.Network?.PrefixLength == longest)
            && !entries.Exists(peer => peer.Class is PeerClass.Operator or PeerClass.Node);
    }
}
