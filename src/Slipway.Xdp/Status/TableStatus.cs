namespace Slipway.Xdp.Status;

/// <summary>How full the program's tables are.</summary>
public sealed record TableStatus
{
    public required int Peers { get; init; }

    /// <summary>The number of peers whose hash bucket was full, so that they need a second lookup.</summary>
    public required int Overflow { get; init; }

    public required int Prefixes { get; init; }

    /// <summary>The maximum number of peers.</summary>
    public required int Capacity { get; init; }

    /// <summary>Counts the replacements of the peer table.</summary>
    public required long Generation { get; init; }

    /// <summary>The fraction, 0 to 1, of unknown senders' token buckets that were used in the last second; null if unknown.</summary>
    public double? BucketPressure { get; init; }
}
