using System.Net;
using System.Net.Sockets;
using Slipway.Core.Proxies;

namespace Slipway.Core.Observing;

internal enum SilenceKind
{
    /// <summary>No machine has the address.</summary>
    Vacant,

    /// <summary>No response: the address is unused, or the packets are dropped.</summary>
    NoReply,

    /// <summary>A machine has the address, but refuses or resets the connection, as a load balancer without backends does.</summary>
    Refused,
}

/// <summary>How the cluster's endpoint failed to respond. The control planes may still respond at their own addresses.</summary>
internal sealed record EndpointSilence(SilenceKind Kind, string Reason)
{
    /// <param name="error">The failure of a connection or a request, with the socket's error among its causes.</param>
    public static EndpointSilence From(Uri endpoint, Exception error) =>
        new(
            error.GetBaseException() switch
            {
                SocketException { SocketErrorCode: SocketError.HostUnreachable } => SilenceKind.Vacant,
                // The kernel responds on every loopback address, so a refusal there does not show that a machine has the address.
                SocketException { SocketErrorCode: SocketError.ConnectionRefused } => IsLoopback(endpoint)
                    ? SilenceKind.Vacant
                    : SilenceKind.Refused,
                SocketException { SocketErrorCode: SocketError.ConnectionReset or SocketError.Shutdown } => SilenceKind.Refused,
                ProxyException { IsRefusedByTarget: true } => SilenceKind.Refused,
                ProxyException => SilenceKind.NoReply,
                _ when error is SlipwayException { Reason: FailureReason.TimedOut } => SilenceKind.NoReply,
                SocketException or OperationCanceledException => SilenceKind.NoReply,
                _ => SilenceKind.Refused,
            },
            error.Message
        );

    private static bool IsLoopback(Uri endpoint) => IPAddress.TryParse(endpoint.DnsSafeHost, out var host) && IPAddress.IsLoopback(host);
}
