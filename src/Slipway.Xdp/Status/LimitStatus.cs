using System.Text.Json.Serialization;

namespace Slipway.Xdp.Status;

/// <summary>The rate limits of a role and group, in packets per second. Null means no limit.</summary>
public sealed record LimitStatus
{
    public required PortRole Role { get; init; }

    public required PeerGroup Group { get; init; }

    public int? SourceRate { get; init; }

    public int? SourceBurst { get; init; }

    public int? TotalRate { get; init; }

    public int? TotalBurst { get; init; }

    /// <summary>The shared rate for unknown senders that have not been seen before.</summary>
    public int? NewcomerRate { get; init; }

    public int? NewcomerBurst { get; init; }

    /// <summary>True if a staked peer's weight does not raise its limit.</summary>
    public bool IsFlat { get; init; }

    /// <summary>True if an unknown sender may exceed <see cref="SourceRate"/> while at least half of the total burst remains.</summary>
    public bool IsSourceSoft { get; init; }

    /// <summary>
    /// The extra rate that peers may send after the total limit is exhausted. Each peer has a share, with a burst of one second's packets.
    /// </summary>
    public int? ReservesRate { get; init; }

    /// <summary>The burst of all reserves together; null means one second's packets.</summary>
    [JsonIgnore]
    internal int? ReservesBurst { get; init; }

    /// <summary>The minimum rate that a staked peer may send after the total limit is exhausted.</summary>
    public int? LeastReserveRate { get; init; }

    /// <summary>The burst of the minimum reserve; null means one second's packets.</summary>
    [JsonInclude]
    internal int? LeastReserveBurst { get; init; }

    /// <summary>True if the role has several UDP ports, and those that are not flooded may exceed an exhausted total limit.</summary>
    [JsonInclude]
    internal bool ProtectsQuietPorts { get; init; }
}
