using Slipway.Core.Files;
using Slipway.Core.Journal;
using Slipway.Core.Validators;
using Slipway.Core.Validators.Effects;

namespace Slipway.Core.Operating;

/// <summary>'slipway validator switch', and the phase in which an identity changes.</summary>
internal static class IdentityOperations
{
    /// <summary>In the folder of a switch: the validator and the node that it was for.</summary>
    private const string TargetFile = "switch-target";

    /// <summary>A machine that an operator calls switched off gets this long to prove otherwise.</summary>
    private static readonly TimeSpan s_lastChance = TimeSpan.FromSeconds(10);

    /// <param name="to">Null for the spare, or the node of a switch that was not finished.</param>
    /// <param name="switchedOff">An operator has confirmed that the machines which do not answer are switched off.</param>
    public static Operation Switch(ValidatorSpec validator, string? to, bool switchedOff) =>
        async (readOnly, cancellationToken) =>
        {
            await KubernetesFacts.For(readOnly).RequireAsync(cancellationToken);
            var pairs = PairAccess.For(readOnly);

            // A dead machine takes the whole deadline of each question, so Talos is asked while the pods are.
            List<string> suspects = switchedOff ? [.. validator.Nodes.Where(node => node != to)] : [];
            var answers = suspects.ToDictionary(node => node, node => AnswersAsync(readOnly, node, cancellationToken));
            var pair = await pairs.ObserveAsync(validator, new() { Suspects = suspects, AsksEndingPods = true }, cancellationToken);
            await Task.WhenAll(answers.Values);
            var target = to ?? await ChooseTargetAsync(readOnly, validator, pair, cancellationToken);

            // A holder that is stuck does not wait for a spare that is down.
            var mayStay = pair.Voter is not null && (pair.Voter.Node == target || (to is null && pair.On(target)?.Identity is null));
            var mustRetake = mayStay && await MustRetakeAsync(pairs, pair, cancellationToken);
            if (mustRetake)
            {
                target = pair.Voter!.Node;
            }

            List<PairMember> silent =
            [
                .. pair.Members.Where(member => Handover.StateOf(pair, member) == MemberState.Silent && (pair.Voter is null || mustRetake)),
            ];
            var isRestarting = !mustRetake && await IsRestartingHolderAsync(pairs, pair, target, cancellationToken);
            if (isRestarting)
            {
                silent.RemoveAll(member => member.Node == target);
            }

            var off = new List<string>();
            var refusal = FindRefusal(validator, pair, target, readOnly.Facts.Cluster);
            var isVoting =
                pair.Voter is null
                && silent.Exists(member => member.IsOutOfSight)
                && pair.On(target) is { IsLevel: true }
                && await SwitchWaits.For(readOnly).KeepsVotingAsync(pair, target, cancellationToken) == true;
            foreach (var member in silent)
            {
                var node = member.Node;
                if (isVoting && member.IsOutOfSight)
                {
                    refusal ??= SwitchFailures.SilentButVoting(pair.Name, member, target);
                }
                else if (
                    switchedOff
                    && node != target
                    && !await (answers.GetValueOrDefault(node) ?? AnswersAsync(readOnly, node, cancellationToken))
                )
                {
                    off.Add(node);
                }
                else if (
                    member.Loss is { } loss
                    && KubeletSigns.IsUnheard(readOnly.Facts.Cluster.Nodes!.FirstOrDefault(known => known.Name == node))
                )
                {
                    refusal ??= switchedOff ? Answers(pair.Name, node, target) : SwitchFailures.NotSwitchedOff(pair, node, loss);
                }
            }

            refusal ??= switchedOff && pair.Voter is { } voter && voter.Node != target ? Answers(pair.Name, voter.Node, target) : null;
            var request = new SwitchRequest(validator, target)
            {
                EndsSilent = true,
                Silent = silent,
                PlannedAt = readOnly.Clock.Now,
                Alternatives =
                    to is null && (pair.Voter is null || pair.Rival is not null) && FindUnfinished(readOnly, validator) != target
                        ? [.. validator.Nodes.Except(off)]
                        : [],
                SwitchedOff = off,
                IsTargetStuck = mustRetake,
                IsTargetRestarting = isRestarting,
                IsTargetHung =
                    Handover.IsSilentSpare(pair, pair.On(target))
                    && await pairs.FindRpc(pair, target).IdentifyAsync(cancellationToken) is { Hangs: true },
                LeavesEndingPod = pair.Voter is { Pod.IsEnding: true },
            };
            var phases = Phases(
                "Switch the identity",
                IsSettled(pair, target) && !mustRetake ? [] : [PlanSwitch(pair, request, readOnly.Options.Drain.RestartWindow)],
                (run, token) => IdentitySwitch.For(run).MoveAsync(request, token),
                effects => effects.Keep(TargetFile, $"{validator.Name} {target}")
            );
            return new Proposal(new Plan(phases.Plan(readOnly.Wanted, readOnly.Facts.Snapshot()), []), phases)
            {
                Unchanged = $"{target} is the holder of {validator.Name} already.",
                Refusal = refusal,
            };
        };

