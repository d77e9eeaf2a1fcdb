namespace Slipway.Core.Validators;

/// <summary>
/// Decides whether the Solana cluster has halted. A node that is cut off from the network also stalls, and getHealth returns "ok" in both
/// cases, so this needs evidence from outside the node's ledger.
/// </summary>
internal static class ChainHalt
{
    /// <summary>
    /// The allowed difference between the nodes' slots. Under Alpenglow, each node reports the slot of its last vote, so the slots differ
    /// slightly in a halted cluster.
    /// </summary>
    private const int MaxSlotsApart = 8;

    /// <summary>
    /// The number of unstaked gossip peers that shows that a client is still connected to the cluster. Fewer peers could all be the
    /// operator's own spares and RPC nodes.
    /// </summary>
    private const int MinUnstakedPeers = 10;

    /// <summary>The minimum duration of a halt. A cluster recovers from a shorter stall by itself.</summary>
    public static readonly TimeSpan MinDuration = TimeSpan.FromMinutes(1);

    /// <summary>
    /// How long to watch a stalled client. Gossip drops an unreachable peer after 15 seconds if it is unstaked, but only after an epoch if
    /// it is staked (Agave: CrdsTimeouts).
    /// </summary>
    public static readonly TimeSpan WatchTime = TimeSpan.FromSeconds(20);

    /// <returns>The evidence for a halt; null if the cluster is advancing or there is no such evidence.</returns>
    public static HaltEvidence? Judge(ReplayEvidence signs, bool waitsForSupermajority, int? unstakedPeers) =>
        signs switch
        {
            _ when Moves(signs) => null,
            _ when waitsForSupermajority => HaltEvidence.Supermajority,
            _ when !IsOld(signs.BlockAge) => null,
            _ when unstakedPeers >= MinUnstakedPeers => HaltEvidence.Gossip,
            { Witness: { } other } when !Moves(other) && AreLevel([signs.Now.Replayed, other.Now.Replayed]) => HaltEvidence.Partner,
            _ => null,
        };

    /// <summary>
    /// True if the client or the pair's other node advances. The other node counts only if it is ahead of the client, because otherwise it
    /// only replays old blocks.
    /// </summary>
    public static bool Moves(ReplayEvidence signs) =>
        signs.Now != signs.Before || (signs.Witness is { } other && Moves(other) && other.Now.Replayed > signs.Now.Replayed);

    public static bool IsOld(TimeSpan? blockAge) => blockAge >= MinDuration;

    public static bool AreLevel(IReadOnlyList<long?> slots) => slots.Max() - slots.Min() <= MaxSlotsApart;
}

/// <summary>The evidence that a client has stalled because its cluster has halted.</summary>
internal enum HaltEvidence
{
    /// <summary>The client reports that it is waiting for a supermajority after a cluster restart.</summary>
    Supermajority,

    /// <summary>The client has gossip peers but receives no blocks.</summary>
    Gossip,

    /// <summary>The pair's other node has stalled at the same slot. Both may instead be cut off, but then neither can vote.</summary>
    Partner,
}
