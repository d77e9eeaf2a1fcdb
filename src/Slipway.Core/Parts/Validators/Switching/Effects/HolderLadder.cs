using Slipway.Core.Reporting;
using Slipway.Core.Timing;

namespace Slipway.Core.Validators.Effects;

/// <summary>
/// Ends a member that has not let go: it kills the client, ends the pod, and cuts the power, each with a deadline, until one is seen to
/// have worked. The caller holds the validator's lock.
/// </summary>
internal sealed class HolderLadder(SwitchSteps steps, ICluster kubernetes, EffectRecorder effects, RunLog log, TimeProvider time)
{
    /// <summary>This leaves time for the lock of the ledger's folder, and for a busy disk.</summary>
    private static readonly TimeSpan s_killDeadline = TimeSpan.FromSeconds(8);

    /// <summary>
    /// A kubelet that works ends a small pod in 2 to 4 seconds. A client that has crashed may need longer to free its memory.
    /// </summary>
    private static readonly TimeSpan s_endBeforePowerCut = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan s_endBeforeGivingUp = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan s_nextHeartbeat = TimeSpan.FromSeconds(12);

    private static readonly TimeSpan s_poll = TimeSpan.FromMilliseconds(250);

    /// <param name="term">The records of earlier terms are revoked.</param>
    /// <exception cref="SlipwayException">The member may still run with the identity.</exception>
    public async Task<HolderEnd> EndAsync(
        PairObservation pair,
        PairMember member,
        long term,
        LadderRights rights,
        CancellationToken cancellationToken
    )
    {
        SwitchSteps.ThrowIfRestartsStaked(pair, member);
        await steps.CheckTermAsync(pair, term, cancellationToken);

        // Kubelet keeps the log of one ended container, so the kill would already displace that of a crash.
        await KeepLogAsync(member, cancellationToken);
        if (rights.MayWork)
        {
            await rights.ConfirmAsync(cancellationToken);
        }

        var (sign, isRevoked) = member.IsOutOfReach ? (member.Kubelet, false) : await KillAsync(pair, member, cancellationToken);
        if (isRevoked)
        {
            await RevokeAndDeleteAsync(pair, member, term, cancellationToken);
            return HolderEnd.Killed;
        }

        // A deletion cannot be taken back. A kubelet that gets it late would end a client that votes again by then.
        if (await FindLossAsync(member, sign, rights, cancellationToken) is { } loss)
        {
            await CutPowerAsync(loss, isPodDeleted: member.Pod is { IsEnding: true });
            await RevokeAndDeleteAsync(pair, member, term, cancellationToken);
            return HolderEnd.SwitchedOff;
        }

        var deleted = await RevokeAndDeleteAsync(pair, member, term, cancellationToken);
        var limit = rights.CutPowerAsync is null ? s_endBeforeGivingUp : s_endBeforePowerCut;
        if (await AwaitEndAsync(member, deleted, limit, cancellationToken))
        {
            return HolderEnd.PodEnded;
        }

        // A container that was between two starts may run by now, with the term that it had mounted.
        if ((await KillAsync(pair, member, cancellationToken)).IsRevoked)
        {
            return HolderEnd.Killed;
        }

        await CutPowerAsync("its pod has not ended", isPodDeleted: true);
        return HolderEnd.SwitchedOff;

        Task CutPowerAsync(string cause, bool isPodDeleted) =>
            rights.CutPowerAsync?.Invoke(cause, isPodDeleted, cancellationToken)
            ?? throw SwitchFailures.NotSwitchedOff(pair, member.Node, cause);
    }

    /// <summary>Removes what would delay the start of the newest holder, once its rival has ended and the term is restored.</summary>
    /// <param name="pair">The pair as it was before that repair.</param>
    public async Task UnblockHolderAsync(PairObservation pair, CancellationToken cancellationToken)
    {
        if (pair.Claimants is not [var holder, ..])
        {
            return;
        }

        var pod = await kubernetes.FindPodAsync(holder.Set.PodId, cancellationToken);

        // Kubelet's first restart is immediate, but later backoffs last up to 5 minutes. A new pod starts with the same record.
        if (pair.Rival is not null && pod is { Phase: PodPhase.Running, ClientRuns: false, Client.Restarts: > 0 })
        {
            await KeepLogAsync(holder, cancellationToken);
            await DeletePodAsync(holder, cancellationToken);
        }
        else if (pod is not null && pair.Term == 0)
        {
            await steps.RefreshMountsAsync(holder, cancellationToken);
        }
    }

    private Task<string?> KeepLogAsync(PairMember member, CancellationToken cancellationToken) =>
        new ClientLogKeeper(kubernetes, effects, log, time).KeepAsync(member, cancellationToken);

    private Task DeletePodAsync(PairMember member, CancellationToken cancellationToken) =>
        effects.StepAsync(member.Node, "delete the pod of its validator", () =>
            IUrgentPods.For(kubernetes).EndAsync(member.Set.PodId, cancellationToken)
        );

