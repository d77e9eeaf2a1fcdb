using static Slipway.Core.Validators.MemberState;

namespace Slipway.Core.Validators;

/// <summary>The state of a member of a pair, ordered by how much it blocks a new holder.</summary>
internal enum MemberState
{
    /// <summary>The member does not exist, or this switch has terminated it and it does not respond yet.</summary>
    Gone,

    /// <summary>The client does not respond, and its record shows that it did not start with the identity.</summary>
    Starting,

    /// <summary>The client runs with its unstaked key.</summary>
    Spare,

    /// <summary>The member has given up the staked identity in a switch, and keeps its vote history from that moment.</summary>
    Released,

    /// <summary>The member does not respond, and may have the identity.</summary>
    Silent,

    /// <summary>The client runs with the identity.</summary>
    Holder,

    /// <summary>
    /// The client has the identity but cannot continue: it lacks a block that this identity produced, or the key was replaced.
    /// </summary>
    Stuck,

    /// <summary>The member was asked to release the identity, but has not done so.</summary>
    Releasing,

    /// <summary>The member is a spare whose client hangs. It has no claim to the identity, but needs a restart to be of use.</summary>
    Hung,

    /// <summary>The member has a holder's record but is not the holder. It may still take the identity, or be starting with it.</summary>
    Taking,
}

/// <summary>What a switch does after an observation. To end a member means to terminate its client and revoke its record.</summary>
internal enum SwitchMove
{
    /// <summary>Wait for the target to respond.</summary>
    Wait,

    /// <summary>Restart the target, which is a hung spare. No holder record is revoked.</summary>
    RestartHungTarget,

    /// <summary>End the target, which then restarts as a spare.</summary>
    EndTarget,

    /// <summary>End the other member, which then restarts as a spare.</summary>
    EndOther,

    /// <summary>End the other member, which may still vote, but only after the target has proved that it can take over.</summary>
    DisplaceOther,

    /// <summary>Make the target release the identity, so that it can catch up without it.</summary>
    Free,

    /// <summary>Make the holder release the identity, and the target take it immediately.</summary>
    HandOver,

    /// <summary>Make the target take an identity that no member has.</summary>
    Take,

    /// <summary>Record the target as the holder, and wait for its votes.</summary>
    Finish,
}

/// <summary>The result of one move of a switch.</summary>
internal abstract record MoveResult
{
    /// <summary>The pair may have changed, so the switch observes it again immediately.</summary>
    public static MoveResult ObserveAgain { get; } = new Moved();

    public sealed record Moved : MoveResult;

    public sealed record Waiting(string Reason) : MoveResult;

    public sealed record Finished : MoveResult;
}

/// <summary>
/// Decides how a staked identity moves to a node. An identity has at most one holder: before a member takes it, every other member has
/// released it or was terminated. Decisions depend only on the disks and the clients, so an interrupted switch can be finished without a
/// journal.
/// </summary>
/// <param name="Source">The member with the current vote history; null if no history is provably current.</param>
/// <param name="Unseen">
/// The members that do not respond and may have the identity (<see cref="Silent"/>). Empty if a member is observed to be voting.
/// </param>
internal sealed record Handover(PairMember? Source, IReadOnlyList<PairMember> Unseen)
{
    public PairMember? FirstUnseen => Unseen.Count > 0 ? Unseen[0] : null;

    /// <summary>The state table of a switch. The first matching row applies.</summary>
    public static SwitchMove NextMove(MemberState target, MemberState other) =>
        (target, other) switch
        {
            (Taking, _) => SwitchMove.EndTarget,
            (Hung, _) => SwitchMove.RestartHungTarget,
            (_, Taking or Hung) => SwitchMove.EndOther,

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

    /// <summary>
    /// Classifies a member by one observation. Never returns <see cref="Stuck"/> or <see cref="Hung"/>, which only
    /// <see cref="Effects.SwitchMemory"/> can determine.
    /// </summary>
    public static MemberState StateOf(PairObservation pair, PairMember? member)
    {
        if (member is null)
        {
            return Gone;
        }

        if (member == pair.Rival)
        {
            return Taking;
        }

        // A crashed container may restart as the holder: it reads the copy of the ConfigMap that its pod has mounted, which may be too old
        // to revoke its holder record.
        if (pair.Voter is not null && member is { DiskRecord.State: HolderRecord.Holder, Pod.Phase: PodPhase.Running })
        {
            return Taking;
        }

        if (member.Identity is null)
        {
            return ClassifyUnresponsive(pair, member);
        }

        if (pair.IsStaked(member))
        {
            return member.Record is null or { State: HolderRecord.Holder } ? Holder : Releasing;
        }

        return member.Record?.State switch
        {
            HolderRecord.Holder => Taking,
            HolderRecord.Released => Released,
            _ => Spare,
        };
    }

    private static MemberState ClassifyUnresponsive(PairObservation pair, PairMember member)
    {
        var wasRecordRead = member.Problem is null;
        var startsUnstaked = member.Record is null or { State: HolderRecord.Spare } or { IsEmptiedHolder: true };
        if (wasRecordRead && startsUnstaked && ObeysRecord(member))
        {
            return Starting;
        }

        return member.Record?.State == HolderRecord.Holder && pair.Voter is not null ? Taking : Silent;
    }

    /// <summary>Checks whether a member's client does not respond, and is known not to be the holder.</summary>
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

        return new(pair.Recorded ?? pair.Members.FirstOrDefault(member => WasLastHolder(pair, member)), []);
    }

