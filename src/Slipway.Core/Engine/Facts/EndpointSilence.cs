using System.Net;
using System.Net.Sockets;
using Slipway.Core.Proxies;

namespace Slipway.Core.Observing;

internal enum SilenceKind
{
    /// <summary>No machine has the address.</summary>
    Vacant,

    /// <summary>Nothing came back: the address is free, or something drops the packets.</summary>
    NoReply,

    /// <summary>A machine has the address, and refuses or cuts the connection, as a load balancer without backends does.</summary>
    Refused,
}

/// <summary>How the cluster's endpoint failed to answer. The control planes may answer at their own addresses all the same.</summary>
internal sealed record EndpointSilence(SilenceKind Kind, string Reason)
{
    /// <param name="error">The failure of a connection or a request, with the socket's error among its causes.</param>
    public static EndpointSilence From(Uri endpoint, Exception error) =>
        new(
            error.GetBaseException() switch
            {
                SocketException { SocketErrorCode: SocketError.HostUnreachable } => SilenceKind.Vacant,
                // The kernel answers for every loopback address, so there a refusal is no sign of a machine.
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
