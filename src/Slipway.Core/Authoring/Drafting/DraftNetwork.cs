using Slipway.MachineConfig.Formats;

namespace Slipway.Core.Spec.Drafting;

/// <summary>The links that a draft names for one machine.</summary>
/// <param name="Main">Null when the machine does not tell: a wrong link would cut the node off.</param>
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

    /// <summary>Uses the second network only when all machines reach each other on it.</summary>
    /// <param name="others">Nodes that the spec has already: new ones follow them.</param>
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

    /// <summary>Takes the MTU that was asked for. Without one, only the smallest of the cluster's links is known to work.</summary>
    public static int ChooseMtu(IEnumerable<DraftNetwork> machines) =>
        Math.Clamp(machines.Min(machine => machine.Node.WantedMtu ?? machine.Cluster?.Mtu) ?? 1500, NetworkSpec.MinMtu, NetworkSpec.MaxMtu);

    /// <summary>The address on a link that the cluster would use: IPv4, as the draft's pods have.</summary>
    public static Cidr? Ipv4(NetworkLink? link) => link?.Addresses.FirstOrDefault(own => !own.IsIpv6);

    /// <summary>The addresses that the boot image or the hoster's platform set, and that no lease or router gave.</summary>
    public IReadOnlyList<Cidr> StaticAddresses(NetworkLink link)
    {
        var own = link.Addresses.Where(address => Node.Detail.StaticAddresses.Contains($"{address}")).ToList();
        // An interface of the spec has DHCP or static addresses, not both.
        return Ipv4(link) is { } first && !own.Contains(first) ? [] : own;
    }

    /// <summary>The MTU that a link needs to carry the private VLAN at the MTU that was asked for; 0 if it carries none.</summary>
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

    /// <summary>A machine may be reached on its private link, through a bastion. Its interface is still the public one.</summary>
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
