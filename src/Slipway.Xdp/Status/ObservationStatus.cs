namespace Slipway.Xdp.Status;

/// <summary>What the agent saw under the configuration in force. A new configuration, or a restart of the agent, begins anew.</summary>
public sealed record ObservationStatus
{
    public required DateTimeOffset Since { get; init; }

    /// <summary>By the monotonic clock.</summary>
    public required double Seconds { get; init; }

    /// <summary>Part of <see cref="Seconds"/> in which the filter was attached and had a fresh stake table with this node in it.</summary>
    public required double SecondsWithStake { get; init; }

    public required LossStatus Lost { get; init; }

    /// <summary>The growth of the program's counters; only cells that grew.</summary>
    public IReadOnlyList<CounterStatus> Counters { get; init; } = [];

    /// <summary>What mode guard drops: bans, and packets that were rejected in flooded pools. Null from agents before 0.6.0.</summary>
    public IReadOnlyList<CounterStatus>? FloodDrops { get; init; }

    /// <summary>Sampled packets that were dropped or would have been.</summary>
    public long Samples { get; init; }

    /// <summary>The most frequent senders among them, the first the most frequent.</summary>
    public IReadOnlyList<SenderStatus> Senders { get; init; } = [];
}

/// <summary>A sender whose packets to ports of one role were dropped for one reason, or would have been.</summary>
public sealed record SenderStatus
{
    /// <summary>As the packets name it; it may be forged.</summary>
    public required string Address { get; init; }

    /// <summary>At that time.</summary>
    public required PeerClass Class { get; init; }

    public required PortRole Role { get; init; }

    public required Reason Reason { get; init; }

    /// <summary>A lower bound.</summary>
    public required long Samples { get; init; }
}
