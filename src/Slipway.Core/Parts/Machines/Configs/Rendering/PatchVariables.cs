using System.Globalization;
using Slipway.Core.Configs.Generation;
using Slipway.Core.Layouts;
using Slipway.Core.Policies;
using Slipway.Core.Spec;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Configs.Rendering;

/// <summary>A node's conditions (<c>when</c>) and variables (<c>${…}</c>) for talos-patches.</summary>
internal static class PatchVariables
{
    public const string EachNic = "nic";
    public const string EachMember = "member";
    public const string EachDisk = "disk";

    public static IReadOnlyDictionary<string, string> Conditions(RenderRequest request)
    {
        var link = request.Node.Interface;
        var (profile, layout) = (request.Node.Layout, NodeLayout.Create(request.Node));
        var nic = link is null ? null : profile?.Nic;
        return new Dictionary<string, string>(StringComparer.Ordinal)
        {
            ["role"] = request.Node.Role == NodeRole.ControlPlane ? "controlplane" : "worker",
            ["client"] = request.Node.Client.Text(),
            ["masquerade"] = request.Spec.Cilium.Masquerade == MasqueradeProfile.Ebpf ? "ebpf" : "none",
            ["link"] =
                link is null ? "unnamed"
                : link.Bond is null ? "named"
                : "bond",
            ["members"] =
                link?.Bond is not { } bond ? "none"
                : bond.Members.All(member => member.Name is not null) ? "named"
                : "found",
            ["lacp"] = Set(link?.Bond?.LacpRate is not null),
            ["hash"] = Set(link?.Bond?.XmitHashPolicy is not null),
            // A link beneath a VLAN has no addresses unless it is given some; every other link has some or DHCP.
            ["addressing"] = link is null || (link.Vlan is not null && link.Addresses.Count == 0) ? "none" : Addressing(link.Addresses),
            ["vlan"] = link?.Vlan is { } vlan ? Addressing(vlan.Addresses) : "none",
            // The policies on validators find their nodes by a label, so a validator has to carry it.
            ["labels"] = ValidatorNodes.LabelsOf(request.Node).Count > 0 ? "some" : "none",
            ["taints"] = request.Node.Taints.Count > 0 ? "some" : "none",
            ["firewall"] = TalosFirewall.IsOn(request.Spec, request.Node) ? "on" : "off",
            ["cpus"] = layout.ReservedCpus is null ? "shared" : "divided",
            ["cores"] = profile?.Cpus is { WholeCores: true } ? "whole" : "any",
            ["sysfs"] = layout.Sysfs.Count > 0 ? "some" : "none",
            ["rings"] = Set(nic is { RxRing: not null } or { TxRing: not null }),
            ["channels"] = Set(nic is { Queues: not null }),
            ["features"] = Set(nic is { Features.Count: > 0 }),
            ["jit"] = Set(profile?.BpfJitHarden is not null),
            ["agent"] = AgentConfigJson.IsWanted(request.Spec, request.Node) ? "on" : "off",
            ["stake"] = request.StakeList is null ? "asked" : "listed",
        };
    }

    /// <param name="classic">Routes of v1alpha1 name the network; those of documents leave it out for the default route.</param>
    public static IReadOnlyDictionary<string, YamlNode> Values(RenderRequest request, bool classic)
    {
        var values = new Dictionary<string, YamlNode>(StringComparer.Ordinal)
        {
            ["labels"] = Tree.Map(ValidatorNodes.LabelsOf(request.Node)),
            ["taints"] = Tree.Map(request.Node.Taints),
        };
        if (request.Node.Interface is { } link)
        {
            values["interface"] = Tree.Text(link.Name);
            values["mtu"] = Tree.Number(link.Mtu ?? request.Spec.Network.Mtu);
            values["addresses"] = Addresses(link.Addresses, classic);
            values["routes"] = Routes(link.Gateway, classic);
            if (link.Bond is { } bond)
            {
                AddBond(values, link.Name, bond);
            }

            if (link.Vlan is { } vlan)
            {
                values["vlan"] = Tree.Number(vlan.Id);
                values["vlan-interface"] = Tree.Text($"{link.Name}.{vlan.Id}");
                values["vlan-addresses"] = Addresses(vlan.Addresses, classic);
                values["vlan-routes"] = Routes(vlan.Gateway, classic);
            }
        }

        AddLayout(values, request);
        return values;
    }

    /// <summary>The items that a variant with <c>each</c> iterates over, with the values that belong to each.</summary>
    public static IEnumerable<IEnumerable<(string Name, YamlNode Value)>> Each(string list, RenderRequest request) =>
        request.Node.Interface switch
        {
            _ when list == EachDisk => request.Node.Disks.Select(disk => DiskFacts(disk.Key, disk.Value)),
            null => [],
            { Bond: { } bond } link when list == EachMember => BondMembers(link.Name, bond),
            var link => link.Nics.Select(nic => (IEnumerable<(string, YamlNode)>)[("nic", Tree.Text(nic))]),
        };

