using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Slipway.Core.Ports;
using Slipway.Core.Validators;
using Slipway.Rehearsal.Kubernetes.Json;

namespace Slipway.Rehearsal.Kubernetes.Containers;

/// <summary>
/// Simulates the RPC of validators on the host network, enough to query leader slots and catch-up progress. A node has a validator if it
/// runs a validator pod or an injected fault adds one. The validator leads every five minutes for the first half hour, and lags for ten
/// minutes after a restart. Like the real client, it starts without an RPC, then has no shreds, and then briefly reports healthy with old
/// shreds.
/// </summary>
/// <param name="boots">Returns a value that changes whenever a node's validator restarts; null if validators never restart.</param>
/// <param name="keys">Returns the keys from a node's pod. Without a result, keys are derived from the node's name.</param>
internal sealed class SimulatedValidators(
    TimeProvider time,
    Func<Misconfiguration, string, bool> has,
    Func<string, int>? boots = null,
    Func<string, SimulatedValidatorState?>? keys = null
)
{
    private const long LamportsPerSol = 1_000_000_000;

    /// <summary>The slot rate at 250 ms per slot, as on mainnet in September 2026.</summary>
    private const double SlotsPerMinute = 240;

    private const long Epoch = 7;

    private const long EpochSlots = 432_000;

    private const long EpochBegin = Epoch * EpochSlots;

    /// <summary>The number of slots by which the finalized block trails the newest block.</summary>
    private const long FinalAfter = 32;

    /// <summary>The slots until a vote appears in the vote account. Under Alpenglow, this takes 2 to 8 slots.</summary>
    private const long VoteLag = 4;

    /// <summary>Agave reports healthy within this many slots of the cluster (DELINQUENT_VALIDATOR_SLOT_DISTANCE).</summary>
    private const long HealthyBehind = 128;

    private const double BehindAfterReboot = 600;

    private const double GainPerMinute = 60;

    private const long RepairedSlots = 36;

    /// <summary>
    /// The startup stages of a validator, in seconds after its restart: the RPC listens, the ledger is replayed, and the cluster's newest
    /// shreds arrive.
    /// </summary>
    private const double Listens = 10,
        Replayed = 20,
        Connected = 28;

    private readonly DateTimeOffset _start = time.GetUtcNow();

    /// <summary>
    /// Each validator's current boot number and when a query first saw that boot, which counts as the restart time. The time is null for
    /// the first boot.
    /// </summary>
    private readonly ConcurrentDictionary<string, (int Boot, DateTimeOffset? Since)> _restarts = [];

    private readonly Lock _chain = new();

    private DateTimeOffset? _haltedAt;

    public long Newest => EpochBegin + Slot;

    public bool HasRpc(string node) => SecondsSinceRestart(node) >= Listens;

    public bool IsListening(string node) => has(Misconfiguration.ValidatorLeads, node) && HasRpc(node);

    public bool IsStarting(string node) => SecondsSinceRestart(node) < Replayed;

    /// <summary>True if the node's client started while the chain was halted. Such a client receives no shreds.</summary>
    public bool StartedDuringHalt(string node) => SecondsSinceRestart(node) <= (time.GetUtcNow() - FindHalt())?.TotalSeconds;

    /// <summary>
    /// Sets a timer so that virtual time can advance before the caller polls again. The clock only jumps to pending timers.
    /// </summary>
    public void LetTimePass() => time.CreateTimer(_ => { }, null, TimeSpan.FromMinutes(1), Timeout.InfiniteTimeSpan);

    /// <summary>Runs a command that Slipway executes on a validator's node; returns null for any other command.</summary>
    public CommandAnswer? Run(string node, IReadOnlyList<string> words) =>
        words switch
        {
            ["timeout", _, "bash", "-c", _, "slipway", ..] => AskAll(node, words),
            ["bash", "-c", _, StartProgress.ScriptName, ..] => has(Misconfiguration.ValidatorLeads, node)
                ? new(0, Progress(node))
                : new(1, ""),
            ["cat", "/proc/net/udp", ..] => Sockets(node),
            _ => null,
        };

    private string Progress(string node) =>
        SecondsSinceRestart(node) switch
        {
            < Listens => "LoadingLedger...\n",
            < Replayed => $"ProcessingLedger {{ slot: {Newest - 700}, max_slot: {Newest - 600} }}...\n",
            _ when keys?.Invoke(node)?.WaitsForSupermajority == true =>
                $"WaitingForSupermajority {{ slot: {Newest}, gossip_stake_percent: 61 }}...\n",
            _ => "Running\n",
        };

    /// <summary>
    /// Updates the chain's halt state. A halt starts when any validator first sees the fault, and affects all validators.
    /// </summary>
    private void NoteHalt(string node)
    {
        var isHalted = has(Misconfiguration.ChainHalts, node);
        var hasResumed = has(Misconfiguration.ChainResumes, node);
        lock (_chain)
        {
            _haltedAt ??= isHalted ? time.GetUtcNow() : null;
            if (hasResumed)
            {
                _haltedAt = null;
            }
        }
    }

    private DateTimeOffset? FindHalt()
    {
        lock (_chain)
        {
            return _haltedAt;
        }
    }

    private CommandAnswer AskAll(string node, IReadOnlyList<string> words)
    {
        LetTimePass();
        var result = CompoundCommands.Run(words, one => Ask(node, one[^2]));
        return new(result.ExitCode, result.Output, result.Error);
    }

    /// <param name="request">JSON-RPC.</param>
    public CommandResult Ask(string node, string request)
    {
        NoteHalt(node);
        var own = keys?.Invoke(node) ?? SimulatedValidatorState.From(node);
        if (!IsListening(node) || own.WaitsForTerm)
        {
            return new(1, "", "slipway: connect: Connection refused\n");
        }

        // Firedancer: UNIMPLEMENTED in src/discof/rpc/fd_rpc_tile.c.
        var method = $"{JsonNode.Parse(request)!["method"]}";
        var isUnimplemented = method is "getLeaderSchedule" or "getVoteAccounts" or "getMaxShredInsertSlot" or "getBlockProduction";
        if (isUnimplemented && has(Misconfiguration.FiredancerRpc, node))
        {
            return new(0, "HTTP/1.1 501 Not Implemented\r\nContent-Length: 0\r\n\r\n", "");
        }

        var head = $"HTTP/1.0 200 OK\r\ncontent-type: application/json\r\ndate: {time.GetUtcNow():R}\r\n\r\n";
        return own.IsFrozen ? new(124, "", "") : new(0, $"{head}{Answer(JsonNode.Parse(request)!, own, ReadLedger(node, own))}\n", "");
    }

    /// <summary>
    /// Returns the content of /proc/net/udp. It lists the gossip port 8001 if an injected fault runs a validator on the node.
    /// </summary>
    private CommandAnswer Sockets(string node) =>
        new(
            0,
            "  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode\n"
                + "  12: 0100007F:0035 00000000:0000 07 00000000:00000000 00:00000000 00000000     0        0 1 2 0 0\n"
                + (
                    has(Misconfiguration.ValidatorLeads, node) || has(Misconfiguration.ValidatorSilent, node)
                        ? "  13: 00000000:1F41 00000000:0000 07 00000000:00000000 00:00000000 00000000  1000        0 3 2 0 0\n"
                        : ""
                )
        );

    private double SecondsSinceRestart(string node)
    {
        var boot = boots?.Invoke(node) ?? 0;
        var now = time.GetUtcNow();
        var (_, since) = _restarts.AddOrUpdate(node, (boot, null), (_, last) => last.Boot == boot ? last : (boot, now));
        return (now - since)?.TotalSeconds ?? double.PositiveInfinity;
    }

    private Ledger ReadLedger(string node, SimulatedValidatorState own)
    {
        var seconds = SecondsSinceRestart(node);
        var newest = Newest;
        if (seconds >= Replayed && StartedDuringHalt(node))
        {
            return new(newest, 0);
        }

        if (own.CutOffAt is { } last)
        {
            return new(last, last);
        }

        var slot = own.StandsAt ?? newest - (long)Math.Max(0, BehindAfterReboot - (seconds / 60 * GainPerMinute));
        if (seconds is < Replayed or >= Connected)
        {
            return new(slot, seconds < Replayed ? 0 : newest);
        }

        // Until the newest shreds arrive, the client has only a few slots that it fetched through repair. Replay stops at the last of these
        // slots.
        var repaired = SlotAt(_restarts[node].Since!.Value.AddSeconds(Replayed)) + EpochBegin - (long)BehindAfterReboot + RepairedSlots;
        return new(Math.Min(slot, repaired), repaired);
    }

    /// <summary>Responds with the fields and errors of Agave 4.2.1, and with Alpenglow's votes.</summary>
    private string Answer(JsonNode request, SimulatedValidatorState own, Ledger ledger) =>
        request["method"]!.ToString() switch
        {
            _ when request["params"] is JsonArray and [JsonValue first] && first.TryGetValue(out bool _) => Error(
                -32602,
                "Invalid params",
                null
            ),
            "getIdentity" => Result(new JsonObject { ["identity"] = own.Identity }),
            "getHealth" when ledger.Received == 0 && !own.WaitsForSupermajority => Error(
                -32005,
                "Node is unhealthy",
                new() { ["numSlotsBehind"] = null }
            ),
            "getHealth" when ledger.Received - ledger.Slot is > HealthyBehind and var behind => Error(
                -32005,
                $"Node is behind by {behind} slots",
                new() { ["numSlotsBehind"] = behind }
            ),
            "getHealth" => Result("ok"),
            "getMaxShredInsertSlot" => Result(ledger.Received),
            "getSlot" => Result(ledger.Slot - ($"{request["params"]}".Contains("finalized", StringComparison.Ordinal) ? FinalAfter : 0)),
            "getEpochInfo" => Result(
                new JsonObject
                {
                    ["absoluteSlot"] = ledger.Slot,
                    ["blockHeight"] = ledger.Slot,
                    ["epoch"] = ledger.Slot / EpochSlots,
                    ["slotIndex"] = ledger.Slot % EpochSlots,
                    ["slotsInEpoch"] = EpochSlots,
                    ["transactionCount"] = ledger.Slot * 1000,
                }
            ),
            "getAccountInfo" => InContext(ClockSysvar(ledger.Slot)),
            "getLeaderSchedule" => Result(
                Schedule(
                    own,
                    $"{request["params"]!.AsArray().ElementAtOrDefault(1)?["identity"]}",
                    ((long?)request["params"]![0] ?? EpochBegin + Slot - FinalAfter) / EpochSlots
                )
            ),
            "getVoteAccounts" => Result(VoteAccounts(own, Newest - ledger.Slot)),
            "getClusterNodes" => Result(Gossip(own)),
            "getBalance" => InContext($"{request["params"]![0]}" == own.VoteAccount ? 20 * LamportsPerSol : 5 * LamportsPerSol),
            "getBlockProduction" => InContext(Production(own)),
            _ => Error(-32601, "Method not found", null),
        };

    /// <summary>
    /// Lists the nodes in gossip. A client that is cut off from the network forgets unstaked nodes but keeps staked nodes.
    /// </summary>
    private static JsonArray Gossip(SimulatedValidatorState own)
    {
        var unstaked = Enumerable.Range(0, own.CutOffAt is null ? 12 : 0).Select(index => $"peer {index}");
        var others = unstaked
            .Concat(["another", "a third"])
            .Select(name => Node(SimulatedValidatorState.Key(name), "Firedancer", "26.10.0"));
        var jito = own.Identity == own.Staked ? "AgaveBam" : "JitoLabs";
        return [.. others, Node(own.Identity, own.HasBamUrl ? jito : "Agave", own.Version)];

        static JsonNode Node(string identity, string client, string version) =>
            new JsonObject
            {
                ["pubkey"] = identity,
                ["clientId"] = client,
                ["version"] = version,
            };
    }

    /// <summary>Returns the leader schedule. The validator leads only in the current epoch, and schedules exist one epoch ahead.</summary>
    private static JsonObject? Schedule(SimulatedValidatorState own, string asked, long epoch) =>
        epoch > Epoch + 1 ? null
        : epoch != Epoch || (asked.Length > 0 && asked != own.Staked) ? []
        : new() { [own.Staked] = new JsonArray([.. LeaderSlotsOf(own).Select(slot => (JsonNode)slot)]) };

    private static IEnumerable<int> LeaderSlotsOf(SimulatedValidatorState own) =>
        own.StandsAt is { } slot ? LeaderSlots.Append((int)(slot + 1 - EpochBegin)).Order() : LeaderSlots;

    private static IEnumerable<int> LeaderSlots => Enumerable.Range(0, 7).Select(turn => (int)(turn * 5 * SlotsPerMinute));

    private JsonObject ClockSysvar(long slot)
    {
        var made = _start.AddMinutes((slot - EpochBegin) / SlotsPerMinute).ToUnixTimeSeconds();
        var info = new JsonObject { ["slot"] = slot, ["unixTimestamp"] = made };
        return new() { ["data"] = new JsonObject { ["parsed"] = new JsonObject { ["info"] = info } } };
    }

    private JsonObject Production(SimulatedValidatorState own)
    {
        var led = LeaderSlots.Count(slot => slot <= Slot);
        return new()
        {
            ["byIdentity"] = new JsonObject { [own.Staked] = new JsonArray(led, led) },
            ["range"] = new JsonObject { ["firstSlot"] = EpochBegin, ["lastSlot"] = EpochBegin + Slot },
        };
    }

    /// <summary>
    /// Lists the vote accounts. A lagging validator sees votes only up to the slot that it has replayed, so its vote looks as recent as
    /// those of other validators.
    /// </summary>
    private JsonObject VoteAccounts(SimulatedValidatorState own, long behind) =>
        new()
        {
            ["current"] = new JsonArray(Account(SimulatedValidatorState.From("another"), 90_000, behind), Account(own, 9_000, behind)),
            ["delinquent"] = new JsonArray(Account(SimulatedValidatorState.From("a third"), 1_000, 5_000)),
        };

    private string InContext(JsonNode value) =>
        Result(
            new JsonObject
            {
                ["context"] = new JsonObject { ["apiVersion"] = "4.2.1", ["slot"] = EpochBegin + Slot },
                ["value"] = value,
            }
        );

    private static string Result(JsonNode? result) => Response("result", result);

    private static string Error(int code, string message, JsonObject? data)
    {
        var error = new JsonObject { ["code"] = code, ["message"] = message };
        if (data is not null)
        {
            error["data"] = data;
        }

        return Response("error", error);
    }

    private static string Response(string key, JsonNode? value) =>
        new JsonObject
        {
            ["jsonrpc"] = "2.0",
            [key] = value,
            ["id"] = 1,
        }.ToJsonString(JsonAccess.Output);

    private JsonObject Account(SimulatedValidatorState owner, long stake, long behind) =>
        new()
        {
            ["activatedStake"] = stake,
            ["commission"] = 100,
            ["epochCredits"] = new JsonArray(new JsonArray(Epoch, Slot, 0)),
            ["epochVoteAccount"] = true,
            ["inflationRewardsCommissionBps"] = 10_000,
            ["lastVote"] = Math.Min(owner.LastVote ?? Newest, Newest - VoteLag - behind),
            ["nodePubkey"] = owner.Staked,
            ["rootSlot"] = EpochBegin + Slot - (2 * FinalAfter) - behind,
            ["votePubkey"] = owner.VoteAccount,
        };

    private long Slot => SlotAt(FindHalt() ?? time.GetUtcNow());

    private long SlotAt(DateTimeOffset moment) => (long)((moment - _start).TotalMinutes * SlotsPerMinute);

    /// <param name="Slot">The newest replayed slot.</param>
    /// <param name="Received">The newest slot for which a shred has arrived since the start.</param>
    private sealed record Ledger(long Slot, long Received);
}

