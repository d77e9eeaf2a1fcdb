using System.Net;
using System.Net.Sockets;
using Slipway.Core.Proxies;

namespace Slipway.Core.Observing;

internal enum EndpointOutageKind
{
    /// <summary>No machine has the address.</summary>
    Vacant,

    /// <summary>No response: the address is unused, or the packets are dropped.</summary>
    NoReply,

    /// <summary>A machine has the address, but refuses or resets the connection, as a load balancer without backends does.</summary>
    Refused,
}

/// <summary>How the cluster's endpoint failed to respond. The control planes may still respond at their own addresses.</summary>
internal sealed record EndpointOutage(EndpointOutageKind Kind, string Reason)
{
    /// <param name="error">The failure of a connection or a request, with the socket's error among its causes.</param>
    public static EndpointOutage From(Uri endpoint, Exception error) =>
        new(
            error.GetBaseException() switch
            {
                SocketException { SocketErrorCode: SocketError.HostUnreachable } => EndpointOutageKind.Vacant,
                // The kernel responds on every loopback address, so a refusal there does not show that a machine has the address.
                SocketException { SocketErrorCode: SocketError.ConnectionRefused } => IsLoopback(endpoint)
                    ? EndpointOutageKind.Vacant
                    : EndpointOutageKind.Refused,
                SocketException { SocketErrorCode: SocketError.ConnectionReset or SocketError.Shutdown } => EndpointOutageKind.Refused,
                ProxyException { IsRefusedByTarget: true } => EndpointOutageKind.Refused,
                ProxyException => EndpointOutageKind.NoReply,
                _ when error is SlipwayException { Reason: FailureReason.TimedOut } => EndpointOutageKind.NoReply,
                SocketException or OperationCanceledException => EndpointOutageKind.NoReply,
                _ => EndpointOutageKind.Refused,
            },
            error.Message
        );

    private static bool IsLoopback(Uri endpoint) => IPAddress.TryParse(endpoint.DnsSafeHost, out var host) && IPAddress.IsLoopback(host);
}
