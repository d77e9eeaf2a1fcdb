using System.Globalization;
using System.Net;
using System.Text.RegularExpressions;
using Slipway.MachineConfig.Formats;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Spec;

/// <summary>
/// Reads a node's network from its machine config: machine.network.interfaces and the documents of Talos 1.12, which can be combined
/// (Talos: internal/app/machined/pkg/controllers/network, the files *_config.go). Skips values that Talos would reject.
/// </summary>
internal static partial class NodeNetworkReader
{
    private static readonly Dictionary<string, LinkKind> s_kinds = new(StringComparer.Ordinal)
    {
        ["LinkConfig"] = LinkKind.Nic,
        ["VLANConfig"] = LinkKind.Vlan,
        ["BondConfig"] = LinkKind.Bond,
        ["BridgeConfig"] = LinkKind.Bridge,
        ["WireguardConfig"] = LinkKind.WireGuard,
        ["DummyLinkConfig"] = LinkKind.Inner,
        ["VethConfig"] = LinkKind.Inner,
        ["VRFConfig"] = LinkKind.Inner,
    };

    /// <param name="address">The address of the node's Talos API.</param>
    public static NodeNetwork Read(IReadOnlyList<ConfigDocument> documents, string address)
    {
        var legacy = documents.FirstOrDefault(document => document.IsLegacy)?.Root;
        var aliases = documents.Where(document => document.Kind == "LinkAliasConfig").Select(document => document.Name ?? "").ToList();
        var links = legacy
            .FindPath("machine.network.interfaces")
            .Maps()
            .Where(item => !Scalars.IsTrue(item.Find("ignore")))
            .SelectMany(FromInterface)
            .Concat(documents.Select(FromDocument).OfType<NetworkLink>())
            .GroupBy(link => link.Name, StringComparer.Ordinal)
            .Select(parts => parts.Aggregate(Merge))
            .Select(link => aliases.Exists(alias => IsAlias(link.Name, alias)) ? link with { IsSelected = true } : link);
        var resolver = documents.LastOrDefault(document => document.Kind == "ResolverConfig")?.Root;
        return new NodeNetwork([.. links], ReadSettings(documents), address)
        {
            ForwardsDnsToHost = Scalars.IsTrue(
                resolver.FindPath("hostDNS.forwardKubeDNSToHost") ?? legacy.FindPath("machine.features.hostDNS.forwardKubeDNSToHost")
            ),
        };
    }

    /// <summary>
    /// Returns the virtual IPs that a config or a strategic merge patch assigns to links. Returns nothing for any other text.
    /// </summary>
    public static IEnumerable<IPAddress> ReadVirtualIps(string text) =>
        text.Contains("vip", StringComparison.OrdinalIgnoreCase)
            ? Read(MachineConfigText.ReadShared(text), "").Links.Where(link => link.Name.Length > 0).SelectMany(link => link.VirtualIps)
            : [];

    /// <summary>True if the document disables the default DHCP on all links (Talos: container.go, RunDefaultDHCPOperators).</summary>
    public static bool EndsDefaultDhcp(ConfigDocument document) =>
        s_kinds.ContainsKey(document.Kind) || document.Kind is "DHCPv4Config" or "DHCPv6Config";

    /// <summary>False if a patch cannot change the node's network, because it mentions no relevant key and deletes nothing.</summary>
    public static bool MayChange(string patch) => NetworkWords().IsMatch(patch);

