using System.Text.Json.Nodes;

namespace Slipway.FaultInjection.Simulation;

/// <summary>A validator's RPC answers from this view of its own ledger, which may be far from the truth.</summary>
/// <param name="Slot">The newest slot that it has replayed.</param>
/// <param name="Received">The newest slot of which it has a shred.</param>
internal sealed record ClientView(string Identity, long Slot, long Received)
{
    /// <summary>Is null for a validator outside a pair, which always votes and is never leader.</summary>
    public long? LastVoteOfPair { get; init; }

    public bool IsAdmitted { get; init; } = true;

    /// <param name="request">JSON-RPC.</param>
    public string Answer(string request)
    {
        var result = (string?)JsonNode.Parse(request)!["method"] switch
        {
            "getIdentity" => $$"""{"identity":"{{Identity}}"}""",
            "getHealth" when Received - Slot <= 128 => "\"ok\"",
            "getSlot" => $"{(Names("finalized") ? Slot - 1 : Slot)}",
            "getMaxShredInsertSlot" => $"{Received}",
            "getEpochInfo" => $$"""{"absoluteSlot":{{Slot}},"slotIndex":{{Slot % 432000}},"slotsInEpoch":432000}""",
            "getLeaderSchedule" => Names(PairPods.Staked) ? $$"""{"{{PairPods.Staked}}":[{{Chain.Schedule}}]}""" : "{}",
            "getVoteAccounts" => $$"""{"current":[{{OwnAccount}},{{Account("", "other", Slot)}}],"delinquent":[]}""",
            "getAccountInfo" => $$"""{"value":{"data":{"parsed":{"info":{"unixTimestamp":{{Chain.UnixTimeOf(Slot)}} } } } } }""",
            _ => null,
        };
        var error = Names("getHealth") ? "Node is behind" : "Method not found";
        return "HTTP/1.0 200 OK\r\n\r\n" + (result is null ? $$"""{"error":{"message":"{{error}}"} }""" : $$"""{"result":{{result}} }""");

        bool Names(string word) => request.Contains(word, StringComparison.Ordinal);
    }

    private string OwnAccount =>
        LastVoteOfPair is { } vote
            ? Account(PairPods.VoteAccount, PairPods.Staked, Math.Min(vote, Slot - 4), IsAdmitted)
            : Account("", Identity, Slot);

    private static string Account(string address, string identity, long vote, bool isAdmitted = true) =>
        $$"""{"votePubkey":"{{address}}","nodePubkey":"{{identity}}","lastVote":{{vote}},"activatedStake":100,"""
        + $$""" "epochVoteAccount":{{(isAdmitted ? "true" : "false")}} }""";
}

/// <summary>The Solana cluster has four slots a second, and the pair's identity leads some of them.</summary>
internal static class Chain
{
    /// <summary>With 1 % of the stake it is leader every 100 seconds, and never idle for as long as a restart takes.</summary>
    public const int LeaderEvery = 400;

    public const int SlotsPerSecond = 4;

    private const int Window = 4;

    private const int FirstSlot = 5000;

    public static string Schedule { get; } =
        string.Join(',', Enumerable.Range(0, 200).SelectMany(turn => Enumerable.Range(turn * LeaderEvery, Window)));

    public static long SlotAt(TimeSpan elapsed) => FirstSlot + (long)(elapsed.TotalSeconds * SlotsPerSecond);

    public static long UnixTimeOf(long slot) => SteppedClock.Start.ToUnixTimeSeconds() + ((slot - FirstSlot) / SlotsPerSecond);

    /// <summary>Finds the identity's newest leader slot up to this slot.</summary>
    public static long LastLed(long slot) => Math.Min(slot, slot - (slot % LeaderEvery) + Window - 1);

    public static bool LeadsWithin(long slot, int slots) => LastLed(slot + slots) >= slot;
}