    /// <summary>
    /// A holder must let go and take the identity again when its Secret has a new one, when its replay stands, or when its starts keep
    /// failing: a client answers as the holder through its whole replay, and only then finds that its vote history is damaged.
    /// </summary>
    private static async Task<bool> MustRetakeAsync(PairAccess pairs, PairObservation pair, CancellationToken cancellationToken)
    {
        var holder = pair.Voter!;
        if (pair.IdentityFor(holder) != pair.Identity)
        {
            return true;
        }

        var status = await pairs.FindRpc(pair, holder.Node).AskStatusAsync(cancellationToken);

        // With two holders, the failures are explained: a client exits when it sees its duplicate.
        return status.IsStuck || (status.IsStarting && pair.Rival is null && PodTrouble.HasFailedRepeatedly(holder.Pod));
    }

    /// <summary>Checks whether the target has a valid holder's record, and either has a rival or is starting normally.</summary>
    private static async Task<bool> IsRestartingHolderAsync(
        PairAccess pairs,
        PairObservation pair,
        string target,
        CancellationToken cancellationToken
    )
    {
        if (pair.Recorded is not { } holder || holder.Node != target)
        {
            return false;
        }

        if (pair.Rival is not null)
        {
            return true;
        }

        // Without a term the pod waits, and starts no client.
        if (Handover.StateOf(pair, holder) != MemberState.Silent || pair.Term == 0 || PodTrouble.HasFailedRepeatedly(holder.Pod))
        {
            return false;
        }

        // A client counts as absent until it has opened its sockets, and it may have begun to respond since the pair was observed.
        var status = await pairs.FindRpc(pair, target).IdentifyAsync(cancellationToken);
        return status.IsStarting || status.State == ValidatorState.Absent || status.Identity is not null;
    }

    private static bool IsSettled(PairObservation pair, string target) =>
        pair.Voter?.Node == target
        && pair.Voter == pair.Recorded
        && PairObservation.TermOf(pair.Voter) == pair.Term
        && pair.Members.All(member => Handover.StateOf(pair, member) != MemberState.Taking);

