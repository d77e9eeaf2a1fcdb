using System.Globalization;
using Slipway.Core.Evidence.Answers;

namespace Slipway.Core.Validators;

/// <summary>Parses a validator's RPC responses. The server is not trusted, so an invalid or implausible response yields null.</summary>
internal static class ValidatorAnswers
{
    /// <summary>The largest accepted epoch length in slots. A mainnet epoch has 432,000.</summary>
    private const long MaxSlots = 100_000_000;

    /// <summary>The largest accepted slot number. It covers thousands of years, and sums of slots cannot overflow.</summary>
    private const long MaxAbsoluteSlot = 1L << 40;

    /// <summary>Agave: JSON_RPC_SERVER_ERROR_LEADER_SCHEDULE_IDENTITY_NOT_FOUND.</summary>
    private const long IdentityNotInSchedule = -32022;

    private const long MethodNotFound = -32601;

    /// <param name="response">The complete HTTP response, including the status line.</param>
    /// <returns>The body; null for an HTTP error. Firedancer's status 501 is converted to Agave's error for a missing method.</returns>
    public static string? Body(string response)
    {
        var end = response.IndexOf("\r\n\r\n", StringComparison.Ordinal);
        if (end <= 0 || !response.StartsWith("HTTP/1.", StringComparison.Ordinal))
        {
            return null;
        }

        return response.Split(' ', 3) switch
        {
            [_, "200", ..] => response[(end + 4)..],
            [_, "501", ..] => $$$"""{"error":{"code":{{{MethodNotFound}}}}}""",
            _ => null,
        };
    }

    public static bool IsMethodMissing(string body) =>
        LenientJson.Read(body, answer => answer["error"]["code"].Number == MethodNotFound ? body : null) is not null;

    public static string? Identity(string body) => LenientJson.Read(body, answer => Key(answer["result"]["identity"]));

    public static NodeHealth? Health(string body) => LenientJson.Read(body, answer =>
        {
            var text = answer["result"].Text ?? answer["error"]["message"].Text;
            if (text is null)
            {
                return null;
            }

            var slotsBehind = answer["error"]["data"]["numSlotsBehind"].Number;
            return new NodeHealth(text, slotsBehind >= 0 ? slotsBehind : null);
        });

    public static EpochPosition? Epoch(string body) => LenientJson.Read(body, answer =>
        {
            var result = answer["result"];
            if (result["slotIndex"].Number is not { } index || result["slotsInEpoch"].Number is not { } length)
            {
                return null;
            }

            if (index < 0 || index >= length || length > MaxSlots)
            {
                return null;
            }

            var firstSlot = result["absoluteSlot"].Number - index;
            return firstSlot is >= 0 and <= MaxAbsoluteSlot ? new EpochPosition(index, length, firstSlot.Value) : null;
        });

    /// <returns>Empty for a validator without leader slots in this epoch, for which Agave 4.4 and later return an error.</returns>
    public static IReadOnlyList<long>? LeaderSlots(string body, string identity) =>
        LenientJson.Read<IReadOnlyList<long>>(body, answer =>
            answer["result"].IsObject || answer["error"]["code"].Number == IdentityNotInSchedule
                ? [.. answer["result"][identity].Items.Select(slot => slot.Number).OfType<long>()]
                : null
        );

    public static StakeBalance? Stake(string body) => LenientJson.Read(body, answer =>
        {
            var current = Sum(answer["result"]["current"]);
            var delinquent = Sum(answer["result"]["delinquent"]);
            return current + delinquent > 0 ? new StakeBalance(delinquent, current + delinquent) : null;
        });

    public static SlotCount? Slot(string body) =>
        LenientJson.Read(body, answer => answer["result"].Number is >= 0 and var slot ? new SlotCount(slot) : null);

    /// <returns>A result without a slot if the client does not have the method.</returns>
    public static SlotCount? OptionalSlot(string body) => IsMethodMissing(body) ? new(null) : Slot(body);

    /// <summary>Reads the Clock sysvar from getAccountInfo, and the node's time from the Date header.</summary>
    /// <param name="response">The complete HTTP response, including the status line.</param>
    public static BlockTime? BlockTime(string response)
    {
        const string Header = "date:";
        var date = response.Split("\r\n").FirstOrDefault(line => line.StartsWith(Header, StringComparison.OrdinalIgnoreCase));
        DateTimeOffset? answered = DateTimeOffset.TryParse(date?[Header.Length..], CultureInfo.InvariantCulture, out var at) ? at : null;
        return LenientJson.Read(Body(response) ?? "", answer =>
            answer["result"]["value"]["data"]["parsed"]["info"]["unixTimestamp"].Number is >= 0 and <= uint.MaxValue and var seconds
                ? new BlockTime(DateTimeOffset.FromUnixTimeSeconds(seconds), answered)
                : null
        );
    }

