using System.Globalization;
using System.Net;
using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Slipway.Agent.Configuration;
using Slipway.Agent.Files;

namespace Slipway.Agent.Stake;

/// <summary>Reads stake from a Solana RPC, and the validator's own contact info from a local one.</summary>
/// <param name="contacts">Receives the contact info; null unless the RPC is that of the node's validator.</param>
internal sealed class RpcStakeSource(StakeConfig config, TimeProvider time, ContactKeeper? contacts = null) : IStakeSource
{
    /// <summary>The maximum response size in bytes. Mainnet responses are 2 to 4 MB.</summary>
    private const int LongestAnswer = 16 << 20;

    private const int LongestHeadKilobytes = 16;
    private const int LongestMessage = 300;

    public async Task<StakeTable> ReadAsync(CancellationToken cancellationToken)
    {
        using var client = CreateClient();
        var join = new StakeJoin(config.MinimumSol);
        try
        {
            await CallAsync(client, "getVoteAccounts", PassOn<VoteAccounts, VoteAccount>(join.Add), cancellationToken);
        }
        catch (StakeException) when (contacts is not null)
        {
            // A client that reports no stakes may still report its ports.
            await RefreshContactAsync(cancellationToken);
            throw;
        }

        await ReadNodesAsync(client, join.Add, cancellationToken);
        try
        {
            return join.Table(time.GetUtcNow(), config.Source);
        }
        catch (StakeException problem)
        {
            throw new StakeException($"{config.Source}: {problem.Message}");
        }
    }

    /// <summary>Reads only the contact info. Returns true if the validator answered.</summary>
    public async Task<bool> RefreshContactAsync(CancellationToken cancellationToken)
    {
        using var client = CreateClient();
        try
        {
            await ReadNodesAsync(client, _ => { }, cancellationToken);
            return true;
        }
        catch (StakeException)
        {
            return false;
        }
    }

    /// <summary>Reads the nodes in gossip, and records the entry of the validator's identity, which can change while it runs.</summary>
    private async Task ReadNodesAsync(HttpClient client, Action<ClusterNode> receive, CancellationToken cancellationToken)
    {
        OwnContact? contact = null;
        try
        {
            var identity = contacts is null ? null : await FindIdentityAsync(client, cancellationToken);
            var nodes = PassOn<RpcList<ClusterNode>, ClusterNode>(node =>
            {
                receive(node);
                if (node?.Pubkey is { } key && key == identity)
                {
                    contact = OwnContact.Create(node);
                }
            });
            await CallAsync(client, "getClusterNodes", nodes, cancellationToken);
        }
        catch
        {
            contacts?.Record(null);
            throw;
        }

        contacts?.Record(contact);
    }

    /// <summary>Returns null if the validator does not name its identity. The stakes do not depend on it.</summary>
    private async Task<string?> FindIdentityAsync(HttpClient client, CancellationToken cancellationToken)
    {
        try
        {
            return (await CallAsync(client, "getIdentity", AgentJson.Default.RpcAnswerNodeIdentity, cancellationToken)).Identity;
        }
        catch (StakeException)
        {
            return null;
        }
    }

    /// <summary>Each refresh has a new client: by the next one, DNS may have changed and an idle connection would be closed.</summary>
    private HttpClient CreateClient()
    {
        var handler = new SocketsHttpHandler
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
        return new HttpClient(handler) { Timeout = Timeout.InfiniteTimeSpan };
    }

    /// <summary>Returns the type of an answer whose list entries are passed on as soon as they are parsed.</summary>
    private static JsonTypeInfo<RpcAnswer<TResult>> PassOn<TResult, TEntry>(Action<TEntry> receive)
        where TResult : class =>
        new JsonSerializerOptions(AgentJson.Default.Options)
        {
            TypeInfoResolver = AgentJson.Default.WithAddedModifier(type =>
            {
                if (type.Type == typeof(RpcList<TEntry>))
                {
                    type.CreateObject = () => new RpcList<TEntry>(receive);
                }
            }),
        }.GetTypeInfo<RpcAnswer<TResult>>();

    private async Task<T> CallAsync<T>(
        HttpClient client,
        string method,
        JsonTypeInfo<RpcAnswer<T>> type,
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
            return answer switch
            {
                { Result: { } result } => result,
                { Error.Message: { } refusal } => throw new StakeException($"it refuses: {refusal}") { IsRefusal = true },
                _ => throw new StakeException("the answer has no result"),
            };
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
                IsRefusal = problem is StakeException { IsRefusal: true },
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
