using System.Text.Json.Serialization;

namespace Slipway.Xdp.Status;

/// <summary>A limit of a role and group, in packets a second; null is none.</summary>
public sealed record LimitStatus
{
    public required PortRole Role { get; init; }

    public required PeerGroup Group { get; init; }

    public int? SourceRate { get; init; }

    public int? SourceBurst { get; init; }

    public int? TotalRate { get; init; }

    public int? TotalBurst { get; init; }

    /// <summary>For all strangers together that were not heard before.</summary>
    public int? NewcomerRate { get; init; }

    public int? NewcomerBurst { get; init; }

    /// <summary>A stakeholder's weight does not raise its limit.</summary>
    public bool IsFlat { get; init; }

    /// <summary>A stranger may exceed <see cref="SourceRate"/> while half of the total's burst is left.</summary>
    public bool IsSourceSoft { get; init; }

    /// <summary>What the peers may send beside an exhausted total, each its part of it. A reserve's burst is one second's.</summary>
    public int? ReservesRate { get; init; }

    /// <summary>The least reserve of a stakeholder.</summary>
    public int? LeastReserveRate { get; init; }

    /// <summary>Null for the packets of one second.</summary>
    [JsonInclude]
    internal int? LeastReserveBurst { get; init; }

    /// <summary>The role has several UDP ports, and those without a flood may overdraw an exhausted total.</summary>
    [JsonInclude]
    internal bool ProtectsQuietPorts { get; init; }
}
