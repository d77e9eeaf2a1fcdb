using System.Diagnostics.CodeAnalysis;
using Slipway.Core.Validators;

namespace Slipway.Core.Failover;

/// <summary>A failure of a validator, as observed by the node that could take over.</summary>
/// <param name="From">The node that has the identity, may have it, or had it last; null if unknown.</param>
/// <param name="Since">The slot of the last vote, or the slot at which the holder's replay stalled.</param>
internal sealed record Outage(OutageKind Kind, string? From, string Target, long Since)
{
    /// <summary>True if the missing votes may belong to a node other than <see cref="From"/>.</summary>
    public bool IsHolderUncertain { get; init; }

    public string Reason =>
        Kind switch
        {
            OutageKind.NoVotes when IsHolderUncertain => $"{Target} saw no votes for {VoteTally.Limit} slots",
            OutageKind.NoVotes => $"{Target} saw no votes from {From} for {VoteTally.Limit} slots",
            OutageKind.Stalled => $"the replay of {From} stalled for {VoteTally.Limit} slots",
            OutageKind.Ending => $"{From} is voting again from a pod that the last failover deleted",
            _ => "the identity was left without a holder",
        };
}

internal enum OutageKind
{
    NoVotes,

    /// <summary>The holder's replay has stalled. It produces no blocks, although it may still cast skip votes.</summary>
    Stalled,

    NoHolder,

    /// <summary>The holder votes, but will stop as soon as its kubelet learns that a failover has deleted its pod.</summary>
    Ending,
}

/// <summary>Decides when the daemon may start a switch. How the identity then moves is up to <see cref="Handover"/>.</summary>
internal static class FailoverRule
{
    /// <summary>
    /// The largest gap between the newest and the last finalized slot at which the chain counts as finalizing. Under TowerBFT the normal
    /// gap is 32 slots.
    /// </summary>
    private const int MaxUnfinalSlots = 64;

    /// <returns>Null if the holder works, no spare observes a failure, or the validator is not meant to vote now.</returns>
    public static Outage? FindOutage(ValidatorSpec validator, PairObservation pair, VoteTally tally, SwitchEntry? last)
    {
        var target = ChooseTarget(pair, validator.Nodes, last);
        var hasSpare = pair.On(target) is { Identity: not null } spare && !pair.IsStaked(spare);
        if (!IsMeantToVote(pair, last) || pair.Rival is not null || !hasSpare)
        {
            return null;
        }

        if (tally.MissesVotes(target))
        {
            return ExplainMissingVotes(pair, target, tally, last);
        }

        if (pair.Voter is not { } voter)
        {
            return null;
        }

        if (tally.IsStalled(voter.Node))
        {
            return new(OutageKind.Stalled, voter.Node, target, Since: tally.Pulses[voter.Node].Slot);
        }

        if (IsOpenFailover(last) && voter.Pod is { IsEnding: true })
        {
            return new(OutageKind.Ending, voter.Node, target, Since: 0);
        }

        return null;
    }

    private static Outage? ExplainMissingVotes(PairObservation pair, string target, VoteTally tally, SwitchEntry? last)
    {
        var lastVote = tally.Pulses[target].LastVote;
        var handover = Handover.Find(pair);
        var holder = pair.Voter ?? handover.FirstUnseen;
        if (holder is not null)
        {
            return new(OutageKind.NoVotes, holder.Node, target, lastVote)
            {
                IsHolderUncertain = IsHolderUncertain(holder.Node, pair, tally, last),
            };
        }

        if (IsBeingStarted(pair, last))
        {
            return null;
        }

        var previousHolder = handover.Source?.Node ?? FindSourceOfOpenSwitch(last);
        return new(OutageKind.NoHolder, previousHolder, target, lastVote);
    }

    /// <summary>
    /// Chooses the best spare. On a tie, the target of an unresolved switch is preferred, because the failed holder may have become a spare
    /// since.
    /// </summary>
    public static string ChooseTarget(PairObservation pair, IReadOnlyList<string> nodes, SwitchEntry? last)
    {
        var wanted = last is { Result: not SwitchResult.Failed } && last.IsOpen() ? last.To : null;
        return Handover.ChooseTarget(pair, [.. nodes.OrderByDescending(node => node == wanted)]);
    }

    /// <summary>
    /// Checks that the validator has had a holder and is not stopped. Only an operator may start a stopped validator or choose the first
    /// holder, because the identity may still run elsewhere.
    /// </summary>
    private static bool IsMeantToVote(PairObservation pair, SwitchEntry? last) =>
        (pair.HasHadHolder || last is { Result: SwitchResult.Done }) && !IsStopped(pair);

