using System.Globalization;
using Slipway.Core.Evidence.Answers;

namespace Slipway.Core.Validators;

/// <summary>
/// A question to a client's RPC. Several share one command, because each command costs a connection and a process in the pod.
/// </summary>
/// <param name="Parameters">As JSON.</param>
internal record RpcQuestion(string Method, string Parameters)
{
    /// <summary>Stands between two answers. JSON cannot contain it.</summary>
    public const char Separator = '\x1e';

    /// <summary>Some 2 MB list all vote accounts of the main cluster.</summary>
    private const int MaxBytes = 16 * 1024 * 1024;

    public static RpcQuestion<string> Identity { get; } = Create("getIdentity", "[]", ValidatorAnswers.Identity);

    public static RpcQuestion<NodeHealth> Health { get; } = Create("getHealth", "[]", ValidatorAnswers.Health);

    /// <summary>The newest slot of which it has a shred. Only a validator with --full-rpc-api tells.</summary>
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

    /// <summary>Without keepUnstakedDelinquents Agave leaves out an account that neither has stake nor votes, as a new one does.</summary>
    /// <param name="address">Null looks for the account that <paramref name="identity"/> votes with.</param>
    public static RpcQuestion<VoteAccount> Account(string? address, string identity = "") =>
        Create(
            "getVoteAccounts",
            address is null
                ? """[{"keepUnstakedDelinquents":true}]"""
                : $$"""[{"commitment":"processed","keepUnstakedDelinquents":true,"votePubkey":"{{address}}"}]""",
            body => ValidatorAnswers.Account(body, address, identity)
        );

    /// <summary>In this order slow answers look like no lag, no chain without final slots, and no missing votes.</summary>
    public static RpcQuestion[] Votes(string address) => [Received, Epoch, Final, Account(address)];

    /// <param name="read">Reads the body of the answer.</param>
    public static RpcQuestion<T> Create<T>(string method, string parameters, Func<string, T?> read)
        where T : class => new(method, parameters, response => ValidatorAnswers.Body(response) is { } body ? read(body) : null);

    /// <param name="seconds">The client has so long for all answers.</param>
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

/// <param name="Read">Reads the answer, from its HTTP status line on.</param>
internal sealed record RpcQuestion<T>(string Method, string Parameters, Func<string, T?> Read) : RpcQuestion(Method, Parameters)
    where T : class;

/// <summary>The output of one <see cref="RpcQuestion.Command"/>. It ends early when the client stops answering.</summary>
internal sealed class RpcAnswers(RpcQuestion[] asked, Answer<string> output)
{
    private readonly string[] _responses = output.Value?.Split(RpcQuestion.Separator) ?? [];

    public Answer<T> Read<T>(RpcQuestion<T> question)
        where T : class =>
        _responses.ElementAtOrDefault(Array.FindIndex(asked, other => other.Request == question.Request)) is { } response
            ? Answer.Read(output.Command, response, question.Read)
            : new(output.Command, null, output.Problem ?? "its response is truncated") { ExitCode = output.ExitCode };

    /// <returns>Null when the client does not tell.</returns>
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

    /// <returns>The age of the newest block that it has replayed; null when the client does not tell.</returns>
    public TimeSpan? ReadBlockAge(DateTimeOffset now) =>
        Read(RpcQuestion.Clock).Value is { } block ? (block.Answered ?? now) - block.Made : null;
}
