namespace Slipway.Xdp.Status;

/// <summary>The state of guard mode.</summary>
public sealed record GuardStatus
{
    /// <summary>True while guard mode is armed, which means that the filter drops packets. Otherwise the filter only observes.</summary>
    public required bool Armed { get; init; }

    /// <summary>True while the guard is armed only against unknown senders.</summary>
    public bool SparesPeers { get; init; }

    /// <summary>When the guard last armed or disarmed; null if it has never armed.</summary>
    public DateTimeOffset? ChangedAt { get; init; }

    /// <summary>Why the guard last armed or disarmed, as text.</summary>
    public string? Cause { get; init; }

    /// <summary>How many times the guard has armed since the agent started.</summary>
    public long Arms { get; init; }

    /// <summary>How many times the guard armed against a flood that caused packet loss.</summary>
    public long ArmsByLoss { get; init; }

    public long StandDowns { get; init; }
}
