namespace Slipway.Core.Validators;

/// <summary>
/// This is the rule for "caught up"; Scripts/ready.sh follows it too. A client's own ledger cannot prove it: for 5 to 10 seconds after a
/// start the client gets only repaired shreds, so its newest shred is as old as its replay, and getHealth says "ok".
/// </summary>
internal static class CatchUp
{
    public const int MaxSlotsBehind = ValidatorScripts.MaxSlotsBehind;

    /// <summary>A vote account shows a vote up to this many slots late.</summary>
    public const int LateVoteSlots = 8;

    /// <summary>A holder has failed after this many slots without work.</summary>
    public const int MaxSlotsMissed = 32;

    /// <summary>getHealth says "ok" from here on.</summary>
    public const int HealthyBehind = 128;

    /// <summary>The slots of two absent leaders may lie between the last block that a client has and the one that it lacks.</summary>
    private const int MaxSkippedSlots = 8;

    /// <summary>A client that still keeps up after this time gets the cluster's newest shreds, and not only repaired ones.</summary>
    public static readonly TimeSpan SettleTime = TimeSpan.FromSeconds(12);

    /// <summary>This is about <see cref="MaxSlotsBehind"/> of the shortest slots.</summary>
    private static readonly TimeSpan s_maxBlockAge = TimeSpan.FromSeconds(3);

    public static ReplayState Judge(ReplaySigns signs) =>
        signs switch
        {
            { Now.Received: 0 } => ReplayState.Starting,
            _ when signs.Now.Replayed <= signs.Before.Replayed => ReplayState.Stalled,
            _ when signs.Now.Received <= signs.Before.Received => ReplayState.GetsNoShreds,
            { SlotsBehind: > MaxSlotsBehind } => ReplayState.Behind,

            // An old block proves nothing, because the clock of a cluster may drift.
            { BlockAge: { } age } when age.Duration() <= s_maxBlockAge => ReplayState.CaughtUp,
            { Witness: { } witness } when Judge(witness) == ReplayState.CaughtUp => ReplayState.CaughtUp,
            { Now.Received: null } => ReplayState.OnlyHealthy,
            _ when signs.KeptUpFor >= SettleTime => ReplayState.CaughtUp,
            _ => ReplayState.Unconfirmed,
        };

    /// <summary>Tells whether one reading shows a healthy client at the cluster's newest block. Only more show that it goes on.</summary>
    public static bool IsLevel(VoteProgress? votes, TimeSpan? blockAge) =>
        votes is { Newest: > 0 } && votes.Newest - votes.Slot <= MaxSlotsBehind && blockAge?.Duration() <= s_maxBlockAge;

    /// <summary>
    /// Finds the leader slot whose block a standing client waits for in vain. It discards the shreds of its identity's slots, repaired ones
    /// too (Agave: turbine/src/sigverify_shreds.rs). A client that has no later shreds either is cut off.
    /// </summary>
    /// <param name="schedule">That of the identity that the client runs with.</param>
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

    /// <summary>It keeps up with its own shreds, and nothing shows yet that these are the cluster's newest.</summary>
    Unconfirmed,

    /// <summary>It tells no newest shred and has no witness, so no wait would show more than getHealth does.</summary>
    OnlyHealthy,

    CaughtUp,
}

/// <param name="Received">The newest slot of which the client has a shred. Only a client with --full-rpc-api tells.</param>
internal sealed record SlotReading(long Replayed, long? Received);

/// <summary>These are two readings of a client, and the signs from outside its ledger.</summary>
internal sealed record ReplaySigns(SlotReading Before, SlotReading Now)
{
    /// <summary>The other node of its pair, read just before <see cref="Now"/>.</summary>
    public ReplaySigns? Witness { get; init; }

    /// <summary>The node's time less the time of the newest block that the client has replayed.</summary>
    public TimeSpan? BlockAge { get; init; }

    /// <summary>The time since Slipway or the readiness probe first saw it keep up with its shreds.</summary>
    public TimeSpan KeptUpFor { get; init; }

    /// <summary>Any witness counts here: even one that stands shows that the cluster has come so far.</summary>
    public long SlotsBehind => Math.Max(0, Math.Max(Now.Received ?? 0, Witness?.Now.Replayed ?? 0) - Now.Replayed);
}
