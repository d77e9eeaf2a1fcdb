using System.Net.Sockets;
using System.Text.RegularExpressions;
using Grpc.Core;
using Slipway.Core.Failures;
using Slipway.Core.Identity;
using Slipway.Core.Proxies;
using Slipway.Talos.Tls;

namespace Slipway.Talos.Connections;

/// <summary>
/// Converts gRPC and TLS errors to failure reasons. The same status has different meanings in maintenance mode, and for calls that only
/// control planes support (Talos: internal/app/machined/internal/server/v1alpha1).
/// </summary>
internal static partial class RpcFailures
{
    private const string EtcdHint = "'slipway etcd status' shows which members are down";

    private const string UnreachableHint = "check that the machine is on, the address is correct, and no firewall blocks port 50000";

    private const string SilenceHint = $"check that the machine is on and port 50000 is reachable; {LateAnswer.Hint}";

    private static readonly HashSet<string> s_controlPlaneOnly = new(StringComparer.Ordinal)
    {
        "Bootstrap",
        "Kubeconfig",
        "EtcdMemberList",
        "EtcdStatus",
        "EtcdSnapshot",
        "EtcdRecover",
        "EtcdRemoveMemberByID",
        "EtcdLeaveCluster",
        "EtcdForfeitLeadership",
    };

    /// <param name="late">The error that closed the connection, if known; HTTP/2 does not always report it.</param>
    /// <param name="deadline">The call's deadline; null for the method's default.</param>
    public static SlipwayException Map(
        RpcException error,
        string method,
        TalosTarget target,
        bool maintenance,
        TlsFailedException? late = null,
        TimeSpan? deadline = null
    )
    {
        var call = method[(method.LastIndexOf('/') + 1)..];
        var causes = Causes(error).ToArray();
        if (causes.OfType<ProxyException>().FirstOrDefault() is { } proxy)
        {
            return FromDial(proxy, target);
        }

        var tls = causes.OfType<TlsFailedException>().FirstOrDefault() ?? (causes.Any(IsTransport) ? late : null);
        var (reason, found, hint) =
            tls is not null ? FromTls(tls, maintenance)
            : causes.OfType<SocketException>().FirstOrDefault() is { } socket ? (FailureReason.Unreachable, socket.Message, UnreachableHint)
            : FromStatus(error, method, call, maintenance, causes, deadline);
        // Omit the call's name if no connection was established, because any call would have failed.
        var failed = tls is not null || causes.OfType<SocketException>().Any(NeverConnected) ? "" : $"{call} failed: ";
        return new SlipwayException(reason, $"{target}: {failed}{found}", (Exception?)tls ?? error)
        {
            Node = target.Name,
            Found = found,
            Hint = hint,
            IsLate =
                tls is null && causes.Any(cause => cause is TimeoutException or SocketException { SocketErrorCode: SocketError.TimedOut }),
        };
    }

    /// <summary>Converts the error of a failed TCP connection attempt.</summary>
    public static SlipwayException FromDial(Exception error, TalosTarget target) =>
        new(
            error is ProxyException { Failure: ProxyFailure.Settings } ? FailureReason.BadInput : FailureReason.Unreachable,
            $"{target}: {error.Message}",
            error
        )
        {
            Node = target.Name,
            Found = error.Message,
            Hint = error switch
            {
                ProxyException { Failure: ProxyFailure.Target } =>
                    $"check that the machine is on and the proxy allows port {target.Port}; NO_PROXY lists addresses that bypass it",
                ProxyException => "check the proxy's URL; NO_PROXY lists addresses that bypass it",
                TimeoutException => SilenceHint,
                _ => UnreachableHint,
            },
            IsLate = error is TimeoutException or SocketException { SocketErrorCode: SocketError.TimedOut },
        };

    /// <summary>Returns the TLS error that caused a failure, or null.</summary>
    public static TlsFailure? TlsReason(Exception error) => Causes(error).OfType<TlsFailedException>().FirstOrDefault()?.Failure;

