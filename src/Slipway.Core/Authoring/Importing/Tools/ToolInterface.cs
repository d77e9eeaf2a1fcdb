using Slipway.Core.Configs.Generation;
using Slipway.MachineConfig.Formats;
using Slipway.MachineConfig.Yaml;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Importing.Tools;

/// <summary>Moves the link that has a node's address from a tool's patches into the node's 'interface'.</summary>
/// <param name="Entries">The documents and the items of machine.network.interfaces that configure the link.</param>
internal sealed record ToolInterface(YamlMappingNode Node, NetworkLink Link, List<YamlMappingNode> Entries)
{
    private const string Interfaces = "machine.network.interfaces";

    private static readonly string[] s_bondKeys = ["interfaces", "mode", "links", "bondMode", "miimon", "lacpRate", "xmitHashPolicy"];

    public static void MoveIntoSpec(YamlMappingNode spec, ToolPatches patches, ImportOutput output)
    {
        var moves = patches.Nodes.Select(node => Find(node, patches)).OfType<ToolInterface>().ToList();
        // An entry can be removed from a shared patch only if every node that uses the patch gets the 'interface' key instead.
        while (moves.FindIndex(IsNeededByAnotherNode) is >= 0 and var index)
        {
            moves.RemoveAt(index);
        }

        moves.ForEach(move => move.WriteKey(spec.FindPath("network.mtu").Text()));
        if (SpecReader.Read("cluster.yaml", YamlOutput.Write(spec)).Findings.Any(IsInterfaceError))
        {
            // The spec is stricter than Talos, for example about the range of the MTU.
            moves.ForEach(move => move.Node.Put("interface", null));
            moves.Clear();
        }

        moves.ForEach(move => move.ReportDhcpChanges(output));
        moves.ForEach(move => move.RemoveFrom(patches.GetDocuments(move.Node)));
        if (moves.Count > 0)
        {
            output.Note("from Talos 1.12 on, a node with an 'interface' runs DHCP only on the links that the spec or a patch configures");
        }

        var others = patches.Nodes.Where(node => node.Find("interface") is null).Select(node => node.Find("name").TextOrNothing()).ToList();
        if (others.Count > 0)
        {
            output.Note($"{ShortList.Names(others, 5)}: no 'interface' could be derived, so network.mtu does not change the links' MTU");
        }

        bool IsNeededByAnotherNode(ToolInterface move) =>
            patches
                .Nodes.Where(node => !moves.Exists(other => ReferenceEquals(other.Node, node) && other.Link.Name == move.Link.Name))
                .SelectMany(node => FindEntries(patches.GetDocuments(node), move.Link.Name))
                .Any(move.Owns);
    }

    private static bool IsInterfaceError(Diagnostic finding) =>
        finding.Severity == Severity.Error && finding.Path.Contains(".interface", StringComparison.Ordinal);

    /// <summary>
    /// Finds the node's link. Returns null if the link is unknown, or if the 'interface' key would configure it differently.
    /// </summary>
    private static ToolInterface? Find(YamlMappingNode node, ToolPatches patches)
    {
        var address = node.Find("address").TextOrNothing();
        if (!IpText.TryParse(address, out var ip) || patches.MayHide(node, "/machine/network", "interfaces", "Link", "Bond", "DHCP"))
        {
            return null;
        }

        var documents = patches.GetDocuments(node);
        var network = ToolNetwork.ReadNetwork(documents, address);
        var leased = network.Links.Where(link => link.Dhcp4).ToList();
        var main = network.LinkWith(ip) ?? (leased.Count == 1 ? leased[0] : null);
        if (main is not { IsSelected: false, Kind: LinkKind.Nic or LinkKind.Bond } || (main.Dhcp4 && main.Addresses.Count > 0))
        {
            return null;
        }

        var aliases = documents.Where(document => document.Find("kind").Text() == "LinkAliasConfig");
        var hasPlainMembers = main.Lower.Count > 0 && !aliases.Any() && !network.Links.Any(link => main.Lower.Contains(link.Name));
        var entries = FindEntries(documents, main.Name);
        var fitsKey = main.Lower.Append(main.Name).All(NameFormats.LinkName.IsValid) && entries.TrueForAll(CanBeMoved);
        // Move a bond only if it already sets miimon. The 'interface' key always sets miimon, and Talos rebuilds a bond whose settings
        // change.
        var hasMiimon = entries.Exists(entry => !(entry.Find("bond") ?? entry).FindPath("miimon").IsNil());
        return fitsKey && (main.Kind == LinkKind.Nic || (hasPlainMembers && hasMiimon)) ? new ToolInterface(node, main, entries) : null;
    }

    private static List<YamlMappingNode> FindEntries(List<YamlMappingNode> documents, string link) =>
        [
            .. documents.SelectMany(document => document.FindPath(Interfaces).Maps()).Where(item => item.Find("interface").Text() == link),
            .. documents.Where(document =>
                document.Find("kind").Text() is "LinkConfig" or "BondConfig" or "DHCPv4Config" && document.Find("name").Text() == link
            ),
        ];

