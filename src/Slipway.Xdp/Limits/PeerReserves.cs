using Slipway.Xdp.Maps;

namespace Slipway.Xdp.Limits;

/// <summary>What the peers of a group may send to the ports of one role while its pool is empty, in packets a second.</summary>
/// <param name="Shared">Stakeholders share it by stake. Other nodes in gossip share it equally, and so do the spec's networks.</param>
/// <param name="Least">The reserve of a stakeholder whose part is smaller.</param>
internal sealed record PeerReserves(PortRole Role, PeerGroup Group, int Shared, int? Least)
{
    /// <summary>So many of the largest stakeholders have a reserve, which bounds the sum: twice Agave's 2,000 validators.</summary>
    public const int Stakeholders = 4000;

    /// <summary>A little more than Alpenglow's VOTOR_RATE_LIMIT_PPS of 50, the highest rate of votes on one port.</summary>
    public const int Votes = 64;

    /// <summary>MAX_VOTES_PER_SECOND 20 of each of 2,000 validators.</summary>
    private const int AllVotes = 40_000;

    /// <summary>A fifth of the pool, or up to half where that is too little for all votes. Null for strangers or no pool.</summary>
    public static PeerReserves? Beside(LimitEntry pool) =>
        pool is { Group: not PeerGroup.Unknown, Scope: LimitScope.Total, Limit.PacketsPerSecond: var rate }
            ? new(
                pool.Role,
                pool.Group,
                Math.Max(rate / 5, Math.Min(rate / 2, AllVotes)),
                FindLeast(pool.Role, pool.Group)?.PacketsPerSecond
            )
            : null;

    /// <summary>A stakeholder's <see cref="Peer.Part"/>.</summary>
    /// <param name="rank">0 for the largest.</param>
    /// <param name="fraction">Of all stake.</param>
    public static byte PartOfStakeholder(int rank, double fraction) =>
        rank < Stakeholders ? Math.Max(Peer.PartFor(fraction), (byte)1) : (byte)0;

    /// <summary>Returns the smallest reserve of a stakeholder, or null if the role and group have none.</summary>
    public static RateLimit? FindLeast(PortRole role, PeerGroup group) =>
        (role, group) switch
        {
            (_, not PeerGroup.Staked) or (PortRole.Rpc or PortRole.Fragment, _) => null,
            // Alpenglow's votes and their acknowledgments arrive on two ports, and up to STANDSTILL_REFRESH_BATCH_SIZE, 20, at once.
            (PortRole.Guarded or PortRole.Quic, _) => new(2 * Votes, Burst: Votes),
            (PortRole.Vote, _) => new(Votes, Burst: Votes),
            // Thousands of spoofed peers use their bursts at once when a flood begins, so the burst is short where no votes arrive.
            _ => new(Votes, Burst: Votes / 4),
        };
}