    private static (FailureReason, string, string?) FromTls(TlsFailedException error, bool maintenance) =>
        error.Failure switch
        {
            TlsFailure.NotOurCa => (
                FailureReason.UntrustedPeer,
                error.Message,
                "the node is in maintenance mode, or belongs to another cluster"
            ),
            TlsFailure.WrongFingerprint when !maintenance => (
                FailureReason.UntrustedPeer,
                error.Message,
                "another machine may have this address, or the node has just renewed its certificate: run the same command again"
            ),
            TlsFailure.WrongFingerprint => (
                FailureReason.UntrustedPeer,
                error.Message,
                $"compare it with the node's console again. {BlankMachineCheck.KeyRenewal}. If it differs, another machine has this address"
            ),
            TlsFailure.WrongName => (
                FailureReason.UntrustedPeer,
                error.Message,
                "add the address to machine.certSANs, or use one of these names"
            ),
            TlsFailure.OutsideValidity => (
                FailureReason.UntrustedPeer,
                error.Message,
                "compare the clocks of this machine and of the node"
            ),
            TlsFailure.CertificateRequired => (
                FailureReason.WrongNode,
                error.Message,
                "the node is already configured and belongs to another cluster"
            ),
            TlsFailure.RefusedByPeer => (
                FailureReason.PermissionDenied,
                error.Message,
                maintenance
                    ? "the node is already configured"
                    : "check that the client certificate is from this cluster's CA " + "and not expired"
            ),
            TlsFailure.Cut => (FailureReason.Unreachable, error.Message, "the node may be rebooting; try again"),
            _ => (FailureReason.Unreachable, error.Message, "check that the address and port belong to a Talos API"),
        };

    private static (FailureReason, string, string?) FromStatus(
        RpcException error,
        string method,
        string call,
        bool maintenance,
        Exception[] causes,
        TimeSpan? deadline
    )
    {
        var detail = string.IsNullOrWhiteSpace(error.Status.Detail) ? error.StatusCode.ToString() : Flatten(error.Status.Detail);
        var found = $"{error.StatusCode}: {detail}";
        if (error.StatusCode == StatusCode.DeadlineExceeded)
        {
            // gRPC gives no details for timeouts.
            var limit = deadline ?? RpcDeadlines.ForMethod(method);
            return (FailureReason.TimedOut, $"no response within {limit.TotalSeconds:0} s", LateAnswer.Hint);
        }

        // A joining etcd member is a learner until it has caught up, so this error is temporary.
        if (detail.EndsWith("etcdserver: rpc not supported for learner", StringComparison.Ordinal))
        {
            return (FailureReason.NotYet, found, null);
        }

        // Talos passes the deadline on to etcd, and returns etcd's timeouts under other codes.
        if (call is "EtcdStatus" or "EtcdMemberList" && IsTimeout(detail))
        {
            return (FailureReason.TimedOut, $"no response in time: {detail}", LateAnswer.Hint);
        }

        if (FromTransport(causes) is { } broken)
        {
            return broken;
        }

        return error.StatusCode switch
        {
            StatusCode.Unavailable or StatusCode.Cancelled or StatusCode.Aborted => (
                FailureReason.Unreachable,
                found,
                "the node may be rebooting; try again"
            ),
            StatusCode.Unimplemented when maintenance => (FailureReason.MaintenanceMode, found, "the node is not configured yet"),
            StatusCode.Unimplemented when s_controlPlaneOnly.Contains(call) => (
                FailureReason.NotSupported,
                found,
                "only available on configured control planes"
            ),
            StatusCode.Unimplemented => (FailureReason.NotSupported, found, "not supported by the node's Talos version or mode"),
            // COSI's response for unknown resource types.
            StatusCode.PermissionDenied when method.StartsWith("/cosi.", StringComparison.Ordinal) && IsUnknownType(detail) => (
                FailureReason.NotSupported,
                found,
                null
            ),
            StatusCode.PermissionDenied when maintenance => (
                FailureReason.MaintenanceMode,
                found,
                "the node is not configured yet, and in maintenance mode every client has only the reader role"
            ),
            StatusCode.PermissionDenied when detail.Contains("no request forwarding", StringComparison.OrdinalIgnoreCase) => (
                FailureReason.NotSupported,
                found,
                "workers do not forward calls: use a control plane as endpoint"
            ),
            StatusCode.PermissionDenied or StatusCode.Unauthenticated => (
                FailureReason.PermissionDenied,
                found,
                "the client certificate's role does not allow this call"
            ),
            StatusCode.FailedPrecondition => (FailureReason.NotYet, found, "try again later"),
            StatusCode.AlreadyExists => (FailureReason.AlreadyDone, found, null),
            StatusCode.NotFound => (FailureReason.NotFound, found, null),
            StatusCode.InvalidArgument or StatusCode.OutOfRange => (FailureReason.Rejected, found, null),
            StatusCode.Unknown => FromUnknownCode(call, detail, found),
            _ => (FailureReason.Unknown, found, null),
        };
    }

