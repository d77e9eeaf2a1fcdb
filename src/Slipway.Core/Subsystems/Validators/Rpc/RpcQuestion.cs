using System.Globalization;
using Slipway.Core.Evidence.Answers;

namespace Slipway.Core.Validators;

/// <summary>
/// A JSON-RPC request to a validator client. Requests are batched into one command, because each command needs a connection and a process
/// in the pod.
/// </summary>
/// <param name="Parameters">The parameters as JSON.</param>
internal record RpcQuestion(string Method, string Parameters)
{
    /// <summary>Separates the responses in the output. Valid JSON cannot contain this character.</summary>
    public const char Separator = '\x1e';

    /// <summary>The size limit for responses. The list of all mainnet vote accounts takes about 2 MB.</summary>
    private const int MaxBytes = 16 * 1024 * 1024;

    public static RpcQuestion<string> Identity { get; } = Create("getIdentity", "[]", ValidatorAnswers.Identity);

    public static RpcQuestion<NodeHealth> Health { get; } = Create("getHealth", "[]", ValidatorAnswers.Health);

    /// <summary>Requests the newest slot for which the client has a shred. Needs --full-rpc-api.</summary>
    public static RpcQuestion<SlotCount> Received { get; } = Create("getMaxShredInsertSlot", "[]", ValidatorAnswers.OptionalSlot);

    public static RpcQuestion<EpochPosition> Epoch { get; } =
        Create("getEpochInfo", """[{"commitment":"processed"}]""", ValidatorAnswers.Epoch);

    public static RpcQuestion<SlotCount> Final { get; } = Create("getSlot", """[{"commitment":"finalized"}]""", ValidatorAnswers.Slot);

    public static RpcQuestion<BlockTime> Clock { get; } =
        new(
            "getAccountInfo",
            """["SysvarC1ock11111111111111111111111111111111",{"commitment":"processed","encoding":"jsonParsed"}]""",
            ValidatorAnswers.BlockTime
        );

    public string Request => $$"""{"jsonrpc":"2.0","id":1,"method":"{{Method}}","params":{{Parameters}}}""";

    private static string Script { get; } = ScriptFiles.Read("ask.sh");

    /// <summary>
    /// Requests a vote account. Without keepUnstakedDelinquents, Agave omits an account that has no stake and does not vote, such as a new
    /// account.
    /// </summary>
    /// <param name="address">The vote account's address, or null to find the account that <paramref name="identity"/> votes with.</param>
    public static RpcQuestion<VoteAccount> Account(string? address, string identity = "") =>
        Create(
            "getVoteAccounts",
            address is null
                ? """[{"keepUnstakedDelinquents":true}]"""
                : $$"""[{"commitment":"processed","keepUnstakedDelinquents":true,"votePubkey":"{{address}}"}]""",
            body => ValidatorAnswers.Account(body, address, identity)
        );

    /// <summary>
    /// Returns the requests for a client's vote progress. Their order prevents slow responses from looking like replay lag, stalled
    /// finalization or missing votes.
    /// </summary>
    public static RpcQuestion[] Votes(string address) => [Received, Epoch, Final, Account(address)];

    /// <param name="read">Parses the response body.</param>
    public static RpcQuestion<T> Create<T>(string method, string parameters, Func<string, T?> read)
        where T : class => new(method, parameters, response => ValidatorAnswers.Body(response) is { } body ? read(body) : null);

    /// <param name="seconds">The timeout for all responses together.</param>
    public static IReadOnlyList<string> Command(int port, int seconds, params IEnumerable<RpcQuestion> questions) =>
        [
            "timeout",
            seconds.ToString(CultureInfo.InvariantCulture),
            "bash",
            "-c",
            Script,
            "slipway",
            port.ToString(CultureInfo.InvariantCulture),
            .. questions.Select(question => question.Request),
            MaxBytes.ToString(CultureInfo.InvariantCulture),
        ];
}

/// <param name="Read">Parses the complete HTTP response, including the status line.</param>
internal sealed record RpcQuestion<T>(string Method, string Parameters, Func<string, T?> Read) : RpcQuestion(Method, Parameters)
    where T : class;

/// <summary>The output of one <see cref="RpcQuestion.Command"/>. It is truncated if the client stops responding.</summary>
internal sealed class RpcAnswers(RpcQuestion[] asked, Answer<string> output)
{
    private readonly string[] _responses = output.Value?.Split(RpcQuestion.Separator) ?? [];

    public Answer<T> Read<T>(RpcQuestion<T> question)
        where T : class =>
        _responses.ElementAtOrDefault(Array.FindIndex(asked, other => other.Request == question.Request)) is { } response
            ? Answer.Read(output.Command, response, question.Read)
            : new(output.Command, null, output.Problem ?? "its response is truncated") { ExitCode = output.ExitCode };

    /// <returns>Null if a required response is missing.</returns>
    public VoteProgress? ReadVotes(string address)
    {
        var received = Read(RpcQuestion.Received).Value?.Slots;
        var replayed = Read(RpcQuestion.Epoch).Value?.AbsoluteSlot;
        var final = Read(RpcQuestion.Final).Value?.Slots;
        var account = Read(RpcQuestion.Account(address)).Value;
        if (replayed is not { } slot || final is null || account?.LastVote is not { } lastVote)
        {
            return null;
        }

        var newest = received - slot <= CatchUp.HealthyBehind ? received!.Value : slot;
        return new(slot, newest, final.Value, lastVote, account.HasStake);
    }

    /// <returns>The age of the newest replayed block; null if the response is missing.</returns>
    public TimeSpan? ReadBlockAge(DateTimeOffset now) =>
        Read(RpcQuestion.Clock).Value is { } block ? (block.Answered ?? now) - block.Made : null;
}
