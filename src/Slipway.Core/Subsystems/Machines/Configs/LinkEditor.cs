using Slipway.Core.Configs.Generation;
using Slipway.MachineConfig.Formats;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Configs;

/// <summary>Sets the MTU of links in a running node's machine config, and preserves the addresses and routes of every link.</summary>
internal sealed class LinkEditor
{
    private const string Interfaces = "machine.network.interfaces";

    private readonly NodeObservation _seen;
    private readonly List<ConfigDocument> _documents;
    private readonly YamlMappingNode _legacy;

    /// <summary>The NICs that the config does not mention, which Talos brings up with DHCP by default.</summary>
    private readonly List<LinkObservation> _defaultNics;

    public LinkEditor(string config, NodeObservation seen)
    {
        _seen = seen;
        _documents = [.. MachineConfigText.ReadCopy(config)];
        _legacy = _documents.Find(document => document.IsLegacy)?.Root ?? [];
        Original = NodeNetworkReader.Read(_documents, address: "");
        _defaultNics = Original.Settings.HasDefaultDhcp
            ? [.. seen.Links.Where(link => link.Up && IsStandaloneNic(link) && FindInterface(link.Name) is null)]
            : [];
    }

    /// <summary>The network that the config described before any edit.</summary>
    public NodeNetwork Original { get; }

    /// <summary>True for a physical link that is not a member of a bond or bridge.</summary>
    public static bool IsStandaloneNic(LinkObservation link) => link is { IsPhysical: true, MasterIndex: 0 };

    /// <summary>True if the NIC has an IPv4 address that the config does not assign.</summary>
    public static bool HasLease(LinkObservation nic, NodeNetwork configured) =>
        nic
            .Addresses.Select(NetworkSettings.ParseRange)
            .OfType<Cidr>()
            .Any(own => !own.IsIpv6 && configured.LinkWith(own.Address) is null && !configured.VirtualIps.Contains(own.Address));

    public static YamlMappingNode? FindLinkDocument(IEnumerable<ConfigDocument> documents, string name) =>
        documents
            .Where(document => document.Kind is "LinkConfig" or "BondConfig" or "VLANConfig" or "BridgeConfig")
            .FirstOrDefault(document => document.Name == name)
            ?.Root;

    /// <summary>Sets a link's MTU. Does nothing for a bond, a VLAN or a bond member that is not in the config.</summary>
    /// <param name="useDocument">Describe a NIC by a LinkConfig document instead of an item of machine.network.interfaces.</param>
    public void SetMtu(string name, int mtu, bool useDocument) => FindOrAddLink(name, useDocument)?.Put("mtu", YamlBuilder.Number(mtu));

    /// <summary>Writes 'up: true', which is the default, into the link's document.</summary>
    public void SetUpByDefault(string name)
    {
        if (FindLinkDocument(_documents, name) is { } document && document.Find("up") is null)
        {
            document.Put("up", YamlBuilder.True);
        }
    }

    public string Write() => MachineConfigText.Write(_documents);

    private YamlMappingNode? FindOrAddLink(string name, bool useDocument)
    {
        if (FindLinkDocument(_documents, name) is { } document)
        {
            return document;
        }

        var nic = _seen.Links.FirstOrDefault(link => link.Name == name && IsStandaloneNic(link));
        if (nic is null)
        {
            return FindInterface(name) ?? FindVlan(name);
        }

        if (!useDocument)
        {
            return FindInterface(name) ?? AddInterface(nic);
        }

        DescribeDefaultNics();
        var added = AddLinkDocument(name);
        if (FindInterface(name) is { } item)
        {
            MoveToDocuments(item, added, name);
        }

        return added;
    }

    /// <summary>
    /// Adds documents for the NICs that rely on Talos' defaults. As soon as a config has a link document, Talos stops bringing up the other
    /// NICs and running DHCP on them (Talos: container.go, RunDefaultDHCPOperators).
    /// </summary>
    private void DescribeDefaultNics()
    {
        foreach (var nic in _defaultNics)
        {
            AddLinkDocument(nic.Name);
            if (HasLease(nic, Original))
            {
                AddDhcpDocument(nic.Name, replacesItem: Original.Links.Any(link => link is { IsSelected: true, Dhcp4: true }));
            }
        }
    }

