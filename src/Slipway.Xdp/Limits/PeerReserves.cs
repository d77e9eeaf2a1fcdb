using Slipway.Xdp.Maps;

namespace Slipway.Xdp.Limits;

/// <summary>
/// The rates, in packets per second, that a group's peers may still send to one role's ports after the group's shared rate limit (its pool)
/// is exhausted.
/// </summary>
/// <param name="Shared">
/// The total reserve. Staked peers share it by stake. Other gossip nodes share it equally, and so do the spec's networks.
/// </param>
/// <param name="Least">The minimum reserve of a staked peer whose share would be smaller.</param>
internal sealed record PeerReserves(PortRole Role, PeerGroup Group, int Shared, int? Least)
{
    /// <summary>
    /// How many of the largest staked peers get a reserve, which bounds the total. This is twice Agave's 2,000 validators.
    /// </summary>
    public const int Stakeholders = 4000;

    /// <summary>A little more than Alpenglow's VOTOR_RATE_LIMIT_PPS of 50, the highest rate of votes on one port.</summary>
    public const int Votes = 64;

    /// <summary>The total vote rate: 2,000 validators times MAX_VOTES_PER_SECOND, which is 20.</summary>
    private const int AllVotes = 40_000;

    /// <summary>
    /// Returns the reserves for a pool: a fifth of its rate, or up to half if a fifth cannot carry all votes. Returns null for unknown
    /// senders or an unlimited pool.
    /// </summary>
    public static PeerReserves? Beside(LimitEntry pool) =>
        pool is { Group: not PeerGroup.Unknown, Scope: LimitScope.Total, Limit.PacketsPerSecond: var rate }
            ? new(
                pool.Role,
                pool.Group,
                Math.Max(rate / 5, Math.Min(rate / 2, AllVotes)),
                FindLeast(pool.Role, pool.Group)?.PacketsPerSecond
            )
            : null;

    /// <summary>Computes a staked peer's <see cref="Peer.Part"/>.</summary>
    /// <param name="rank">The peer's rank by stake; 0 for the largest.</param>
    /// <param name="fraction">The peer's fraction of the total stake.</param>
    public static byte PartOfStakeholder(int rank, double fraction) =>
        rank < Stakeholders ? Math.Max(Peer.PartFor(fraction), (byte)1) : (byte)0;

    /// <summary>Returns the smallest reserve of a stakeholder, or null if the role and group have none.</summary>
    public static RateLimit? FindLeast(PortRole role, PeerGroup group) =>
        (role, group) switch
        {
            (_, not PeerGroup.Staked) or (PortRole.Rpc or PortRole.Fragment, _) => null,
            // Alpenglow's votes and their acknowledgments arrive on two ports, in batches of up to 20 (STANDSTILL_REFRESH_BATCH_SIZE).
            (PortRole.Guarded or PortRole.Quic, _) => new(2 * Votes, Burst: Votes),
            (PortRole.Vote, _) => new(Votes, Burst: Votes),
            // Keep the burst small on ports without votes, because a flood that spoofs thousands of peers uses all their bursts at once.
            _ => new(Votes, Burst: Votes / 4),
        };
}
