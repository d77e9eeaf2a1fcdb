using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Slipway.Rehearsal.Configs;
using Slipway.Rehearsal.Hardware;
using Slipway.Rehearsal.Nodes;
using YamlDotNet.RepresentationModel;

namespace Slipway.Rehearsal.Resources;

/// <summary>Derives a link's settings from the node's config.</summary>
internal static class NodeLinks
{
    public const int DefaultQueues = 32;

    /// <summary>The NIC's number of interrupt vectors, which limits its queues.</summary>
    public const int MaxQueues = 63;

    private static readonly string[] s_kindsWithMtu = ["LinkConfig", "VLANConfig", "BondConfig", "BridgeConfig"];

    /// <summary>
    /// Returns the MTU that a config document or the legacy interfaces list sets for the link, or the default MTU if neither does.
    /// </summary>
    public static int Mtu(RehearsedNode node, string link)
    {
        if (node.Has(Misconfiguration.LowMtu))
        {
            return 1500;
        }

        // The kernel gives a bond's members the bond's MTU.
        return Asked(node, link)
            ?? (Bonds(node).FirstOrDefault(bond => bond.Members?.Contains(link) == true).Name is { } bond ? Asked(node, bond) : null)
            ?? node.Info.Hardware.DefaultMtu;
    }

    private static int? Asked(RehearsedNode node, string link) =>
        Settings(node)
            .Where(item => item.Name == link)
            .Select(item => int.TryParse(item.Settings.TextAt("mtu"), CultureInfo.InvariantCulture, out var mtu) ? mtu : (int?)null)
            .Concat(Hosted(node).Where(hosted => hosted.Name == link).Select(hosted => hosted.Mtu))
            .FirstOrDefault(mtu => mtu > 0);

    /// <summary>All links that exist: NICs, bonds, bridges and VLANs.</summary>
    public static IEnumerable<string> Names(RehearsedNode node) =>
        node
            .Info.Hardware.Links.Select(link => link.Name)
            .Concat(Bonds(node).Select(bond => bond.Name))
            .Concat(Bridges(node).Select(bridge => bridge.Name))
            .Concat(Vlans(node).Select(vlan => vlan.Name));

    /// <summary>Lists the link documents and the items of the legacy interfaces list, each with its link name.</summary>
    public static IEnumerable<(string Name, YamlNode Settings)> Settings(RehearsedNode node) =>
        [
            .. s_kindsWithMtu
                .SelectMany(kind => node.Active?.DocumentsOf(kind) ?? [])
                .Select(document => (Resolve(node, document.TextAt("name")) ?? "", (YamlNode)document)),
            .. Interfaces(node),
            .. Interfaces(node).SelectMany(item => OldVlans(item.Settings).Select(vlan => (OldVlanName(item.Name, vlan), vlan))),
        ];

    /// <summary>Returns the link's EthernetConfig, or null if there is none or the NIC ignores it.</summary>
    public static YamlNode? Ethernet(RehearsedNode node, string link) =>
        node.Has(Misconfiguration.StubbornNic)
            ? null
            : node.Active?.DocumentsOf("EthernetConfig").FirstOrDefault(document => document.TextAt("name") == link);

    public static int Queues(RehearsedNode node, string link)
    {
        if (node.Has(Misconfiguration.SingleQueue) || node.IsNicInSafeMode || node.Info.Hardware.Links[0].IsVirtio)
        {
            return 1;
        }

        var config = Ethernet(node, link);
        var obeys = NicFeatures.AreKnown(config) && !node.AreQueuesLocked;
        return obeys && int.TryParse(config.TextAt("channels", "combined"), CultureInfo.InvariantCulture, out var combined)
            ? Math.Clamp(combined, 1, MaxQueues)
            : DefaultQueues;
    }

    /// <summary>Lists the VLANs. The kernel does not create a link whose name is longer than 15 characters.</summary>
    public static IEnumerable<(string Name, string Parent, string? Id)> Vlans(RehearsedNode node)
    {
        IEnumerable<(string Name, string Parent, string? Id)> all =
        [
            .. (node.Active?.DocumentsOf("VLANConfig") ?? []).Select(document =>
                (document.TextAt("name") ?? "", Resolve(node, document.TextAt("parent")) ?? "", document.TextAt("vlanID"))
            ),
            .. Interfaces(node)
                .SelectMany(item =>
                    OldVlans(item.Settings).Select(vlan => (OldVlanName(item.Name, vlan), item.Name, vlan.TextAt("vlanId")))
                ),
            .. Hosted(node)
                .Select(link =>
                    link.Vlan is { } vlan ? (link.Name, vlan.Parent, vlan.Id)
                    : link.Name.Split('.') is [var parent, var id] ? (link.Name, parent, id)
                    : ("", "", null)
                ),
        ];
        return all.Where(vlan => vlan.Name.Length is > 0 and <= 15);
    }

