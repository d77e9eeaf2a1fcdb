using Slipway.Core.Failures;
using Slipway.Core.Observing;
using Slipway.Core.Running;
using Slipway.Core.Spec;
using Slipway.Core.Validators;
using Slipway.Core.Validators.Effects;

namespace Slipway.Core.Failover.Effects;

/// <summary>Keeps one failover from ending a holder that works, and cuts the power of a machine for it.</summary>
internal sealed class FailoverGuard(
    Outage outage,
    ClusterSpec spec,
    PairAccess pairs,
    EffectRecorder effects,
    IPowerFence? fence,
    TimeProvider time
) : IFailoverGuard
{
    private static readonly TimeSpan s_poll = TimeSpan.FromSeconds(1);

    public string? From => outage.From;

    public bool HasCutPower { get; private set; }

    public static FailoverGuard For(RunContext run, Outage outage, IPowerFence? fence) =>
        new(outage, run.Desired.Spec, PairAccess.For(run), run.Effects, fence, run.Ports.Time);

    public async Task ConfirmAsync(PairObservation pair, PairMember member, CancellationToken cancellationToken)
    {
        if (member.Node == outage.Target)
        {
            throw new SlipwayException(FailureReason.Unsafe, $"the validator of {member.Node} does not answer, and may vote")
            {
                Kind = SwitchFault.CannotVote,
                Node = member.Node,
            };
        }

        // A holder that has shown up since the outage was found has had no time to vote.
        if (outage.Kind == OutageKind.NoHolder || FailoverRule.IsStopped(pair) || !await LastsAsync(pair, cancellationToken))
        {
            throw CallOff($"{member.Node} is not seen to fail now, and is left as it is");
        }
    }

    /// <summary>The target keeps its power, since it may be the last machine that can vote.</summary>
    public LadderRights FindRights(PairObservation pair, PairMember member)
    {
        return member.Node == outage.Target
            ? new()
            : new() { ConfirmAsync = token => ConfirmAsync(pair, member, token), CutPowerAsync = fence is null ? null : CutPowerAsync };

        Task CutPowerAsync(bool isPodDeleted, CancellationToken token) =>
            effects.StepAsync(member.Node, "cut the power of its machine", () => RunFenceAsync(pair, member.Node, isPodDeleted, token));
    }

    /// <summary>Asks the clients again whether the outage lasts. No answer means no.</summary>
    private async Task<bool> LastsAsync(PairObservation pair, CancellationToken cancellationToken) =>
        FailoverRule.Lasts(
            outage,
            await pairs.FindRpc(pair, outage.Target).FindVotesAsync(pair.VoteAccount!, cancellationToken),
            outage.Kind == OutageKind.Stands ? await pairs.FindRpc(pair, outage.From!).AskSlotAsync(cancellationToken) : null
        );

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
            throw CallOff($"{node} votes again, so the fence command was killed");
        }

        if (await cutting is { } problem)
        {
            throw SwitchFailures.NotSwitchedOff(pair, node, problem);
        }

        HasCutPower = true;
    }

    private async Task AwaitVoteAsync(PairObservation pair, CancellationToken cancellationToken)
    {
        while (true)
        {
            await Task.Delay(s_poll, time, cancellationToken);
            var rpc = pairs.FindRpc(pair, outage.Target);
            if ((await rpc.FindVoteAccountAsync(pair.VoteAccount, "", cancellationToken))?.LastVote > outage.Since)
            {
                return;
            }
        }
    }

    private static SlipwayException CallOff(string reason) => new(FailureReason.Unsafe, reason) { Kind = SwitchFault.CalledOff };
}
