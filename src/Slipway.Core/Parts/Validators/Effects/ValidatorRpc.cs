using System.Globalization;
using Slipway.Core.Evidence.Answers;
using Slipway.Core.Evidence.Effects;
using Slipway.Core.Spec;

namespace Slipway.Core.Validators.Effects;

/// <summary>
/// Asks the RPC of a validator that runs in its node's own network. With --private-rpc it listens on the loopback address alone, so the
/// question is asked there: in the node's Cilium agent, which shares that network.
/// </summary>
internal sealed class ValidatorRpc(AgentQueries agent, PolicySpec policies)
{
    /// <summary>Some 2 MB list all vote accounts of the main cluster.</summary>
    private const int MostBytes = 16 * 1024 * 1024;

    /// <summary>A validator that keeps up is a few slots behind the newest. getHealth says "ok" from 128 on.</summary>
    private const long MostSlotsBehind = 16;

    /// <summary>The agent's image has bash, and no program for HTTP.</summary>
    internal const string Script =
        """exec 3<>"/dev/tcp/127.0.0.1/$1" && printf 'POST / HTTP/1.0\r\nHost: 127.0.0.1:%s\r\nContent-Type: application/json\r\n"""
        + """Content-Length: %s\r\n\r\n%s' "$1" "${#2}" "$2" >&3 && head -c "$3" <&3""";

    /// <summary>
    /// Whether the validator has caught up: it is healthy, and its last vote is as new as those of the others or, without a vote account,
    /// it has replayed the newest slots that it received. Those tell less: a single shred that comes early raises their count for good.
    /// </summary>
    public async Task<ValidatorStatus> AskStatusAsync(CancellationToken cancellationToken)
    {
        var identity = await AskAsync("getIdentity", "[]", ValidatorAnswers.Identity, cancellationToken);
        if (identity.Value is not { } key)
        {
            // A validator that starts or hangs has its sockets, and no RPC. Where nobody can tell, one may run.
            var sockets = await agent.RunAsync(["cat", "/proc/net/udp", "/proc/net/udp6"], text => text, cancellationToken);
            return sockets.Value is null || ValidatorAnswers.HasSocket(sockets.Value, policies.Gossip.First, policies.Gossip.Last)
                ? NoAnswer(identity.Problem)
                : ValidatorStatus.Absent;
        }

        var health = await AskAsync("getHealth", "[]", ValidatorAnswers.Health, cancellationToken);
        if (health.Value != "ok")
        {
            return health.Value is null ? NoAnswer(health.Problem) : new(ValidatorState.Behind, $"is not healthy: {health.Value}");
        }

        // Only a validator with --full-rpc-api answers this one.
        var received = await AskAsync("getMaxShredInsertSlot", "[]", ValidatorAnswers.Slot, cancellationToken);
        var epoch = await AskEpochAsync(cancellationToken);
        var votes = await AskAsync("getVoteAccounts", "[]", body => ValidatorAnswers.VoteLag(body, key), cancellationToken);
        var behind = votes.Value?.Slots ?? (received.Value?.Slots - epoch.Value?.First - epoch.Value?.Slot);
        return behind is null ? (epoch.Value is null ? NoAnswer(epoch.Problem) : ValidatorStatus.Healthy)
            : behind > MostSlotsBehind ? new(ValidatorState.Behind, $"is {behind} slots behind")
            : new(ValidatorState.CaughtUp, "has caught up");

        static ValidatorStatus NoAnswer(string? problem) => new(ValidatorState.Silent, $"does not answer: {problem}");
    }

    /// <returns>Why a validator that runs should not restart now; null when it may.</returns>
    public async Task<ValidatorStatus?> FindBusyAsync(RestartWindowOptions options, CancellationToken cancellationToken)
    {
        var identity = await AskAsync("getIdentity", "[]", ValidatorAnswers.Identity, cancellationToken);
        if (identity.Value is not { } key)
        {
            return Silent(identity);
        }

        var health = await AskAsync("getHealth", "[]", ValidatorAnswers.Health, cancellationToken);
        if (health.Value != "ok")
        {
            return health.Value is null ? Silent(health) : Busy($"it is not healthy: {health.Value}");
        }

        var epoch = await AskEpochAsync(cancellationToken);
        if (epoch.Value is not { } now)
        {
            return Silent(epoch);
        }

        // Without a slot it answers for the last final one, which lies in the former epoch for some seconds after a new one begins.
        var schedule = await AskAsync(
            "getLeaderSchedule",
            string.Create(CultureInfo.InvariantCulture, $$"""[{{now.First}},{"identity":"{{key}}"}]"""),
            body => ValidatorAnswers.LeaderSlots(body, key),
            cancellationToken
        );
        if (schedule.Value is null)
        {
            return Silent(schedule);
        }

        if (RestartWindow.Problem(now, schedule.Value, options.MinIdleTime) is { } busy)
        {
            return Busy(busy);
        }

        var stake = await AskAsync("getVoteAccounts", "[]", ValidatorAnswers.Stake, cancellationToken);
        return stake.Value is null ? Silent(stake)
            : RestartWindow.Problem(stake.Value, options.MaxDelinquentStake) is { } delinquent ? Busy(delinquent)
            : null;
    }

    private static ValidatorStatus Busy(string reason) => new(ValidatorState.Busy, reason);

    private static ValidatorStatus Silent<T>(Answer<T> answer)
        where T : class => new(ValidatorState.Silent, $"its RPC does not answer: {answer.Problem}");

    private Task<Answer<EpochPosition>> AskEpochAsync(CancellationToken cancellationToken) =>
        AskAsync("getEpochInfo", """[{"commitment":"processed"}]""", ValidatorAnswers.Epoch, cancellationToken);

    /// <param name="parameters">As JSON.</param>
    private Task<Answer<T>> AskAsync<T>(string method, string parameters, Func<string, T?> read, CancellationToken cancellationToken)
        where T : class =>
        agent.RunAsync(
            Command(policies.Rpc.First, method, parameters),
            response => ValidatorAnswers.Body(response) is { } body ? read(body) : null,
            cancellationToken
        );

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

internal enum ValidatorState
{
    /// <summary>None runs, and none is meant to.</summary>
    Absent,

    /// <summary>One is meant to run and does not.</summary>
    Stopped,

    /// <summary>One may run, and nothing is known of it.</summary>
    Silent,

    Behind,

    CaughtUp,

    /// <summary>Now is a bad time for its restart.</summary>
    Busy,
}

internal sealed record ValidatorStatus(ValidatorState State, string Reason)
{
    public static ValidatorStatus Absent { get; } = new(ValidatorState.Absent, "does not exist");

    public static ValidatorStatus Healthy { get; } =
        new(ValidatorState.CaughtUp, "tells neither votes nor shreds, so it counts as caught up by getHealth, up to 128 slots early");

    /// <summary>A StatefulSet of <c>slipway validator manifest</c> runs it.</summary>
    public bool IsDeployed { get; init; }

    public bool IsDown => State is ValidatorState.Stopped or ValidatorState.Silent or ValidatorState.Behind;
}
