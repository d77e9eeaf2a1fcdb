using Slipway.MachineConfig.Formats;

namespace Slipway.Core.Spec.Drafting;

/// <summary>The network links that a drafted spec uses for one machine.</summary>
/// <param name="Main">The main link; null if the machine's facts do not identify it. A wrong guess would disconnect the node.</param>
/// <param name="Second">A further link with an address, if any.</param>
internal sealed record DraftNetwork(DraftNode Node, NetworkLink? Main, NetworkLink? Second)
{
    /// <summary>True when <see cref="Second"/> becomes the node's privateInterface.</summary>
    public bool IsPrivate { get; private init; }

    /// <summary>The link for the cluster's own traffic.</summary>
    public NetworkLink? Cluster => IsPrivate ? Second : Main;

    /// <summary>True if kubelet and etcd need <c>network.privateCIDRs</c> to choose their address on <see cref="Cluster"/>.</summary>
    public bool NeedsPrivateCidrs => IsPrivate ? StaticAddresses(Second!).Count == 0 : HasLowerAddressElsewhere;

    /// <summary>True if the machine's lowest address, which Talos prefers, is not on <see cref="Main"/>.</summary>
    private bool HasLowerAddressElsewhere { get; init; }

    /// <summary>
    /// Chooses each machine's links. A second link becomes the private network only if all machines can reach each other on it.
    /// </summary>
    /// <param name="others">The nodes already in the spec. New nodes use a private network only if one of these does.</param>
    public static IReadOnlyList<DraftNetwork> Choose(IReadOnlyList<DraftNode> nodes, IReadOnlyCollection<NodeSpec> others)
    {
        var found = nodes.Select(Find).ToList();
        var isShared =
            found.TrueForAll(machine => machine.Second is not null)
            && (
                others.Count > 0
                    ? others.Any(node => node.PrivateInterface is not null)
                    : found.Count > 1 && found.TrueForAll(machine => Reaches(machine, found[0]) && Reaches(found[0], machine))
            );
        return [.. found.Select(machine => isShared ? MakePrivate(machine) : machine)];
    }

    /// <summary>Returns the requested MTU, or else the smallest MTU of the cluster links, which is the only value known to work.</summary>
    public static int ChooseMtu(IEnumerable<DraftNetwork> machines) =>
        Math.Clamp(machines.Min(machine => machine.Node.WantedMtu ?? machine.Cluster?.Mtu) ?? 1500, NetworkSpec.MinMtu, NetworkSpec.MaxMtu);

    /// <summary>Returns the link's first IPv4 address. The cluster uses IPv4 because a draft's pod network is IPv4.</summary>
    public static Cidr? Ipv4(NetworkLink? link) => link?.Addresses.FirstOrDefault(own => !own.IsIpv6);

    /// <summary>
    /// Returns the addresses set by the boot image or the hosting provider's platform, not by DHCP or router advertisements.
    /// </summary>
    public IReadOnlyList<Cidr> StaticAddresses(NetworkLink link)
    {
        var own = link.Addresses.Where(address => Node.Detail.StaticAddresses.Contains($"{address}")).ToList();
        // A spec interface uses either DHCP or static addresses, so return none if the link's first IPv4 address is dynamic.
        return Ipv4(link) is { } first && !own.Contains(first) ? [] : own;
    }

    /// <summary>
    /// Returns the MTU that a link needs to carry the private VLAN at the requested MTU; 0 if the VLAN is not on this link.
    /// </summary>
    public int FindLeastMtu(string link) => IsPrivate && Second!.Lower.Contains(link) ? Node.WantedMtu ?? 0 : 0;

    public LinkObservation? Seen(string name) => Node.Observation.Links.FirstOrDefault(link => link.Name == name);

    private static DraftNetwork Find(DraftNode node)
    {
        var network = LiveNetwork.Read(node.Observation, node.Detail, new NetworkSettings(), node.Address);
        var links = network.Links;
        var main = links.FirstOrDefault(link => link.Name == DraftNodes.LinkOf(node)?.Name);
        var second = links
            .Where(link => link.Name != main?.Name && link.Kind is LinkKind.Nic or LinkKind.Vlan or LinkKind.Bond)
            .Where(link => Ipv4(link) is not null && NameFormats.LinkName.IsValid(link.Name))
            .OrderBy(link => main is not null && IsPublic(main) ? IsPublic(link) : !IsPublic(link))
            .FirstOrDefault();
        return new DraftNetwork(node, main, main is null ? null : second)
        {
            HasLowerAddressElsewhere = network.ClusterLink is { HasCable: true } lowest && lowest.Name != main?.Name,
        };
    }

    /// <summary>
    /// Assigns the main and the private link. If the machine was reached on its private link, through a bastion, the public link still
    /// becomes the main interface.
    /// </summary>
    private static DraftNetwork MakePrivate(DraftNetwork machine) =>
        IsPublic(machine.Second!) && !IsPublic(machine.Main!)
            ? machine with
            {
                Main = machine.Second,
                Second = machine.Main,
                IsPrivate = true,
            }
            : machine with
            {
                IsPrivate = true,
            };

    private static bool IsPublic(NetworkLink link) =>
        link.Routes.Any(route => route.IsDefault) && Ipv4(link) is { } own && !Cidr.Host(own.Address).IsPrivate;

    private static bool Reaches(DraftNetwork from, DraftNetwork to) =>
        MakePrivate(from)
            .Second!.AllRoutes.Any(route =>
                !route.IsDefault && Ipv4(MakePrivate(to).Second) is { } own && route.Destination.Contains(own.Address)
            );
}
