using System.Globalization;
using System.Net;
using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Slipway.Agent.Configuration;
using Slipway.Agent.Files;
using Slipway.Xdp;

namespace Slipway.Agent.Stake;

/// <summary>
/// Reads stake from a Solana RPC with getVoteAccounts and getClusterNodes. Also calls getIdentity if the RPC is the local validator.
/// </summary>
internal sealed class RpcStakeSource(StakeConfig config, TimeProvider time) : IStakeSource
{
    /// <summary>The maximum response size in bytes. Mainnet responses are 2 to 4 MB.</summary>
    private const int LongestAnswer = 16 << 20;

    private const int LongestHeadKilobytes = 16;
    private const int LongestMessage = 300;

    public async Task<StakeTable> ReadAsync(CancellationToken cancellationToken)
    {
        // Use a new handler for each refresh: by the next one, DNS may have changed and an idle connection would be closed anyway.
        using var handler = new SocketsHttpHandler
        {
            AllowAutoRedirect = false,
            UseCookies = false,
            // Talos passes the machine config's proxy settings to services.
            UseProxy = !config.IsOwnValidator,
            MaxResponseHeadersLength = LongestHeadKilobytes,
            MaxResponseDrainSize = 0,
            // Never reuse a connection. Requests send "Connection: close", and Agave's server then closes the connection without announcing
            // it, so the client would try to reuse it.
            PooledConnectionLifetime = TimeSpan.Zero,
        };
        using var client = new HttpClient(handler) { Timeout = Timeout.InfiniteTimeSpan };
        var join = new StakeJoin(await IdentityAsync(client, cancellationToken), config.MinimumSol);
        var json = PassingOnTo(join);
        await CallAsync(client, "getVoteAccounts", json.GetTypeInfo<RpcAnswer<VoteAccounts>>(), null, cancellationToken);
        await CallAsync(client, "getClusterNodes", json.GetTypeInfo<RpcAnswer<RpcList<ClusterNode>>>(), null, cancellationToken);
        try
        {
            return join.Table(time.GetUtcNow(), config.Source);
        }
        catch (StakeException problem)
        {
            throw new StakeException($"{config.Source}: {problem.Message}");
        }
    }

    /// <summary>Returns serializer options that pass each list entry to the join as soon as it is parsed.</summary>
    private static JsonSerializerOptions PassingOnTo(StakeJoin join) =>
        new(AgentJson.Default.Options)
        {
            TypeInfoResolver = AgentJson.Default.WithAddedModifier(type =>
            {
                if (type.Type == typeof(RpcList<VoteAccount>))
                {
                    type.CreateObject = () => new RpcList<VoteAccount>(join.Add);
                }
                else if (type.Type == typeof(RpcList<ClusterNode>))
                {
                    type.CreateObject = () => new RpcList<ClusterNode>(join.Add);
                }
            }),
        };

    /// <summary>Returns the local validator's current identity, which can change while it runs. Returns null for a remote RPC.</summary>
    private async Task<string?> IdentityAsync(HttpClient client, CancellationToken cancellationToken)
    {
        if (!config.IsOwnValidator)
        {
            return null;
        }

        var answer = await CallAsync(
            client,
            "getIdentity",
            AgentJson.Default.RpcAnswerNodeIdentity,
            new NodeIdentity(null),
            cancellationToken
        );
        return answer.Identity is { } identity && Base58.TryDecode32(identity, out _) ? identity : null;
    }

    private async Task<T> CallAsync<T>(
        HttpClient client,
        string method,
        JsonTypeInfo<RpcAnswer<T>> type,
        T? otherwise,
        CancellationToken cancellationToken
    )
        where T : class
    {
        using var deadline = new CancellationTokenSource(config.Timeout, time);
        using var both = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, cancellationToken);
        try
        {
            using var request = new HttpRequestMessage(HttpMethod.Post, config.Rpc)
            {
                Content = new StringContent(
                    $$"""{"jsonrpc":"2.0","id":1,"method":"{{method}}"}""",
                    Encoding.ASCII,
                    new MediaTypeHeaderValue("application/json")
                ),
            };
            request.Headers.ConnectionClose = true;
            // Stream the response. If it were buffered, the client would retain its buffers, and an RPC could exhaust the agent's memory.
            using var response = await client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, both.Token);
            if (response.StatusCode != HttpStatusCode.OK)
            {
                var elsewhere = response.Headers.Location is null ? "" : " with another address, which is not followed: name that one";
                throw new StakeException($"the answer's status is {(int)response.StatusCode}{elsewhere}");
            }

            await using var body = new BoundedStream(await response.Content.ReadAsStreamAsync(both.Token), LongestAnswer);
            var answer = await JsonSerializer.DeserializeAsync(body, type, both.Token);
            return answer?.Result
                ?? otherwise
                ?? throw new StakeException(answer?.Error?.Message is { } refusal ? $"it refuses: {refusal}" : "the answer has no result");
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new StakeException($"{config.Source}: {method}: no whole answer within {config.Timeout.TotalSeconds:0} s");
        }
        catch (Exception problem) when (problem is StakeException or HttpRequestException or IOException or JsonException)
        {
            throw new StakeException($"{config.Source}: {method}: {OneLine(MessageOf(problem))}")
            {
                ValidatorIsDown =
                    config.IsOwnValidator && problem is HttpRequestException { HttpRequestError: HttpRequestError.ConnectionError },
            };
        }
    }

    private string MessageOf(Exception problem) =>
        problem switch
        {
            JsonException json => "the answer is not the JSON of a Solana RPC, from "
                + $"line {json.LineNumber + 1}, byte {json.BytePositionInLine + 1} on",
            HttpRequestException { HttpRequestError: HttpRequestError.ConfigurationLimitExceeded } =>
                $"the answer is too long: {problem.GetBaseException().Message.TrimEnd('.')}",
            HttpRequestException { HttpRequestError: HttpRequestError.NameResolutionError } =>
                $"the name {config.Rpc!.Host} cannot be resolved",
            HttpRequestException { HttpRequestError: HttpRequestError.SecureConnectionError } =>
                $"no trusted connection: {problem.GetBaseException().Message.TrimEnd('.')}",
            // The outer exception's message often only refers to the inner exception.
            _ => problem.GetBaseException().Message.TrimEnd('.'),
        };

    /// <summary>
    /// Truncates the text and replaces control characters with spaces. Exception messages quote the server's data, which could otherwise
    /// inject log lines or terminal escape sequences.
    /// </summary>
    public static string OneLine(string text) =>
        string.Concat(
            text.Take(LongestMessage)
                .Select(letter =>
                    char.IsControl(letter) || char.IsSeparator(letter) || char.GetUnicodeCategory(letter) == UnicodeCategory.Format
                        ? ' '
                        : letter
                )
        );
}
