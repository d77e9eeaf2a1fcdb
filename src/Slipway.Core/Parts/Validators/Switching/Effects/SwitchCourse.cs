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
    /// The node that becomes the target if the current target fails. It equals <see cref="Target"/> while there is no other node to turn
    /// back to, as is always the case before the switch has begun.
    /// </summary>
    public string Fallback { get; private set; } = request.Target;

    /// <summary>Why the switch first turned back; null while it has not.</summary>
    public SlipwayException? FirstFailure { get; private set; }

    /// <summary>True after the first move. From then on, the switch continues until a node has the identity.</summary>
    public bool HasBegun { get; private set; }

    /// <summary>True while the target is expected to come up with the identity by itself.</summary>
    public bool AwaitsRestart => request.IsTargetRestarting && Target == request.Target && !HasTaken;

    private bool HasOtherNodeToTry => Fallback != Target;

    public MemberState StateOf(PairObservation pair, PairMember? member) => Memory.StateOf(pair, member, Target);

    /// <summary>Records that a move is about to change this node. A node other than the target becomes the fallback.</summary>
    public void NoteMove(string node)
    {
        HasBegun = true;
        if (node != Target)
        {
            Fallback = node;
        }

        MovedAt = clock.Now;
        Backoff = clock.StartBackoff();
    }

    /// <summary>Begins a resumed switch, which may turn back to the node that has released the identity.</summary>
    public void NoteSource(string node)
    {
        if (!HasBegun)
        {
            HasBegun = true;
            Fallback = node;
        }
    }

    /// <summary>Leaves only the target to try, because a machine without power cannot take the identity back.</summary>
    public void NotePowerCut()
    {
        HasBegun = true;
        Fallback = Target;
    }

    /// <summary>Changes the target to another node that the request accepts.</summary>
    public void Choose(string node)
    {
        if (!HasBegun)
        {
            // There is still no other node to turn back to.
            Fallback = node;
        }
        else if (Fallback == node)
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
            return request.Policy.MayTurnBackFromHolder && FirstFailure is null && HasOtherNodeToTry;
        }

        _failures++;
        return _failures < MaxAttempts;
    }

    public bool CanTurnBack(PairObservation pair) =>
        HasOtherNodeToTry && StateOf(pair, pair.On(Fallback)) is MemberState.Spare or MemberState.Released;

    public void TurnBack(SlipwayException failure)
    {
        FirstFailure ??= failure;
        (Target, Fallback) = (Fallback, Target);
        MovedAt = clock.Now;
    }
}
