using Slipway.Core.Spec.Reading;
using Slipway.MachineConfig.Formats;

namespace Slipway.Core.Spec.Rules;

/// <summary>Rules about the private network, which carries the traffic between the nodes.</summary>
internal static class PrivateNetworkRules
{
    public static void Check(SpecValue root, SpecFindings findings)
    {
        var nodes = root.ItemsOf("nodes");
        var cidrs = root.Find("network", "privateCIDRs");
        var listed = SpecNetworks.Read(cidrs).ToList();
        if (listed.Count > 0 && cidrs!.IsWhole)
        {
            CheckFamily(root, cidrs, listed.Select(entry => entry.Cidr), findings);
        }

        foreach (var node in nodes)
        {
            if (node.Find("privateInterface") is not { } link)
            {
                continue;
            }

            CheckLink(root, node, link, findings);
            if (link.IsWhole && (link.Find("vlan") ?? link) is { IsWhole: true } carrier && cidrs is not { IsWhole: false })
            {
                CheckAddresses(root, node, carrier, [.. listed.Select(entry => entry.Cidr)], findings);
            }
        }

        var without = nodes.FirstOrDefault(node => node.IsWhole && node.Find("privateInterface") is null);
        if (without is not null && listed.Count == 0 && nodes.FirstOrDefault(node => node.Find("privateInterface") is not null) is { } with)
        {
            findings.Error(
                without,
                $"{without.TextOf("name")} has no privateInterface, but {with.TextOf("name")} is reached only on its private network",
                "a privateInterface on every node",
                "if the node is on that network in another way, list the networks of all nodes in network.privateCIDRs"
            );
        }
    }

    private static void CheckLink(SpecValue root, SpecValue node, SpecValue link, SpecFindings findings)
    {
        if (node.Find("interface") is not { } main)
        {
            if (node.IsWhole)
            {
                // From Talos 1.12, a document for one link disables the default DHCP on all other links.
                findings.Error(
                    link,
                    "a privateInterface without an interface",
                    "both",
                    "set 'interface' to the link that has the node's address"
                );
            }

            return;
        }

        if (link.Find("name") is not { } name || name.Text != main.TextOf("name"))
        {
            foreach (var nic in Nics(link).Where(nic => Nics(main).Any(other => other.Text.Equals(nic.Text, StringComparison.Ordinal))))
            {
                findings.Error(nic, $"{nic.Text} is already a part of the node's interface", "another NIC");
            }

            return;
        }

        CheckVlanOnMainLink(root, link, name, main, findings);
    }

    /// <summary>A privateInterface with the same name as the node's interface must be another VLAN on that link.</summary>
    private static void CheckVlanOnMainLink(SpecValue root, SpecValue link, SpecValue name, SpecValue main, SpecFindings findings)
    {
        var fallback = root.IntegerOf("network", "mtu") ?? new NetworkSpec().Mtu;
        var mtu = link.IntegerOf("mtu") ?? fallback;
        var parentMtu = main.IntegerOf("mtu") ?? fallback;
        var nameWithoutVlan = link.IsWhole && link.Find("vlan") is null ? name : null;
        var clash = link.Find("bond") ?? link.Find("addresses") ?? nameWithoutVlan;
        if (clash is not null)
        {
            findings.Error(
                clash,
                $"{name.Text} is already the node's interface",
                "another link, or only 'vlan' and 'mtu' for a VLAN on this one",
                "for a second address on the same link, add it to interface.addresses and set network.privateCIDRs"
            );
        }
        else if (link.Find("vlan", "id") is { } id && id.IntegerOf() == main.IntegerOf("vlan", "id"))
        {
            findings.Error(id, $"VLAN {id.Text} is already the VLAN of the node's interface", "another id");
        }
        else if (mtu > parentMtu)
        {
            findings.Error(
                link.Find("mtu") ?? link,
                $"the VLAN's MTU {mtu} is larger than the MTU {parentMtu} of {name.Text}, which Linux refuses",
                $"at most {parentMtu}",
                "raise interface.mtu, or lower network.mtu and privateInterface.mtu"
            );
        }
    }

    private static void CheckAddresses(SpecValue root, SpecValue node, SpecValue carrier, List<Cidr> listed, SpecFindings findings)
    {
        var own = SpecNetworks.Read(carrier.Find("addresses")).ToList();
        if (own.Count == 0 && listed.Count == 0)
        {
            findings.Error(
                carrier,
                "the private network uses DHCP, and its address range is unknown",
                "static addresses, or network.privateCIDRs",
                "kubelet and etcd choose their address from that range"
            );
        }
        else if (own.Count > 0 && listed.Count == 0)
        {
            CheckFamily(root, carrier.Find("addresses")!, own.Select(entry => entry.Cidr), findings);
        }
        else if (own.Count > 0 && !own.Exists(entry => listed.Exists(range => range.Contains(entry.Cidr.Address))))
        {
            // This is only a warning, because a running cluster gets its new links first and moves its traffic to them afterwards.
            findings.Warning(
                own[0].At,
                $"{own[0].Cidr} is outside network.privateCIDRs, so etcd, kubelet and Cilium will not use it",
                $"an address in {string.Join(", ", listed)}"
            );
        }

        var others = SpecNetworks.WithVlan(node.Find("interface")).SelectMany(link => SpecNetworks.Read(link.Find("addresses"))).ToList();
        foreach (var (at, cidr) in own.Where(entry => entry.Cidr.IsGlobal))
        {
            if (others.Find(other => other.Cidr.Overlaps(cidr)).Cidr is { } same)
            {
                findings.Error(at, $"{cidr} overlaps {same} of the node's interface", "two networks that do not overlap");
            }
        }
    }

    /// <summary>Checks that the private network has the address family of the first service CIDR, which nodes use to communicate.</summary>
    private static void CheckFamily(SpecValue root, SpecValue at, IEnumerable<Cidr> networks, SpecFindings findings)
    {
        var first = SpecNetworks.Read(root.Find("network", "serviceCIDRs")).Select(entry => entry.Cidr.IsIpv6).FirstOrDefault();
        if (networks.All(network => network.IsIpv6 != first))
        {
            findings.Error(
                at,
                $"the private network has no {(first ? "IPv6" : "IPv4")}, so kubelet and Cilium would not use it",
                "the family of the first range in network.serviceCIDRs"
            );
        }
    }

    private static IEnumerable<SpecValue> Nics(SpecValue link) =>
        link.ItemsOf("bond", "members")
            .Select(member => member.Find("name") ?? member.Find("mac") ?? member.Find("pci"))
            .Append(link.Find("name"))
            .OfType<SpecValue>();
}