    /// <returns>Unless its record is revoked, the client may run on or start again.</returns>
    private async Task<(KubeletSign Sign, bool IsRevoked)> KillAsync(
        PairObservation pair,
        PairMember member,
        CancellationToken cancellationToken
    )
    {
        var sign = KubeletSign.None;
        var isRevoked = false;
        if (HasStarted(member))
        {
            await effects.StepAsync(member.Node, "kill its client, if one runs", TryAsync);
        }

        return (sign, isRevoked);

        async Task TryAsync()
        {
            var command = PodSteps.Command(
                HolderScripts.Kill,
                "kill",
                member,
                pair.VoteAccount!,
                [SwitchSteps.NewRecord(HolderRecord.Spare, 0).Text]
            );
            try
            {
                using var kill = await kubernetes.StartInClientAsync(member.Set, command, s_killDeadline, cancellationToken);
                sign = KubeletSign.Answered;

                // The exit code tells nothing, because the command may end with its container.
                var answer = await kill.FinishAsync("\n"u8.ToArray(), cancellationToken);
                isRevoked = answer.Output == HolderScripts.Revoked && Handover.ObeysRecord(member);
            }
            catch (SlipwayException error)
            {
                if (sign == KubeletSign.None)
                {
                    sign = KubeletSigns.Read(error);
                }
            }
        }
    }

    /// <summary>
    /// A kubelet that runs no command may still hear Kubernetes. That is waited for, unless it was unreachable and the power can be cut.
    /// </summary>
    /// <returns>Why its kubelet would not end the pod; null when it is alive.</returns>
    private async Task<string?> FindLossAsync(PairMember member, KubeletSign sign, LadderRights rights, CancellationToken cancellationToken)
    {
        var node = await kubernetes.FindNodeAsync(member.Node, cancellationToken);
        var loss = KubeletSigns.FindLoss(sign, member.Node, node);
        var isAlive = sign == KubeletSign.Answered || (loss is null && !HasStarted(member));
        var isLost = KubeletSigns.IsUnheard(node) || KubeletSigns.LacksRuntime(node);
        if (isAlive || isLost || (sign == KubeletSign.Missed && rights.CutPowerAsync is not null))
        {
            return loss;
        }

        Report(member, "waiting for a sign of its kubelet", s_nextHeartbeat);
        var last = (await kubernetes.ReadHeartbeatsAsync(cancellationToken)).GetValueOrDefault(member.Node);
        await foreach (var _ in time.AttemptsAsync(s_nextHeartbeat, s_poll * 4, cancellationToken))
        {
            if ((await kubernetes.ReadHeartbeatsAsync(cancellationToken)).GetValueOrDefault(member.Node) is { } next && next != last)
            {
                await rights.ConfirmAsync(cancellationToken);
                return null;
            }
        }

        return KubeletSigns.DescribeUnheard(member.Node);
    }

    private static bool HasStarted(PairMember member) => member.Pod is { ClientRuns: true } or { Phase: PodPhase.Running };

    /// <summary>
    /// Raises the term, and deletes the pod that has mounted the old one. That also spares it kubelet's backoff, and keeps a pod of
    /// 'validator manifest' from starting with the staked key when its machine boots.
    /// </summary>
    /// <returns>The uid of that pod; null when there was none.</returns>
    private async Task<string?> RevokeAndDeleteAsync(
        PairObservation pair,
        PairMember member,
        long term,
        CancellationToken cancellationToken
    )
    {
        await steps.RaiseTermAsync(pair, term, cancellationToken);

        // A pod that has started since the last look has still read the old term.
        var pod = await kubernetes.FindPodAsync(member.Set.PodId, cancellationToken);
        await DeletePodAsync(member, cancellationToken);
        return pod?.Uid;
    }

    /// <summary>
    /// Kubernetes forgets a pod of a StatefulSet only when its kubelet has ended it, or when its Node was deleted or put out of service.
    /// </summary>
    private async Task<bool> AwaitEndAsync(PairMember member, string? uid, TimeSpan limit, CancellationToken cancellationToken)
    {
        Report(member, "waiting until its validator has stopped", limit);
        await foreach (var _ in time.AttemptsAsync(limit, s_poll, cancellationToken))
        {
            if (uid is null || (await kubernetes.FindPodAsync(member.Set.PodId, cancellationToken))?.Uid != uid)
            {
                var node = await kubernetes.FindNodeAsync(member.Node, cancellationToken);
                return node is not null && node.Taints.All(taint => taint.Key != "node.kubernetes.io/out-of-service");
            }
        }

        return false;
    }

    private void Report(PairMember member, string state, TimeSpan limit) =>
        log.Report(new NodeProgress(member.Node, state, null) { Time = time.GetUtcNow(), Timeout = limit });
}

/// <summary>How far the ladder may go for one member.</summary>
internal sealed record LadderRights
{
    /// <param name="cause">Why no milder step has ended the member.</param>
    /// <param name="isPodDeleted">The client is bound to end, so votes that return are no reason to stop.</param>
    public delegate Task PowerCut(string cause, bool isPodDeleted, CancellationToken cancellationToken);

    /// <summary>Returns when the machine is off for certain. Null where nobody can see to that.</summary>
    public PowerCut? CutPowerAsync { get; init; }

    /// <summary>The member may be a holder that works, so the reason to end it is confirmed before the first step too.</summary>
    public bool MayWork { get; init; }

    /// <summary>Throws when the reason to end the member has passed during a wait.</summary>
    public Func<CancellationToken, Task> ConfirmAsync { get; init; } = _ => Task.CompletedTask;
}
