using Slipway.Core.Timing;
using Slipway.Core.Validators;
using Slipway.Core.Validators.Effects;

namespace Slipway.Core.Failover.Effects;

/// <summary>Keeps one failover from ending a holder that works, and cuts the power of a machine for it.</summary>
/// <param name="first">The look in which the outage was found.</param>
internal sealed class FailoverGuard(
    PairObservation first,
    Outage outage,
    ClusterSpec spec,
    ValidatorRpcFinder clients,
    EffectRecorder effects,
    IPowerFence? fence,
    Action<ValidatorNews> tell,
    TimeProvider time
) : IFailoverGuard
{
    private static readonly TimeSpan s_poll = TimeSpan.FromSeconds(1);

    private bool _isFencing;

    public string? From => outage.From;

    /// <summary>A failing holder may hang at any moment. Its silence alone ends nobody, so a short look is enough.</summary>
    public IReadOnlyList<string> Suspects => outage.Kind is OutageKind.Stands or OutageKind.NoVotes ? [outage.From!] : [];

    public bool HasBegun { get; private set; }

    private string Name => first.Name;

    public static FailoverGuard For(RunContext run, PairObservation first, Outage outage, IPowerFence? fence, Action<ValidatorNews> tell) =>
        new(first, outage, run.Desired.Spec, ValidatorRpcFinder.For(run), run.Effects, fence, tell, run.Ports.Time);

    /// <summary>A switch may be stopped at any step, and its own deadlines are too long for a validator that does not vote.</summary>
    public async Task SuperviseAsync(Func<CancellationToken, Task> runSwitch, CancellationToken cancellationToken)
    {
        using var race = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var switching = runSwitch(race.Token);
        if (await OutrunsAsync(AwaitStallAsync(race.Token), switching, race))
        {
            // Without the target nothing shows whether the holder votes again, so a fence must not go on trying.
            var reason = $"{outage.Target} tells no new slots";
            throw _isFencing ? CallOffFence(reason) : LookAgain(reason);
        }

        await switching;
    }

    public void ThrowIfOver(PairObservation pair)
    {
        if (!HasBegun)
        {
            ThrowUnlessLasting(pair, pair.Voter?.Node == outage.Target ? null : pair.On(outage.Target)?.Votes, pair.Voter?.Votes?.Slot);
        }
    }

    public void Begin()
    {
        if (!HasBegun)
        {
            HasBegun = true;
            var deed = $"move the identity of {Name} to {outage.Target}";
            tell(new(NewsKind.FailingOver, Name, $"Failover: the daemon is about to {deed}, because {outage.Reason}."));
        }
    }

    public async Task ConfirmAsync(PairObservation pair, PairMember member, CancellationToken cancellationToken)
    {
        // A holder that has shown up since the outage was found has had no time to vote.
        if (member.Node == outage.Target || outage.Kind == OutageKind.NoHolder)
        {
            throw LookAgain($"{member.Node} may have the identity now");
        }

        // A holder that has fallen silent since the look would take the long deadline of a step.
        long? slot = member.Votes is null
            ? null
            : await clients.FindBriefly(member).AskSlotAsync(cancellationToken) ?? throw LookAgain($"{member.Node} has stopped answering");
        ThrowUnlessLasting(pair, await clients.Find(pair, outage.Target).FindVotesAsync(pair.VoteAccount!, cancellationToken), slot);
    }

    /// <summary>The target keeps its power, since it may be the last machine that can vote.</summary>
    public LadderRights FindRights(PairObservation pair, PairMember member)
    {
        return member.Node == outage.Target
            ? new()
            : new() { ConfirmAsync = token => ConfirmAsync(pair, member, token), CutPowerAsync = fence is null ? null : CutPowerAsync };

        async Task CutPowerAsync(string cause, bool isPodDeleted, CancellationToken token)
        {
            var node = member.Node;
            tell(new(NewsKind.CuttingPower, Name, $"Failover of {Name}: the daemon is about to cut the power of {node}, because {cause}."));
            _isFencing = true;
            await effects.StepAsync(node, "cut the power of its machine", () => RunFenceAsync(pair, node, isPodDeleted, token));
            _isFencing = false;
        }
    }

    private void ThrowUnlessLasting(PairObservation pair, VoteProgress? votes, long? holderSlot)
    {
        if (FailoverRule.IsStopped(pair))
        {
            throw CallOff("a node of the pair was stopped on purpose");
        }

        if (FailoverRule.IsOver(outage, votes, holderSlot))
        {
            throw CallOff(outage.Kind == OutageKind.Stands ? $"the replay of {From} goes on" : $"{outage.Target} has seen a new vote");
        }

        if (!FailoverRule.Lasts(outage, votes, holderSlot))
        {
            throw LookAgain($"{outage.Target} does not confirm the outage");
        }
    }

    /// <summary>An outage of the network may hide both holder and fence. When it ends, the fence must not get through after all.</summary>
    private async Task RunFenceAsync(PairObservation pair, string node, bool isPodDeleted, CancellationToken cancellationToken)
    {
        using var race = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var cutting = fence!.CutPowerAsync(spec.Nodes.First(known => known.Name == node), race.Token);
        var voting = isPodDeleted || outage.Kind == OutageKind.Stands ? cutting : AwaitVoteAsync(pair, race.Token);
        if (await OutrunsAsync(voting, cutting, race))
        {
            throw CallOffFence($"{node} votes again");
        }

        if (await cutting is { } problem)
        {
            throw SwitchFailures.NotSwitchedOff(pair, node, problem);
        }

        var caution = $"Before you switch it on again, take a new snapshot of etcd, and pause the daemon unless {Name} votes";
        tell(new(NewsKind.PowerCut, Name, $"Failover of {Name}: the daemon has cut the power of {node}. {caution}."));
    }

    /// <summary>Cancels the one of two tasks that has not ended first, and tells whether the watch has stopped the work.</summary>
    private static async Task<bool> OutrunsAsync(Task watch, Task work, CancellationTokenSource race)
    {
        var winner = await Task.WhenAny(work, watch);
#pragma warning disable CA1849 // A fence must end now, and not when the thread pool gets to it.
        race.Cancel();
#pragma warning restore CA1849
        await Task.WhenAll(work, watch)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        return winner == watch && watch.IsCompletedSuccessfully && !work.IsCompletedSuccessfully;
    }

    private async Task AwaitStallAsync(CancellationToken cancellationToken)
    {
        var rpc = clients.FindBriefly(first.On(outage.Target)!);
        var newest = 0L;
        var moved = new Moment(time);
        while (true)
        {
            var pause = Task.Delay(s_poll * 2, time, cancellationToken);
            var (slot, asked) = await time.AskAsync(() => rpc.AskSlotAsync(cancellationToken));
            if (slot > newest)
            {
                newest = slot.Value;
                moved = new Moment(time);
            }
            else if (asked.IsAfter(moved, ClientWatch.StallTime))
            {
                return;
            }

            await pause;
        }
    }

    private async Task AwaitVoteAsync(PairObservation pair, CancellationToken cancellationToken)
    {
        while (true)
        {
            await Task.Delay(s_poll, time, cancellationToken);
            var rpc = clients.Find(pair, outage.Target);
            if ((await rpc.FindVoteAccountAsync(pair.VoteAccount, "", cancellationToken))?.LastVote > outage.Since)
            {
                return;
            }
        }
    }

    private static SlipwayException LookAgain(string reason) => new(FailureReason.Unsafe, reason) { Kind = SwitchFault.Unconfirmed };

    private SlipwayException CallOffFence(string reason) =>
        CallOff($"{reason}, so the fence command was killed; a request that it has sent may still cut the power of {From}");

    private static SlipwayException CallOff(string reason) => new(FailureReason.Unsafe, reason) { Kind = SwitchFault.CalledOff };
}
