using Slipway.Core.Validators;

namespace Slipway.Core.Failover;

/// <summary>An outage says that a validator does not work, as the node that could take over sees it.</summary>
/// <param name="From">The node that has the identity, may have it, or had it last; null when nothing tells.</param>
/// <param name="Since">The slot of the last vote, or the one at which the holder stands.</param>
internal sealed record Outage(OutageKind Kind, string? From, string Target, long Since)
{
    /// <summary>True if the missing votes may be those of another node than <see cref="From"/>.</summary>
    public bool IsHolderUncertain { get; init; }

    public string Reason =>
        Kind switch
        {
            OutageKind.NoVotes when IsHolderUncertain => $"{Target} saw no vote for {VoteTally.Limit} slots",
            OutageKind.NoVotes => $"{Target} saw no vote of {From} for {VoteTally.Limit} slots",
            OutageKind.Stands => $"the replay of {From} stood still for {VoteTally.Limit} slots",
            OutageKind.Ending => $"{From} votes again in a pod that the last failover has deleted",
            _ => "the identity was left without a holder",
        };
}

internal enum OutageKind
{
    NoVotes,

    /// <summary>The holder makes no blocks, although it may still vote to skip.</summary>
    Stands,

    NoHolder,

    /// <summary>The holder votes, and stops as soon as its kubelet hears that a failover has deleted its pod.</summary>
    Ending,
}

/// <summary>Decides when the daemon may start a switch. How the identity then moves is up to <see cref="Handover"/>.</summary>
internal static class FailoverRule
{
    /// <summary>Under TowerBFT a slot is final after 32 more.</summary>
    private const int MaxUnfinalSlots = 64;

    /// <returns>Null when the holder works, no spare sees it fail, or the validator is not meant to vote now.</returns>
    public static Outage? FindOutage(ValidatorSpec validator, PairObservation pair, VoteTally tally, SwitchEntry? last)
    {
        var target = ChooseTarget(pair, validator.Nodes, last);
        if (
            !IsMeantToVote(pair, last)
            || pair.Rival is not null
            || pair.On(target) is not { Identity: not null } spare
            || pair.IsStaked(spare)
        )
        {
            return null;
        }

        var (source, unseen) = Handover.Find(pair);
        var holder = pair.Voter?.Node ?? (unseen is [var silent, ..] ? silent.Node : null);
        return (holder, tally.MissesVotes(target)) switch
        {
            (null, _) when IsBeingStarted(last) => null,
            (null, true) => new(
                OutageKind.NoHolder,
                (source ?? pair.EmptiedHolder)?.Node ?? FindLeaver(last),
                target,
                tally.Pulses[target].LastVote
            ),
            (_, true) => new(OutageKind.NoVotes, holder, target, tally.Pulses[target].LastVote)
            {
                IsHolderUncertain = IsHolderUncertain(holder, pair, tally, last),
            },
            ({ } node, _) when pair.Voter is not null && tally.Stands(node) => new(
                OutageKind.Stands,
                node,
                target,
                tally.Pulses[node].Slot
            ),
            _ when pair.Voter is { Pod.IsEnding: true } && last is { IsFailover: true } && last.IsOpen() => new(
                OutageKind.Ending,
                holder,
                target,
                0
            ),
            _ => null,
        };
    }

    /// <summary>Among equal spares, an open switch goes on to its own target: the holder that has failed may be a spare by now.</summary>
    public static string ChooseTarget(PairObservation pair, IReadOnlyList<string> nodes, SwitchEntry? last)
    {
        var wanted = last is { Result: not SwitchResult.Failed } && last.IsOpen() ? last.To : null;
        return Handover.ChooseTarget(pair, [.. nodes.OrderByDescending(node => node == wanted)]);
    }

    /// <summary>The first holder is an operator's choice, since the identity may still run elsewhere. So is the end of a stop.</summary>
    private static bool IsMeantToVote(PairObservation pair, SwitchEntry? last) =>
        (pair.HasHadHolder || last is { Result: SwitchResult.Done }) && !IsStopped(pair);

    public static bool IsStopped(PairObservation pair) => pair.Members.Any(member => member.Set.IsScaledToZero);

    /// <summary>Tells whether the target sees the chain finalize slots without the holder's work.</summary>
    /// <param name="holderSlot">The slot that the holder tells now; null when it does not answer.</param>
    public static bool Lasts(Outage outage, VoteProgress? votes, long? holderSlot) =>
        votes is { HasStake: true }
        && votes.Final > outage.Since + CatchUp.LateVoteSlots
        && votes.Slot - votes.Final <= MaxUnfinalSlots
        && !IsOver(outage, votes, holderSlot)
        && (outage.Kind != OutageKind.Stands || holderSlot is not null || votes.SlotsSinceVote >= VoteTally.Limit);

    /// <summary>Tells whether the holder is seen to work again. No answer shows nothing.</summary>
    /// <inheritdoc cref="Lasts"/>
    public static bool IsOver(Outage outage, VoteProgress? votes, long? holderSlot) =>
        outage.Kind switch
        {
            OutageKind.Ending => false,
            OutageKind.Stands => holderSlot > outage.Since,
            _ => votes?.LastVote > outage.Since,
        };

    /// <returns>Why a person must decide; null when the daemon may.</returns>
    public static string? FindObjection(ValidatorSpec validator, PairObservation pair, Outage outage, SwitchEntry? last) =>
        last switch
        {
            _ when !pair.Members.All(member => Handover.IsAsInSpec(member, validator)) => "it does not run as the daemon's spec says",
            { Result: SwitchResult.VotedElsewhere } => "the identity has voted on another machine, which must be stopped for good first",

            // A target that has died since is fenced like any other holder, and cannot get the identity back.
            { IsFailover: true }
                when last.IsOpen()
                    && pair.On(last.To) is not { IsOutOfReach: true }
                    && (last.Result == SwitchResult.Failed || WouldGoBack(outage, last)) =>
                $"the failover to {last.To} did not help, and is not repeated",
            _ when outage.From is null => "no switch left it so, and the identity may be meant to run elsewhere",
            _ => null,
        };

    /// <summary>An unreachable node is treated as the holder even if it was ended before, or was only about to take the identity.</summary>
    private static bool IsHolderUncertain(string node, PairObservation pair, VoteTally tally, SwitchEntry? last)
    {
        if (pair.On(node) is { Pod.IsEnding: true })
        {
            return true;
        }

        var isOpenTarget = last is not null && last.IsOpen() && last.To == node;
        return pair.Voter is null && (isOpenTarget || tally.WasSpare(node));
    }

    /// <summary>'up' or 'validator start' is giving the identity to a node.</summary>
    private static bool IsBeingStarted(SwitchEntry? last) => last is { From: null, Result: SwitchResult.Unfinished, HasRecovered: false };

    private static bool WouldGoBack(Outage outage, SwitchEntry last) =>
        outage.Kind != OutageKind.NoHolder && outage.From == last.To && last.Result != SwitchResult.Abandoned;

    private static string? FindLeaver(SwitchEntry? last) => last?.IsOpen() == true ? last.From : null;
}
