using System.Text.RegularExpressions;
using Slipway.Core.Configs;
using Slipway.Core.Configs.Generation;
using Slipway.Core.Fit;
using Slipway.Core.Spec.Drafting;
using Slipway.MachineConfig.Formats;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Importing;

/// <summary>The keys interface and privateInterface of an imported node.</summary>
/// <param name="isFull">False leaves bonds, VLANs and the private network to patches.</param>
internal sealed partial class ImportedLinks(LiveNode node, bool isFull)
{
    private readonly List<NetworkLink> _links =
    [
        .. node.Network.Links.Where(link =>
            !link.IsSelected
            && (link.Kind == LinkKind.Nic || (isFull && link.Kind is LinkKind.Bond or LinkKind.Vlan))
            && NameFormats.LinkName.IsValid(link.Name)
        ),
    ];

    /// <summary>The link other than the uplink to which the config binds the kubelet; null if there is none.</summary>
    public NetworkLink? Private =>
        isFull && _links.Count(HasAddress) > 1
            ? _links.Find(link => HasAddress(link) && !link.Routes.Any(route => route.IsDefault) && IsOfKubelet(link))
            : null;

    private NetworkLink? Main
    {
        get
        {
            if (MainLink.Choose(node.Seen.Links, node.Address) is not { } seen)
            {
                return null;
            }

            var reached = _links.Find(link => link.Name == seen.Name);
            if (reached is not null && reached == Private)
            {
                // The node is reached on its private link, through a bastion.
                return _links.Find(link => link != reached && HasAddress(link));
            }

            if (reached is { Mtu: not null } or { Addresses.Count: > 0 })
            {
                return reached;
            }

            // The link uses DHCP and its default MTU. Do not write an 'interface' key for it on a validator node, because that would change
            // the XDP filter's settings.
            if (!CanAddLinks(node) || ImportedNodes.IsValidator(node) || FindMtu(seen.Name) is null)
            {
                return null;
            }

            return reached ?? (LinkEditor.IsStandaloneNic(seen) ? new NetworkLink(seen.Name, LinkKind.Nic) : null);
        }
    }

    /// <summary>True if links can be added to the node's config by name without conflicting with another source of settings.</summary>
    public static bool CanAddLinks(LiveNode node)
    {
        var hasPlatformAddress = node
            .Detail.StaticAddresses.Select(NetworkSettings.ParseRange)
            .Any(own => own is { IsIpv6: false, IsGlobal: true } && node.Network.LinkWith(own.Address) is null);
        return !hasPlatformAddress && node.Network.Links.Where(link => link.IsSelected).All(link => CanOverride(link, node));
    }

    /// <summary>True if documents that select a NIC by name can override a link alias or a device selector.</summary>
    private static bool CanOverride(NetworkLink selected, LiveNode node)
    {
        if (!node.Talos.IsAtLeast(1, 12))
        {
            return false;
        }

        var isAlias = selected.Place.FindPath("deviceSelector") is null;
        if (isAlias)
        {
            // The alias is in a patch, which is applied later, so its MTU would take precedence.
            var isBondMember = node.Network.Links.Any(bond => bond.Kind == LinkKind.Bond && bond.Lower.Contains(selected.Name));
            return isBondMember || selected.Mtu is null;
        }

        // A DHCP document replaces the selector's DHCP settings, so those and the selected NIC must be known.
        var leases = node.Seen.Links.Count(link => LinkEditor.IsStandaloneNic(link) && LinkEditor.HasLease(link, node.Network));
        return !selected.UsesDhcp || (leases == 1 && selected.Place.FindPath("dhcpOptions") is null);
    }

    /// <param name="mtu">The cluster's MTU.</param>
    public YamlMappingNode? WriteMain(int mtu) => Main is { } main ? Write(main, mtu) : null;

    public YamlMappingNode? WritePrivate(int mtu) =>
        (Main, Private) switch
        {
            (null, _) or (_, null) => null,
            ({ } main, { Kind: LinkKind.Vlan } vlan) when Parent(vlan) == Parent(main) => YamlBuilder.Map(
                ("name", YamlBuilder.Text(Parent(vlan).Name)),
                ("mtu", Mtu(vlan, mtu)),
                ("vlan", Vlan(vlan))
            ),
            (_, { } link) => Write(link, mtu),
        };

    private static bool HasAddress(NetworkLink link) => link.Addresses.Count > 0 || link.Dhcp4;

