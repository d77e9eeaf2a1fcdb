using System.ComponentModel;
using System.Net;
using Slipway.MachineConfig.Formats;

namespace Slipway.Core.Spec.Drafting;

/// <summary>Chooses an entry of network.operatorCIDRs from the address that the operator's computer sends from.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class DraftOperators
{
    /// <summary>
    /// A private address gives its whole network, because leases change. A public one stands alone: its neighbours are strangers.
    /// IPv6 keeps its /64, in which a computer changes its address daily (RFC 8981).
    /// </summary>
    /// <param name="prefix">Of the source's own network; null when it is unknown.</param>
    /// <returns>Null when NAT lies between the two, so that the machine sees another address.</returns>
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

    /// <summary>Null when the text is no network.</summary>
    public static string? Parse(string text) =>
        Cidr.TryParse(text, out var cidr) ? $"{cidr.Network}"
        : IpText.TryParse(text, out var address) ? $"{Cidr.Host(address)}"
        : null;
}
