using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using Slipway.Core.Proxies;
using Slipway.Core.Proxies.Effects;
using Slipway.Core.Spec.Drafting;

namespace Slipway.Cli.Input;

/// <summary>Finds the source networks from which this computer reaches the machines, based on its local routing table.</summary>
internal static class OperatorNetworks
{
    private const int TalosPort = 50000;

    /// <returns>Empty if a proxy or NAT changes the source address that any machine sees.</returns>
    public static async Task<IReadOnlyList<string>> FindAsync(
        IReadOnlyList<string> machines,
        ProxySettings proxy,
        CancellationToken cancellationToken
    )
    {
        var own = NetworkInterface.GetAllNetworkInterfaces().SelectMany(link => link.GetIPProperties().UnicastAddresses).ToList();
        var networks = new List<string>();
        foreach (var machine in machines)
        {
            if (
                TcpDialer.DescribeRoute(machine, TalosPort, proxy).Length > 0
                || await RouteAsync(machine, cancellationToken) is not var (source, target)
                || DraftOperators.Choose(source, own.Find(entry => entry.Address.Equals(source))?.PrefixLength, target) is not { } network
            )
            {
                return [];
            }

            networks.Add(network);
        }

        return [.. networks.Distinct()];
    }

    /// <summary>
    /// Finds the source address for a machine by connecting a UDP socket. This sends no packet; the kernel only selects the address.
    /// </summary>
    private static async Task<(IPAddress Source, IPAddress Target)?> RouteAsync(string machine, CancellationToken cancellationToken)
    {
        try
        {
            var target = (await Dns.GetHostAddressesAsync(machine, cancellationToken))[0];
            using var socket = new Socket(target.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
            await socket.ConnectAsync(target, TalosPort, cancellationToken);
            return (((IPEndPoint)socket.LocalEndPoint!).Address, target);
        }
        catch (SocketException)
        {
            return null;
        }
    }
}
