using static Slipway.Core.Validators.MemberState;

namespace Slipway.Core.Validators;

/// <summary>A member is in one of these states. The later a state stands here, the more it stands in the way of a new holder.</summary>
internal enum MemberState
{
    /// <summary>There is no such member, or this switch has ended it and it does not answer yet.</summary>
    Gone,

    /// <summary>Its client does not answer, and its record says that it has not started with the identity.</summary>
    Starting,

    /// <summary>It runs with its unstaked key.</summary>
    Spare,

    /// <summary>It has let go, and keeps the vote history as it was then.</summary>
    Released,

    /// <summary>It cannot be asked, and may have the identity.</summary>
    Silent,

    /// <summary>It runs with the identity.</summary>
    Holder,

    /// <summary>It runs with the identity, and cannot go on with it: it lacks one of its own blocks, or the key was replaced.</summary>
    Stuck,

    /// <summary>It was told to let go, and has not done so.</summary>
    Releasing,

    /// <summary>Its record says that it holds, and it is not the holder. It may still take the identity, or be starting with it.</summary>
    Taking,
}

/// <summary>A switch makes one of these moves after each look at the pair.</summary>
internal enum SwitchMove
{
    /// <summary>The target does not answer yet.</summary>
    Wait,

    /// <summary>The target's record is revoked, and its pod is ended. It starts again as a spare.</summary>
    EndTarget,

    /// <summary>The same is done to the other member.</summary>
    EndOther,

    /// <summary>The other member may still vote, so it is ended only when the target is known to be able to take over.</summary>
    DisplaceOther,

    /// <summary>The target lets go, so that it catches up without the identity.</summary>
    Free,

    /// <summary>The holder lets go, and the target takes the identity at once.</summary>
    HandOver,

    /// <summary>The target takes an identity that no member has.</summary>
    Take,

    /// <summary>The target is recorded as the holder, and seen to vote.</summary>
    Finish,
}

/// <summary>The result of one move of a switch.</summary>
internal abstract record MoveResult
{
    /// <summary>The pair has changed, or may have, so the next look follows at once.</summary>
    public static MoveResult LookAgain { get; } = new Moved();

    public sealed record Moved : MoveResult;

    public sealed record Waiting(string Reason) : MoveResult;

    public sealed record Finished : MoveResult;
}

/// <summary>
/// Decides how a staked identity gets to a node from where it is now. An identity has at most one holder: every other member has let go,
/// or is ended, before one takes it. The disks and the clients decide, so a switch that was killed needs no journal to be finished.
/// </summary>
/// <param name="Source">The member with the current vote history; null when nobody can vouch for one.</param>
/// <param name="Unseen">The members that are <see cref="Silent"/> while no other is seen to have the identity.</param>
internal sealed record Handover(PairMember? Source, IReadOnlyList<PairMember> Unseen)
{
    /// <summary>This table is the switch. The first row that fits counts.</summary>
    public static SwitchMove NextMove(MemberState target, MemberState other) =>
        (target, other) switch
        {
            (Taking, _) => SwitchMove.EndTarget,
            (_, Taking) => SwitchMove.EndOther,

            (Gone or Starting, _) => SwitchMove.Wait,

            (Silent, Holder or Stuck or Releasing) => SwitchMove.Wait,
            (Silent, _) => SwitchMove.EndTarget,

            (Spare or Released, Holder or Stuck) => SwitchMove.HandOver,
            (Spare or Released, Silent or Releasing) => SwitchMove.DisplaceOther,
            (Spare or Released, Gone or Starting or Spare or Released) => SwitchMove.Take,

            (Stuck, Silent or Releasing) => SwitchMove.EndOther,
            (Stuck, _) => SwitchMove.Free,

            (Holder or Releasing, Holder or Stuck or Releasing) => SwitchMove.EndOther,
            (Holder or Releasing, _) => SwitchMove.Finish,

            _ => throw new ArgumentOutOfRangeException(nameof(target)),
        };

    /// <summary>Names the state that one look shows. <see cref="Stuck"/> takes more than one look.</summary>
    public static MemberState StateOf(PairObservation pair, PairMember? member) =>
        member switch
        {
            null => Gone,
            _ when member == pair.Rival => Taking,

            // Its container will start again with the ConfigMap that the pod has mounted, which may lag behind.
            { DiskRecord.State: HolderRecord.Holder, Pod.Phase: PodPhase.Running } when pair.Voter is not null => Taking,
            { Identity: null, Problem: null, Record: null or { State: HolderRecord.Spare } or { IsEmptiedHolder: true } }
                when ObeysRecord(member) => Starting,
            { Identity: null, Record.State: HolderRecord.Holder } when pair.Voter is not null => Taking,
            { Identity: null } => Silent,
            { Record: null or { State: HolderRecord.Holder } } when pair.IsStaked(member) => Holder,
            _ when pair.IsStaked(member) => Releasing,
            { Record.State: HolderRecord.Holder } => Taking,
            { Record.State: HolderRecord.Released } => Released,
            _ => Spare,
        };

