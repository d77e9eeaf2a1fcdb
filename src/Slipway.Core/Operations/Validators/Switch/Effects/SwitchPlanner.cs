using Slipway.Core.Validators;
using Slipway.Core.Validators.Effects;

namespace Slipway.Core.Operating;

/// <summary>Plans one 'slipway validator switch': observes the pair, chooses the target, and refuses an unsafe switch.</summary>
/// <param name="to">The node from --to; null lets <see cref="SwitchTargetSelector"/> choose.</param>
/// <param name="switchedOff">True if the operator has confirmed that the unreachable machines are powered off.</param>
internal sealed class SwitchPlanner(
    ValidatorSpec validator,
    string? to,
    bool switchedOff,
    DesiredState desired,
    FactStore facts,
    TalosProbes probes,
    PairAccess pairs,
    SwitchWaits waits,
    SwitchTargetSelector defaultTarget,
    RunClock clock
)
{
    public static SwitchPlanner For(RunContext run, ValidatorSpec validator, string? to, bool switchedOff)
    {
        var pairs = PairAccess.For(run);
        var waits = new SwitchWaits(pairs, run.Kubernetes, run.Log, run.Clock);
        var defaultTarget = new SwitchTargetSelector(
            validator,
            pairs,
            waits,
            new SwitchHistory(run.Kubernetes),
            run.Folder,
            run.Ports.Time
        );
        var probes = new TalosProbes(run.Wanted.Spec, run.Ports.Fleet, run.Clock.Time);
        return new(validator, to, switchedOff, run.Wanted, run.Facts, probes, pairs, waits, defaultTarget, run.Clock);
    }

    /// <summary>Plans the switch. The facts about Kubernetes must have been gathered.</summary>
    public async Task<Proposal> ProposeAsync(CancellationToken cancellationToken)
    {
        var pair = await ObserveAsync(cancellationToken);
        var target = await ChooseTargetAsync(pair, cancellationToken);
        var silent = FindSilentMembers(pair, target);

        var targetRefusal = FindTargetRefusal(pair, target.Node);
        var (poweredOff, silentRefusal) = await CheckSilentMembersAsync(pair, silent, target.Node, cancellationToken);
        var refusal = targetRefusal ?? silentRefusal ?? FindRunningHolderRefusal(pair, target.Node);

        var request = new SwitchRequest(validator, target.Node)
        {
            MayTerminateUnresponsive = true,
            Silent = silent,
            PlannedAt = clock.Now,
            Alternatives = MayChangeTarget(pair, target.Node) ? [.. validator.Nodes.Except(poweredOff)] : [],
            SwitchedOff = poweredOff,
            IsTargetStuck = target.IsStuck,
            IsTargetRestarting = target.IsRestarting,
            IsTargetHung = await IsHungSpareAsync(pair, target.Node, cancellationToken),
            LeavesEndingPod = pair.Voter is { Pod.IsEnding: true },
        };
        return CreateProposal(pair, request, refusal);
    }

    private async Task<PairObservation> ObserveAsync(CancellationToken cancellationToken)
    {
        // Every request to a dead machine runs into its timeout, so Talos and the pods are queried in parallel.
        List<string> suspects = switchedOff ? [.. validator.Nodes.Where(node => node != to)] : [];
        var probing = Task.WhenAll(suspects.Select(node => probes.RespondsAsync(node, cancellationToken)));
        var pair = await pairs.ObserveAsync(validator, new() { Suspects = suspects, AsksEndingPods = true }, cancellationToken);
        await probing;
        return pair;
    }

    private async Task<Target> ChooseTargetAsync(PairObservation pair, CancellationToken cancellationToken)
    {
        var node = to ?? await defaultTarget.ChooseAsync(pair, cancellationToken);
        if (pair.Voter is { } holder)
        {
            // If the spare is down, a stuck holder gives up the staked identity and takes it again, instead of waiting for the spare.
            var isDefaultTargetDown = to is null && pair.On(node)?.Identity is null;
            var mayStay = holder.Node == node || isDefaultTargetDown;
            if (mayStay && await MustRetakeAsync(pair, cancellationToken))
            {
                return new(holder.Node, IsStuck: true);
            }
        }

        return new(node, IsRestarting: await IsRestartingHolderAsync(pair, node, cancellationToken));
    }

    /// <summary>
    /// Checks whether the holder must give up the staked identity and take it again: its Secret has a new identity, its replay has stalled,
    /// or it keeps failing to start. The last case covers a damaged vote history, with which a client responds normally during replay and
    /// fails afterwards.
    /// </summary>
    private async Task<bool> MustRetakeAsync(PairObservation pair, CancellationToken cancellationToken)
    {
        var holder = pair.Voter!;
        if (pair.IdentityFor(holder) != pair.Identity)
        {
            return true;
        }

        var status = await pairs.FindRpc(pair, holder.Node).AskStatusAsync(cancellationToken);

        // Repeated failures are expected with two holders, because a client exits when it sees its duplicate.
        return status.IsStuck || (status.IsStarting && pair.Rival is null && PodProblemFinder.HasFailedRepeatedly(holder.Pod));
    }

    /// <summary>
    /// Checks whether the target has a valid holder record, and is either starting normally or competing with a second holder.
    /// </summary>
    private async Task<bool> IsRestartingHolderAsync(PairObservation pair, string target, CancellationToken cancellationToken)
    {
        if (pair.Recorded is not { } holder || holder.Node != target)
        {
            return false;
        }

        if (pair.Rival is not null)
        {
            return true;
        }

        // While Kubernetes stores no switch counter (Term is 0), the pod waits and starts no client.
        if (Handover.StateOf(pair, holder) != MemberState.Silent || pair.Term == 0 || PodProblemFinder.HasFailedRepeatedly(holder.Pod))
        {
            return false;
        }

        // A client counts as absent until it has opened its sockets, and it may have begun to respond since the pair was observed.
        var status = await pairs.FindRpc(pair, target).IdentifyAsync(cancellationToken);
        return status.IsStarting || status.State == ValidatorState.Absent || status.Identity is not null;
    }

    private async Task<bool> IsHungSpareAsync(PairObservation pair, string node, CancellationToken cancellationToken) =>
        Handover.IsSilentSpare(pair, pair.On(node)) && (await pairs.FindRpc(pair, node).IdentifyAsync(cancellationToken)).Hangs;

    /// <summary>Checks whether the node that catches up first may take the identity instead of the target.</summary>
    private bool MayChangeTarget(PairObservation pair, string target)
    {
        var lacksSingleHolder = pair.Voter is null || pair.Rival is not null;
        return to is null && lacksSingleHolder && defaultTarget.FindUnfinished() != target;
    }

    /// <summary>Lists the unresponsive members that the switch has to terminate, because they may have the identity.</summary>
    private static List<PairMember> FindSilentMembers(PairObservation pair, Target target)
    {
        if (pair.Voter is not null && !target.IsStuck)
        {
            return [];
        }

        var silent = pair.Members.Where(member => Handover.StateOf(pair, member) == MemberState.Silent).ToList();
        if (target.IsRestarting)
        {
            silent.RemoveAll(member => member.Node == target.Node);
        }

        return silent;
    }

    /// <summary>
    /// Determines which unresponsive members are powered off. Also returns a refusal if any other unresponsive member cannot be terminated
    /// safely.
    /// </summary>
    private async Task<(List<string> PoweredOff, SlipwayException? Refusal)> CheckSilentMembersAsync(
        PairObservation pair,
        List<PairMember> silent,
        string target,
        CancellationToken cancellationToken
    )
    {
        var mayHaveUnseenHolder = pair.Voter is null && silent.Exists(member => member.IsOutOfSight);
        var isVoting = mayHaveUnseenHolder && await SeesNewVotesAsync(pair, target, cancellationToken);

        List<string> poweredOff = [];
        SlipwayException? refusal = null;
        foreach (var member in silent)
        {
            var node = member.Node;
            if (isVoting && member.IsOutOfSight)
            {
                refusal ??= SwitchFailures.SilentButVoting(pair.Name, member, target);
            }
            else if (switchedOff && node != target && !await probes.RespondsAsync(node, cancellationToken))
            {
                poweredOff.Add(node);
            }
            else if (member.Loss is { } loss && HasLostHeartbeat(node))
            {
                refusal ??= switchedOff ? StillRunning(node, target) : SwitchFailures.NotSwitchedOff(pair, node, loss);
            }
        }

        return (poweredOff, refusal);
    }

    private async Task<bool> SeesNewVotesAsync(PairObservation pair, string witness, CancellationToken cancellationToken) =>
        pair.On(witness) is { IsLevel: true } && await waits.KeepsVotingAsync(pair, witness, cancellationToken) == true;

    private bool HasLostHeartbeat(string node) =>
        KubeletHealthRules.IsUnheard(facts.Cluster.Nodes!.FirstOrDefault(known => known.Name == node));

    private SlipwayException? FindTargetRefusal(PairObservation pair, string target)
    {
        if (pair.On(target) is not { } taker || pair.Members.Any(member => !Handover.IsAsInSpec(member, validator)))
        {
            return SwitchFailures.NotAsInSpec(validator.Name);
        }

        if (taker.IsStopped)
        {
            return SwitchFailures.Stopped(validator.Name, target);
        }

        if (taker.IsOutOfReach && facts.Cluster.Nodes!.All(node => node.Name != target || node.IsLost))
        {
            return new(FailureReason.Unsafe, $"{target} cannot take the identity of {validator.Name}: the node is not ready")
            {
                Node = target,
                Found = taker.Loss,
                Step = new("--to names another node; to see which one can vote, run", AdvisedCommand.Status),
            };
        }

        return null;
    }

    /// <summary>Refuses --switched-off while the holder is visibly running.</summary>
    private SlipwayException? FindRunningHolderRefusal(PairObservation pair, string target) =>
        switchedOff && pair.Voter is { } voter && voter.Node != target ? StillRunning(voter.Node, target) : null;

    private Proposal CreateProposal(PairObservation pair, SwitchRequest request, SlipwayException? refusal)
    {
        var hasNothingToDo = IsSettled(pair, request.Target) && !request.IsTargetStuck;
        var phases = IdentityOperations.Phases(
            "Switch the identity",
            actions: hasNothingToDo ? [] : [new SwitchDescription(pair, request).CreateAction(clock.Options.Drain.RestartWindow)],
            act: (approvedRun, token) => IdentitySwitch.For(approvedRun).MoveAsync(request, token),
            begin: effects => SwitchTargetSelector.Remember(effects, request)
        );
        return new Proposal(new Plan(phases.Plan(desired, facts.Snapshot()), []), phases)
        {
            Unchanged = $"{request.Target} is the holder of {validator.Name} already.",
            Refusal = refusal,
        };
    }

    /// <summary>
    /// Checks whether the switch has nothing to do: the target already votes, and all holder records and the stored switch counter agree
    /// with that.
    /// </summary>
    private static bool IsSettled(PairObservation pair, string target) =>
        pair.Voter?.Node == target
        && pair.Voter == pair.Recorded
        && PairObservation.TermOf(pair.Voter) == pair.Term
        && pair.Members.All(member => Handover.StateOf(pair, member) != MemberState.Taking);

    private SlipwayException StillRunning(string node, string target) =>
        new(FailureReason.Unsafe, $"{node} is not switched off: it responds")
        {
            Node = node,
            Step = new NextStep("to switch without --switched-off, run", AdvisedCommand.Switch(validator.Name, target)).Or(
                NextStep.Retry("or switch the machine off and run the same command again"),
                ", "
            ),
        };

    private sealed record Target(string Node, bool IsStuck = false, bool IsRestarting = false);
}
