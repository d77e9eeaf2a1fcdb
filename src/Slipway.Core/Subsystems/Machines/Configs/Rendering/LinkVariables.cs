using System.Globalization;
using System.Net;
using Slipway.Core.Configs.Generation;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Configs.Rendering;

/// <summary>
/// Provides the <c>when</c> conditions and <c>${…}</c> variables for one network interface, as used by the files in talos-patches.
/// </summary>
internal static class LinkVariables
{
    /// <param name="link">Null if the spec sets no interface.</param>
    public static IEnumerable<(string Name, string Value)> Conditions(NodeSpec node, InterfaceSpec? link) =>
        [
            ("link", ClassifyLink(node, link)),
            ("members", ClassifyBondMembers(link)),
            ("lacp", link?.Bond?.LacpRate is null ? "unset" : "set"),
            ("hash", link?.Bond?.XmitHashPolicy is null ? "unset" : "set"),
            // A VLAN's parent link has only the addresses that the spec gives it. Every other link has static addresses or DHCP.
            ("addressing", link is null or { Vlan: not null, Addresses.Count: 0 } ? "none" : Addressing(link)),
            ("interface", link is null || ReferenceEquals(link, node.Interface) ? "main" : "private"),
            ("vlan", link?.Vlan is { } vlan ? Addressing(vlan) : "none"),
        ];

    /// <summary>
    /// Returns the value of the patch condition <c>vip</c>, which says whether the virtual IP is on this link, on its VLAN, or on neither.
    /// </summary>
    public static string VirtualIp(RenderRequest request, InterfaceSpec? link)
    {
        if (DeclaredNetwork.VirtualIpPlace(request.Node, request.Spec.Network) is not { } place)
        {
            return "none";
        }

        var (holder, isVlan) = place;
        if (!ReferenceEquals(holder, link))
        {
            return "none";
        }

        // Do not configure the virtual IP if the user's patches or base config already do. They may name another link, or use a hosting
        // provider's API.
        if (request.Patches.Prepend(request.BaseConfig).Any(own => ConfiguresVirtualIp(own, request.Spec.Network.VirtualIp!)))
        {
            return "none";
        }

        return isVlan ? "vlan" : "link";
    }

    private static bool ConfiguresVirtualIp(PatchSource? source, IPAddress address) =>
        source is not null && NodeNetworkReader.ReadVirtualIps(source.Text).Contains(address);

    /// <param name="classic">True for machine.network.interfaces, false for documents.</param>
    public static IEnumerable<(string Name, YamlNode Value)> Values(InterfaceSpec link, NetworkSpec network, bool classic)
    {
        yield return ("interface", YamlBuilder.Text(link.Name));
        yield return ("mtu", YamlBuilder.Number(link.Mtu ?? network.Mtu));
        yield return ("addresses", Addresses(link, classic));
        yield return ("routes", Routes(link, classic));
        if (network.VirtualIp is { } address)
        {
            yield return ("virtual-ip", YamlBuilder.Text($"{address}"));
        }

        if (link.Vlan is { } vlan)
        {
            yield return ("vlan", YamlBuilder.Number(vlan.Id));
            yield return ("vlan-interface", YamlBuilder.Text(DeclaredNetwork.VlanName(link.Name, vlan.Id, classic)));
            yield return ("vlan-addresses", Addresses(vlan, classic));
            yield return ("vlan-routes", Routes(vlan, classic));
        }

        if (link.Bond is not { } bond)
        {
            yield break;
        }

        yield return ("bond-mode", YamlBuilder.Text(bond.Mode));
        yield return ("bond-miimon", YamlBuilder.Number(bond.Miimon));
        yield return ("bond-links", YamlBuilder.Texts(bond.Members.Select((member, index) => MemberName(link.Name, member, index))));
        // Talos accepts either names or selectors, but not both.
        yield return ("bond-interfaces", YamlBuilder.Texts(link.Nics));
        yield return ("bond-selectors", YamlBuilder.List(bond.Members.Where(member => member.Name is null).Select(Selector)));
        if (bond.LacpRate is { } rate)
        {
            yield return ("bond-lacp", YamlBuilder.Text(rate));
        }

        if (bond.XmitHashPolicy is { } hash)
        {
            yield return ("bond-hash", YamlBuilder.Text(hash));
        }
    }

    public static IEnumerable<IEnumerable<(string Name, YamlNode Value)>> Members(InterfaceSpec link) =>
        (link.Bond?.Members ?? []).Select(
            (member, index) =>
                (IEnumerable<(string, YamlNode)>)
                    [("member", YamlBuilder.Text(MemberName(link.Name, member, index))), ("member-match", YamlBuilder.Text(Match(member)))]
        );

    private static string Addressing(ILinkAddressing link) => link.Addresses.Count == 0 ? "dhcp" : "static";

    private static YamlSequenceNode Addresses(ILinkAddressing link, bool classic) =>
        classic
            ? YamlBuilder.Texts(link.Addresses)
            : YamlBuilder.List(link.Addresses.Select(address => YamlBuilder.Map(("address", YamlBuilder.Text(address)))));

    /// <summary>Writes the link's routes. In documents a default route has no destination, because they reject 0.0.0.0/0.</summary>
    private static YamlSequenceNode Routes(ILinkAddressing link, bool classic) =>
        YamlBuilder.List(
            DeclaredNetwork
                .Routes(link)
                .Select(route =>
                    YamlBuilder.Map(
                        (classic ? "network" : "destination", Optional(classic || !route.IsDefault ? $"{route.Destination}" : null)),
                        ("gateway", Optional(route.Gateway?.ToString()))
                    )
                )
        );

    private static YamlMappingNode Selector(BondMember member) =>
        YamlBuilder.Map(("permanentAddr", Optional(member.Mac)), ("busPath", Optional(member.Pci)));

    private static string Match(BondMember member) =>
        member.Mac is { } mac ? $"mac(link.permanent_addr) == \"{mac}\"" : $"link.bus_path == \"{member.Pci}\"";

    /// <summary>Returns the member's name, or a generated alias for a NIC that the spec selects by MAC or PCI address.</summary>
    private static string MemberName(string bond, BondMember member, int index) =>
        member.Name ?? string.Create(CultureInfo.InvariantCulture, $"{bond}-{index}");

    private static YamlScalarNode? Optional(string? text) => text is null ? null : YamlBuilder.Text(text);

    private static string ClassifyLink(NodeSpec node, InterfaceSpec? link) =>
        link switch
        {
            null => "unnamed",
            _ when node.SharesLink(link) => "shared",
            { Bond: null } => "named",
            _ => "bond",
        };

    private static string ClassifyBondMembers(InterfaceSpec? link)
    {
        if (link?.Bond is not { } bond)
        {
            return "none";
        }

        return bond.Members.All(member => member.Name is not null) ? "named" : "found";
    }
}
