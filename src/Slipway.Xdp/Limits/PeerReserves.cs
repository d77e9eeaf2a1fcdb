using Slipway.Xdp.Maps;

namespace Slipway.Xdp.Limits;

/// <summary>
/// The rates, in packets per second, that a group's peers may still send to one role's ports after the group's shared rate limit (its pool)
/// is exhausted.
/// </summary>
/// <param name="Shared">
/// The total reserve. Staked peers share it in proportion to their stake. Unstaked gossip nodes get equal shares, and so do the networks
/// listed in the spec.
/// </param>
/// <param name="Least">The minimum reserve of a staked peer whose share would be smaller.</param>
internal sealed record PeerReserves(PortRole Role, PeerGroup Group, int Shared, int? Least)
{
    /// <summary>
    /// The maximum number of staked peers that get a reserve, largest stake first, which bounds the sum of all reserves. This is twice the
    /// 2,000 validators that Agave assumes.
    /// </summary>
    public const int Stakeholders = 4000;

    /// <summary>
    /// One validator's vote rate, in packets per second. It is a little above Alpenglow's VOTOR_RATE_LIMIT_PPS of 50, the highest vote rate
    /// on one port.
    /// </summary>
    public const int Votes = 64;

    /// <summary>The total vote rate: 2,000 validators times MAX_VOTES_PER_SECOND, which is 20.</summary>
    private const int AllVotes = 40_000;

    /// <summary>
    /// Returns the reserves, the extra rate that peers may send after their shared rate limit is exhausted. The reserves are a fifth of the
    /// limit, or the total vote rate if that is higher, but never more than half of the limit. Returns null for unknown senders or if there
    /// is no limit.
    /// </summary>
    public static PeerReserves? Beside(LimitEntry pool) =>
        pool is { Group: not PeerGroup.Unknown, Scope: LimitScope.Total, Limit.PacketsPerSecond: var rate }
            ? new(pool.Role, pool.Group, SumBeside(rate), FindLeast(pool.Role, pool.Group)?.PacketsPerSecond)
            : null;

    /// <inheritdoc cref="Beside"/>
    public static int SumBeside(int poolRate) => Math.Max(poolRate / 5, Math.Min(poolRate / 2, AllVotes));

    /// <summary>Computes a staked peer's share of its group's reserves, encoded as in <see cref="Peer.Part"/>.</summary>
    /// <param name="rank">The peer's rank by stake; 0 for the largest.</param>
    /// <param name="fraction">The peer's fraction of the total stake.</param>
    public static byte PartOfStakeholder(int rank, double fraction) =>
        rank < Stakeholders ? Math.Max(Peer.PartFor(fraction), (byte)1) : (byte)0;

    /// <summary>
    /// Returns the minimum rate that a staked peer may send after its group's shared rate limit is exhausted, or null if the role and group
    /// have no minimum.
    /// </summary>
    public static RateLimit? FindLeast(PortRole role, PeerGroup group) =>
        (role, group) switch
        {
            (_, not PeerGroup.Staked) or (PortRole.Rpc or PortRole.Fragment, _) => null,
            // Alpenglow's votes and their acknowledgments arrive on two ports, in batches of up to 20 (STANDSTILL_REFRESH_BATCH_SIZE).
            (PortRole.Guarded or PortRole.Quic, _) => new(2 * Votes, Burst: Votes),
            (PortRole.Vote, _) => new(Votes, Burst: Votes),
            // Keep the burst small on ports without votes, because a flood that spoofs thousands of peers uses all their bursts at once.
            _ => new(Votes, Burst: Votes / 8),
        };
}