    /// <summary>Tells whether a member's client does not answer, and is known not to be the holder.</summary>
    public static bool IsSilentSpare(PairObservation pair, PairMember? member) =>
        StateOf(pair, member) == Starting || (member is { Identity: null, Record.State: HolderRecord.Released } && pair.Voter is not null);

    public static Handover Find(PairObservation pair)
    {
        if (pair.Voter is { } voter)
        {
            return new(voter, []);
        }

        List<PairMember> unseen = [.. pair.Members.Where(member => StateOf(pair, member) == Silent)];
        if (unseen.Count > 0 || pair.Members.Any(pair.IsStaked))
        {
            return new(null, unseen);
        }

        return new(pair.Recorded ?? pair.Members.FirstOrDefault(IsLastHolder), []);

        // A spare of the same term has not taken over. On a new disk, which has no record, it might have.
        bool IsLastHolder(PairMember member) =>
            member.Record is { State: HolderRecord.Released, IsEmptiedHolder: false, Term: var term }
            && term >= pair.Term
            && pair.Members.Count > 1
            && pair.Members.All(other => other == member || other.Record is { State: HolderRecord.Spare } spare && spare.Term == term);
    }

    /// <summary>Chooses the node that gets the identity when the operator names none.</summary>
    /// <param name="nodes">Those of the spec.</param>
    public static string ChooseTarget(PairObservation pair, IReadOnlyList<string> nodes)
    {
        if (pair is { Rival: not null, Claimants: [var newest, ..] } && nodes.Contains(newest.Node))
        {
            return newest.Node;
        }

        // First come those that can vote at once, then those that must start, and last the one that the identity is to leave.
        MemberState[] bestFirst = [Spare, Released, Starting, Taking, Silent, Gone, Releasing, Stuck, Holder];
        var isRescue = pair is { Voter: null, HasHadHolder: true };
        return nodes
            .OrderBy(node => isRescue && pair.On(node) is null or { IsOutOfReach: true })
            .ThenByDescending(node => isRescue && pair.On(node) is { IsLevel: true } level && StateOf(pair, level) is Spare or Released)
            .ThenBy(node => Array.IndexOf(bestFirst, pair.On(node) is { } member ? StateOf(pair, member) : Silent))
            .ThenBy(node => pair.On(node)?.IsStopped == true)
            .ThenBy(node => node == pair.Recorded?.Node)
            .First();
    }

    /// <summary>Chooses the node to which 'validator start' gives an identity that no pod has started with.</summary>
    /// <returns>Null when there never was a holder, or it may be a member that cannot be asked.</returns>
    public static string? ChooseAfterStart(PairObservation pair)
    {
        if (pair.EmptiedHolder is { } last)
        {
            return last.Node;
        }

        return pair.HasHadHolder && pair.Members.All(member => member.Problem is null)
            ? ChooseTarget(pair, [.. pair.Members.Select(member => member.Node)])
            : null;
    }

    /// <summary>Time keeps the terms growing also where the disk with the last one cannot be read.</summary>
    public static long NextTerm(PairObservation pair, DateTimeOffset now) =>
        Math.Max(now.ToUnixTimeSeconds(), pair.Members.Select(PairObservation.TermOf).Append(pair.Term).Max() + 1);

    /// <summary>Tells whether the member's next pod asks its record. It does not when somebody has applied an old manifest again.</summary>
    public static bool RestartsByRecord(PairMember member) => member.Set.Template.ObeysRecord;

    public static bool IsAsInSpec(PairMember member, ValidatorSpec validator) =>
        member.Set.Pair == validator.Name
        && RestartsByRecord(member)
        && member.Set.Id.Namespace == validator.Namespace
        && member.Set.VoteAccount == validator.VoteAccount;

    public static bool ObeysRecord(PairMember member) => member.Pod is { ObeysRecord: true };

    /// <summary>True when the member is certainly not needed for the identity.</summary>
    public static bool IsHeldWithout(PairMember member, PairObservation pair) =>
        pair.VoteAccount is null
        || ((pair.Voter ?? pair.Recorded) is { } holder ? holder != member : NeverHeld(pair) && ObeysRecord(member));

    /// <summary>A missing term alone does not show that: a spare's record tells of a switch to the member that cannot be asked.</summary>
    private static bool NeverHeld(PairObservation pair) =>
        !pair.HasHadHolder && (!pair.IsTermUnknown || pair.Members.All(member => member.Record is null));
}
