using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Slipway.Core.Failures;
using Slipway.Core.Proxies;
using Slipway.Core.Proxies.Effects;
using Slipway.Core.Spec;

namespace Slipway.Cli.Input;

/// <summary>Finds the addresses that listen on the Talos API port. Only opens a TCP connection, and sends nothing.</summary>
internal static class NetworkSearch
{
    private const int TalosPort = 50000;

    private const int AtOnce = 128;

    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(2);

    /// <summary>Expands an IPv4 CIDR to its host addresses, or any other text as <see cref="NodeRange"/> does.</summary>
    public static IReadOnlyList<string> Expand(string text)
    {
        if (!text.Contains('/', StringComparison.Ordinal))
        {
            return NodeRange.Expand(text);
        }

        var least = 32 - (int)Math.Log2(NodeRange.Most);
        if (
            !IPNetwork.TryParse(text, out var network)
            || network.BaseAddress.AddressFamily != AddressFamily.InterNetwork
            || network.PrefixLength < least
        )
        {
            throw TextFiles.Bad("NETWORK", $"'{text}' cannot be searched", $"an IPv4 network from /{least} to /32, such as 10.0.0.0/24");
        }

        var first = BitConverter.ToUInt32([.. network.BaseAddress.GetAddressBytes().Reverse()]);
        var count = 1 << (32 - network.PrefixLength);
        // Skip the network and broadcast addresses.
        var skipped = count > 2 ? 1 : 0;
        return
        [
            .. Enumerable
                .Range(skipped, count - (2 * skipped))
                .Select(offset => new IPAddress([.. BitConverter.GetBytes(first + (uint)offset).Reverse()]).ToString()),
        ];
    }

    /// <param name="requestTimeout">The request timeout. Half of it is the connect timeout, as in every call to a node.</param>
    /// <returns>The addresses that accept a connection, in the given order.</returns>
    /// <exception cref="SlipwayException">The proxy does not work, so nothing is known about the addresses.</exception>
    public static async Task<IReadOnlyList<string>> FindAsync(
        IReadOnlyList<string> addresses,
        ProxySettings proxy,
        TimeSpan? requestTimeout,
        CancellationToken cancellationToken
    )
    {
        var open = new ConcurrentDictionary<string, bool>();
        var parallel = new ParallelOptions { MaxDegreeOfParallelism = AtOnce, CancellationToken = cancellationToken };
        await Parallel.ForEachAsync(addresses, parallel, async (address, token) =>
        {
            using var enough = CancellationTokenSource.CreateLinkedTokenSource(token);
            enough.CancelAfter(requestTimeout / 2 ?? s_patience);
            try
            {
                await using var stream = await TcpDialer.ConnectAsync(address, TalosPort, proxy, enough.Token);
                open[address] = true;
            }
            catch (ProxyException error) when (error.Failure != ProxyFailure.Target)
            {
                var reason = error.Failure == ProxyFailure.Settings ? FailureReason.BadInput : FailureReason.Unreachable;
                throw new SlipwayException(reason, error.Message, error) { Hint = "NO_PROXY lists networks that bypass the proxy" };
            }
            catch (Exception error)
                when (error is SocketException or ProxyException || (error is OperationCanceledException && !token.IsCancellationRequested))
            {
                // Nothing listens at this address.
            }
        });
        return [.. addresses.Where(open.ContainsKey)];
    }
}
