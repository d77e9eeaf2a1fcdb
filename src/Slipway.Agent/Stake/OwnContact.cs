using System.Net;
using Slipway.Agent.Configuration;
using Slipway.Xdp;

namespace Slipway.Agent.Stake;

/// <summary>Contact info of this node's validator in the cluster's gossip.</summary>
/// <param name="ShredVersion">The shred version, or 0 if it is unknown.</param>
/// <param name="Ports">The validator's UDP and TCP ports with their roles.</param>
internal sealed record OwnContact(ushort ShredVersion, IReadOnlyList<LearntPort> Ports)
{
    public bool Equals(OwnContact? other) => ShredVersion == other?.ShredVersion && Ports.SequenceEqual(other.Ports);

    public override int GetHashCode() => HashCode.Combine(ShredVersion, Ports.Count);

    public static OwnContact Create(ClusterNode node)
    {
        (string? Socket, TransportProtocol Protocol, PortRole Role)[] sockets =
        [
            (node.Gossip, TransportProtocol.Udp, PortRole.Gossip),
            (node.Tvu, TransportProtocol.Udp, PortRole.Tvu),
            (node.Tpu, TransportProtocol.Udp, PortRole.Tpu),
            (node.TpuForwards, TransportProtocol.Udp, PortRole.Tpu),
            (node.TpuQuic, TransportProtocol.Udp, PortRole.TpuQuic),
            (node.TpuForwardsQuic, TransportProtocol.Udp, PortRole.TpuQuic),
            (node.TpuVote, TransportProtocol.Udp, PortRole.Vote),
            (node.ServeRepair, TransportProtocol.Udp, PortRole.ServeRepair),
            (node.Rpc, TransportProtocol.Tcp, PortRole.Rpc),
            (node.Pubsub, TransportProtocol.Tcp, PortRole.Rpc),
        ];
        var ports =
            from socket in sockets
            let place = Addresses.ParseSocket(socket.Socket)
            where place?.Port > 0
            select new LearntPort(Addresses.Plain(place.Address), socket.Protocol, (ushort)place.Port, socket.Role);
        return new OwnContact(
            node.ShredVersion ?? 0,
            // Skip a port that has two roles, because no payload check fits both.
            [
                .. ports
                    .GroupBy(port => (port.Address, port.Protocol, port.Port))
                    .Where(roles => roles.Distinct().Count() == 1)
                    .Select(roles => roles.First()),
            ]
        );
    }
}

/// <param name="Address">
/// The address that gossip advertises for the port. It may belong to another machine that runs the same identity.
/// </param>
internal sealed record LearntPort(IPAddress Address, TransportProtocol Protocol, ushort Port, PortRole Role);
