namespace Slipway.Xdp.Status;

/// <summary>One of the program's counters, summed over all CPUs since the maps were created.</summary>
public sealed record CounterStatus
{
    public required PortRole Role { get; init; }

    public required PeerGroup Group { get; init; }

    public required Verdict Verdict { get; init; }

    public required Reason Reason { get; init; }

    public required ulong Packets { get; init; }

    /// <summary>The total size of the frames. For a multi-buffer frame that is not IP, only the first buffer is counted.</summary>
    public required ulong Bytes { get; init; }
}