    /// <summary>Bonds and their members, by the names of the NICs.</summary>
    public static IEnumerable<(string Name, IReadOnlyList<string> Members)> Bonds(RehearsedNode node) =>
        (node.Active?.DocumentsOf("BondConfig") ?? [])
            .Select(document => (document.TextAt("name") ?? "", Known(document.TextsAt("links").Select(link => Resolve(node, link)))))
            .Concat(Hosted(node).Where(link => link.Members.Count > 0).Select(link => (link.Name, link.Members)))
            .Concat(
                Interfaces(node)
                    .Where(item => item.Settings.At("bond") is not null)
                    .Select(item => (item.Name, OldMembers(node, item.Settings.At("bond"))))
            );

    /// <summary>Bridges and their ports.</summary>
    public static IEnumerable<(string Name, IReadOnlyList<string> Members)> Bridges(RehearsedNode node) =>
        from link in Settings(node)
        where link.Settings.TextAt("kind") == "BridgeConfig" || link.Settings.At("bridge") is not null
        let ports = link.Settings.TextsAt("links").Concat(link.Settings.TextsAt("bridge", "interfaces"))
        select (link.Name, Known(ports.Select(port => Resolve(node, port))));

    /// <summary>Returns a bond's mode. The default is LACP, which hosting providers use.</summary>
    public static string BondMode(RehearsedNode node, string name)
    {
        var settings = Settings(node).FirstOrDefault(link => link.Name == name).Settings;
        return settings.TextAt("bondMode")
            ?? settings.TextAt("bond", "mode")
            ?? Hosted(node).FirstOrDefault(link => link.Name == name)?.BondMode
            ?? "802.3ad";
    }

    private static IReadOnlyList<string> Known(IEnumerable<string?> names) => [.. names.OfType<string>()];

    /// <summary>Resolves an alias or alternative name to the link's name. Returns any other name unchanged.</summary>
    public static string? Resolve(RehearsedNode node, string? name) =>
        LinkAlias.Find(node.Active?.DocumentsOf("LinkAliasConfig") ?? [], name ?? "") is { } alias
            ? alias.Resolve(node.Info.Hardware.Links)
            : node.Info.Hardware.Links.FirstOrDefault(nic => name is not null && nic.AlternativeName == name)?.Name ?? name;

    private static IEnumerable<string> FindSelected(RehearsedNode node, YamlNode selector) =>
        node.Info.Hardware.Links.Where(new NicSelector([.. selector.MapAt()]).Matches).Select(nic => nic.Name);

    /// <summary>Lists the items of the legacy interfaces list. An item with a device selector appears once for each matching NIC.</summary>
    private static IEnumerable<(string Name, YamlNode Settings)> Interfaces(RehearsedNode node) =>
        from item in node.Active?.Main.ItemsAt("machine", "network", "interfaces") ?? []
        from name in item.At("deviceSelector") is { } selector
            ? FindSelected(node, selector)
            : [Resolve(node, item.TextAt("interface")) ?? ""]
        select (name, item);

    private static IReadOnlyList<string> OldMembers(RehearsedNode node, YamlNode? bond) =>
        [
            .. Known(bond.TextsAt("interfaces").Select(link => Resolve(node, link)))
                .Union(bond.ItemsAt("deviceSelectors").SelectMany(selector => FindSelected(node, selector))),
        ];

    private static IReadOnlyList<HostedLink> Hosted(RehearsedNode node) => node.Active is null ? NodeAddressing.Blank(node) : [];

    /// <summary>Returns the name that Talos gives a VLAN of the legacy interfaces list (Talos: pkg/machinery/nethelpers/vlan.go).</summary>
    private static string OldVlanName(string parent, YamlNode vlan)
    {
        var stem =
            parent.Length <= 10 ? parent : parent[..4] + Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(parent)))[..6];
        return $"{stem}.{vlan.TextAt("vlanId")}";
    }

    private static IEnumerable<YamlNode> OldVlans(YamlNode item) => item.ItemsAt("vlans");
}
