namespace Slipway.Xdp.Status;

/// <summary>The agent's statistics under the current configuration. A new configuration or an agent restart resets them.</summary>
public sealed record ObservationStatus
{
    public required DateTimeOffset Since { get; init; }

    /// <summary>The length of the observation, measured with the monotonic clock.</summary>
    public required double Seconds { get; init; }

    /// <summary>Part of <see cref="Seconds"/> in which the filter was attached and had a fresh stake table with this node in it.</summary>
    public required double SecondsWithStake { get; init; }

    public required LossStatus Lost { get; init; }

    /// <summary>How much each of the program's counters has increased. Unchanged counters are omitted.</summary>
    public IReadOnlyList<CounterStatus> Counters { get; init; } = [];

    /// <summary>
    /// The packets that guard mode drops: those from banned senders, and those rejected while their role and sender group were flooded.
    /// Null from agents before 0.6.0.
    /// </summary>
    public IReadOnlyList<CounterStatus>? FloodDrops { get; init; }

    /// <summary>Sampled packets that were dropped or would have been.</summary>
    public long Samples { get; init; }

    /// <summary>The most frequent senders in the samples, in descending order.</summary>
    public IReadOnlyList<SenderStatus> Senders { get; init; } = [];
}

/// <summary>A sender whose packets to ports of one role were dropped for one reason, or would have been.</summary>
public sealed record SenderStatus
{
    /// <summary>The packets' source address, which may be spoofed.</summary>
    public required string Address { get; init; }

    /// <summary>The sender's class when the packets were sampled.</summary>
    public required PeerClass Class { get; init; }

    public required PortRole Role { get; init; }

    public required Reason Reason { get; init; }

    /// <summary>A lower bound on the number of samples from this sender.</summary>
    public required long Samples { get; init; }
}