    private static NetworkSettings ReadSettings(IReadOnlyList<ConfigDocument> documents)
    {
        var legacy = documents.FirstOrDefault(document => document.IsLegacy)?.Root;
        var etcd = legacy.FindPath("cluster.etcd.advertisedSubnets").Texts();
        if (etcd.Count == 0 && legacy.FindPath("cluster.etcd.subnet").TextOrNothing() is { Length: > 0 } deprecatedSubnet)
        {
            etcd = [deprecatedSubnet];
        }

        var services = Setting("KubeNetworkConfig", "serviceSubnets", "cluster.network.serviceSubnets").Texts();
        var nodeIps = NodeIps(Setting("KubeletConfig", "extraArgs.node-ip", "machine.kubelet.extraArgs.node-ip"));
        return new NetworkSettings
        {
            IsControlPlane = legacy.FindPath("machine.type").Text() is "controlplane" or "init",
            HasDefaultDhcp = !documents.Any(EndsDefaultDhcp),
            HasKubeSpan = Scalars.IsTrue(Setting("KubeSpanConfig", "enabled", "machine.network.kubespan.enabled")),
            KubeSpanMtu = Number(Setting("KubeSpanConfig", "mtu", "machine.network.kubespan.mtu")),
            KubeletSubnets =
                nodeIps.Count > 0
                    ? nodeIps
                    : Setting("KubeNodeConfig", "nodeIP.validSubnets", "machine.kubelet.nodeIP.validSubnets").Texts(),
            EtcdSubnets = etcd,
            PodCidrs = Setting("KubeNetworkConfig", "podSubnets", "cluster.network.podSubnets").Texts(),
            ServiceCidrs = services.Count > 0 ? services : [NetworkSpec.DefaultServiceCidr],
            PrefersLongerPrefix = legacy.FindPath("machine.features.nodeAddressSortAlgorithm").Text() == "v2",
        };

        YamlNode? Setting(string kind, string field, string old) =>
            documents.LastOrDefault(document => document.Kind == kind)?.Root.FindPath(field) is { } value && !value.IsNil()
                ? value
                : legacy.FindPath(old);
    }

    /// <summary>
    /// Parses the kubelet's node-ip flag, which takes precedence over the subnets (Talos: controllers/k8s/kubelet_spec.go).
    /// </summary>
    private static List<string> NodeIps(YamlNode? flag) =>
        [
            .. (flag.Text() ?? string.Join(',', flag.Texts()))
                .Split(',', StringSplitOptions.TrimEntries)
                .Select(Address)
                .OfType<IPAddress>()
                .Where(address => address.GetAddressBytes().Any(part => part != 0))
                .Select(address => $"{Cidr.Host(address)}"),
        ];

    private static IEnumerable<NetworkLink> FromInterface(YamlMappingNode item)
    {
        var selector = item.Find("deviceSelector") as YamlMappingNode;
        var name = selector is null
            ? item.Find("interface").TextOrNothing()
            : $"{{{string.Join(", ", selector.Children.Select(pair => $"{pair.Key.KeyText()}: {pair.Value.Text()}"))}}}";
        var kind =
            !item.Find("bond").IsNil() ? LinkKind.Bond
            : !item.Find("bridge").IsNil() ? LinkKind.Bridge
            : !item.Find("wireguard").IsNil() ? LinkKind.WireGuard
            : Scalars.IsTrue(item.Find("dummy")) ? LinkKind.Inner
            : LinkKind.Nic;
        yield return ReadLegacyLink(name, kind, item) with
        {
            Lower = [.. item.FindPath("bond.interfaces").Texts(), .. item.FindPath("bridge.interfaces").Texts()],
        };

        foreach (var vlan in item.Find("vlans").Maps())
        {
            var id = Number(vlan.Find("vlanId")) ?? 0;
            var own = selector is null ? DeclaredNetwork.VlanName(name, id, classic: true) : $"{name}.{id}";
            yield return ReadLegacyLink(own, LinkKind.Vlan, vlan) with
            {
                Lower = [name],
            };
        }

        NetworkLink ReadLegacyLink(string linkName, LinkKind linkKind, YamlMappingNode map)
        {
            var dhcp = Scalars.IsTrue(map.Find("dhcp"));
            var ipv4 = map.FindPath("dhcpOptions.ipv4");
            return Link(linkName, linkKind, map) with
            {
                IsSelected = selector is not null,
                Dhcp4 = dhcp && (ipv4.IsNil() || Scalars.IsTrue(ipv4)),
                Dhcp6 = dhcp && Scalars.IsTrue(map.FindPath("dhcpOptions.ipv6")),
                VirtualIps = Address(map.FindPath("vip.ip").Text()) is { } vip ? [vip] : [],
                MovesVipByApi = !map.FindPath("vip.hcloud").IsNil() || !map.FindPath("vip.equinixMetal").IsNil(),
            };
        }
    }

