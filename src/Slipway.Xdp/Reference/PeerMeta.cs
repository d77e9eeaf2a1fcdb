namespace Slipway.Xdp.Reference;

/// <summary>The table entry for an address.</summary>
/// <param name="Class">The source's class.</param>
/// <param name="Weight">0 to 7: how often a stakeholder's own limit is doubled.</param>
public readonly record struct PeerMeta(PeerClass Class, int Weight = 0)
{
    /// <summary>Under which limits and counters it falls.</summary>
    public PeerGroup Group => GroupOf(Class);

    /// <summary>An operator's or a node's address is a stakeholder's too.</summary>
    internal bool IsStakedToo { get; init; }

    /// <summary>Its part of its group's reserves is the square of so many 256ths; 0 for no reserve.</summary>
    internal byte Part { get; init; }

    /// <summary>The number of its reserve.</summary>
    internal int Number { get; init; }

    /// <summary>Unknown, known and staked sources have a group each, all others share one.</summary>
    public static PeerGroup GroupOf(PeerClass peerClass) => peerClass <= PeerClass.Staked ? (PeerGroup)peerClass : PeerGroup.Special;
}
