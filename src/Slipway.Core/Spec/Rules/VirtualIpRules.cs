using System.Buffers.Binary;
using System.Net;
using Slipway.Core.Spec.Reading;
using Slipway.MachineConfig.Formats;

namespace Slipway.Core.Spec.Rules;

/// <summary>Rules about <c>network.virtualIP</c>.</summary>
internal static class VirtualIpRules
{
    private const string FreeAddress = "a free address on the control planes' network";

    public static (SpecValue At, IPAddress Address)? Read(SpecValue root) =>
        root.Find("network", "virtualIP") is { } at && IpText.TryParse(at.Text, out var address) ? (at, address) : null;

    public static void Check(SpecValue root, SpecFindings findings)
    {
        if (Read(root) is not var (at, address))
        {
            return;
        }

        if (FindUse(root, address) is { } use)
        {
            findings.Error(at, $"the virtual IP {address} is {use}", FreeAddress);
        }

        foreach (var node in root.ItemsOf("nodes").Where(node => node.IsWhole && node.TextOf("role") == "controlplane"))
        {
            if (!SpecNetworks.Interfaces(node).Any())
            {
                findings.Error(
                    at,
                    $"the control plane {node.TextOf("name") ?? node.Path} has no link for the virtual IP",
                    "the key 'interface' in every control plane",
                    "add 'interface: {name: ...}'; 'slipway discover' lists the links"
                );
            }
        }
    }

    /// <summary>Describes why the address is unavailable according to the spec; null if it is free.</summary>
    private static string? FindUse(SpecValue root, IPAddress address)
    {
        var nodes = root.ItemsOf("nodes");
        var networks = nodes.SelectMany(SpecNetworks.StaticAddresses).Select(own => own.Cidr).ToList();
        var gateways = nodes
            .SelectMany(node => SpecNetworks.WithVlan(node.Find("interface")))
            .SelectMany(link => new[] { link.TextOf("gateway"), link.TextOf("gateway6") });
        if (nodes.FirstOrDefault(HasAddress) is { } owner)
        {
            return $"the address of {owner.TextOf("name") ?? owner.Path}";
        }

        if (gateways.Any(IsSameAddress))
        {
            return "a gateway of the nodes";
        }

        if (address.GetAddressBytes() is [0, _, _, _] or [>= 224, _, _, _] || address.IsIPv6Multicast || address.Equals(IPAddress.IPv6Any))
        {
            return "not a host address";
        }

        return networks.Find(IsReserved) is { } network ? $"reserved in the network {network.Network}" : null;

        bool HasAddress(SpecValue node) =>
            IsSameAddress(node.TextOf("address")) || SpecNetworks.StaticAddresses(node).Any(own => own.Cidr.Address.Equals(address));

        bool IsSameAddress(string? text) => IpText.Canonical(text ?? "") == address.ToString();

        // The first and last addresses of an IPv4 network are its network and broadcast addresses.
        bool IsReserved(Cidr own) =>
            own is { IsIpv6: false, Prefix: < 31 }
            && own.Contains(address)
            && ((BinaryPrimitives.ReadUInt32BigEndian(address.GetAddressBytes()) + 1) & (uint.MaxValue >> own.Prefix)) <= 1;
    }
}
