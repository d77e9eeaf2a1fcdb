using System.Globalization;
using Slipway.Core.Evidence.Answers;
using Slipway.Core.Evidence.Effects;

namespace Slipway.Core.Validators.Effects;

/// <summary>
/// Asks the RPC of a validator that runs in its node's own network. With --private-rpc it listens on the loopback address alone, so the
/// question is asked there: in the node's Cilium agent, which shares that network.
/// </summary>
internal sealed class ValidatorRpc(AgentQueries agent, int port)
{
    /// <summary>Some 2 MB list all vote accounts of the main cluster.</summary>
    private const int MostBytes = 16 * 1024 * 1024;

    /// <summary>The agent's image has bash, and no program for HTTP.</summary>
    internal const string Script =
        """exec 3<>"/dev/tcp/127.0.0.1/$1" && printf 'POST / HTTP/1.0\r\nHost: 127.0.0.1:%s\r\nContent-Type: application/json\r\n"""
        + """Content-Length: %s\r\n\r\n%s' "$1" "${#2}" "$2" >&3 && head -c "$3" <&3""";

    /// <param name="parameters">As JSON.</param>
    public Task<Answer<T>> AskAsync<T>(string method, string parameters, Func<string, T?> read, CancellationToken cancellationToken)
        where T : class =>
        agent.RunAsync(
            Command(port, method, parameters),
            response => ValidatorAnswers.Body(response) is { } body ? read(body) : null,
            cancellationToken
        );

    /// <summary>UDP sockets of the node.</summary>
    public Task<Answer<string>> AskSocketsAsync(CancellationToken cancellationToken) =>
        agent.RunAsync(["cat", "/proc/net/udp", "/proc/net/udp6"], text => text, cancellationToken);

    internal static IReadOnlyList<string> Command(int port, string method, string parameters) =>
        [
            "timeout",
            "10",
            "bash",
            "-c",
            Script,
            "slipway",
            port.ToString(CultureInfo.InvariantCulture),
            $$"""{"jsonrpc":"2.0","id":1,"method":"{{method}}","params":{{parameters}}}""",
            MostBytes.ToString(CultureInfo.InvariantCulture),
        ];
}
