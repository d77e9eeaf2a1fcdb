using Slipway.Core.Daemon;
using Slipway.Core.Timing;
using Slipway.Core.Validators;
using Slipway.Core.Validators.Effects;

namespace Slipway.Core.Failover.Effects;

/// <summary>
/// Prevents a failover from terminating a working holder, and fences (powers off) machines when the failover requires it.
/// </summary>
/// <param name="first">The observation in which the outage was found.</param>
internal sealed class FailoverGuard(
    PairObservation first,
    Outage outage,
    ClusterSpec spec,
    ValidatorRpcFinder clients,
    DaemonRecords records,
    EffectRecorder effects,
    IPowerFence? fence,
    Action<ValidatorNotification> notify,
    TimeProvider time
) : ISwitchGuard
{
    private static readonly TimeSpan s_poll = TimeSpan.FromSeconds(1);

    /// <summary>True from the start of a fence until it succeeds. A fence that was cancelled may still cut the power.</summary>
    private bool _hasUnfinishedFence;

    public string? From => outage.From;

    /// <summary>
    /// The nodes to query with a short timeout: the failing holder, which may hang at any moment. A short timeout is safe, because a
    /// missing response alone never causes a validator to be terminated.
    /// </summary>
    public IReadOnlyList<string> Suspects => outage.Kind is OutageKind.Stalled or OutageKind.NoVotes ? [outage.From!] : [];

    public bool HasBegun { get; private set; }

    private string Name => first.Name;

    public static FailoverGuard For(
        RunContext run,
        PairObservation first,
        Outage outage,
        IPowerFence? fence,
        Action<ValidatorNotification> notify
    ) => new(first, outage, run.Desired.Spec, ValidatorRpcFinder.For(run), new(run.Kubernetes), run.Effects, fence, notify, run.Ports.Time);

    /// <summary>
    /// Runs the switch, and cancels it if the target's replay stalls. A switch can be cancelled at any step, and its own timeouts are too
    /// long for a validator that does not vote. The daemon then evaluates the pair again. It leaves both nodes alone until one of them has
    /// caught up, because only such a node can confirm an outage.
    /// </summary>
    public async Task SuperviseAsync(Func<CancellationToken, Task> runSwitch, CancellationToken cancellationToken)
    {
        using var race = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var switching = runSwitch(race.Token);
        if (await InterruptsAsync(AwaitStallAsync(race.Token), switching, race))
        {
            // Only the target can detect that the holder votes again, so fencing must not continue once the target has stalled.
            var reason = $"{outage.Target} tells no new slots";
            throw _hasUnfinishedFence ? CallOffFence(reason) : Unconfirmed(reason);
        }

        await switching;
    }

    public async Task ThrowIfOverAsync(PairObservation pair, CancellationToken cancellationToken)
    {
        if (HasBegun)
        {
            return;
        }

        // A target that has already become the holder cannot confirm the outage.
        var witness = pair.Voter?.Node == outage.Target ? null : pair.On(outage.Target);
        ThrowUnlessOutageLasts(pair, witness?.Votes, holderSlot: pair.Voter?.Votes?.Slot);
        if (await records.FindAsync(cancellationToken) is { Pause: not null })
        {
            throw Unconfirmed("the daemon is paused");
        }
    }

    public void Begin()
    {
        if (!HasBegun)
        {
            HasBegun = true;
            var action = $"move the identity of {Name} to {outage.Target}";
            notify(
                new(ValidatorNotificationKind.FailingOver, Name, $"Failover: the daemon is about to {action}, because {outage.Reason}.")
            );
        }
    }

    public async Task ConfirmAsync(PairObservation pair, PairMember member, CancellationToken cancellationToken)
    {
        // A node that has become the holder since the outage was found has had no time to vote.
        if (member.Node == outage.Target || outage.Kind == OutageKind.NoHolder)
        {
            throw Unconfirmed($"{member.Node} may have the identity now");
        }

        long? holderSlot = null;
        if (member.Votes is not null)
        {
            // If the holder has hung since it was observed, a command in its pod would run into a long timeout.
            holderSlot = await clients.FindBriefly(member).AskSlotAsync(cancellationToken);
            if (holderSlot is null)
            {
                throw Unconfirmed($"{member.Node} has stopped responding");
            }
        }

        var votes = await clients.Find(pair, outage.Target).FindVotesAsync(pair.VoteAccount!, cancellationToken);
        ThrowUnlessOutageLasts(pair, votes, holderSlot);
    }

    public TerminationOptions FindRights(PairObservation pair, PairMember member)
    {
        // The target is never fenced, because it may be the last machine that can vote.
        if (member.Node == outage.Target)
        {
            return new();
        }

        var rights = new TerminationOptions { ConfirmAsync = token => ConfirmAsync(pair, member, token) };
        if (fence is null)
        {
            return rights;
        }

        return rights with
        {
            CutPowerAsync = (cause, isPodDeleted, token) => FenceAsync(pair, member.Node, cause, isPodDeleted, token),
        };
    }

    private async Task FenceAsync(PairObservation pair, string node, string cause, bool isPodDeleted, CancellationToken cancellationToken)
    {
        notify(
            new(
                ValidatorNotificationKind.CuttingPower,
                Name,
                $"Failover of {Name}: the daemon is about to cut the power of {node}, because {cause}."
            )
        );
        _hasUnfinishedFence = true;
        await effects.StepAsync(node, "cut the power of its machine", () => RunFenceAsync(pair, node, isPodDeleted, cancellationToken));

        // This must not be in a finally block: SuperviseAsync reads the flag after it has cancelled the fence.
        _hasUnfinishedFence = false;
    }

    private void ThrowUnlessOutageLasts(PairObservation pair, VoteProgress? votes, long? holderSlot)
    {
        if (FailoverRule.IsStopped(pair))
        {
            throw CallOff("a node of the pair was stopped on purpose");
        }

        if (FailoverRule.IsOver(outage, votes, holderSlot))
        {
            throw CallOff(outage.Kind == OutageKind.Stalled ? $"the replay of {From} goes on" : $"{outage.Target} has seen a new vote");
        }

        if (!FailoverRule.Lasts(outage, votes, holderSlot))
        {
            throw Unconfirmed($"{outage.Target} does not confirm the outage");
        }
    }

    /// <summary>
    /// Runs the fence command, and kills it if the holder votes again. A network outage may cut off both the holder and its power control,
    /// and the command must not take effect once the network is back.
    /// </summary>
    private async Task RunFenceAsync(PairObservation pair, string node, bool isPodDeleted, CancellationToken cancellationToken)
    {
        using var race = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var cutting = fence!.CutPowerAsync(spec.Nodes.First(known => known.Name == node), race.Token);

        // New votes do not mean a recovery if the pod is being deleted, or if the holder kept voting while its replay stalled.
        var canRecover = !isPodDeleted && outage.Kind != OutageKind.Stalled;
        if (canRecover && await InterruptsAsync(AwaitVoteAsync(pair, race.Token), cutting, race))
        {
            throw CallOffFence($"{node} votes again");
        }

        if (await cutting is { } problem)
        {
            throw SwitchFailures.NotSwitchedOff(pair, node, problem);
        }

        var caution = $"Before you switch it on again, take a new etcd snapshot. If {Name} is not voting, also pause the daemon first";
        notify(new(ValidatorNotificationKind.PowerCut, Name, $"Failover of {Name}: the daemon has cut the power of {node}. {caution}."));
    }

    /// <summary>Waits for the first of two tasks, and cancels the other. Returns true if the watch interrupted the work.</summary>
    private static async Task<bool> InterruptsAsync(Task watch, Task work, CancellationTokenSource race)
    {
        var winner = await Task.WhenAny(work, watch);
#pragma warning disable CA1849 // Stop the fence synchronously.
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
        var advancedAt = new Moment(time);
        while (true)
        {
            var pause = Task.Delay(s_poll * 2, time, cancellationToken);
            var (slot, asked) = await time.AskAsync(() => rpc.AskSlotAsync(cancellationToken));
            if (slot > newest)
            {
                newest = slot.Value;
                advancedAt = new Moment(time);
            }
            else if (asked.IsAfter(advancedAt, ClientWatch.StallTime))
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

    private static SlipwayException Unconfirmed(string reason) => new(FailureReason.Unsafe, reason) { Kind = SwitchFault.Unconfirmed };

    private SlipwayException CallOffFence(string reason) =>
        CallOff($"{reason}, so the fence command was killed; a request that it has sent may still cut the power of {From}");

    private static SlipwayException CallOff(string reason) => new(FailureReason.Unsafe, reason) { Kind = SwitchFault.CalledOff };
}