    private static PlannedAction PlanSwitch(PairObservation pair, SwitchRequest request, RestartWindowOptions window)
    {
        var target = request.Target;
        var source = Handover.Find(pair).Source;
        var summary = pair.Voter?.Node switch
        {
            _ when pair.Rival is not null => $"end one of two holders, and leave the staked identity to {target}",
            _ when request.IsTargetRestarting => $"let {target} finish starting with the staked identity",
            null
                when request.Silent is [var silent]
                    && pair.On(target)?.Votes is { } votes
                    && votes.SlotsSinceVote <= CatchUp.MaxSlotsMissed =>
                $"move the staked identity from {silent.Node}, which does not answer but has just voted, to {target}",
            null => $"give the staked identity, which no node is seen to have, to {target}",
            var holder when holder != target => $"move the staked identity from {holder} to {target}",
            _ when request.IsTargetStuck => $"let {target} catch up without the staked identity, and take it again",
            _ => $"record {target} as the holder of the staked identity",
        };
        var margin = pair.Voter is null || request.IsTargetStuck || window.Skip ? LeaderMargin.Least : LeaderMargin.Full;
        List<string> ends = [.. pair.Members.Select(DescribeEnd).OfType<string>()];
        var hasHistory = source is not null && ends.Count == 0 && pair.Members.Count > 1;
        string?[] consequences =
        [
            $"it waits until {target} has caught up, and the next leader slot is {margin.Before} slots away",
            request.Alternatives.Count > 1 ? "if the other node catches up first, that one takes the identity" : null,
            .. ends,
            hasHistory ? $"{target} votes with the vote history of {source!.Node}" : ValidatorPlanner.NoHistory,
            source is not null && source.Node != target && !Handover.ObeysRecord(source)
                ? $"the validator of {source.Node} restarts, since 'validator manifest' made its pod; then take a new snapshot of etcd"
                : null,
            "a validator that does not let go or take over within seconds is ended, and starts again as a spare",
        ];
        var keepsIdentity = request.IsTargetRestarting || (pair.Voter?.Node == target && !request.IsTargetStuck);
        return PlannedAction.Execute(ValidatorObjects.TargetOf(pair.Name), summary) with
        {
            TargetKind = TargetKind.KubernetesObject,
            Consequences = keepsIdentity ? ends : [.. consequences.OfType<string>()],
        };

        string? DescribeEnd(PairMember member)
        {
            const string Ending = "its pod is deleted, and starts again as a spare";
            var node = member.Node;
            return Handover.StateOf(pair, member) switch
            {
                _ when node == target && request.IsTargetRestarting =>
                    $"it waits until {node} has caught up, and restarts that validator only if it hangs or keeps crashing",
                MemberState.Silent when request.SwitchedOff.Contains(node) =>
                    $"{node} must be switched off. It boots again as a spare; take a new snapshot of etcd, which knows that",
                MemberState.Silent when member.IsStopped && request.Silent.Contains(member) =>
                    $"{node} stays stopped, and will start as a spare",
                MemberState.Silent when request.Silent.Contains(member) => $"the validator of {node} does not answer: {Ending}",
                _ when node == target && request.IsTargetHung => $"the validator of {node} hangs: {Ending}",
                MemberState.Releasing when node != target => $"the validator of {node} has not let go: {Ending}",
                MemberState.Taking when member == pair.Rival => $"{node} is a second holder, of an older term: {Ending}",
                MemberState.Taking => $"the validator of {node} may still take the identity late: {Ending}",
                _ => null,
            };
        }
    }

    private static SlipwayException? FindRefusal(ValidatorSpec validator, PairObservation pair, string target, ClusterObservation cluster)
    {
        if (pair.On(target) is not { } taker || pair.Members.Any(member => !Handover.IsAsInSpec(member, validator)))
        {
            return SwitchFailures.NotAsInSpec(validator.Name);
        }

        if (taker.IsStopped)
        {
            return SwitchFailures.Stopped(validator.Name, target);
        }

        return taker.IsOutOfReach && cluster.Nodes!.All(node => node.Name != target || node.IsLost)
            ? new(FailureReason.Unsafe, $"{target} cannot take the identity of {validator.Name}: the node is not ready")
            {
                Node = target,
                Found = taker.Loss,
                Step = new("--to names another node; to see which one can vote, run", AdvisedCommand.Status),
            }
            : null;
    }

    /// <summary>A switch that was killed keeps its target, unless a failover has made that node a holder that does not vote.</summary>
    private static async Task<string> ChooseTargetAsync(
        RunContext run,
        ValidatorSpec validator,
        PairObservation pair,
        CancellationToken cancellationToken
    )
    {
        var unfinished = FindUnfinished(run, validator);
        var usual = Handover.ChooseTarget(pair, validator.Nodes);
        if (pair.Rival is not null || (pair.Voter is null && pair.On(unfinished ?? usual) is { IsOutOfReach: true }))
        {
            return usual;
        }

        if (await FindHungHolderAsync(PairAccess.For(run), pair, unfinished ?? usual, cancellationToken) is { } hung)
        {
            return hung;
        }

        if (
            unfinished is null
            || pair.Voter?.Node != unfinished
            || await new SwitchHistory(run.Kubernetes).FindLastAsync(validator, cancellationToken) is not { } last
            || !last.IsOpenFailoverTo(unfinished)
        )
        {
            return unfinished ?? usual;
        }

        try
        {
            // The failover may still be running, and its first vote takes a few seconds.
            await SwitchWaits.For(run).AwaitVotesAsync(pair, unfinished, canGoBack: true, cancellationToken);
            return unfinished;
        }
        catch (SlipwayException error) when (error.Kind is SwitchFault.CannotVote)
        {
            return usual;
        }
    }

