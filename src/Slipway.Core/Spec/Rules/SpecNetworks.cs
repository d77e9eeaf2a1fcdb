using System.Net;
using Slipway.Core.Spec.Formats;
using Slipway.Core.Spec.Reading;
using Slipway.MachineConfig.Formats;

namespace Slipway.Core.Spec.Rules;

/// <summary>Networks and addresses of a spec, for rules that compare them.</summary>
internal static class SpecNetworks
{
    public static IEnumerable<(SpecValue At, Cidr Cidr)> Read(SpecValue? list)
    {
        foreach (var item in list?.Items ?? [])
        {
            if (Cidr.TryParse(item.Text, out var cidr))
            {
                yield return (item, cidr);
            }
        }
    }

    /// <summary>Lists each node's Talos API address and static addresses, except DNS names and a loopback API address.</summary>
    public static IEnumerable<(SpecValue At, IPAddress Address, string Name)> NodeAddresses(SpecValue root)
    {
        foreach (var node in root.ItemsOf("nodes"))
        {
            var name = node.TextOf("name") ?? node.Path;
            if (node.Find("address") is { } at && IpText.TryParse(at.Text, out var address) && !IPAddress.IsLoopback(address))
            {
                yield return (at, address, name);
            }

            foreach (var (item, cidr) in StaticAddresses(node))
            {
                yield return (item, cidr.Address, name);
            }
        }
    }

    public static IEnumerable<(SpecValue At, Cidr Cidr)> StaticAddresses(SpecValue node) =>
        Links(node).SelectMany(link => Read(link.Find("addresses")));

    public static IEnumerable<SpecValue> Interfaces(SpecValue node) =>
        new[] { node.Find("interface"), node.Find("privateInterface") }.OfType<SpecValue>();

    /// <summary>Every mapping of a node that can have addresses and routes.</summary>
    public static IEnumerable<SpecValue> Links(SpecValue node) => Interfaces(node).SelectMany(WithVlan);

    public static IEnumerable<SpecValue> WithVlan(SpecValue? link) => new[] { link, link?.Find("vlan") }.OfType<SpecValue>();

    /// <summary>The host part of the endpoint when it is an address and not loopback.</summary>
    public static (SpecValue At, IPAddress Address)? Endpoint(SpecValue root)
    {
        if (root.Find("endpoint") is not { } at || !MiscFormats.TryEndpoint(at.Text, out var endpoint))
        {
            return null;
        }

        return IpText.TryParse(endpoint.DnsSafeHost, out var address) && !IPAddress.IsLoopback(address) ? (at, address) : null;
    }
}