    /// <summary>Checks whether the records prove that no other member has had the identity since this member gave it up.</summary>
    private static bool WasLastHolder(PairObservation pair, PairMember member)
    {
        if (member.Record is not { State: HolderRecord.Released, IsEmptiedHolder: false } released || released.Term < pair.Term)
        {
            return false;
        }

        // A spare whose record was written by the same switch has not taken over. A member with a new disk has no record, and might have
        // taken over.
        var otherRecords = pair.Members.Where(other => other != member).Select(other => other.Record);
        return pair.Members.Count > 1
            && otherRecords.All(record => record is { State: HolderRecord.Spare } && record.Term == released.Term);
    }

    /// <summary>Chooses the node that gets the identity when the operator names none.</summary>
    /// <param name="nodes">The validator's nodes in the spec.</param>
    public static string ChooseTarget(PairObservation pair, IReadOnlyList<string> nodes)
    {
        if (pair is { Rival: not null, Claimants: [var newest, ..] } && nodes.Contains(newest.Node))
        {
            return newest.Node;
        }

        return nodes.OrderBy(node => ListDrawbacks(pair, node)).First();
    }

    /// <summary>
    /// Returns the sort key of a node as a possible target. The first field that differs decides, and the lower value wins.
    /// </summary>
    private static (bool IsUnreachable, bool MustCatchUp, int StateRank, bool IsStopped, bool IsRecordedHolder) ListDrawbacks(
        PairObservation pair,
        string node
    )
    {
        var member = pair.On(node);
        var state = member is null ? Silent : StateOf(pair, member);
        var isCaughtUpSpare = member is { IsLevel: true } && state is Spare or Released;

        // Members that can vote immediately come first, then members that have to start, and the current holder last.
        MemberState[] bestFirst = [Spare, Released, Starting, Taking, Silent, Gone, Releasing, Holder];

        // The first two fields apply only while the identity has no holder, because every delay then costs votes.
        return (
            IsUnreachable: pair.HasLostHolder && member is null or { IsOutOfReach: true },
            MustCatchUp: pair.HasLostHolder && !isCaughtUpSpare,
            StateRank: Array.IndexOf(bestFirst, state),
            IsStopped: member is { IsStopped: true },
            IsRecordedHolder: node == pair.Recorded?.Node
        );
    }

    /// <summary>Chooses the node to which 'validator start' gives the identity if no pod has started with it.</summary>
    /// <returns>Null if there never was a holder, or if a member that cannot be queried may be the holder.</returns>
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

    /// <summary>
    /// Returns the next term (the counter that increases with every switch), which is higher than all known terms. It is at least the Unix
    /// time, so that terms increase even if the newest record is unreadable.
    /// </summary>
    public static long NextTerm(PairObservation pair, DateTimeOffset now) =>
        Math.Max(now.ToUnixTimeSeconds(), pair.Members.Select(PairObservation.TermOf).Append(pair.Term).Max() + 1);

    /// <summary>
    /// True if the member's next pod would choose its identity from its holder record. False if an old manifest was applied again.
    /// </summary>
    public static bool RestartsByRecord(PairMember member) => member.Set.Template.ObeysRecord;

    public static bool IsAsInSpec(PairMember member, ValidatorSpec validator) =>
        member.Set.Pair == validator.Name
        && RestartsByRecord(member)
        && member.Set.Id.Namespace == validator.Namespace
        && member.Set.VoteAccount == validator.VoteAccount;

    public static bool ObeysRecord(PairMember member) => member.Pod is { ObeysRecord: true };

    /// <summary>True if the member is certainly not the holder, so that it can be stopped without affecting the identity.</summary>
    public static bool IsHeldWithout(PairMember member, PairObservation pair)
    {
        if (pair.VoteAccount is null)
        {
            return true;
        }

        var holder = pair.Voter ?? pair.Recorded;
        if (holder is not null)
        {
            return holder != member;
        }

        return NeverHeld(pair) && ObeysRecord(member);
    }

    /// <summary>
    /// True if the identity never had a holder. Returns false if the ConfigMap is missing, a disk is unreadable and any member has a
    /// record: even a spare's record may come from a switch to the unreadable member.
    /// </summary>
    private static bool NeverHeld(PairObservation pair) =>
        !pair.HasHadHolder && (!pair.IsTermUnknown || pair.Members.All(member => member.Record is null));
}
