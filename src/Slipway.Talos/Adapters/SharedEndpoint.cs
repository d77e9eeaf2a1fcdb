using System.Collections.Concurrent;
using System.Net;
using Slipway.Core.Failures;
using Slipway.Core.Running;
using Slipway.Core.Spec;
using Slipway.Talos.Connections;

namespace Slipway.Talos.Adapters;

/// <summary>
/// Sends one short query to many nodes over a single endpoint connection, as talosctl does, because a TLS handshake per node would cost
/// more than all the queries. This is only an optimization: nodes that do not respond promptly are omitted, and the caller queries them
/// individually.
/// </summary>
internal sealed class SharedEndpoint(TalosEndpoints endpoints, ClientCredentials credentials, TalosChannelFactory channels)
{
    /// <summary>
    /// The maximum number of parallel queries. It is below the 100 streams that HTTP/2 servers usually allow on a connection.
    /// </summary>
    private const int AtOnce = 64;

    /// <returns>The answers by node name.</returns>
    public async Task<IReadOnlyDictionary<string, T>> AskAsync<T>(
        IReadOnlyList<NodeSpec> nodes,
        Func<TalosConnection, CancellationToken, Task<T>> query,
        CancellationToken cancellationToken
    )
    {
        var answers = new ConcurrentDictionary<string, T>();
        if (nodes.Count < 2 || endpoints.Addresses is not [var first, ..])
        {
            return answers;
        }

        var routes = new RouteFinder(endpoints, credentials, channels);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(routes.HeadStart);
        try
        {
            using var endpoint = routes.Connect(first);
            if (!endpoints.AsTalosctl)
            {
                await CaKeyProof.ThrowIfMissingAsync(endpoint, credentials.Ca, limit.Token);
            }

            var targets = nodes.Select(NodeConnections.ToTarget).ToList();
            var forwarded = targets.Where(node => !RouteFinder.IsAt(first, node) && routes.CanForwardTo(node)).ToHashSet();
            // An endpoint may reach itself instead of the node when it dials a loopback address. Testing one such node is enough, because
            // the result is the same for all.
            if (
                !endpoints.AsTalosctl
                && forwarded.FirstOrDefault(IsLoopback) is { } sample
                && !await RouteFinder.HasAddressAsync(endpoint.ForwardTo(sample), sample, limit.Token)
            )
            {
                forwarded.RemoveWhere(IsLoopback);
            }

            await InParallel.SelectAsync(targets, TryAsync, limit.Token, AtOnce);

            async Task<bool> TryAsync(TalosTarget node, CancellationToken token)
            {
                try
                {
                    var connection =
                        RouteFinder.IsAt(first, node) ? endpoint
                        : forwarded.Contains(node) ? endpoint.ForwardTo(node)
                        : null;
                    return connection is not null && answers.TryAdd(node.Name, await query(connection, token));
                }
                catch (SlipwayException)
                {
                    return false;
                }
            }
        }
        catch (Exception error) when (error is SlipwayException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
        }

        return answers;
    }

    private static bool IsLoopback(TalosTarget node) => IPAddress.TryParse(node.Host, out var address) && IPAddress.IsLoopback(address);
}
