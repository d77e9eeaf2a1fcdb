namespace Slipway.Core.Validators;

/// <summary>
/// This is the rule for "the Solana cluster stands still". A node that is cut off stands too, and getHealth says "ok" in both cases, so
/// the rule needs a sign from outside the node's ledger.
/// </summary>
internal static class ChainHalt
{
    /// <summary>Under Alpenglow each node tells the slot of its last vote, so those of a cluster that stands differ a little.</summary>
    private const int MaxSlotsApart = 8;

    /// <summary>Fewer could be the operator's own spares and RPC nodes.</summary>
    private const int MinUnstakedPeers = 10;

    /// <summary>A cluster gets over a shorter stall by itself.</summary>
    public static readonly TimeSpan MinDuration = TimeSpan.FromMinutes(1);

    /// <summary>Gossip drops an unstaked node after 15 silent seconds, and a staked one after an epoch (Agave: CrdsTimeouts).</summary>
    public static readonly TimeSpan WatchTime = TimeSpan.FromSeconds(20);

    /// <returns>Null when the cluster goes on, and when nothing shows that it stands.</returns>
    public static HaltSign? Judge(ReplaySigns signs, bool waitsForSupermajority, int? unstakedPeers) =>
        signs switch
        {
            _ when Moves(signs) => null,
            _ when waitsForSupermajority => HaltSign.Supermajority,
            _ when !IsOld(signs.BlockAge) => null,
            _ when unstakedPeers >= MinUnstakedPeers => HaltSign.Gossip,
            { Witness: { } other } when !Moves(other) && AreLevel([signs.Now.Replayed, other.Now.Replayed]) => HaltSign.Partner,
            _ => null,
        };

    /// <summary>A witness that moves below the client's slot only replays old blocks.</summary>
    public static bool Moves(ReplaySigns signs) =>
        signs.Now != signs.Before || (signs.Witness is { } other && Moves(other) && other.Now.Replayed > signs.Now.Replayed);

    public static bool IsOld(TimeSpan? blockAge) => blockAge >= MinDuration;

    public static bool AreLevel(IReadOnlyList<long?> slots) => slots.Max() - slots.Min() <= MaxSlotsApart;
}

/// <summary>One of these signs shows that a client stands because its cluster does.</summary>
internal enum HaltSign
{
    /// <summary>The client says that it waits for the cluster's restart.</summary>
    Supermajority,

    /// <summary>The client hears other nodes, and gets no blocks.</summary>
    Gossip,

    /// <summary>The other node of its pair stands at the same slot. Both may be cut off, and then neither can vote.</summary>
    Partner,
}
