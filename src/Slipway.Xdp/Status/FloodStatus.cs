namespace Slipway.Xdp.Status;

/// <summary>A flood that one group of senders currently sends to the ports of one role.</summary>
internal sealed record FloodStatus
{
    public required PortRole Role { get; init; }

    public required PeerGroup Group { get; init; }

    /// <summary>The current rate of the group's shared rate limit, in percent of the configured rate.</summary>
    public required int PoolPercent { get; init; }
}