    /// <summary>Beside a spare that is not ready, a holder that hangs is restarted. Whichever catches up first then votes.</summary>
    private static async Task<string?> FindHungHolderAsync(
        PairAccess pairs,
        PairObservation pair,
        string spare,
        CancellationToken cancellationToken
    )
    {
        if (pair is not { Voter: null, Recorded: { Identity: null, Problem: null, Node: var holder } } || holder == spare)
        {
            return null;
        }

        var isSpareReady =
            pair.On(spare) is { Identity: not null } member
            && (member.IsLevel || !(await pairs.FindRpc(pair, spare).AskStatusAsync(cancellationToken)).IsDown);
        return !isSpareReady && await pairs.FindRpc(pair, holder).IdentifyAsync(cancellationToken) is { Hangs: true } ? holder : null;
    }

    /// <summary>A switch that was killed after its last step must not be taken for one that moves the identity back.</summary>
    private static string? FindUnfinished(RunContext run, ValidatorSpec validator) =>
        JournalReader.Runs(run.Folder, run.Ports.Time.GetUtcNow()).LastOrDefault(other => !JournalReader.IsFailover(other)) is { } last
        && Path.Combine(last, TargetFile) is var file
        && File.Exists(file)
        && !JournalReader.Read(last).Finished
        && RegularFile.ReadText(file).Split(' ') is [var name, var node]
        && name == validator.Name
        && validator.Nodes.Contains(node)
            ? node
            : null;

    /// <summary>Asks a machine by the Talos API. One without power says nothing, and nobody votes while that is waited for.</summary>
    private static async Task<bool> AnswersAsync(RunContext run, string name, CancellationToken cancellationToken)
    {
        using var deadline = new CancellationTokenSource(s_lastChance, run.Ports.Time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, cancellationToken);
        try
        {
            return run.Desired.Spec.Nodes.FirstOrDefault(node => node.Name == name) is { } node
                && await run.Ports.Fleet.Node(node).ObserveAsync(ObservationDepth.Stage, linked.Token) is { Mode: NodeMode.Configured };
        }
        catch (Exception error) when (error is SlipwayException or OperationCanceledException && deadline.IsCancellationRequested)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return false;
        }
    }

    private static SlipwayException Answers(string validator, string node, string target) =>
        new(FailureReason.Unsafe, $"{node} is not switched off: it answers")
        {
            Node = node,
            Step = new NextStep("to switch without --switched-off, run", AdvisedCommand.Switch(validator, target)).Or(
                NextStep.Retry("or switch the machine off and run the same command again"),
                ", "
            ),
        };

    public static RunPhases Phases(
        string title,
        IReadOnlyList<PlannedAction> actions,
        Func<RunContext, CancellationToken, Task> act,
        Action<EffectRecorder>? begin
    ) =>
        new(
            new PhaseDefinition(
                PhaseIds.Identities,
                title,
                (_, _) => actions,
                run => new OnePhase(KubernetesFacts.For(run), run.Effects, token => act(run, token))
            )
        )
        {
            Begin = begin,
        };

    private sealed class OnePhase(KubernetesFacts api, EffectRecorder effects, Func<CancellationToken, Task> act) : Phase
    {
        public override Task ObserveAsync(CancellationToken cancellationToken) =>
            api.AwaitAsync(_ => Task.CompletedTask, cancellationToken);

        public override Task ApplyAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken) =>
            actions is [var action] ? effects.EffectAsync(action, () => act(cancellationToken)) : Task.CompletedTask;
    }
}
