namespace Slipway.Xdp.Reference;

/// <summary>The table entry for an address.</summary>
/// <param name="Class">The source's class.</param>
/// <param name="Weight">How many times a staked peer's per-source limit is doubled, from 0 to 7.</param>
public readonly record struct PeerMeta(PeerClass Class, int Weight = 0)
{
    /// <summary>The group whose rate limits and counters apply to the address.</summary>
    public PeerGroup Group => GroupOf(Class);

    /// <summary>True if this operator or node address also belongs to a staked validator.</summary>
    internal bool IsStakedToo { get; init; }

    /// <summary>The peer's share of its group's reserves, encoded as 256 * sqrt(share); 0 for no reserve.</summary>
    internal byte Part { get; init; }

    /// <summary>The index of the peer's reserve.</summary>
    internal int Number { get; init; }

    /// <summary>Unknown, known and staked sources have a group each, all others share one.</summary>
    public static PeerGroup GroupOf(PeerClass peerClass) => peerClass <= PeerClass.Staked ? (PeerGroup)peerClass : PeerGroup.Special;
}
