using System.Net;
using Slipway.MachineConfig.Formats;

namespace Slipway.Core.Installers;

/// <summary>
/// Builds the kernel arguments <c>ip=</c>, <c>bond=</c> and <c>vlan=</c>, which configure a blank machine's network until it has a config
/// (Talos: internal/app/machined/pkg/controllers/network/cmdline.go).
/// </summary>
internal static class BootNetwork
{
    /// <summary>
    /// A placeholder for the link over which the boot script runs. Each script replaces it with the link's MAC-based alias.
    /// </summary>
    public const string BootLink = "{link}";

    /// <summary>
    /// Builds the <c>ip=</c> argument for a static address. Talos adds the route to an IPv4 gateway outside the address's network
    /// automatically.
    /// </summary>
    public static string ForAddress(Cidr address, IPAddress? gateway, string link) =>
        $"ip={Write(address.Address)}::{(gateway is null ? "" : Write(gateway))}:{Mask(address)}::{link}:off";

    /// <summary>
    /// Builds the arguments for the link on which the node is reached and the link with its gateway. Empty if Talos' default DHCP is
    /// enough.
    /// </summary>
    /// <exception cref="SlipwayException">BadInput: kernel arguments cannot describe these links.</exception>
    public static IReadOnlyList<string> ForNode(ClusterSpec spec, NodeSpec node)
    {
        var network = spec.NetworkOf(node);
        var links = network.Links.Where(link => link.Kind is LinkKind.Nic or LinkKind.Bond or LinkKind.Vlan).ToList();
        var reached = IpText.TryParse(node.Address, out var parsed) ? parsed : null;
        var linkWithAddress = reached is null ? null : network.LinkWith(reached);
        var first = linkWithAddress
            ?? links.Find(link => link.UsesDhcp)
            ?? links.Find(link => link.Routes.Any(route => route.IsDefault))
            ?? links.Find(link => link.Addresses.Count > 0);
        if (first is null)
        {
            return [];
        }

        var routed = links.Prepend(first).FirstOrDefault(link => link.UsesDhcp || link.Routes.Any(route => route.IsDefault));
        List<string> arguments = [.. new[] { first, routed ?? first }.Distinct().SelectMany(link => ForLink(node, links, link, reached))];
        arguments = [.. arguments.Distinct()];
        var repeated = arguments.GroupBy(argument => argument.Split('=')[0]).FirstOrDefault(same => same.Key != "ip" && same.Count() > 1);
        if (repeated is not null)
        {
            throw Undescribable(node, $"Talos accepts only one {repeated.Key}= argument");
        }

        return first is { Kind: LinkKind.Nic, UsesDhcp: true, Addresses.Count: 0 } ? [] : arguments;
    }

    private static List<string> ForLink(NodeSpec node, List<NetworkLink> links, NetworkLink link, IPAddress? reached)
    {
        var lower = link.Kind == LinkKind.Vlan ? links.Find(other => link.Lower.Contains(other.Name)) : link;
        var isNamed = lower is { IsSelected: false } && NameFormats.LinkName.IsValid(lower.Name);
        if (!(isNamed && lower!.Kind is LinkKind.Nic or LinkKind.Bond) && link.Kind != LinkKind.Nic)
        {
            throw Undescribable(node, $"{link.Name} is not a NIC or a bond with a name, nor a VLAN on one");
        }

        var name = isNamed ? lower!.Name : BootLink;
        List<string> arguments = lower!.Kind == LinkKind.Bond ? [ForBond(node, name)] : [];
        if (link.VlanId is { } id)
        {
            arguments.Add($"vlan={name}.{id}:{name}");
            name = DeclaredNetwork.VlanName(name, id, classic: true);
        }

        var address = link.Addresses.OrderByDescending(own => own.Address.Equals(reached)).FirstOrDefault();
        var gateway = link.Routes.FirstOrDefault(route => route.IsDefault && route.Destination.IsIpv6 == address?.IsIpv6)?.Gateway;
        return [.. arguments, address is null ? $"ip={name}:dhcp" : ForAddress(address, gateway, name)];
    }

    private static string ForBond(NodeSpec node, string name)
    {
        var bond = node.Interfaces.FirstOrDefault(link => link.Name == name && link.Bond is not null)?.Bond
            ?? throw Undescribable(node, $"{name} comes from a patch, not from 'interface'");
        var members = bond.Members.Select(member =>
            member switch
            {
                { Name: { } linkName } => linkName,
                { Mac: { } mac } => $"enx{mac.Replace(":", "", StringComparison.Ordinal)}",
                _ => throw Undescribable(node, $"{name} names a member by its PCI address"),
            }
        );
        (string Name, string? Value)[] options =
        [
            ("mode", bond.Mode),
            ("miimon", $"{bond.Miimon}"),
            ("lacp_rate", bond.LacpRate),
            ("xmit_hash_policy", bond.XmitHashPolicy),
        ];
        var given = options.Where(option => option.Value is not null).Select(option => $"{option.Name}={option.Value}");
        return $"bond={name}:{string.Join(',', members)}:{string.Join(',', given)}";
    }

    private static string Write(IPAddress address) => Cidr.Host(address).IsIpv6 ? $"[{address}]" : $"{address}";

    private static string Mask(Cidr address) =>
        address.IsIpv6 ? $"{address.Prefix}" : $"{new Cidr(IPAddress.Broadcast, address.Prefix).Network.Address}";

    private static SlipwayException Undescribable(NodeSpec node, string reason) =>
        new(FailureReason.BadInput, $"kernel arguments cannot describe the network of {node.Name}: {reason}")
        {
            Node = node.Name,
            Hint = "boot it over one NIC: give its address with the prefix length, and --gateway",
        };
}