    private static NetworkLink? FromDocument(ConfigDocument document)
    {
        var root = document.Root;
        var name = document.Name ?? "";
        return document.Kind switch
        {
            "DHCPv4Config" => Link(name, LinkKind.Nic, root) with { Dhcp4 = true },
            "DHCPv6Config" => Link(name, LinkKind.Nic, root) with { Dhcp6 = true },
            "Layer2VIPConfig" or "HCloudVIPConfig" when Address(name) is { } vip => Link(
                root.Find("link").TextOrNothing(),
                LinkKind.Nic,
                root
            ) with
            {
                VirtualIps = [vip],
                MovesVipByApi = document.Kind == "HCloudVIPConfig",
            },
            _ when s_kinds.TryGetValue(document.Kind, out var kind) => Link(name, kind, root) with
            {
                Lower = root.Find("parent").Text() is { } parent ? [parent] : root.Find("links").Texts(),
            },
            _ => null,
        };
    }

    /// <summary>Reads the keys that the legacy interfaces and the link documents have in common.</summary>
    private static NetworkLink Link(string name, LinkKind kind, YamlMappingNode map) =>
        new(name, name == "lo" ? LinkKind.Inner : kind)
        {
            Place = map,
            Mtu = Number(map.Find("mtu")),
            VlanId = Number(map.Find("vlanID") ?? map.Find("vlanId")),
            Addresses =
            [
                .. (map.Find("addresses") as YamlSequenceNode ?? [])
                    .Select(item => item.Text() ?? item.FindPath("address").Text())
                    .Append(map.Find("cidr").Text())
                    .Select(NetworkSettings.ParseRange)
                    .OfType<Cidr>()
                    .Distinct(),
            ],
            Routes = [.. map.Find("routes").Maps().Select(Route).OfType<NetworkRoute>().Distinct()],
        };

    private static NetworkRoute? Route(YamlMappingNode route)
    {
        var gateway = Address(route.Find("gateway").Text()) is { } via && via.GetAddressBytes().Any(part => part != 0) ? via : null;
        var destination = NetworkSettings.ParseRange((route.Find("destination") ?? route.Find("network")).Text());
        return route.Find("table").TextOrNothing() is not ("" or "main" or "254") ? null
            : destination is not null ? new NetworkRoute(destination.Network, gateway)
            : gateway is not null ? NetworkRoute.Default(gateway)
            : null;
    }

    /// <summary>
    /// Merges two entries for the same link. Any other link kind overrides Nic, because Nic is only the default for a document that refers
    /// to a link without defining it, such as a DHCP document.
    /// </summary>
    private static NetworkLink Merge(NetworkLink first, NetworkLink second) =>
        first with
        {
            Kind = first.Kind == LinkKind.Nic ? second.Kind : first.Kind,
            Mtu = second.Mtu ?? first.Mtu,
            VlanId = second.VlanId ?? first.VlanId,
            Addresses = [.. first.Addresses.Union(second.Addresses)],
            Routes = [.. first.Routes.Union(second.Routes)],
            Dhcp4 = first.Dhcp4 || second.Dhcp4,
            Dhcp6 = first.Dhcp6 || second.Dhcp6,
            VirtualIps = [.. first.VirtualIps.Union(second.VirtualIps)],
            MovesVipByApi = first.MovesVipByApi || second.MovesVipByApi,
            Lower = [.. first.Lower.Union(second.Lower)],
        };

    /// <summary>True if the name matches the alias. An alias that ends with <c>%d</c> gives each matching link a number.</summary>
    private static bool IsAlias(string name, string alias) =>
        name == alias || (alias.EndsWith("%d", StringComparison.Ordinal) && name.TrimEnd("0123456789".ToCharArray()) == alias[..^2]);

    private static IPAddress? Address(string? text) => IpText.TryParse(text ?? "", out var address) ? address : null;

    private static int? Number(YamlNode? node) =>
        int.TryParse(node.Text(), NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number > 0 ? number : null;

    /// <summary>
    /// Matches the keys that affect the network. The last alternatives match deletions, JSON patches, and escape sequences, which can spell
    /// any key.
    /// </summary>
    [GeneratedRegex(
        @"interfaces|[sS]ubnet|node-ip|SortAlgorithm|kubespan|(Link|Alias|VLAN|Bond|Bridge|DHCPv.|VIP|Wireguard|Veth|VRF|KubeSpan)Config"
            + @"|hostDNS|[dD]iscovery|\$patch|\bop\b|\\[xuU]",
        RegexOptions.CultureInvariant
    )]
    private static partial Regex NetworkWords();
}
