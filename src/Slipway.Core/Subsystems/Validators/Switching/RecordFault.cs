namespace Slipway.Core.Validators;

internal enum RecordFaultKind
{
    TwoHolders,

    /// <summary>
    /// The ConfigMap that stores the term (the counter that increases with every switch) is missing, or has a lower term than the records
    /// on the disks.
    /// </summary>
    LostTerm,

    /// <summary>
    /// The ConfigMap with the term (the switch counter) is missing, and a disk that may have the newest term cannot be read.
    /// </summary>
    UnknownTerm,

    /// <summary>The voting node's record is revoked, so the node would restart as a spare.</summary>
    RevokedVoter,

    /// <summary>
    /// The voting node's record was revoked by a later switch, which may have moved the identity to a member whose disk cannot be read.
    /// </summary>
    DoubtfulVoter,
}

/// <summary>
/// An inconsistency between a pair's holder records and the ConfigMap that revokes outdated records. Plans, the status and the daemon all
/// use this type.
/// </summary>
internal sealed record RecordFault(RecordFaultKind Kind, string Cause, NextStep Step)
{
    public Advice Advice => new(Cause, Step);

    /// <summary>True if the repair needs an operator who can power off the other machine.</summary>
    public bool NeedsPerson => Kind is RecordFaultKind.UnknownTerm or RecordFaultKind.DoubtfulVoter;

    private static NextStep RunUp => new("to put that right, run", AdvisedCommand.Up);

    /// <returns>Null if the records and the ConfigMap agree.</returns>
    public static RecordFault? Find(PairObservation pair)
    {
        if (pair.Claimants is not [var newest, ..])
        {
            return null;
        }

        if (pair.Rival is { } rival)
        {
            return new(
                RecordFaultKind.TwoHolders,
                $"{pair.Name} has two holders by the records of {newest.Node} and {rival.Node}, and {rival.Node} has the older term",
                new($"to leave the identity to {newest.Node}, run", AdvisedCommand.Switch(pair.Name, newest.Node))
            );
        }

        var isRevokedVoter = newest == pair.Voter && newest != pair.Recorded;
        return isRevokedVoter ? DescribeRevokedVoter(pair, newest) : FindTermFault(pair, newest);
    }

    private static RecordFault DescribeRevokedVoter(PairObservation pair, PairMember voter)
    {
        if (pair.Members.FirstOrDefault(member => member.IsUnread) is { } unread)
        {
            return new(
                RecordFaultKind.DoubtfulVoter,
                $"{voter.Node} votes with a revoked record, and {unread.Node} cannot be asked and may be a second holder",
                SwitchHint.Create(pair.Name, voter.Node, unread.Node)
            );
        }

        return new(RecordFaultKind.RevokedVoter, $"{voter.Node} votes, but its record is revoked", RunUp);
    }

    private static RecordFault? FindTermFault(PairObservation pair, PairMember claimant)
    {
        var map = $"the ConfigMap {ValidatorObjects.Term(pair.Name, pair.Namespace, 0).Id.Name}";
        if (pair.Voter is null && pair.IsTermUnknown)
        {
            return new(
                RecordFaultKind.UnknownTerm,
                $"{map} is missing and the other disk cannot be read, so {claimant.Node} does not start",
                SwitchHint.Create(pair.Name, claimant.Node, pair.Members.FirstOrDefault(member => member.IsOutOfReach)?.Node)
            );
        }

        if (pair.Term == 0 && pair.HasHadHolder)
        {
            return new(RecordFaultKind.LostTerm, $"{map} is missing, and a holder does not start without it", RunUp);
        }

        if (pair.NewestTerm > pair.Term)
        {
            return new(RecordFaultKind.LostTerm, $"{map} has an older term than the disks, so a previous holder could start", RunUp);
        }

        return null;
    }
}
