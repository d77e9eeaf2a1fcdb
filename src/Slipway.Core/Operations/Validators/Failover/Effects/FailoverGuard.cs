using Slipway.Core.Failures;
using Slipway.Core.Observing;
using Slipway.Core.Running;
using Slipway.Core.Spec;
using Slipway.Core.Validators;
using Slipway.Core.Validators.Effects;
using ValidatorClients = Slipway.Core.Validators.Effects.ValidatorClients;

namespace Slipway.Core.Failover.Effects;

/// <summary>Keeps one failover from ending a holder that works, and cuts the power of a machine for it.</summary>
internal sealed class FailoverGuard(
    string name,
    Outage outage,
    ClusterSpec spec,
    ValidatorClients clients,
    EffectRecorder effects,
    IPowerFence? fence,
    Action<ValidatorNews> tell,
    TimeProvider time
) : IFailoverGuard
{
    private static readonly TimeSpan s_poll = TimeSpan.FromSeconds(1);

    public string? From => outage.From;

    /// <summary>A holder that stands may be about to hang. Its silence alone ends nobody, so a short look is enough.</summary>
    public IReadOnlyList<string> Suspects => outage.Kind == OutageKind.Stands && !HasBegun ? [outage.From!] : [];

    public bool HasBegun { get; private set; }

    public static FailoverGuard For(RunContext run, string name, Outage outage, IPowerFence? fence, Action<ValidatorNews> tell) =>
        new(name, outage, run.Desired.Spec, ValidatorClients.For(run), run.Effects, fence, tell, run.Ports.Time);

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
            var deed = $"move the identity of {name} to {outage.Target}";
            tell(new(NewsKind.FailingOver, name, $"Failover: the daemon is about to {deed}, because {outage.Reason}."));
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
            tell(new(NewsKind.CuttingPower, name, $"Failover of {name}: the daemon is about to cut the power of {node}, because {cause}."));
            await effects.StepAsync(node, "cut the power of its machine", () => RunFenceAsync(pair, node, isPodDeleted, token));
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
        await Task.WhenAny(cutting, voting);
#pragma warning disable CA1849 // The fence must end now, and not when the thread pool gets to it.
        race.Cancel();
#pragma warning restore CA1849
        await Task.WhenAll(cutting, voting)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        if (voting.IsCompletedSuccessfully && !cutting.IsCompletedSuccessfully)
        {
            throw CallOff($"{node} votes again, so the fence command was killed; a request that it has sent may still cut the power");
        }

        if (await cutting is { } problem)
        {
            throw SwitchFailures.NotSwitchedOff(pair, node, problem);
        }

        var caution = $"Before you switch it on again, take a new snapshot of etcd, and pause the daemon unless {name} votes";
        tell(new(NewsKind.PowerCut, name, $"Failover of {name}: the daemon has cut the power of {node}. {caution}."));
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

    private static SlipwayException CallOff(string reason) => new(FailureReason.Unsafe, reason) { Kind = SwitchFault.CalledOff };
}
