using System.Net;
using System.Net.Sockets;
using Slipway.Core.Proxies;
using Slipway.Core.Spec.Drafting;

namespace Slipway.Talos.Connections;

/// <summary>The route from this computer to a machine, according to the local routing table.</summary>
internal sealed record LocalRoute(IPAddress Source, IPAddress Target)
{
    /// <summary>True if the addresses show that NAT changes the source address. NAT between two private networks does not show.</summary>
    public bool HasNat => DraftOperators.Choose(Source, prefix: null, Target) is null;

    /// <summary>Finds the route by connecting a UDP socket. This sends no packet; the kernel only selects the source address.</summary>
    /// <returns>Null if there is no route, or if connections go through a proxy.</returns>
    public static async Task<LocalRoute?> FindAsync(string host, int port, ProxySettings proxy, CancellationToken cancellationToken)
    {
        host = host.Trim('[', ']');
        if (proxy.Find(host, port) is not null)
        {
            return null;
        }

        try
        {
            var target = (await Dns.GetHostAddressesAsync(host, cancellationToken))[0];
            using var socket = new Socket(target.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
            await socket.ConnectAsync(target, port, cancellationToken);
            return new(((IPEndPoint)socket.LocalEndPoint!).Address, target);
        }
        catch (SocketException)
        {
            return null;
        }
    }
}
