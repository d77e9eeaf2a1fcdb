using Slipway.Core.Timing;

namespace Slipway.Core.Validators;

/// <summary>Remembers what one switch has learnt about the members, and what a single look cannot show.</summary>
/// <param name="silentInPlan">The members that did not answer the plan either.</param>
/// <param name="stuck">The holder that the plan has found stuck, or null.</param>
/// <param name="hung">The target that the plan has found to hang as a spare, or null.</param>
internal sealed class SwitchMemory(IEnumerable<string> silentInPlan, string? stuck, string? hung)
{
    /// <summary>How each member was ended. That holds until it answers, or until another run raises the term.</summary>
    private readonly Dictionary<string, HolderEnd> _ended = [];

    /// <summary>These members have refused a step, which a record on a full disk cannot show.</summary>
    private readonly HashSet<string> _refusing = [];

    private readonly HashSet<string> _silentInPlan = [.. silentInPlan];
    private readonly Dictionary<string, Streak> _silences = [];
    private string? _stuck = stuck;
    private long _endTerm;

    public int Ends { get; private set; }

    public MemberState StateOf(PairObservation pair, PairMember? member, string target) =>
        Handover.StateOf(pair, member) switch
        {
            MemberState.Gone => MemberState.Gone,
            _ when FindEnd(member!) is not null && member!.Record?.State != HolderRecord.Holder => MemberState.Gone,

            // Like one that may take the identity late, it is of no use before a restart.
            _ when member!.Node == hung && Ends == 0 && Handover.IsSilentSpare(pair, member) => MemberState.Taking,
            MemberState.Holder or MemberState.Releasing when member!.Node == _stuck => MemberState.Stuck,
            not MemberState.Taking when member!.Node != target && _refusing.Contains(member.Node) => MemberState.Releasing,
            var state => state,
        };

    /// <summary>Lists the members that neither give nor take the identity, and can be recorded as spares.</summary>
    public List<PairMember> Bystanders(PairObservation pair, PairMember? source, string target) =>
        [
            .. pair.Members.Where(member =>
                member != source
                && member.Node != target
                && StateOf(pair, member, target) is MemberState.Starting or MemberState.Spare or MemberState.Released
            ),
        ];

    public HolderEnd? FindEnd(PairMember member) => _ended.TryGetValue(member.Node, out var end) ? end : null;

    public bool IsSilentSincePlan(PairMember member) => _silentInPlan.Contains(member.Node);

    /// <summary>This call notes a look at which the member was silent, and tells whether it has been so for long enough.</summary>
    public bool HasStayedSilent(PairMember member, Asked asked, TimeSpan needed)
    {
        var silence = _silences[member.Node] = _silences.GetValueOrDefault(member.Node) ?? new(needed);
        // A timeout is no stale answer: the member was silent for all of it, so one more look would only cost votes.
        return (silence.HasBegun && member.HasTimedOut) || silence.HasHeld(asked);
    }

    /// <returns>False when the node has refused before.</returns>
    public bool NoteRefusal(string node) => _refusing.Add(node);

    public void NoteStuck(string node) => _stuck = node;

    public void NoteLook(PairObservation pair, string target)
    {
        if (pair.Voter?.Node != _stuck)
        {
            _stuck = null;
        }

        foreach (var node in _ended.Keys.Where(node => pair.Term > _endTerm || pair.On(node)?.Identity is not null).ToList())
        {
            _ended.Remove(node);
        }

        foreach (var member in pair.Members.Where(member => StateOf(pair, member, target) != MemberState.Silent))
        {
            ForgetSilence(member);
        }
    }

    public void NoteEnd(PairMember member, long term, HolderEnd end)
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

/// <summary>How a member was ended. After each of these the client that may have had the identity is gone.</summary>
internal enum HolderEnd
{
    /// <summary>Its client was killed, and its own disk says that it is a spare.</summary>
    Killed,

    /// <summary>Its kubelet has ended the pod, and the next one reads a newer term unless the kubelet's own copy lags.</summary>
    PodEnded,

    SwitchedOff,
}