/// <param name="Identity">The identity that the validator currently runs with.</param>
/// <param name="Staked">
/// The staked identity, which belongs to the validator's vote account. A spare validator runs with a different identity.
/// </param>
internal sealed record SimulatedValidatorState(string Identity, string Staked, string VoteAccount)
{
    /// <summary>The slot of the last vote; null for a vote account that votes continuously.</summary>
    public long? LastVote { get; init; }

    /// <summary>
    /// The slot at which replay has stalled because the validator is missing the next block, which its identity produced; null while replay
    /// advances.
    /// </summary>
    public long? StandsAt { get; init; }

    public bool IsFrozen { get; init; }

    public bool WaitsForTerm { get; init; }

    /// <summary>The slot since which the validator has received nothing from other nodes.</summary>
    public long? CutOffAt { get; init; }

    public bool WaitsForSupermajority { get; init; }

    public bool HasBamUrl { get; init; }

    public string Version { get; init; } = "4.2.1";

    /// <summary>The keys of a validator that votes. The same secret gives the same keys.</summary>
    public static SimulatedValidatorState From(string secret)
    {
        var identity = IdentityFile.ReadPublicKey(secret) ?? Key(secret);
        return new(identity, identity, Key($"vote account of {secret}"));
    }

    public static string Key(string secret) => SimulatedIdentities.DeriveKey(secret);
}