    private bool IsOfKubelet(NetworkLink link) =>
        link
            .Addresses.Concat(
                UnassignedEndpoint.Addresses(node.Seen with { Links = [.. node.Seen.Links.Where(seen => seen.Name == link.Name)] })
            )
            .Any(own =>
                node.Network.Settings.KubeletSubnets.Any(text =>
                    NetworkSettings.ParseRange(text) is { Prefix: > 0 } subnet && subnet.Contains(own.Address)
                )
            );

    /// <summary>
    /// Returns the parent link of a VLAN, even if the config does not mention the parent. Any other link is returned unchanged.
    /// </summary>
    private NetworkLink Parent(NetworkLink link) =>
        link is { Kind: LinkKind.Vlan, Lower: [var name] }
            ? _links.Find(other => other.Name == name) ?? new NetworkLink(name, LinkKind.Nic)
            : link;

    private YamlMappingNode Write(NetworkLink carrier, int mtu)
    {
        var link = Parent(carrier);
        var vlan = link != carrier ? carrier : _links.Find(other => other != link && other != Private && Parent(other) == link);
        return YamlBuilder.Map([
            ("name", YamlBuilder.Text(link.Name)),
            ("mtu", Mtu(link, mtu)),
            .. Addressing(link),
            ("bond", link.Kind == LinkKind.Bond ? Bond(link) : null),
            ("vlan", vlan is null ? null : Vlan(vlan)),
        ]);
    }

    private YamlScalarNode? Mtu(NetworkLink link, int mtu) =>
        FindMtu(link.Name) is { } size && size != mtu ? YamlBuilder.Number(size) : null;

    private int? FindMtu(string link) => ImplicitSettings.FindMtu(node.Seen, node.Network, link);

    private static YamlMappingNode Vlan(NetworkLink vlan) =>
        YamlBuilder.Map([("id", YamlBuilder.Number(vlan.VlanId ?? 0)), .. Addressing(vlan)]);

    /// <summary>
    /// Returns a link's address, gateway and route keys. A DHCP link gets no routes. Routes that the keys cannot express are left to a
    /// patch.
    /// </summary>
    private static IEnumerable<(string, YamlNode?)> Addressing(NetworkLink link)
    {
        var routes = link.Routes.Where(_ => link.Addresses.Count > 0).ToLookup(route => route.IsDefault);
        return
        [
            ("addresses", link.Addresses.Count == 0 ? null : YamlBuilder.Texts(link.Addresses.Select(address => $"{address}"))),
            ("gateway", Gateway(isIpv6: false)),
            ("gateway6", Gateway(isIpv6: true)),
            ("routes", routes.Contains(false) ? YamlBuilder.List(routes[false].Select(Route)) : null),
        ];

        YamlNode? Gateway(bool isIpv6) =>
            routes[true].Where(route => route.Destination.IsIpv6 == isIpv6).ToList() is [{ Gateway: { } only }]
                ? YamlBuilder.Text($"{only}")
                : null;

        static YamlNode Route(NetworkRoute route) =>
            YamlBuilder.Map(
                ("destination", YamlBuilder.Text($"{route.Destination}")),
                ("gateway", route.Gateway is { } via ? YamlBuilder.Text($"{via}") : null)
            );
    }

    private YamlMappingNode Bond(NetworkLink link)
    {
        var settings = node.Read.Named("BondConfig", link.Name) ?? link.Place.FindPath("bond");
        var selected = settings
            .FindPath("deviceSelectors")
            .Maps()
            .Select(selector =>
                YamlBuilder.Map(("mac", selector.Find("permanentAddr")?.Copy()), ("pci", selector.Find("busPath")?.Copy()))
            );
        return YamlBuilder.Map(
            ("members", YamlBuilder.List(link.Lower.Select(Member).Concat(selected))),
            ("mode", (settings.FindPath("bondMode") ?? settings.FindPath("mode"))?.Copy()),
            ("lacpRate", settings.FindPath("lacpRate")?.Copy()),
            ("xmitHashPolicy", settings.FindPath("xmitHashPolicy")?.Copy()),
            ("miimon", settings.FindPath("miimon")?.Copy())
        );
    }

    private YamlMappingNode Member(string name)
    {
        var selector = node.Read.Named("LinkAliasConfig", name).FindPath("selector.match").TextOrNothing();
        var match = Alias().Match(selector);
        if (!match.Success)
        {
            return YamlBuilder.Map(("name", YamlBuilder.Text(name)));
        }

        var key = match.Groups["mac"].Success ? "mac" : "pci";
        return YamlBuilder.Map((key, YamlBuilder.Text(match.Groups["mark"].Value)));
    }

    [GeneratedRegex("""^(?:(?<mac>mac\(link\.permanent_addr\))|link\.bus_path) == "(?<mark>[^"]+)"$""", RegexOptions.CultureInvariant)]
    private static partial Regex Alias();
}
