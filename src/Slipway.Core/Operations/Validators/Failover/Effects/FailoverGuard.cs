using Slipway.Core.Failures;
using Slipway.Core.Observing;
using Slipway.Core.Running;
using Slipway.Core.Spec;
using Slipway.Core.Timing;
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
    /// <summary>A machine that was found silent longer ago is asked again, because it may have rebooted.</summary>
    private static readonly TimeSpan s_recent = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan s_poll = TimeSpan.FromSeconds(1);

    private readonly Moment _judgedAt = new(time);

    /// <summary>Asks a machine by the Talos API.</summary>
    public required Func<string, CancellationToken, Task<bool>> AnswersAsync { get; init; }

    public string? From => outage.From;

    public static FailoverGuard For(
        RunContext run,
        Outage outage,
        IPowerFence? fence,
        Func<string, CancellationToken, Task<bool>> answers
    ) => new(outage, run.Desired.Spec, PairAccess.For(run), run.Effects, fence, run.Ports.Time) { AnswersAsync = answers };

    /// <summary>Asks the clients again whether the outage lasts. No answer means no.</summary>
    public static async Task<bool> LastsAsync(Outage outage, PairAccess pairs, PairObservation pair, CancellationToken cancellationToken)
    {
        var target = await pairs.RpcAsync(outage.Target, cancellationToken);
        var votes = await target.FindVotesAsync(pair.VoteAccount!, cancellationToken);
        var holderSlot =
            outage.Kind == OutageKind.Stands
                ? await (await pairs.RpcAsync(outage.From!, cancellationToken)).AskSlotAsync(cancellationToken)
                : null;
        return votes is not null && FailoverRule.Lasts(outage, votes, holderSlot);
    }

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
        if (
            outage.Kind == OutageKind.NoHolder
            || !FailoverRule.IsMeantToVote(pair)
            || !await LastsAsync(outage, pairs, pair, cancellationToken)
        )
        {
            throw CallOff($"{member.Node} is not seen to fail now, and is left as it is");
        }
    }

    public async Task CutPowerAsync(PairObservation pair, string node, CancellationToken cancellationToken)
    {
        if (!_judgedAt.IsWithin(s_recent) && await AnswersAsync(node, cancellationToken))
        {
            throw CallOff($"the machine {node} answers again");
        }

        await effects.StepAsync(node, "cut the power of its machine", () => RunFenceAsync(pair, node, cancellationToken));
    }

    /// <summary>An outage of the network may hide both holder and fence. When it ends, the fence must not get through after all.</summary>
    private async Task RunFenceAsync(PairObservation pair, string node, CancellationToken cancellationToken)
    {
        using var race = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var cutting = fence!.CutPowerAsync(spec.Nodes.First(known => known.Name == node), race.Token);
        var voting = AwaitVoteAsync(pair, race.Token);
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
    }

    private async Task AwaitVoteAsync(PairObservation pair, CancellationToken cancellationToken)
    {
        while (true)
        {
            await Task.Delay(s_poll, time, cancellationToken);
            var rpc = await pairs.RpcAsync(outage.Target, cancellationToken);
            if ((await rpc.FindVoteAccountAsync(pair.VoteAccount, "", cancellationToken))?.LastVote > outage.Since)
            {
                return;
            }
        }
    }

    private static SlipwayException CallOff(string reason) => new(FailureReason.Unsafe, reason) { Kind = SwitchFault.CalledOff };
}
