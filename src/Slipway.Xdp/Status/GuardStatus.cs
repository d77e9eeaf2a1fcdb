namespace Slipway.Xdp.Status;

/// <summary>The state of mode guard.</summary>
public sealed record GuardStatus
{
    /// <summary>True while the program drops; otherwise it observes.</summary>
    public required bool Armed { get; init; }

    /// <summary>True while it is armed against strangers alone.</summary>
    public bool SparesPeers { get; init; }

    /// <summary>When it last armed or stood down; null before the first time.</summary>
    public DateTimeOffset? ChangedAt { get; init; }

    /// <summary>Why it did so, as text.</summary>
    public string? Cause { get; init; }

    /// <summary>Since the agent started.</summary>
    public long Arms { get; init; }

    /// <summary>How often it was armed against a flood that came with packet loss.</summary>
    public long ArmsByLoss { get; init; }

    public long StandDowns { get; init; }
}
