using Slipway.Core.Timing;

namespace Slipway.Core.Validators.Effects;

/// <summary>Where an identity should move, and what the switch may do to get it there.</summary>
/// <param name="Target">The name of a node of the validator.</param>
internal sealed record SwitchRequest(ValidatorSpec Validator, string Target)
{
    /// <summary>The reason that the status page shows.</summary>
    public string Reason { get; init; } = "an operator asked for it";

    /// <summary>The guard that confirms the outage and fences machines in a failover; null for any other switch.</summary>
    public ISwitchGuard? Failover { get; init; }

    public bool IsFailover => Failover is not null;

    public SwitchPolicy Policy => IsFailover ? SwitchPolicy.Unattended : SwitchPolicy.Attended;

    public ISwitchGuard Guard => Failover ?? new AttendedGuard(SwitchedOff);

    /// <summary>True if any member that turns out to be the holder may keep the identity.</summary>
    public bool AcceptsAnyHolder { get; init; }

    /// <summary>True to terminate unresponsive members. Otherwise the switch waits for them until it has made its first move.</summary>
    public bool MayTerminateUnresponsive { get; init; }

    /// <summary>The members that were already unresponsive during planning. They get no more time to respond.</summary>
    public IReadOnlyList<PairMember> Silent { get; init; } = [];

    /// <summary>The time at which the plan observed the members in <see cref="Silent"/>.</summary>
    public Moment? PlannedAt { get; init; }

    /// <summary>The nodes that may replace the target if they become ready first while no node votes.</summary>
    public IReadOnlyList<string> Alternatives { get; init; } = [];

    /// <summary>The machines that an operator has confirmed to be powered off.</summary>
    public IReadOnlyList<string> SwitchedOff { get; init; } = [];

    /// <summary>True if the plan found that the target is <see cref="MemberState.Stuck"/>.</summary>
    public bool IsTargetStuck { get; init; }

    /// <summary>True if the plan found that the target is the rightful holder, and is restarting or may be about to.</summary>
    public bool IsTargetRestarting { get; init; }

    /// <summary>True if the plan found that the target is a spare whose client hangs.</summary>
    public bool IsTargetHung { get; init; }

    /// <summary>True if the plan found that the holder responds, although its pod was deleted.</summary>
    public bool LeavesEndingPod { get; init; }
}

/// <summary>
/// Decides whether a switch may go on, and which machines it may fence. In a failover, the guard takes the operator's place: it confirms
/// that the holder has failed, and powers machines off.
/// </summary>
internal interface ISwitchGuard
{
    /// <summary>The node that the identity leaves; null when it is not known.</summary>
    string? From { get; }

    /// <inheritdoc cref="ObservationOptions.Suspects"/>
    IReadOnlyList<string> Suspects { get; }

    /// <summary>Runs the switch, and stops it when its target fails.</summary>
    /// <exception cref="SlipwayException">The switch has failed, or was stopped.</exception>
    Task SuperviseAsync(Func<CancellationToken, Task> runSwitch, CancellationToken cancellationToken);

    /// <summary>Checks each observation before the first move, because another run may have held the lock in between.</summary>
    /// <exception cref="SlipwayException">The observation does not show the outage, or the daemon has been paused.</exception>
    Task ThrowIfOverAsync(PairObservation pair, CancellationToken cancellationToken);

    /// <summary>Announces the failover. The caller holds the validator's lock, and is about to make a move.</summary>
    void Begin();

    /// <summary>Confirms the outage immediately before a possible holder is terminated or told to release the identity.</summary>
    /// <exception cref="SlipwayException">The outage cannot be confirmed now.</exception>
    Task ConfirmAsync(PairObservation pair, PairMember member, CancellationToken cancellationToken);

    /// <summary>Returns the actions that <see cref="HolderTerminator"/> is allowed to take against a member.</summary>
    TerminationOptions FindRights(PairObservation pair, PairMember member);
}

/// <summary>
/// The guard for a switch that an operator or a rollout started. It has no outage to confirm, and never fences a machine.
/// </summary>
/// <param name="switchedOff">The machines that an operator has confirmed to be powered off.</param>
internal sealed class AttendedGuard(IReadOnlyList<string> switchedOff) : ISwitchGuard
{
    public string? From => null;

    public IReadOnlyList<string> Suspects => [];

    public Task SuperviseAsync(Func<CancellationToken, Task> runSwitch, CancellationToken cancellationToken) =>
        runSwitch(cancellationToken);

    public Task ThrowIfOverAsync(PairObservation pair, CancellationToken cancellationToken) => Task.CompletedTask;

    public void Begin() { }

    public Task ConfirmAsync(PairObservation pair, PairMember member, CancellationToken cancellationToken) => Task.CompletedTask;

    public TerminationOptions FindRights(PairObservation pair, PairMember member)
    {
        // The operator has already powered the machine off, so the fencing step has nothing left to do.
        if (switchedOff.Contains(member.Node))
        {
            return new() { CutPowerAsync = (_, _, _) => Task.CompletedTask };
        }

        return new();
    }
}