    public static bool IsStopped(PairObservation pair) => pair.Members.Any(member => member.Set.IsScaledToZero);

    /// <summary>Checks whether the outage continues: the target sees the chain finalize slots, and the holder has not recovered.</summary>
    /// <param name="holderSlot">The slot that the holder reports now; null if it does not respond.</param>
    public static bool Lasts(Outage outage, VoteProgress? votes, long? holderSlot)
    {
        if (votes is not { HasStake: true } || IsOver(outage, votes, holderSlot))
        {
            return false;
        }

        var hasFinalizedSinceOutage = votes.Final > outage.Since + CatchUp.LateVoteSlots;
        var isStillFinalizing = votes.Slot - votes.Final <= MaxUnfinalSlots;
        if (!hasFinalizedSinceOutage || !isStillFinalizing)
        {
            return false;
        }

        // A stalled holder that no longer responds may have recovered. Only missing votes show that it has not.
        if (outage.Kind == OutageKind.Stalled && holderSlot is null)
        {
            return votes.SlotsSinceVote >= VoteTally.Limit;
        }

        return true;
    }

    /// <summary>Checks whether the holder has visibly recovered. A missing response does not count as a recovery.</summary>
    /// <inheritdoc cref="Lasts"/>
    public static bool IsOver(Outage outage, VoteProgress? votes, long? holderSlot) =>
        outage.Kind switch
        {
            OutageKind.Ending => false,
            OutageKind.Stalled => holderSlot > outage.Since,
            _ => votes?.LastVote > outage.Since,
        };

    /// <returns>Why an operator has to decide; null if the daemon may fail over.</returns>
    public static string? FindObjection(ValidatorSpec validator, PairObservation pair, Outage outage, SwitchEntry? last)
    {
        if (!pair.Members.All(member => Handover.IsAsInSpec(member, validator)))
        {
            return "it does not run as the daemon's spec says";
        }

        if (last is { Result: SwitchResult.VotedElsewhere })
        {
            return "the identity has voted on another machine, which must be stopped for good first";
        }

        if (IsOpenFailover(last))
        {
            // Allow another failover if the last failover's target has died. That node is fenced like any other holder and cannot get the
            // identity back.
            var hasTargetDied = pair.On(last.To) is { IsOutOfReach: true };
            var didNotHelp = last.Result == SwitchResult.Failed || WouldGoBack(outage, last);
            if (didNotHelp && !hasTargetDied)
            {
                return $"the failover to {last.To} did not help, and is not repeated";
            }
        }

        return outage.From is null ? "no switch left it so, and the identity may be meant to run elsewhere" : null;
    }

    /// <summary>
    /// True if the node that is assumed to be the holder may not be the one that voted. Any unreachable node can be assumed to be the
    /// holder, even one that was terminated earlier or had not yet taken the identity.
    /// </summary>
    private static bool IsHolderUncertain(string node, PairObservation pair, VoteTally tally, SwitchEntry? last)
    {
        if (pair.On(node) is { Pod.IsEnding: true })
        {
            return true;
        }

        var isOpenTarget = last is not null && last.IsOpen() && last.To == node;
        return pair.Voter is null && (isOpenTarget || tally.WasSpare(node));
    }

    /// <summary>Checks whether 'up' or 'validator start' is giving the identity to a node, or has yet to do so.</summary>
    public static bool IsBeingStarted(PairObservation pair, SwitchEntry? last)
    {
        // An unfinished start can stay in the history for months, so it counts only while no node can be the holder.
        var isStartOpen = last is { From: null, Result: SwitchResult.Unfinished, HasRecovered: false };
        return !MayHaveHolder(pair) && (isStartOpen || pair.EmptiedHolder is not null);
    }

    /// <summary>Checks whether a member votes, or could not be observed and so might.</summary>
    public static bool MayHaveHolder(PairObservation pair) => pair.Voter is not null || Handover.Find(pair).FirstUnseen is not null;

    private static bool IsOpenFailover([NotNullWhen(true)] SwitchEntry? last) => last is { IsFailover: true } && last.IsOpen();

    private static bool WouldGoBack(Outage outage, SwitchEntry last) =>
        outage.Kind != OutageKind.NoHolder && outage.From == last.To && last.Result != SwitchResult.Abandoned;

    private static string? FindSourceOfOpenSwitch(SwitchEntry? last) => last?.IsOpen() == true ? last.From : null;
}
