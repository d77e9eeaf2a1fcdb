using System.Net;
using Slipway.Agent.Configuration;
using Slipway.Agent.Stake;
using Slipway.Xdp;
using Slipway.Xdp.Status;

namespace Slipway.Agent.Filtering;

/// <summary>
/// The XDP program's tables, computed from the configuration, stake and the node's addresses. The computation is pure, so a plan can be
/// written to tables.json, compared and tested without a kernel.
/// </summary>
internal sealed record FilterPlan
{
    /// <summary>The stake in SOL that gets the highest weight. Each halving lowers the weight by one.</summary>
    private const ulong HeaviestSol = 1_000_000;

    private const int HighestWeight = 7;

    /// <summary>The maximum number of this node's addresses per address family (SLW_OWN_MAX in bpf/solana_xdp.h).</summary>
    private const int MaxOwn = 8;

    public required FilterMode Mode { get; init; }

    public required IReadOnlyList<IPAddress> OwnAddresses { get; init; }

    public required ushort ShredVersion { get; init; }

    /// <summary>The guarded port ranges. Learned ports come first and take precedence over configured ports.</summary>
    public required IReadOnlyList<PortStatus> Ports { get; init; }

    public required IReadOnlyList<LimitStatus> Limits { get; init; }

    public required PlannedPeers Peers { get; init; }

    /// <summary>
    /// True if the stake table contains an address of this node, which shows that the table describes the right Solana cluster. Senders
    /// missing from the table can then be treated as unknown.
    /// </summary>
    public bool IsInStakeTable { get; init; }

    public static FilterPlan Create(
        AgentConfig config,
        StakeTable stake,
        IReadOnlyList<IPAddress> interfaceAddresses,
        OwnContact? validator = null
    )
    {
        var own = OwnAddressesOf(config, interfaceAddresses);
        var isInTable = stake.Has(own);
        // The validator's identity may be running on another machine, with other ports.
        var contact = validator?.Ports.Any(port => own.Contains(port.Address)) == true ? validator : null;
        var ports = PortsOf(config, contact?.Ports.Where(port => own.Contains(port.Address)) ?? []);
        var awaitsTable = config is { Mode: FilterMode.Guard, Stake: not null } && !isInTable;
        return new FilterPlan
        {
            Mode = config.Mode,
            OwnAddresses = own,
            ShredVersion = contact?.ShredVersion ?? 0,
            Ports = ports,
            Limits = PlannedLimits.Create(config.Limits, ports, isInTable, stake.IsCurrent, awaitsTable),
            IsInStakeTable = isInTable,
            Peers = PeersOf(config, stake, own),
        };
    }

    /// <summary>
    /// Returns the destination addresses to filter: the configured addresses, or else those of the interfaces, up to the program's limit
    /// per family.
    /// </summary>
    public static IReadOnlyList<IPAddress> OwnAddressesOf(AgentConfig config, IReadOnlyList<IPAddress> interfaceAddresses) =>
        [
            .. (config.OwnAddresses.Count > 0 ? config.OwnAddresses : interfaceAddresses)
                .Select(Addresses.Plain)
                .Where(Addresses.IsSource)
                .Distinct()
                .GroupBy(address => address.AddressFamily)
                .SelectMany(family => family.Take(MaxOwn)),
        ];

    /// <summary>Returns the stake weight, from 0 to 7. Each halving of the stake lowers the weight by one.</summary>
    public static int WeightOf(ulong lamports)
    {
        var weight = HighestWeight;
        for (var least = HeaviestSol * StakeJoin.LamportsPerSol; weight > 0 && lamports < least; least /= 2)
        {
            weight--;
        }

        return weight;
    }

    /// <summary>The role of a port; none when it is not guarded.</summary>
    public PortRole RoleOf(TransportProtocol protocol, int port)
    {
        var name = NameOf(protocol);
        return Ports.FirstOrDefault(range => range.Protocol == name && range.First <= port && port <= range.Last)?.Role ?? PortRole.None;
    }

    private static List<PortStatus> PortsOf(AgentConfig config, IEnumerable<LearntPort> own)
    {
        var learnt = (config.LearnPorts ? own : [])
            .Where(port => !IsSafe(config, port.Protocol, port.Port))
            .Select(port => new PortStatus
            {
                Protocol = NameOf(port.Protocol),
                First = port.Port,
                Last = port.Port,
                Role = port.Role,
                Learnt = true,
            });
        var configured = config.Ports.Select(port => new PortStatus
        {
            Protocol = NameOf(port.Ports.Protocol),
            First = port.Ports.First,
            Last = port.Ports.Last,
            Role = port.Role == PortRole.Gossip && HasGossipElsewhere(port.Ports) ? PortRole.Guarded : port.Role,
        });
        return [.. learnt, .. configured];

        // A validator keeps its gossip port until it restarts, and may use the newly configured port for something else.
        bool HasGossipElsewhere(PortRange ports) =>
            learnt.Any(port => port.Role == PortRole.Gossip && (port.First < ports.First || port.First > ports.Last));
    }

    /// <summary>
    /// True if the port must never be filtered. This includes UDP ports below 1024, where DHCP replies arrive. Solana uses no such port, so
    /// an RPC that reports one is wrong.
    /// </summary>
    private static bool IsSafe(AgentConfig config, TransportProtocol protocol, ushort port) =>
        (protocol == TransportProtocol.Udp && port < 1024)
        || PortConfig.NeverDropped.Concat(config.NeverDrop).Any(safe => safe.Overlaps(new PortRange(protocol, port, port)));

    private static PlannedPeers PeersOf(AgentConfig config, StakeTable stake, IReadOnlyList<IPAddress> own) =>
        new(
            [
                .. Networks(config.Operators, PeerClass.Operator),
                .. Networks(config.ClusterNodes, PeerClass.Node),
                .. Networks([.. own.Select(address => new IPNetwork(address, address.GetAddressBytes().Length * 8))], PeerClass.Own),
                .. Networks(config.Banned, PeerClass.Banned),
                .. Networks(config.Known, PeerClass.Known),
            ],
            // Omit banned addresses. The program looks up the exact address before the networks, so a peer entry would override the ban.
            config.Banned.Count == 0
                ? stake.Stakes
                : [.. stake.Stakes.Where(entry => !IsIn(config.Banned, entry.Address))]
        );

    private static bool IsIn(IReadOnlyList<IPNetwork> networks, IPAddress address) => networks.Any(network => network.Contains(address));

    private static IEnumerable<(IPNetwork, PeerClass)> Networks(IReadOnlyList<IPNetwork> networks, PeerClass peerClass) =>
        networks.Select(network => (network, peerClass));

    private static string NameOf(TransportProtocol protocol) => protocol == TransportProtocol.Udp ? "udp" : "tcp";
}
