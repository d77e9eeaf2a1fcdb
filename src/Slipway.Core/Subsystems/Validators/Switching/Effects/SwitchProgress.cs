using Slipway.Core.Timing;

namespace Slipway.Core.Validators.Effects;

/// <summary>The state of one switch: its current target, and whether it may fall back to the other node.</summary>
internal sealed class SwitchProgress(SwitchRequest request, RunClock clock)
{
    /// <summary>The maximum number of attempts while no node has the identity: two for each of the two nodes.</summary>
    private const int MaxAttempts = 4;

    private int _failures;

    public string Target { get; private set; } = request.Target;

    public SwitchMemory Memory { get; } =
        new(
            request.Silent.Select(member => member.Node),
            stuck: request.IsTargetStuck ? request.Target : null,
            hung: request.IsTargetHung ? request.Target : null
        );

    /// <summary>The node that was last observed with the identity; null while no node has it.</summary>
    public string? Holder { get; set; }

    /// <summary>True once a node has been sent the command to take the identity.</summary>
    public bool HasTaken { get; set; }

    public Moment MovedAt { get; private set; } = clock.Now;

    public Backoff Backoff { get; private set; } = clock.StartBackoff();

    /// <summary>
    /// The node that becomes the target if the current target fails. Null if there is none, which is always the case before the first move.
    /// </summary>
    public string? Fallback { get; private set; }

    /// <summary>The failure that first made the switch fall back; null if it has not fallen back.</summary>
    public SlipwayException? FirstFailure { get; private set; }

    /// <summary>True after the first move. From then on, the switch continues until a node has the identity.</summary>
    public bool HasBegun { get; private set; }

    /// <summary>True while the target is expected to come up with the identity by itself.</summary>
    public bool AwaitsRestart => request.IsTargetRestarting && Target == request.Target && !HasTaken;

    public MemberState StateOf(PairObservation pair, PairMember? member) => Memory.StateOf(pair, member, Target);

    /// <summary>Records that a move is about to change a node.</summary>
    public void NoteMove()
    {
        HasBegun = true;
        MovedAt = clock.Now;
        Backoff = clock.StartBackoff();
    }

    /// <summary>Makes this node the fallback, unless it is the target.</summary>
    public void AllowTurningBackTo(string node)
    {
        if (node != Target)
        {
            Fallback = node;
        }
    }

    /// <summary>Marks a resumed switch as begun. The node that gave up the identity becomes the fallback.</summary>
    public void NoteSource(string node)
    {
        if (!HasBegun)
        {
            HasBegun = true;
            AllowTurningBackTo(node);
        }
    }

    /// <summary>Clears the fallback, because a fenced machine cannot take the identity back.</summary>
    public void NotePowerCut()
    {
        HasBegun = true;
        Fallback = null;
    }

    /// <summary>Changes the target to another node that the request accepts.</summary>
    public void Choose(string node)
    {
        if (node == Target)
        {
            return;
        }

        // Once the switch has begun, the previous target becomes the fallback, unless a third node already is the fallback.
        if (HasBegun && (Fallback is null || Fallback == node))
        {
            Fallback = Target;
        }

        Target = node;
    }

    /// <summary>
    /// Counts a failure of the target, and decides whether to try the fallback. While a node has the identity, the switch falls back at
    /// most once.
    /// </summary>
    public bool AllowsAnotherAttempt()
    {
        if (!HasBegun)
        {
            return false;
        }

        if (Holder is not null)
        {
            return request.Policy.MayTurnBackFromHolder && FirstFailure is null && Fallback is not null;
        }

        _failures++;
        return _failures < MaxAttempts;
    }

    public bool CanTurnBack(PairObservation pair) => FindUsableFallback(pair) is not null;

    /// <returns>The fallback's member if it is a spare or has given up the identity; otherwise null.</returns>
    public PairMember? FindUsableFallback(PairObservation pair)
    {
        if (Fallback is null)
        {
            return null;
        }

        var member = pair.On(Fallback);
        return StateOf(pair, member) is MemberState.Spare or MemberState.Released ? member : null;
    }

    /// <summary>Swaps the target and the fallback. Without a fallback, the same target gets another attempt.</summary>
    public void TurnBack(SlipwayException failure)
    {
        FirstFailure ??= failure;
        if (Fallback is { } fallback)
        {
            Fallback = Target;
            Target = fallback;
        }

        MovedAt = clock.Now;
    }
}