    /// <summary>The system disk never holds data, whatever the spec says.</summary>
    private static IEnumerable<(string Name, YamlNode Value)> DiskFacts(string volume, DataDiskSpec disk) =>
        [
            ("volume", Tree.Text(volume)),
            ("volume-match", Tree.Text($"{InstallPatch.Expression(disk)} && !system_disk")),
            ("volume-filesystem", Tree.Text(disk.Filesystem)),
        ];

    private static string Addressing(IReadOnlyList<string> addresses) => addresses.Count == 0 ? "dhcp" : "static";

    private static YamlSequenceNode Addresses(IReadOnlyList<string> addresses, bool classic) =>
        classic ? Tree.Texts(addresses) : Tree.List(addresses.Select(address => Tree.Map(("address", Tree.Text(address)))));

    private static YamlSequenceNode Routes(string? gateway, bool classic)
    {
        var everywhere = gateway?.Contains(':', StringComparison.Ordinal) == true ? "::/0" : "0.0.0.0/0";
        return Tree.List(
            gateway is null ? [] : [Tree.Map(("network", classic ? Tree.Text(everywhere) : null), ("gateway", Tree.Text(gateway)))]
        );
    }

    private static void AddBond(Dictionary<string, YamlNode> values, string name, BondSpec bond)
    {
        values["bond-mode"] = Tree.Text(bond.Mode);
        values["bond-miimon"] = Tree.Number(bond.Miimon);
        values["bond-links"] = Tree.Texts(bond.Members.Select((member, index) => LinkOf(name, member, index)));
        // Names or selectors: Talos takes one of the two.
        values["bond-interfaces"] = Tree.Texts(bond.Members.Select(member => member.Name).OfType<string>());
        values["bond-selectors"] = Tree.List(
            bond.Members.Where(member => member.Name is null)
                .Select(member => Tree.Map(("permanentAddr", Optional(member.Mac)), ("busPath", Optional(member.Pci))))
        );
        if (bond.LacpRate is { } rate)
        {
            values["bond-lacp"] = Tree.Text(rate);
        }

        if (bond.XmitHashPolicy is { } hash)
        {
            values["bond-hash"] = Tree.Text(hash);
        }
    }

    private static IEnumerable<IEnumerable<(string Name, YamlNode Value)>> BondMembers(string name, BondSpec bond) =>
        bond.Members.Select(
            (member, index) =>
                (IEnumerable<(string, YamlNode)>)
                    [
                        ("member", Tree.Text(LinkOf(name, member, index))),
                        (
                            "member-match",
                            Tree.Text(
                                member.Mac is { } mac ? $"mac(link.permanent_addr) == \"{mac}\"" : $"link.bus_path == \"{member.Pci}\""
                            )
                        ),
                    ]
        );

    /// <summary>A NIC that is not named gets an alias, and goes by that.</summary>
    private static string LinkOf(string bond, BondMember member, int index) =>
        member.Name ?? string.Create(CultureInfo.InvariantCulture, $"{bond}-{index}");

    private static YamlScalarNode? Optional(string? text) => text is null ? null : Tree.Text(text);

    /// <summary>Variables from a node's profile: CPUs, NIC, /sys, the XDP agent.</summary>
    private static void AddLayout(Dictionary<string, YamlNode> values, RenderRequest request)
    {
        var (profile, layout) = (request.Node.Layout, NodeLayout.Create(request.Node));
        values["sysfs"] = Tree.Map(layout.Sysfs);
        if (layout is { ReservedCpus: { } reserved, TopologyPolicy: { } topology })
        {
            values["reserved-cpus"] = Tree.Text(reserved.ToString());
            values["topology-policy"] = Tree.Text(topology);
        }

        if (profile?.Nic is { } nic)
        {
            values["rings"] = Tree.Map(("rx", Number(nic.RxRing)), ("tx", Number(nic.TxRing)));
            values["channels"] = Tree.Map(("combined", Number(nic.Queues)));
            values["features"] = Tree.Map(
                nic.Features.OrderBy(feature => feature.Key, StringComparer.Ordinal)
                    .Select(feature => (feature.Key, (YamlNode?)(feature.Value ? Tree.True : Tree.False)))
            );
        }

        if (profile?.BpfJitHarden is { } level)
        {
            values["jit-harden"] = Tree.Text(Number(level)!.Value!);
        }

        if (AgentConfigJson.IsWanted(request.Spec, request.Node))
        {
            values["agent-config"] = Tree.Block(AgentConfigJson.Render(request.Spec, request.Node));
            if (request.StakeList is { } list)
            {
                values["stake-list"] = Tree.Block(list);
            }
        }
    }

    private static string Set(bool isSet) => isSet ? "set" : "unset";

    private static YamlScalarNode? Number(int? value) => value is { } number ? Tree.Number(number) : null;
}