    /// <summary>Classifies a failure that the connection caused. Returns null for any other failure.</summary>
    private static (FailureReason, string, string?)? FromTransport(Exception[] causes)
    {
        if (causes.OfType<TimeoutException>().FirstOrDefault() is { } timeout)
        {
            return (FailureReason.Unreachable, timeout.Message, SilenceHint);
        }

        // This may be a rejected client certificate, because the TLS alert can be lost if the peer closes the connection immediately.
        if (causes.Any(IsInvalidResponse))
        {
            return (
                FailureReason.Unreachable,
                "the connection ended right after the TLS handshake",
                "the node may be rebooting, or it rejected the client certificate"
            );
        }

        if (causes.LastOrDefault(IsTransport) is { } innermost)
        {
            return (FailureReason.Unreachable, ConnectionText.Describe(innermost), "the node may be rebooting; try again");
        }

        return null;
    }

    /// <summary>Classifies an error by its call and text, because Talos returns errors of etcd and of Go without a status code.</summary>
    private static (FailureReason, string, string?) FromUnknownCode(string call, string detail, string found) =>
        call switch
        {
            // These two errors also occur for a few seconds after a leader election.
            _ when detail.EndsWith("etcdserver: no leader", StringComparison.Ordinal) => (FailureReason.Unreachable, found, EtcdHint),
            _ when detail.EndsWith("etcdserver: unhealthy cluster", StringComparison.Ordinal) => (FailureReason.NotYet, found, EtcdHint),
            // Talos could not parse the config.
            "ApplyConfiguration" => (FailureReason.Rejected, found, null),
            "List" or "Copy" when detail.EndsWith("no such file or directory", StringComparison.Ordinal) => (
                FailureReason.NotFound,
                found,
                null
            ),
            "Logs" when detail.EndsWith("was not registered", StringComparison.Ordinal) => (FailureReason.NotFound, found, null),
            _ => (FailureReason.Unknown, found, null),
        };

    private static bool IsInvalidResponse(Exception cause) =>
        cause
            is HttpIOException { HttpRequestError: HttpRequestError.InvalidResponse }
                or HttpRequestException { HttpRequestError: HttpRequestError.InvalidResponse };

    /// <summary>Flattens Go's nested error lists (hashicorp/go-multierror) into one line.</summary>
    private static string Flatten(string detail) => NextError().Replace(ErrorCount().Replace(detail, ""), "; ").TrimEnd();

    [GeneratedRegex(@"\b\d+ errors? occurred:\n\t\* ", RegexOptions.CultureInvariant)]
    private static partial Regex ErrorCount();

    [GeneratedRegex(@"(?<!\n)\n+\t\* ", RegexOptions.CultureInvariant)]
    private static partial Regex NextError();

    private static bool IsTransport(Exception cause) => cause is IOException or HttpRequestException or TimeoutException;

    private static bool IsTimeout(string detail) =>
        detail.Contains("deadline exceeded", StringComparison.Ordinal) || detail.Contains("timed out", StringComparison.Ordinal);

    private static bool IsUnknownType(string detail) =>
        detail.Contains("not supported", StringComparison.OrdinalIgnoreCase)
        || detail.Contains("not registered", StringComparison.OrdinalIgnoreCase);

    /// <summary>
    /// Lists an error and its causes. This includes gRPC's DebugException, which is not in the chain of inner exceptions.
    /// </summary>
    private static IEnumerable<Exception> Causes(Exception error)
    {
        for (var cause = error; cause is not null; )
        {
            yield return cause;
            cause = cause is RpcException { Status.DebugException: { } debug } ? debug : cause.InnerException;
        }
    }

    /// <summary>Returns true if the connection was never established, and false if it was lost during a call.</summary>
    private static bool NeverConnected(SocketException error) =>
        error.SocketErrorCode is not (SocketError.ConnectionReset or SocketError.ConnectionAborted or SocketError.Shutdown);
}
