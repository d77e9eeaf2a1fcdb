using Slipway.Xdp;

namespace Slipway.Agent.Configuration;

/// <summary>
/// Limits by group of sources, each role by itself. Per-source limits do not stop a flood of forged sources (each is new and has
/// a fresh burst), so strangers face a total as well.
/// </summary>
internal sealed record LimitsConfig
{
    public static IReadOnlyList<PeerGroup> Groups { get; } = [PeerGroup.Unknown, PeerGroup.Known, PeerGroup.Staked];

    /// <summary>
    /// Accepted packets go up the stack in batches, one per tick, and delay all other packets in the NIC's ring: at 250
    /// ticks a second the total is 12 packets, which leaves 99 of 100 of a stakeholder's within 100 us of a flood (Floods). At 20,000
    /// packets a second it was 200 to 300 us, and a burst as large lost one in ten.
    /// </summary>
    public GroupLimits Unknown { get; init; } =
        new(
            new RateLimit(200, 400) { WhileUnconfirmed = new RateLimit(2_000, 4_000) },
            new RateLimit(3_000, 400) { WhileUnconfirmed = new RateLimit(20_000, 20_000) }
        );

    public GroupLimits Known { get; init; } = new(new RateLimit(2_000, 4_000), new RateLimit(100_000, 50_000));

    /// <summary>Generous, yet a cap: addresses can be forged.</summary>
    public GroupLimits Staked { get; init; } = new(new RateLimit(5_000, 10_000), new RateLimit(400_000, 100_000));

    /// <summary>Where a role needs other limits than the rest.</summary>
    public IReadOnlyDictionary<(PortRole Role, PeerGroup Group), GroupLimits> Exceptions { get; init; } =
        new Dictionary<(PortRole, PeerGroup), GroupLimits>();

    public GroupLimits For(PortRole role, PeerGroup group) =>
        Exceptions.TryGetValue((role, group), out var special) ? special : ForGroup(group);

    public GroupLimits ForGroup(PeerGroup group) =>
        group switch
        {
            PeerGroup.Unknown => Unknown,
            PeerGroup.Known => Known,
            PeerGroup.Staked => Staked,
            _ => new GroupLimits(null, null),
        };
}

/// <summary>Rate limits for one source group and port role. Null is no limit.</summary>
/// <param name="Source">Each source; for stakeholders it doubles with each step of weight, up to 128-fold.</param>
/// <param name="Total">All sources of the group together.</param>
internal sealed record GroupLimits(RateLimit? Source, RateLimit? Total);

/// <param name="PacketsPerSecond">Sustained rate.</param>
/// <param name="Burst">How many packets may come at once after a pause.</param>
internal sealed record RateLimit(int PacketsPerSecond, int Burst)
{
    /// <summary>
    /// The default limit while the stake table is unconfirmed, when some unknown sources are new stakeholders. A configured limit
    /// always applies, and has no such fallback.
    /// </summary>
    public RateLimit? WhileUnconfirmed { get; init; }
}
