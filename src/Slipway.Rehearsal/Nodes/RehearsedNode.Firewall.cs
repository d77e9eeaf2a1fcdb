using System.Collections.Concurrent;
using System.Net;
using Slipway.Rehearsal.Configs;

namespace Slipway.Rehearsal.Nodes;

/// <content>Talos' firewall, and the clients of the Talos API.</content>
internal sealed partial class RehearsedNode
{
    /// <summary>The remote ends of the open connections to the Talos API, after NAT. The values are unused.</summary>
    public ConcurrentDictionary<IPEndPoint, bool> Clients { get; } = new();

    /// <summary>True if the firewall accepts a new TCP connection.</summary>
    public bool Admits(IPAddress source, int port) => _active is not { } config || NodeFirewall.Admits(config, source, port);

    /// <summary>
    /// True if the firewall accepts the packets of an open TCP connection. Up to Talos 1.13, only the default action block exempts them.
    /// </summary>
    public bool KeepsConnection(IPAddress source, int port) =>
        Traits.KeepsEstablishedConnections || (_active is { } config && NodeFirewall.Blocks(config)) || Admits(source, port);
}
