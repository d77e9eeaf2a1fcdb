using System.Net;
using Slipway.Core.Spec.Reading;
using Slipway.MachineConfig.Formats;

namespace Slipway.Core.Spec.Rules;

/// <summary>Rules about a node's interfaces and their bonds.</summary>
internal static class LinkRules
{
    private static readonly string[] s_hashingModes = ["802.3ad", "balance-xor", "balance-tlb"];

    /// <summary>
    /// Warns if a node's static addresses would make it unreachable, or if the link for pod traffic has a smaller MTU than the cluster.
    /// </summary>
    public static void CheckInterfaces(SpecValue root, SpecFindings findings)
    {
        var mtu = root.IntegerOf("network", "mtu") ?? new NetworkSpec().Mtu;
        foreach (var node in root.ItemsOf("nodes"))
        {
            if ((node.Find("privateInterface") ?? node.Find("interface")) is not { } link)
            {
                continue;
            }

            CheckStaysReachable(node, findings);
            if (link.Find("mtu") is { } own && own.IntegerOf() < mtu)
            {
                findings.Warning(
                    own,
                    $"MTU {own.Text} is smaller than the cluster's {mtu}, which pods cannot use over this link",
                    $"at least {mtu}",
                    "raise it here or lower network.mtu"
                );
            }
        }
    }

    private static void CheckStaysReachable(SpecValue node, SpecFindings findings)
    {
        var own = SpecNetworks.StaticAddresses(node).ToList();
        var isStatic = SpecNetworks.WithVlan(node.Find("interface")).Any(link => link.ItemsOf("addresses").Count > 0);
        if (!isStatic || node.Find("address") is not { } at || !IpText.TryParse(at.Text, out var address))
        {
            return;
        }

        var isForwarded = IPAddress.IsLoopback(address) && !own.Exists(entry => IPAddress.IsLoopback(entry.Cidr.Address));
        if (!isForwarded && own.All(entry => !entry.Cidr.Address.Equals(address)))
        {
            var wanted = own.Select(entry => entry.Cidr).MaxBy(cidr => (cidr.Network.Contains(address), !cidr.IsIpv6));
            findings.Warning(
                at,
                $"the node's address is {address}, but its interface would have {string.Join(", ", own.Select(entry => entry.Cidr))}",
                "the same address in both places",
                "the node would become unreachable at this address, unless a router uses NAT"
                    + (wanted is null ? "" : $"; {LostAddress.DescribeSteps(node.TextOf("maintenanceAddress") ?? at.Text, wanted.Address)}")
            );
        }
    }

    /// <summary>Checks that each bond has members, lists each only once, and has no settings that its mode does not use.</summary>
    public static void CheckBonds(SpecValue root, SpecFindings findings)
    {
        foreach (var node in root.ItemsOf("nodes"))
        {
            foreach (var link in SpecNetworks.Interfaces(node))
            {
                if (link.Find("bond") is { } bond)
                {
                    CheckMembers(link, bond, findings);
                    CheckBondMode(bond, findings);
                    if (link.Find("rpsCpus") is { } rps && bond.ItemsOf("members").Any(member => member.Find("name") is null))
                    {
                        findings.Error(rps, "RPS is set for each NIC by its name, but the bond members have no names", "members by name");
                    }
                }
            }

            if (
                node.Find("profile") is { } profile
                && ProfileRules.FindProfile(root, node)?.Find("nic") is not null
                && node.ItemsOf("interface", "bond", "members").Any(member => member.Find("name") is null)
            )
            {
                findings.Error(
                    profile,
                    $"the profile {profile.Text} has NIC settings, but the bond members have no names",
                    "members by name",
                    "NIC settings need the name of each NIC"
                );
            }
        }
    }

    private static void CheckMembers(SpecValue link, SpecValue bond, SpecFindings findings)
    {
        var members = bond.ItemsOf("members").ToList();
        if (members.Count == 0 && bond.Find("members") is { } none)
        {
            findings.Error(none, "a bond without members", "at least one NIC", "'slipway init' shows each node's links");
        }

        var seen = new Dictionary<string, int>(StringComparer.OrdinalIgnoreCase);
        foreach (var member in members)
        {
            if ((member.Find("name") ?? member.Find("mac") ?? member.Find("pci")) is not { } mark)
            {
                continue;
            }

            if (!seen.TryAdd(mark.Text, mark.Line))
            {
                findings.Error(mark, $"{mark.Text} is already a member (line {seen[mark.Text]})", "each NIC once");
            }

            if (mark.Text == link.TextOf("name"))
            {
                findings.Error(
                    mark,
                    $"{mark.Text} is the name of the bond",
                    "another name, such as bond0",
                    "members are NICs of the machine"
                );
            }
        }

        if (
            members.Any(member => member.Find("name") is not null)
            && members.FirstOrDefault(member => member.Find("name") is null) is { } other
        )
        {
            findings.Error(
                other,
                "some members have a name and some do not",
                "all by name, or all by mac and pci",
                "Talos before 1.12 cannot mix the two forms"
            );
        }
    }

    private static void CheckBondMode(SpecValue bond, SpecFindings findings)
    {
        var mode = bond.TextOf("mode") ?? BondSpec.DefaultMode;
        if (bond.Find("lacpRate") is { } rate && mode != "802.3ad")
        {
            findings.Error(
                rate,
                $"lacpRate with the mode {mode}",
                "mode: 802.3ad, or no lacpRate",
                "only the mode 802.3ad uses LACP; Talos rejects other combinations"
            );
        }

        if (bond.Find("xmitHashPolicy") is { } hash && !s_hashingModes.Contains(mode))
        {
            findings.Error(
                hash,
                $"xmitHashPolicy with the mode {mode}",
                $"one of the modes {string.Join(", ", s_hashingModes)}, or no xmitHashPolicy",
                "the other modes do not use it"
            );
        }
    }
}