    /// <summary>True if the entry can be converted to the 'interface' key without any of its values being lost or overridden.</summary>
    private static bool CanBeMoved(YamlMappingNode entry)
    {
        string[] unsupported = ["$patch", "cidr", "dhcpOptions"];
        var hasVariables = Placeholders.Variables(ConfigWriter.Write(entry)).Any();
        return !hasVariables
            && unsupported.All(key => entry.Find(key) is null)
            && !Scalars.IsTrue(entry.Find("ignore"))
            && (entry.Find("addresses") as YamlSequenceNode ?? []).All(IsPlainAddress)
            && (entry.Find("bond") is not YamlMappingNode bond || ToolPatches.HasOnly(bond, s_bondKeys));
    }

    private static bool IsPlainAddress(YamlNode item)
    {
        var text = item is YamlMappingNode { Children.Count: 1 } map ? map.Find("address").Text() : item.Text();
        return NetworkSettings.ParseRange(text) is not null;
    }

    private bool Owns(YamlNode entry) => Entries.Exists(own => ReferenceEquals(own, entry));

    private void ReportDhcpChanges(ImportOutput output)
    {
        if (Entries.Exists(entry => Scalars.IsTrue(entry.Find("dhcp"))))
        {
            output.Note(
                $"{Link.Name}: from Talos 1.12 on, 'dhcp: true' becomes a DHCPv4Config, which sends the MAC address as client identifier. "
                    + "If that would change the lease, patch the document with 'clientIdentifier: none'"
            );
        }

        if (Link is { Dhcp4: true, Mtu: null })
        {
            output.Note($"{Link.Name}: the spec sets MTU {ToolNetwork.EthernetMtu}; if DHCP provides another MTU, set network.mtu to it");
        }
    }

    private void WriteKey(string? clusterMtu)
    {
        var mtu = YamlBuilder.Number(Link.Mtu ?? ToolNetwork.EthernetMtu);
        var key = YamlBuilder.Map(
            ("name", YamlBuilder.Text(Link.Name)),
            ("mtu", mtu.Value == clusterMtu ? null : mtu),
            ("addresses", Link.Addresses.Count == 0 ? null : YamlBuilder.Texts(Link.Addresses.Select(address => $"{address}"))),
            ("gateway", Entries.Select(FindDefaultRoute).LastOrDefault(route => route is not null)?.Find("gateway")?.Copy()),
            ("bond", Link.Kind == LinkKind.Bond ? WriteBond() : null)
        );
        Node.Put("interface", key);
    }

    private YamlMappingNode WriteBond()
    {
        // Without a mode the kernel uses balance-rr, whereas the spec would use 802.3ad.
        return YamlBuilder.Map(
            ("members", YamlBuilder.List(Link.Lower.Select(member => YamlBuilder.Map(("name", YamlBuilder.Text(member)))))),
            ("mode", FindSetting("bondMode") ?? FindSetting("mode") ?? YamlBuilder.Text("balance-rr")),
            ("lacpRate", FindSetting("lacpRate")),
            ("xmitHashPolicy", FindSetting("xmitHashPolicy")),
            ("miimon", FindSetting("miimon"))
        );

        YamlNode? FindSetting(string key) =>
            Entries.Select(entry => (entry.Find("bond") ?? entry).FindPath(key)).LastOrDefault(value => !value.IsNil())?.Copy();
    }

    /// <summary>
    /// Finds the IPv4 default route of an entry with static addresses. Other routes, and routes with options, stay in the patch.
    /// </summary>
    private static YamlMappingNode? FindDefaultRoute(YamlMappingNode entry)
    {
        var routes = entry.Find("addresses") is YamlSequenceNode { Children.Count: > 0 } ? entry.Find("routes").Maps() : [];
        return routes.FirstOrDefault(route =>
            ToolPatches.HasOnly(route, "network", "gateway")
            && route.Find("network").TextOrNothing() is "" or "0.0.0.0/0"
            && NetworkSettings.ParseRange(route.Find("gateway").Text()) is { IsIpv6: false }
        );
    }

    private void RemoveFrom(List<YamlMappingNode> documents)
    {
        string[] moved = ["mtu", "addresses", "dhcp", "bond", .. s_bondKeys];
        foreach (var entry in Entries)
        {
            var route = FindDefaultRoute(entry);
            RemoveItems(entry, "routes", item => ReferenceEquals(item, route));
            Array.ForEach(moved, key => entry.Put(key, null));
            ToolPatches.ClearIfBare(entry);
        }

        documents.ForEach(document => RemoveItems(document, Interfaces, item => Owns(item) && ToolPatches.HasOnly(item, "interface")));
    }

    private static void RemoveItems(YamlMappingNode owner, string path, Func<YamlMappingNode, bool> isMoved)
    {
        if (owner.FindPath(path) is not YamlSequenceNode list)
        {
            return;
        }

        list.Maps().Where(isMoved).ToList().ForEach(item => list.Children.Remove(item));
        if (list.Children.Count == 0)
        {
            ToolPatches.Remove(owner, path);
        }
    }
}