    /// <summary>
    /// Moves the settings that the spec supports from a legacy interface item to documents. Others, such as a virtual IP or a route metric,
    /// stay in the item.
    /// </summary>
    private void MoveToDocuments(YamlMappingNode item, YamlMappingNode document, string name)
    {
        item.Put("mtu", null);
        if (item.Find("dhcpOptions") is null)
        {
            if (Scalars.IsTrue(item.Find("dhcp")))
            {
                AddDhcpDocument(name, replacesItem: true);
            }

            item.Put("dhcp", null);
        }

        var addresses = item.Find("addresses").Texts();
        var routes = item.Find("routes").Maps().ToList();
        if (addresses.Count > 0 && addresses.TrueForAll(address => Cidr.TryParse(address, out _)) && routes.TrueForAll(IsPlainRoute))
        {
            document.Put(
                "addresses",
                YamlBuilder.List(addresses.Select(address => YamlBuilder.Map(("address", YamlBuilder.Text(address)))))
            );
            document.Put("routes", YamlBuilder.List(routes.Select(ConvertRoute)));
            item.Put("addresses", null);
            item.Put("routes", null);
        }

        if (item.Children.Count == 1)
        {
            SetInterfaces([.. _legacy.FindPath(Interfaces).Maps().Where(other => !ReferenceEquals(other, item))]);
        }
    }

    private static bool IsPlainRoute(YamlMappingNode route) =>
        route.Find("gateway").TextOrNothing().Length > 0 && route.Children.Keys.All(key => key.KeyText() is "network" or "gateway");

    /// <summary>Converts a legacy route to the document format, in which a default route has no destination.</summary>
    private static YamlMappingNode ConvertRoute(YamlMappingNode route)
    {
        var destination = route.Find("network").TextOrNothing();
        var isDefault = destination is "" or "0.0.0.0/0" or "::/0";
        return YamlBuilder.Map(
            ("destination", isDefault ? null : YamlBuilder.Text(destination)),
            ("gateway", route.Find("gateway")?.Copy())
        );
    }

    /// <summary>
    /// Adds a DHCP document that keeps the client identifier, by which a server may recognize the lease. An item of
    /// machine.network.interfaces sends no identifier, whereas the default DHCP and a document send the MAC address (Talos:
    /// controllers/network/operator_config.go).
    /// </summary>
    private void AddDhcpDocument(string name, bool replacesItem)
    {
        AddDocument("DHCPv4Config", name, ("clientIdentifier", replacesItem ? YamlBuilder.Text("none") : null));
    }

    private YamlMappingNode? FindInterface(string name) =>
        _legacy.FindPath(Interfaces).Maps().FirstOrDefault(item => item.Find("interface").Text() == name);

    private YamlMappingNode? FindVlan(string name) =>
        Original.Links.FirstOrDefault(link => link.Name == name && link.Kind == LinkKind.Vlan)?.Place;

    private YamlMappingNode AddInterface(LinkObservation nic)
    {
        var item = YamlBuilder.Map(("interface", YamlBuilder.Text(nic.Name)), ("dhcp", HasLease(nic, Original) ? YamlBuilder.True : null));
        SetInterfaces([.. _legacy.FindPath(Interfaces).Maps(), item]);
        return item;
    }

    private void SetInterfaces(List<YamlMappingNode> items)
    {
        var machine = _legacy.Find("machine") as YamlMappingNode ?? [];
        var network = machine.Find("network") as YamlMappingNode ?? [];
        network.Put("interfaces", items.Count > 0 ? YamlBuilder.List(items) : null);
        machine.Put("network", network.Children.Count > 0 ? network : null);
    }

    private YamlMappingNode AddLinkDocument(string name) => AddDocument("LinkConfig", name, ("up", YamlBuilder.True));

    /// <summary>Adds a document, or returns the existing one unchanged.</summary>
    private YamlMappingNode AddDocument(string kind, string name, (string Key, YamlNode? Value) setting)
    {
        var document = _documents.Find(other => other.Kind == kind && other.Name == name);
        if (document is null)
        {
            document = new ConfigDocument(YamlBuilder.Document(kind, ("name", YamlBuilder.Text(name)), setting), "v1alpha1", kind, name);
            _documents.Add(document);
        }

        return document.Root;
    }
}
