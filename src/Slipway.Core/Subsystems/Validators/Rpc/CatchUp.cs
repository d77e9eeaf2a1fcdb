namespace Slipway.Core.Validators;

/// <summary>
/// Decides whether a validator client has caught up; Scripts/ready.sh uses the same rule. The client's ledger alone cannot show this. For 5
/// to 10 seconds after a start, the client receives only old shreds through repair, so it seems to have no lag and getHealth returns "ok".
/// </summary>
internal static class CatchUp
{
    public const int MaxSlotsBehind = ValidatorScripts.MaxSlotsBehind;

    /// <summary>The maximum delay, in slots, until a vote appears in the vote account.</summary>
    public const int LateVoteSlots = 8;

    /// <summary>A holder counts as failed after this many slots without progress.</summary>
    public const int MaxSlotsMissed = 32;

    /// <summary>getHealth returns "ok" for a client that is at most this many slots behind.</summary>
    public const int HealthyBehind = 128;

    /// <summary>
    /// The maximum number of skipped slots between the last block that a client replayed and a block that it is missing: two absent leaders
    /// with four slots each.
    /// </summary>
    private const int MaxSkippedSlots = 8;

    /// <summary>
    /// How long a client must keep replaying all shreds that it receives to count as caught up. After this time, those must be the
    /// cluster's newest shreds, not just old shreds from repair.
    /// </summary>
    public static readonly TimeSpan SettleTime = TimeSpan.FromSeconds(12);

    /// <summary>The maximum age of a current block: about <see cref="MaxSlotsBehind"/> slots at the shortest slot time.</summary>
    private static readonly TimeSpan s_maxBlockAge = TimeSpan.FromSeconds(3);

    public static ReplayState Judge(ReplayEvidence signs) =>
        signs switch
        {
            { Now.Received: 0 } => ReplayState.Starting,
            _ when signs.Now.Replayed <= signs.Before.Replayed => ReplayState.Stalled,
            _ when signs.Now.Received <= signs.Before.Received => ReplayState.GetsNoShreds,
            { SlotsBehind: > MaxSlotsBehind } => ReplayState.Behind,

            // A recent block proves that the client has caught up. An old block proves nothing, because the cluster's clock may drift.
            { BlockAge: { } age } when age.Duration() <= s_maxBlockAge => ReplayState.CaughtUp,
            { Witness: { } witness } when Judge(witness) == ReplayState.CaughtUp => ReplayState.CaughtUp,
            { Now.Received: null } => ReplayState.OnlyHealthy,
            _ when signs.KeptUpFor >= SettleTime => ReplayState.CaughtUp,
            _ => ReplayState.Unconfirmed,
        };

    /// <summary>
    /// True if a single reading shows the client at the cluster's newest block. Further readings are needed to show that it keeps
    /// advancing.
    /// </summary>
    public static bool IsLevel(VoteProgress? votes, TimeSpan? blockAge) =>
        votes is { Newest: > 0 } && votes.Newest - votes.Slot <= MaxSlotsBehind && blockAge?.Duration() <= s_maxBlockAge;

    /// <summary>
    /// Returns the identity's leader slot whose missing block stalls the replay, or null. The client cannot fetch that block, because it
    /// discards all shreds of its identity's leader slots, even from repair (Agave: turbine/src/sigverify_shreds.rs). Also null if the
    /// client has no later shreds, which means that it is cut off from the cluster.
    /// </summary>
    /// <param name="schedule">The leader schedule of the client's current identity.</param>
    public static long? FindMissingOwnBlock(SlotReading now, LeaderSchedule schedule) =>
        schedule.Next(now.Replayed + 1) is { } own && own - now.Replayed - 1 <= MaxSkippedSlots && (now.Received ?? long.MaxValue) > own
            ? own
            : null;
}

internal enum ReplayState
{
    Starting,

    Stalled,

    GetsNoShreds,

    Behind,

    /// <summary>The client replays all shreds that it receives, but nothing confirms yet that they are the cluster's newest.</summary>
    Unconfirmed,

    /// <summary>
    /// The client does not report its newest shred, and neither the block age nor the pair's other node confirms its state. getHealth is
    /// the only evidence.
    /// </summary>
    OnlyHealthy,

    CaughtUp,
}

/// <param name="Received">The newest slot for which the client has a shred. Null unless the client runs with --full-rpc-api.</param>
internal sealed record SlotReading(long Replayed, long? Received);

/// <summary>Two readings of a client's slots, plus evidence from outside its ledger.</summary>
internal sealed record ReplayEvidence(SlotReading Before, SlotReading Now)
{
    /// <summary>The readings of the pair's other node, taken just before <see cref="Now"/>.</summary>
    public ReplayEvidence? Witness { get; init; }

    /// <summary>The age of the newest block that the client has replayed, by the node's clock.</summary>
    public TimeSpan? BlockAge { get; init; }

    /// <summary>The time since Slipway or the readiness probe first saw the client keep up with its shreds.</summary>
    public TimeSpan KeptUpFor { get; init; }

    /// <summary>
    /// The number of slots by which replay trails the client's newest shred or the pair's other node. Even if that node has stalled, it
    /// shows that the cluster has reached its slot.
    /// </summary>
    public long SlotsBehind => Math.Max(0, Math.Max(Now.Received ?? 0, Witness?.Now.Replayed ?? 0) - Now.Replayed);
}
