namespace Slipway.Core.Validators;

internal enum RecordFaultKind
{
    TwoHolders,

    /// <summary>The ConfigMap is missing, or revokes less than the disks know.</summary>
    LostTerm,

    /// <summary>The ConfigMap is missing, and a disk that may know the newest term cannot be read.</summary>
    UnknownTerm,

    /// <summary>The voter would start again as a spare.</summary>
    RevokedVoter,

    /// <summary>The voter is revoked, and a member whose disk cannot be read may be the holder of the newer term.</summary>
    DoubtfulVoter,
}

/// <summary>A disagreement between a pair's records and its ConfigMap. Plans, the status and the daemon all take it from here.</summary>
internal sealed record RecordFault(RecordFaultKind Kind, string Cause, NextStep Step)
{
    public Advice Advice => new(Cause, Step);

    /// <summary>Only somebody who can switch the other machine off can mend it.</summary>
    public bool NeedsPerson => Kind is RecordFaultKind.UnknownTerm or RecordFaultKind.DoubtfulVoter;

    /// <returns>Null when they agree.</returns>
    public static RecordFault? Find(PairObservation pair)
    {
        var map = $"the ConfigMap {ValidatorObjects.Term(pair.Name, pair.Namespace, 0).Id.Name}";
        var up = new NextStep("to put that right, run", AdvisedCommand.Up);
        var unread = pair.Members.FirstOrDefault(member => member.IsUnread);
        return pair switch
        {
            { Claimants: [var newest, ..], Rival: { } rival } => new(
                RecordFaultKind.TwoHolders,
                $"{pair.Name} has two holders by the records of {newest.Node} and {rival.Node}, and {rival.Node} has the older term",
                new($"to leave the identity to {newest.Node}, run", AdvisedCommand.Switch(pair.Name, newest.Node))
            ),
            { Claimants: [var only], Voter: null, IsTermUnknown: true } => new(
                RecordFaultKind.UnknownTerm,
                $"{map} is missing and the other disk cannot be read, so {only.Node} does not start",
                SwitchHint.Create(pair.Name, only.Node, pair.Members.FirstOrDefault(member => member.IsOutOfReach)?.Node)
            ),
            { Claimants: [var only] } when only == pair.Voter && only != pair.Recorded && unread is not null => new(
                RecordFaultKind.DoubtfulVoter,
                $"{only.Node} votes with a revoked record, and {unread.Node} cannot be asked and may be a second holder",
                SwitchHint.Create(pair.Name, only.Node, unread.Node)
            ),
            { Claimants: [var only] } when only == pair.Voter && only != pair.Recorded => new(
                RecordFaultKind.RevokedVoter,
                $"{only.Node} votes, but its record is revoked",
                up
            ),
            { Claimants: [_], Term: 0, HasHadHolder: true } => new(
                RecordFaultKind.LostTerm,
                $"{map} is missing, and a holder does not start without it",
                up
            ),
            { Claimants: [_] } when pair.NewestTerm > pair.Term => new(
                RecordFaultKind.LostTerm,
                $"{map} has an older term than the disks, so a former holder could start",
                up
            ),
            _ => null,
        };
    }
}
