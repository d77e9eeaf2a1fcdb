using System.Net;
using System.Net.Sockets;
using Slipway.Core.Failures;
using Slipway.Core.Proxies;
using Slipway.Core.Proxies.Effects;
using Slipway.Talos.Api;
using Slipway.Talos.Connections;
using Slipway.Talos.Cosi;

namespace Slipway.Talos.Adapters;

/// <summary>
/// Finds out whether a node is reached at its own address or through an endpoint. The attempts overlap, so an address that drops packets
/// costs a short delay instead of a timeout.
/// </summary>
internal sealed class RouteFinder(TalosEndpoints endpoints, ClientCredentials credentials, TalosChannelFactory channels)
{
    /// <summary>How long the preferred route is tried before the other starts: 1.5 s by default, enough for one lost SYN.</summary>
    public TimeSpan HeadStart => channels.ConnectTimeout * 0.3;

    /// <summary>
    /// Returns true if an endpoint can forward to the node. Endpoints forward only to port 50000, and would resolve localhost to
    /// themselves.
    /// </summary>
    public bool CanForwardTo(TalosTarget node) =>
        node is { Port: TalosTarget.DefaultPort, Host: not "localhost" } && endpoints.Addresses.Any(endpoint => !IsAt(endpoint, node));

    /// <param name="wasForwarded">True when the node was last reached through an endpoint.</param>
    /// <returns>A connection through an endpoint, which the caller must dispose; null if the node is reachable directly.</returns>
    /// <exception cref="SlipwayException">The node is unreachable both directly and through the endpoints.</exception>
    public async Task<TalosConnection?> FindAsync(TalosTarget node, bool wasForwarded, CancellationToken cancellationToken)
    {
        var others = endpoints.Addresses.Where(endpoint => !IsAt(endpoint, node)).Distinct().ToList();
        var isEndpoint = endpoints.Addresses.Any(endpoint => IsAt(endpoint, node));
        var asTalosctl = endpoints.AsTalosctl && !isEndpoint;
        // Null stands for the node's own address.
        var waiting = new Queue<TalosEndpoint?>(wasForwarded || asTalosctl ? [.. others, null] : [null, .. others]);
        var running = new List<Task<Attempt>>();
        var failed = new List<Attempt>();
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        try
        {
            while (waiting.Count > 0 || running.Count > 0)
            {
                var delay = Timeout.InfiniteTimeSpan;
                if (waiting.TryDequeue(out var route))
                {
                    running.Add(route is null ? TryDirectAsync(node, end.Token) : TryThroughAsync(route, node, asTalosctl, end.Token));
                    delay = route is not null && waiting.TryPeek(out var next) && next is not null ? HeadStart / 6 : HeadStart;
                }

                await Task.WhenAny([.. running, Task.Delay(delay, end.Token)]);
                cancellationToken.ThrowIfCancellationRequested();
                while (running.Find(attempt => attempt.IsCompleted) is { } ended)
                {
                    running.Remove(ended);
                    var attempt = await ended;
                    if (attempt.Failure is null)
                    {
                        return attempt.Connection;
                    }

                    failed.Add(attempt);
                }
            }

            throw Combine(node, failed);
        }
        finally
        {
            await end.CancelAsync();
            await ((Task)Task.WhenAll(running)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            foreach (var late in running.Where(attempt => attempt.IsCompletedSuccessfully))
            {
                (await late).Connection?.Dispose();
            }
        }
    }

    /// <summary>Connects to an endpoint and pins the first server key, so that one identity check holds for all later calls.</summary>
    public TalosConnection Connect(TalosEndpoint endpoint) =>
        channels.Connect(
            new TalosTarget
            {
                Name = "endpoint",
                Host = endpoint.Host,
                Port = endpoint.Port,
            },
            credentials.Current() with
            {
                OnlyFirstKey = true,
            }
        );

    public static bool IsAt(TalosEndpoint endpoint, TalosTarget node) =>
        endpoint.Port == node.Port && TalosEndpoint.Canonical(endpoint.Host) == TalosEndpoint.Canonical(node.Host);

    /// <summary>
    /// Checks only the TCP connection, so that a machine with a wrong certificate is reported rather than bypassed through an endpoint.
    /// </summary>
    private async Task<Attempt> TryDirectAsync(TalosTarget node, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(channels.ConnectTimeout);
        try
        {
            await using var stream = await TcpDialer.ConnectAsync(node.Host, node.Port, channels.Proxy, limit.Token);
            return new Attempt(Leg.Direct);
        }
        catch (Exception error) when (error is SocketException or ProxyException)
        {
            return new Attempt(Leg.Direct) { Failure = RpcFailures.FromDial(error, node) };
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            var timeout = TlsDialer.TimedOut(node, channels.ConnectTimeout, channels.Proxy);
            return new Attempt(Leg.Direct) { Failure = RpcFailures.FromDial(timeout, node) };
        }
    }

    private async Task<Attempt> TryThroughAsync(TalosEndpoint route, TalosTarget node, bool asTalosctl, CancellationToken cancellationToken)
    {
        var leg = Leg.ToEndpoint;
        var isKept = false;
        var endpoint = Connect(route);
        var target = endpoint.Target;
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        try
        {
            // Verify the endpoint first: it can read and change all forwarded traffic, and any worker can get a certificate for its
            // address.
            await (
                endpoints.AsTalosctl
                    ? new SystemApi(endpoint).VersionAsync(cancellationToken)
                    : CaKeyProof.ThrowIfMissingAsync(endpoint, credentials.Ca, cancellationToken)
            );
            leg = Leg.ToNode;
            limit.CancelAfter(channels.ConnectTimeout);
            var forwarded = endpoint.ForwardTo(node);
            await new SystemApi(forwarded).VersionAsync(limit.Token);
            isKept = asTalosctl || await HasAddressAsync(forwarded, node, limit.Token);
            return isKept
                ? new Attempt(leg) { Connection = forwarded }
                : Failed(new SlipwayException(FailureReason.Unreachable, $"{target} treats this loopback address as its own"));
        }
        catch (SlipwayException error)
        {
            return Failed(error);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return Failed(new SlipwayException(FailureReason.TimedOut, $"{target} got no response from the node in time"));
        }
        finally
        {
            if (!isKept)
            {
                endpoint.Dispose();
            }
        }

        Attempt Failed(SlipwayException error) => new(leg) { Failure = error, Endpoint = target };
    }

    /// <summary>
    /// Returns false if the node's address is a loopback address that the responding machine does not own. Such an address may be the local
    /// end of a tunnel, and an endpoint that dials it reaches itself.
    /// </summary>
    public static async Task<bool> HasAddressAsync(TalosConnection forwarded, TalosTarget node, CancellationToken cancellationToken) =>
        !IPAddress.TryParse(node.Host, out var address)
        || !IPAddress.IsLoopback(address)
        || (await new NodeResources(new ResourceState(forwarded)).AddressesAsync(cancellationToken)).Any(own =>
            own.Link != "lo" && own.Address.Split('/')[0] == address.ToString()
        );

    /// <summary>Combines the failure of the direct attempt with that of the endpoint attempt that got furthest.</summary>
    private static SlipwayException Combine(TalosTarget node, List<Attempt> failed)
    {
        var direct = failed.Single(attempt => attempt.Leg == Leg.Direct).Failure!;
        var closest = failed.MaxBy(attempt => attempt.Leg)!;
        var failure = closest.Failure!;
        // apid forwards the error message of Go's TLS client.
        if (closest.Leg == Leg.ToNode && failure.Found?.Contains("signed by unknown authority", StringComparison.Ordinal) == true)
        {
            return new SlipwayException(
                FailureReason.MaintenanceMode,
                $"{direct.Message}; {closest.Endpoint} finds a machine there that is in maintenance mode or belongs to another cluster"
            )
            {
                Node = node.Name,
                Found = direct.Found,
                Hint = "endpoints forward only to nodes of their cluster: reach a blank machine directly, or through HTTPS_PROXY",
            };
        }

        var told =
            closest.Leg == Leg.ToNode && failure.Found is { } found ? $"{closest.Endpoint} cannot reach it: {found}" : failure.Message;
        return new SlipwayException(direct.Reason, $"{direct.Message}; {told}", direct)
        {
            Node = node.Name,
            Found = direct.Found,
            Hint = direct.Hint,
            IsLate = direct.IsLate || (closest.Leg == Leg.ToNode && failure.IsLate),
        };
    }

    /// <summary>How far an attempt got.</summary>
    private enum Leg
    {
        Direct,
        ToEndpoint,
        ToNode,
    }

    private sealed record Attempt(Leg Leg)
    {
        public TalosConnection? Connection { get; init; }

        public SlipwayException? Failure { get; init; }

        public TalosTarget? Endpoint { get; init; }
    }
}
