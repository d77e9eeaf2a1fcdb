using Slipway.Core.Timing;

namespace Slipway.Core.Validators.Effects;

/// <summary>The state of one switch: the node that it is heading for, and whether it may turn back to the other one.</summary>
internal sealed class SwitchCourse(SwitchRequest request, RunClock clock)
{
    /// <summary>Each of two nodes gets two attempts.</summary>
    private const int MaxAttempts = 4;

    private int _failures;

    public string Target { get; private set; } = request.Target;

    public SwitchMemory Memory { get; } =
        new(
            request.Silent.Select(member => member.Node),
            request.IsTargetStuck ? request.Target : null,
            request.IsTargetHung ? request.Target : null
        );

    /// <summary>The node that was last seen to have the identity; null while none has.</summary>
    public string? Holder { get; set; }

    /// <summary>A node was told to take the identity.</summary>
    public bool HasTaken { get; set; }

    public Moment MovedAt { get; private set; } = clock.Now;

    public Backoff Backoff { get; private set; } = clock.StartBackoff();

    /// <summary>This node becomes the target when the present one fails. It is null until the switch has touched a holder.</summary>
    public string? Fallback { get; private set; }

    /// <summary>Why the switch first turned back; null while it has not.</summary>
    public SlipwayException? FirstFailure { get; private set; }

    /// <summary>From its first move on, the switch goes on until a node has the identity.</summary>
    public bool HasBegun => Fallback is not null;

    /// <summary>True while the target is expected to come up with the identity by itself.</summary>
    public bool AwaitsRestart => request.IsTargetRestarting && Target == request.Target && !HasTaken;

    public MemberState StateOf(PairObservation pair, PairMember? member) => Memory.StateOf(pair, member, Target);

    public void NoteMove(string node)
    {
        Fallback = node != Target ? node : Fallback ?? Target;
        MovedAt = clock.Now;
        Backoff = clock.StartBackoff();
    }

    /// <summary>A switch that is resumed can turn back to the node that has let go.</summary>
    public void NoteSource(string node) => Fallback ??= node;

    public void NotePowerCut() => Fallback = Target;

    /// <summary>Heads for a node that is as welcome as the target.</summary>
    public void Choose(string node)
    {
        if (Fallback == node)
        {
            Fallback = Target;
        }

        Target = node;
    }

    /// <summary>
    /// Counts a failure of the target. While a node has the identity, it goes back once at most, and never in a failover.
    /// </summary>
    public bool AllowsAnotherAttempt() =>
        HasBegun
        && (Holder is not null ? FirstFailure is null && Fallback != Target && request.Failover is null : ++_failures < MaxAttempts);

    public bool CanTurnBack(PairObservation pair) =>
        Fallback is { } node && node != Target && StateOf(pair, pair.On(node)) is MemberState.Spare or MemberState.Released;

    public void TurnBack(SlipwayException failure)
    {
        FirstFailure ??= failure;
        (Target, Fallback) = (Fallback!, Target);
        MovedAt = clock.Now;
    }
}
