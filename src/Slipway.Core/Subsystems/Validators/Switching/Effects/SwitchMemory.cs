using Slipway.Core.Timing;

namespace Slipway.Core.Validators.Effects;

/// <summary>Remembers what a switch has learned about the members, beyond what a single observation shows.</summary>
/// <param name="silentInPlan">The members that were already unresponsive when the switch was planned.</param>
/// <param name="stuck">The holder that the plan has found stuck, or null.</param>
/// <param name="hung">The target that the plan has found to hang as a spare, or null.</param>
internal sealed class SwitchMemory(IEnumerable<string> silentInPlan, string? stuck, string? hung)
{
    /// <summary>
    /// How each member was terminated. An entry is valid until the member responds, or another run raises the term (the counter of
    /// switches).
    /// </summary>
    private readonly Dictionary<string, TerminationOutcome> _ended = [];

    /// <summary>
    /// The members on which a step has failed. They are tracked here, because a full disk prevents their records from showing it.
    /// </summary>
    private readonly HashSet<string> _refusing = [];

    private readonly HashSet<string> _silentInPlan = [.. silentInPlan];
    private readonly Dictionary<string, Streak> _silences = [];
    private string? _stuck = stuck;
    private long _endTerm;

    public int Ends { get; private set; }

    /// <summary>Refines <see cref="Handover.StateOf"/> with what this switch has learned.</summary>
    public MemberState StateOf(PairObservation pair, PairMember? member, string target)
    {
        if (member is null)
        {
            return MemberState.Gone;
        }

        if (FindEnd(member) is not null && member.Record?.State != HolderRecord.Holder)
        {
            return MemberState.Gone;
        }

        // A target that the plan found hung counts as hung only until the first termination. After that, it may be unresponsive just
        // because it is restarting.
        if (member.Node == hung && Ends == 0 && Handover.IsSilentSpare(pair, member))
        {
            return MemberState.Hung;
        }

        var observed = Handover.StateOf(pair, member);
        if (member.Node == _stuck && observed is MemberState.Holder or MemberState.Releasing)
        {
            return MemberState.Stuck;
        }

        if (_refusing.Contains(member.Node) && member.Node != target && observed != MemberState.Taking)
        {
            return MemberState.Releasing;
        }

        return observed;
    }

    /// <summary>Lists the members that neither give nor take the identity, and can be recorded as spares.</summary>
    public List<PairMember> Bystanders(PairObservation pair, PairMember? source, string target) =>
        [
            .. pair.Members.Where(member =>
                member != source
                && member.Node != target
                && StateOf(pair, member, target) is MemberState.Starting or MemberState.Spare or MemberState.Released
            ),
        ];

    public TerminationOutcome? FindEnd(PairMember member) => _ended.TryGetValue(member.Node, out var end) ? end : null;

    public bool IsSilentSincePlan(PairMember member) => _silentInPlan.Contains(member.Node);

    /// <summary>Records that the member did not respond. The first call starts its timer.</summary>
    /// <returns>True once the member has been unresponsive for long enough.</returns>
    public bool NoteSilence(PairMember member, RequestTime asked, TimeSpan needed)
    {
        if (!_silences.TryGetValue(member.Node, out var silence))
        {
            silence = new(needed);
            _silences.Add(member.Node, silence);
        }

        // A member that timed out was unresponsive for the whole timeout, so another observation would only cost votes.
        return (silence.HasBegun && member.HasTimedOut) || silence.HasHeld(asked);
    }

    /// <returns>False if the node has refused a step before.</returns>
    public bool NoteRefusal(string node) => _refusing.Add(node);

    public void NoteStuck(string node) => _stuck = node;

    public void NoteObservation(PairObservation pair, string target)
    {
        if (pair.Voter?.Node != _stuck)
        {
            _stuck = null;
        }

        var mayBeBack = _ended.Keys.Where(node => pair.Term > _endTerm || pair.On(node)?.Identity is not null).ToList();
        foreach (var node in mayBeBack)
        {
            _ended.Remove(node);
        }

        foreach (var member in pair.Members.Where(member => StateOf(pair, member, target) != MemberState.Silent))
        {
            ForgetSilence(member);
        }
    }

    public void NoteEnd(PairMember member, long term, TerminationOutcome end)
    {
        Ends++;
        _endTerm = term;
        _ended[member.Node] = end;
        _refusing.Remove(member.Node);
        ForgetSilence(member);
    }

    private void ForgetSilence(PairMember member)
    {
        _silentInPlan.Remove(member.Node);
        _silences.Remove(member.Node);
    }
}

/// <summary>How a member was terminated. In each case, the client that may have had the identity is gone.</summary>
internal enum TerminationOutcome
{
    /// <summary>The client was killed, and the record on its disk marks the member as a spare.</summary>
    Killed,

    /// <summary>
    /// The kubelet terminated the pod. The next pod sees in the ConfigMap that its holder record is revoked, unless the kubelet's cache is
    /// stale.
    /// </summary>
    PodEnded,

    SwitchedOff,
}