    /// <summary>Reads from getVoteAccounts how many slots the validator's last vote is behind the median of the other validators.</summary>
    /// <returns>A record without values if the validator has no vote account or the client does not have the method.</returns>
    public static VoteRecord? Votes(string body, string identity) => LenientJson.Read(body, answer =>
        {
            if (answer["error"]["code"].Number == MethodNotFound)
            {
                return new VoteRecord(null, null);
            }

            var current = answer["result"]["current"];
            var delinquent = answer["result"]["delinquent"];
            var own = current.Items.Concat(delinquent.Items).Where(IsOwn).Where(IsAdmitted).Max(account => account["lastVote"].Number);
            var others = current.Items.Where(account => !IsOwn(account)).Select(account => account["lastVote"].Number).Order().ToList();
            var lag = (others.ElementAtOrDefault(others.Count / 2) ?? own) - own;
            var hasVoteAccount = own is not null || delinquent.Items.Any(IsOwn);
            bool? isDelinquent = hasVoteAccount ? !current.Items.Any(IsOwn) : null;
            return current.IsList ? new VoteRecord(lag, isDelinquent) : null;

            bool IsOwn(LenientJson account) => account["nodePubkey"].Text == identity;
        });

    /// <summary>Finds a vote account in getVoteAccounts by its address or, if the address is null, by its identity.</summary>
    public static VoteAccount? Account(string body, string? address, string identity) => LenientJson.Read(body, answer =>
        {
            var current = answer["result"]["current"];
            var delinquent = answer["result"]["delinquent"];
            var found = current
                .Items.Concat(delinquent.Items)
                .Select(account => new VoteAccount(Key(account["votePubkey"]), Key(account["nodePubkey"]))
                {
                    LastVote = account["lastVote"].Number,
                    HasStake = account["activatedStake"].Number > 0 && IsAdmitted(account),
                })
                .FirstOrDefault(account => address is null ? account.Identity == identity : account.Address == address);
            return current.IsList ? found ?? new(address, null) : null;
        });

    /// <summary>Reads the identities of all accounts from getVoteAccounts.</summary>
    public static HashSet<string?>? Voters(string body) => LenientJson.Read(body, answer =>
        {
            var current = answer["result"]["current"];
            var delinquent = answer["result"]["delinquent"];
            return current.IsList ? current.Items.Concat(delinquent.Items).Select(account => Key(account["nodePubkey"])).ToHashSet() : null;
        });

    /// <summary>Reads getClusterNodes.</summary>
    public static IReadOnlyList<GossipNode>? Gossip(string body) =>
        LenientJson.Read<IReadOnlyList<GossipNode>>(body, answer =>
            answer["result"] is { IsList: true } nodes
                ? [.. nodes.Items.Select(node => new GossipNode(Key(node["pubkey"]), node["clientId"].Text, node["version"].Text))]
                : null
        );

    public static Balance? Balance(string body) =>
        LenientJson.Read(body, answer => answer["result"]["value"].Number is >= 0 and var lamports ? new Balance(lamports) : null);

    /// <summary>Parses getBlockProduction, which omits an identity that has not been leader yet.</summary>
    public static BlockProduction? Production(string body, string identity) => LenientJson.Read(body, answer => answer["result"]["value"][
                "byIdentity"
            ]
                is not { IsObject: true } leaders
                ? null
                : leaders[identity].Items.Select(count => count.Number).ToList() switch
                {
                    [] => new BlockProduction(0, 0),
                    [{ } slots, >= 0 and var blocks] when blocks <= slots => new BlockProduction(slots, slots - blocks),
                    _ => null,
                });

    /// <summary>True if /proc/net/udp lists a socket in the port range. Every running validator has such a socket.</summary>
    public static bool HasSocket(string table, int first, int last) =>
        table
            .Split('\n')
            .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
            .Where(fields => fields.Length > 2)
            .Select(fields => fields[1].Split(':')[^1])
            .Any(port => int.TryParse(port, NumberStyles.HexNumber, null, out var number) && number >= first && number <= last);

    /// <summary>
    /// True if the account may vote in this epoch. That depends on its ranking one epoch earlier, not on its current stake.
    /// </summary>
    private static bool IsAdmitted(LenientJson account) => account["epochVoteAccount"].Flag != false;

    private static double Sum(LenientJson accounts) =>
        accounts.Items.Sum(account => Math.Max(0, (double)(account["activatedStake"].Number ?? 0)));

    /// <summary>
    /// True if the text looks like a base58 public key. Keys are validated because they are inserted into later requests.
    /// </summary>
    public static bool IsKey(string text) => text.Length is >= 32 and <= 44 && text.All(char.IsAsciiLetterOrDigit);

    private static string? Key(LenientJson answer) => answer.Text is { } key && IsKey(key) ? key : null;
}

internal sealed record GossipNode(string? Identity, string? Client, string? Version)
{
    /// <summary>
    /// True if Jito's client is connected to BAM, which it signals by changing its client name (core/src/bam_manager.rs). Null for other
    /// clients.
    /// </summary>
    public bool? IsBamConnected =>
        Client switch
        {
            "AgaveBam" => true,
            "JitoLabs" => false,
            _ => null,
        };
}

internal sealed record SlotCount(long? Slots);

internal sealed record BlockTime(DateTimeOffset Made, DateTimeOffset? Answered);

/// <param name="Text">"ok", or why the validator is not healthy.</param>
internal sealed record NodeHealth(string Text, long? SlotsBehind)
{
    public bool IsOk => Text == "ok";
}

internal sealed record VoteRecord(long? Lag, bool? IsDelinquent);

/// <param name="Identity">The identity that may vote with the account; null if the cluster has no such account.</param>
internal sealed record VoteAccount(string? Address, string? Identity)
{
    public long? LastVote { get; init; }

    public bool HasStake { get; init; }
}

internal sealed record Balance(long Lamports);

/// <param name="Skipped">The number of leader slots without a block.</param>
internal sealed record BlockProduction(long LeaderSlots, long Skipped);
