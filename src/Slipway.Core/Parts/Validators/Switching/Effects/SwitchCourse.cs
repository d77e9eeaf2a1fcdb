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
            stuck: request.IsTargetStuck ? request.Target : null,
            hung: request.IsTargetHung ? request.Target : null
        );

    /// <summary>The node that was last seen to have the identity; null while none has.</summary>
    public string? Holder { get; set; }

    /// <summary>A node was told to take the identity.</summary>
    public bool HasTaken { get; set; }

    public Moment MovedAt { get; private set; } = clock.Now;

    public Backoff Backoff { get; private set; } = clock.StartBackoff();

    /// <summary>
    /// The other node, which becomes the target if the current target fails. Null while there is none, as is always the case before the
    /// switch has begun.
    /// </summary>
    public string? Fallback { get; private set; }

    /// <summary>Why the switch first turned back; null while it has not.</summary>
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

    /// <summary>Lets the switch turn back to this node, unless it is the target.</summary>
    public void AllowTurningBackTo(string node)
    {
        if (node != Target)
        {
            Fallback = node;
        }
    }

    /// <summary>Begins a resumed switch, which may turn back to the node that has released the identity.</summary>
    public void NoteSource(string node)
    {
        if (!HasBegun)
        {
            HasBegun = true;
            AllowTurningBackTo(node);
        }
    }

    /// <summary>Leaves only the target to try, because a machine without power cannot take the identity back.</summary>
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

        // A switch that has begun may turn back to its previous target, unless it has a third node for that.
        if (HasBegun && (Fallback is null || Fallback == node))
        {
            Fallback = Target;
        }

        Target = node;
    }

    /// <summary>
    /// Counts a failure of the target, and decides whether to try the fallback. While a node has the identity, the switch turns back at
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

    /// <returns>The fallback's member if it is a spare or has released the identity; otherwise null.</returns>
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
