using System.ComponentModel;
using System.Net;
using Slipway.MachineConfig.Formats;

namespace Slipway.Core.Spec.Drafting;

/// <summary>Chooses an entry of network.operatorCIDRs from the address that the operator's computer sends from.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class DraftOperators
{
    /// <summary>
    /// Returns the CIDR to allow. A private address expands to its whole network, because DHCP leases change. A public IPv4 address is used
    /// alone, because its neighbours are untrusted. An IPv6 address expands to its network if the prefix is /64 or longer, because a
    /// computer changes its address daily within that network (RFC 8981).
    /// </summary>
    /// <param name="prefix">The prefix length of the source's network; null if unknown.</param>
    /// <returns>Null if there is NAT between the source and the machine, so that the machine sees a different address.</returns>
    public static string? Choose(IPAddress source, int? prefix, IPAddress machine)
    {
        var host = Cidr.Host(source);
        var own = new Cidr(source, prefix ?? Cidr.Host(source).Prefix).Network;
        if (host.IsPrivate && !Cidr.Host(machine).IsPrivate)
        {
            return null;
        }

        return $"{(own.IsPrivate || !own.IsGlobal || (own.IsIpv6 && own.Prefix >= 64) ? own : host)}";
    }

    /// <summary>Normalizes a CIDR or IP address to a network; null if the text is neither.</summary>
    public static string? Parse(string text) =>
        Cidr.TryParse(text, out var cidr) ? $"{cidr.Network}"
        : IpText.TryParse(text, out var address) ? $"{Cidr.Host(address)}"
        : null;
}
