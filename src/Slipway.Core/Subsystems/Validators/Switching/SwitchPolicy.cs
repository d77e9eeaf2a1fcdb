namespace Slipway.Core.Validators;

/// <summary>
/// The rules that differ between an ordinary switch and a failover. The actions that differ, such as confirming the outage and fencing a
/// machine, belong to the <see cref="Effects.ISwitchGuard"/>. The request chooses both.
/// </summary>
internal sealed record SwitchPolicy
{
    /// <summary>For a switch that an operator or a rollout has started. The holder may be healthy, so caution comes first.</summary>
    public static SwitchPolicy Attended { get; } =
        new()
        {
            ChecksTermBeforeHandover = true,
            WatchesVotesOfUnreachableHolder = true,
            MayTurnBackFromHolder = true,
            TimeoutProvesSilence = false,
            HasSeenTargetReplay = false,
            UsesShortLeaderMargin = false,
            FailsFastWithoutVotes = false,
            RequiresHistoryEntry = false,
        };

    /// <summary>For a failover. The daemon has already seen the holder fail, and every second costs votes.</summary>
    public static SwitchPolicy Unattended { get; } =
        new()
        {
            ChecksTermBeforeHandover = false,
            WatchesVotesOfUnreachableHolder = false,
            MayTurnBackFromHolder = false,
            TimeoutProvesSilence = true,
            HasSeenTargetReplay = true,
            UsesShortLeaderMargin = true,
            FailsFastWithoutVotes = true,
            RequiresHistoryEntry = true,
        };

    /// <summary>The first handover is refused if Kubernetes would reject a write of the ConfigMap that revokes holder records.</summary>
    public required bool ChecksTermBeforeHandover { get; init; }

    /// <summary>The switch itself checks that the votes have stopped before it terminates an unreachable holder.</summary>
    public required bool WatchesVotesOfUnreachableHolder { get; init; }

    /// <summary>If the target fails while a node has the identity, the switch may return to the previous holder.</summary>
    public required bool MayTurnBackFromHolder { get; init; }

    /// <summary>One timeout is enough to treat a member as unresponsive, because the missing votes confirm it.</summary>
    public required bool TimeoutProvesSilence { get; init; }

    /// <summary>The target's replay is known to advance, so one observation can show that the target is ready.</summary>
    public required bool HasSeenTargetReplay { get; init; }

    /// <summary>True if a handover keeps only the shorter distance from leader slots, <see cref="LeaderMargin.Least"/>.</summary>
    public required bool UsesShortLeaderMargin { get; init; }

    /// <summary>The wait for the new holder's first vote is always short, so that an operator is alerted soon.</summary>
    public required bool FailsFastWithoutVotes { get; init; }

    /// <summary>The switch fails if its history entry cannot be written. That entry keeps a failed failover from repeating.</summary>
    public required bool RequiresHistoryEntry { get; init; }
}
