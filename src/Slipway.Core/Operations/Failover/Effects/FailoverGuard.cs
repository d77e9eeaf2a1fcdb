using Slipway.Core.Failures;
using Slipway.Core.Observing;
using Slipway.Core.Running;
using Slipway.Core.Spec;
using Slipway.Core.Validators;
using Slipway.Core.Validators.Effects;

namespace Slipway.Core.Failover.Effects;

/// <summary>Keeps one failover from ending a holder that works, and cuts the power of a machine for it.</summary>
internal sealed class FailoverGuard(Outage outage, ClusterSpec spec, PairAccess pairs, EffectRecorder effects, IPowerFence? fence)
    : IFailover
{
    public string? From => outage.From;

    /// <summary>The switch was ended because its reason was not seen any more.</summary>
    public bool WasCalledOff { get; private set; }

    public static FailoverGuard For(RunContext run, Outage outage, IPowerFence? fence) =>
        new(outage, run.Desired.Spec, PairAccess.For(run), run.Effects, fence);

    /// <summary>Asks the clients again whether the outage lasts. No answer means no.</summary>
    public static async Task<bool> LastsAsync(Outage outage, PairAccess pairs, PairObservation pair, CancellationToken cancellationToken)
    {
        // The slot is asked before the final one, or slow answers would look like a chain that does not finalize.
        var target = await pairs.RpcAsync(outage.Target, cancellationToken);
        var slot = await target.AskSlotAsync(cancellationToken);
        var votes = await target.FindVotesAsync(pair.VoteAccount!, cancellationToken);
        var holderSlot =
            outage.Kind == OutageKind.Stands
                ? await (await pairs.RpcAsync(outage.From!, cancellationToken)).AskSlotAsync(cancellationToken)
                : null;
        return slot is not null && votes is not null && FailoverRule.Lasts(outage, votes with { Slot = slot.Value }, holderSlot);
    }

    public async Task ConfirmAsync(PairObservation pair, PairMember member, CancellationToken cancellationToken)
    {
        // A holder that has shown up since the outage was found has had no time to vote.
        var isJudged = member.Node != outage.Target && outage.Kind != OutageKind.NoHolder;
        if (!isJudged || !FailoverRule.IsMeantToVote(pair) || !await LastsAsync(outage, pairs, pair, cancellationToken))
        {
            WasCalledOff = true;
            throw new SlipwayException(FailureReason.Unsafe, $"{member.Node} is not seen to fail now, and is left as it is");
        }
    }

    public Task CutPowerAsync(PairObservation pair, string node, CancellationToken cancellationToken) =>
        effects.StepAsync(node, "cut the power of its machine", async () =>
        {
            if (await fence!.CutPowerAsync(spec.Nodes.First(known => known.Name == node), cancellationToken) is { } problem)
            {
                throw SwitchFailures.NotSwitchedOff(pair, node, problem);
            }
        });
}
