using Slipway.Core.Spec.Formats;
using Slipway.Core.Spec.Shapes;
using Slipway.MachineConfig.Formats;
using static Slipway.Core.Spec.Shapes.KeyTypes;

namespace Slipway.Core.Spec.Keys;

internal static class InterfaceKeys
{
    private const string Gateway = "Default gateway. It must be in the network of one of the addresses, unless the address is a /32.";
    private const string Gateway6 =
        "IPv6 default gateway, in addition to the IPv4 gateway in 'gateway'. It can be link-local, such as fe80::1.";
    private const string Routes = "Additional static routes.";

    public static Mapping<InterfaceSpec> All { get; } =
        Link(
                Vlan()
                    .Key("gateway", Text(AddressFormats.Gateway), Gateway, (vlan, gateway) => vlan with { Gateway = gateway })
                    .Key("gateway6", Text(AddressFormats.Ipv6), Gateway6, (vlan, gateway) => vlan with { Gateway6 = gateway })
            )
            .Key("gateway", Text(AddressFormats.Gateway), Gateway, (link, gateway) => link with { Gateway = gateway })
            .Key("gateway6", Text(AddressFormats.Ipv6), Gateway6, (link, gateway) => link with { Gateway6 = gateway });

    /// <summary>The keys of the private interface. They omit the default gateways, which belong to the main interface.</summary>
    public static Mapping<InterfaceSpec> Private { get; } = Link(Vlan());

    private static Mapping<InterfaceSpec> Link(Mapping<VlanSpec> vlanKeys) =>
        new Mapping<InterfaceSpec>()
            .Required("name", Text(NameFormats.LinkName), "Link name.", (link, name) => link with { Name = name })
            .Key("mtu", NetworkKeys.Mtu, "MTU of this link. The default is network.mtu.", (link, mtu) => link with { Mtu = mtu })
            .Key(
                "addresses",
                Addresses(),
                "Static addresses, each with its prefix length. Without addresses, the link uses DHCP.",
                link => link.Addresses,
                (link, addresses) => link with { Addresses = addresses }
            )
            .Key("routes", List(Route(), most: 64), Routes, (link, routes) => link with { Routes = routes })
            .Key(
                "rpsCpus",
                CpuKeys.Cpus(),
                "CPUs that process the packets of a single-queue NIC, using Receive Packet Steering (RPS). If the node's profile has "
                    + "'cpus', its network CPUs are used instead.",
                (link, cpus) => link with { RpsCpus = cpus }
            )
            .Key("bond", Bond(), "Make this link a bond of several NICs.", (link, bond) => link with { Bond = bond })
            .Key("vlan", vlanKeys, "A tagged VLAN on this link, which carries the node's addresses.", (link, vlan) =>
                link with
                {
                    Vlan = vlan,
                }
            );

    private static Mapping<RouteSpec> Route() =>
        new Mapping<RouteSpec>(new RouteSpec("", null))
            .Required("destination", Text(AddressFormats.NetworkOrAddress), "Destination network of the route.", (route, network) =>
                route with
                {
                    Destination = network,
                }
            )
            .Key(
                "gateway",
                Text(AddressFormats.Ip),
                "Next hop of the route. Omit it if the destination is directly on the link.",
                (route, gateway) => route with { Gateway = gateway }
            );

    private static Mapping<BondSpec> Bond() =>
        new Mapping<BondSpec>()
            .Required(
                "members",
                List(Member(), most: 16),
                "The NICs in the bond. Identify each by exactly one of name, mac and pci. If one member uses name, all members must.",
                (bond, members) => bond with { Members = members }
            )
            .Key(
                "mode",
                Choice("802.3ad", "active-backup", "balance-xor", "balance-rr", "broadcast", "balance-tlb", "balance-alb"),
                "Bonding mode. 802.3ad (LACP) must also be configured on the switch.",
                bond => bond.Mode,
                (bond, mode) => bond with { Mode = mode }
            )
            .Key(
                "lacpRate",
                Choice("slow", "fast"),
                "LACP rate: slow (every 30 seconds) or fast (every second). Only for 802.3ad; the kernel's default is slow.",
                (bond, rate) => bond with { LacpRate = rate }
            )
            .Key(
                "xmitHashPolicy",
                Choice("layer2", "layer2+3", "layer3+4", "encap2+3", "encap3+4"),
                "Hash that selects the NIC for each outgoing packet. layer3+4 also spreads the connections to a single peer across the "
                    + "NICs. The kernel's default is layer2.",
                (bond, policy) => bond with { XmitHashPolicy = policy }
            )
            .Key(
                "miimon",
                Integer(1, 10_000),
                "Interval between link checks, in milliseconds.",
                bond => bond.Miimon,
                (bond, milliseconds) => bond with { Miimon = milliseconds }
            );

    private static Mapping<BondMember> Member() =>
        new Mapping<BondMember>(new BondMember(null, null, null)) { ExactlyOne = ["name", "mac", "pci"] }
            .Key("name", Text(NameFormats.LinkName), "Link name.", (member, name) => member with { Name = name })
            .Key("mac", Text(AddressFormats.Mac, text => text.ToLowerInvariant()), "Permanent MAC address.", (member, mac) =>
                member with
                {
                    Mac = mac,
                }
            )
            .Key("pci", Text(MiscFormats.Pci), "Address on the PCI bus.", (member, pci) => member with { Pci = pci });

    private static Mapping<VlanSpec> Vlan() =>
        new Mapping<VlanSpec>(new VlanSpec(0, [], null))
            .Required("id", Integer(1, 4094), "VLAN ID (IEEE 802.1Q).", (vlan, id) => vlan with { Id = id })
            .Key(
                "addresses",
                Addresses(),
                "Static addresses, each with its prefix length. Without addresses, the link uses DHCP.",
                vlan => vlan.Addresses,
                (vlan, addresses) => vlan with { Addresses = addresses }
            )
            .Key("routes", List(Route(), most: 64), Routes, (vlan, routes) => vlan with { Routes = routes });

    private static KeyType<IReadOnlyList<string>> Addresses() => List(Text(AddressFormats.Interface), most: 32);
}
