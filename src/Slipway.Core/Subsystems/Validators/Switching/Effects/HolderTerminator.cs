using Slipway.Core.Reporting;
using Slipway.Core.Timing;

namespace Slipway.Core.Validators.Effects;

/// <summary>
/// Terminates a member (one of a validator's nodes) that has not given up the staked identity. It escalates until a step has provably
/// worked: kill the client, delete the pod, fence the machine. If the kubelet is unreachable, the machine is fenced before the pod is
/// deleted. Each step has a timeout. The caller holds the validator's lock.
/// </summary>
internal sealed class HolderTerminator(SwitchSteps steps, ICluster kubernetes, EffectRecorder effects, RunLog log, TimeProvider time)
{
    /// <summary>The timeout for the kill script. It leaves time to lock the ledger folder, even on a busy disk.</summary>
    private static readonly TimeSpan s_killDeadline = TimeSpan.FromSeconds(8);

    /// <summary>
    /// How long to wait for a deleted pod before fencing. A healthy kubelet terminates a small pod in 2 to 4 seconds, but a crashed client
    /// may need longer to free its memory.
    /// </summary>
    private static readonly TimeSpan s_endBeforePowerCut = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan s_endBeforeGivingUp = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan s_nextHeartbeat = TimeSpan.FromSeconds(12);

    private static readonly TimeSpan s_poll = TimeSpan.FromMilliseconds(250);

    /// <param name="term">
    /// The new term (the counter that increases with every switch). Holder records with a lower term are revoked.
    /// </param>
    /// <exception cref="SlipwayException">The member may still run with the identity.</exception>
    public async Task<TerminationOutcome> EndAsync(
        PairObservation pair,
        PairMember member,
        long term,
        TerminationOptions rights,
        CancellationToken cancellationToken
    )
    {
        SwitchSteps.ThrowIfRestartsStaked(pair, member);
        await steps.CheckTermAsync(pair, term, cancellationToken);

        // Save the log first. The kubelet keeps the log of only one terminated container, so the kill would replace the crash log.
        await KeepLogAsync(member, cancellationToken);
        if (rights.MayWork)
        {
            await rights.ConfirmAsync(cancellationToken);
        }

        var kill = member.IsOutOfReach ? new KillResult(member.Kubelet) : await KillAsync(pair, member, cancellationToken);
        if (kill.IsRevoked)
        {
            await RevokeAndDeleteAsync(pair, member, term, cancellationToken);
            return TerminationOutcome.Killed;
        }

        if (await JudgeKubeletAsync(member, kill.Kubelet, rights, cancellationToken) is KubeletVerdict.Lost lost)
        {
            return await FenceThenDeleteAsync(pair, member, term, rights, lost.Reason, cancellationToken);
        }

        return await DeleteThenEscalateAsync(pair, member, term, rights, cancellationToken);
    }

    /// <summary>
    /// Speeds up the start of the node with the newest holder record, by deleting its crash-looping pod or refreshing its mounted
    /// ConfigMap. Call this after a second holder was terminated or the ConfigMap was restored.
    /// </summary>
    /// <param name="pair">The pair as it was observed before that repair.</param>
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

    private async Task<KubeletVerdict> JudgeKubeletAsync(
        PairMember member,
        KubeletReachability sign,
        TerminationOptions rights,
        CancellationToken cancellationToken
    )
    {
        var node = await kubernetes.FindNodeAsync(member.Node, cancellationToken);
        var verdict = KubeletHealthRules.Decide(sign, member.Node, node, HasStarted(member), canFence: rights.CutPowerAsync is not null);
        if (verdict is KubeletVerdict.NeedsHeartbeat)
        {
            return await DecideByHeartbeatAsync(member, rights, cancellationToken);
        }

        return verdict;
    }

    /// <summary>
    /// Terminates a member whose kubelet is unreachable. Fencing comes first, because a pod deletion cannot be undone: a kubelet that
    /// received it late would terminate a client that may be voting again by then.
    /// </summary>
    private async Task<TerminationOutcome> FenceThenDeleteAsync(
        PairObservation pair,
        PairMember member,
        long term,
        TerminationOptions rights,
        string cause,
        CancellationToken cancellationToken
    )
    {
        await CutPowerOrThrowAsync(pair, member, rights, cause, isPodDeleted: member.Pod is { IsEnding: true }, cancellationToken);
        await RevokeAndDeleteAsync(pair, member, term, cancellationToken);
        return TerminationOutcome.SwitchedOff;
    }

    /// <summary>Deletes the pod. If it does not end in time, this kills the client again, and finally fences the machine.</summary>
    private async Task<TerminationOutcome> DeleteThenEscalateAsync(
        PairObservation pair,
        PairMember member,
        long term,
        TerminationOptions rights,
        CancellationToken cancellationToken
    )
    {
        var deletedUid = await RevokeAndDeleteAsync(pair, member, term, cancellationToken);
        var limit = rights.CutPowerAsync is null ? s_endBeforeGivingUp : s_endBeforePowerCut;
        if (await AwaitEndAsync(member, deletedUid, limit, cancellationToken))
        {
            return TerminationOutcome.PodEnded;
        }

        // Kill again: a container that was waiting to restart may be running by now. Its pod still mounts the old ConfigMap, so it may have
        // the identity.
        if ((await KillAsync(pair, member, cancellationToken)).IsRevoked)
        {
            return TerminationOutcome.Killed;
        }

        await CutPowerOrThrowAsync(pair, member, rights, "its pod has not ended", isPodDeleted: true, cancellationToken);
        return TerminationOutcome.SwitchedOff;
    }

    /// <exception cref="SlipwayException">The machine cannot be fenced.</exception>
    private static Task CutPowerOrThrowAsync(
        PairObservation pair,
        PairMember member,
        TerminationOptions rights,
        string cause,
        bool isPodDeleted,
        CancellationToken cancellationToken
    ) =>
        rights.CutPowerAsync?.Invoke(cause, isPodDeleted, cancellationToken)
        ?? throw SwitchFailures.NotSwitchedOff(pair, member.Node, cause);

    private Task<string?> KeepLogAsync(PairMember member, CancellationToken cancellationToken) =>
        new ClientLogKeeper(kubernetes, effects, log, time).KeepAsync(member, cancellationToken);

    private Task DeletePodAsync(PairMember member, CancellationToken cancellationToken) =>
        effects.StepAsync(member.Node, "delete the pod of its validator", () =>
            IUrgentPods.For(kubernetes).EndAsync(member.Set.PodId, cancellationToken)
        );

    private async Task<KillResult> KillAsync(PairObservation pair, PairMember member, CancellationToken cancellationToken)
    {
        var result = new KillResult(KubeletReachability.None);
        if (HasStarted(member))
        {
            await effects.StepAsync(member.Node, "kill its client, if one runs", async () =>
            {
                result = await RunKillScriptAsync(pair, member, cancellationToken);
            });
        }

        return result;
    }

    private async Task<KillResult> RunKillScriptAsync(PairObservation pair, PairMember member, CancellationToken cancellationToken)
    {
        var spareRecord = SwitchSteps.NewRecord(HolderRecord.Spare, term: 0);
        var command = PodSteps.Command(HolderScripts.Kill, "kill", member, pair.VoteAccount!, [spareRecord.Text]);
        var hasConnected = false;
        try
        {
            using var kill = await kubernetes.StartInClientAsync(member.Set, command, s_killDeadline, cancellationToken);
            hasConnected = true;

            // The exit code is meaningless, because the command may die with its container.
            var answer = await kill.FinishAsync("\n"u8.ToArray(), cancellationToken);
            return new(KubeletReachability.Answered, IsRevoked: answer.Output == HolderScripts.Revoked && Handover.ObeysRecord(member));
        }
        catch (SlipwayException error)
        {
            return new(hasConnected ? KubeletReachability.Answered : KubeletHealthRules.Read(error));
        }
    }

    /// <summary>Waits for the kubelet's next heartbeat, and confirms the outage again if one arrives.</summary>
    /// <exception cref="SlipwayException">The reason to terminate the member no longer applies.</exception>
    private async Task<KubeletVerdict> DecideByHeartbeatAsync(
        PairMember member,
        TerminationOptions rights,
        CancellationToken cancellationToken
    )
    {
        if (!await AwaitHeartbeatAsync(member, cancellationToken))
        {
            return new KubeletVerdict.Lost(KubeletHealthRules.DescribeUnheard(member.Node));
        }

        // The outage may have ended during the wait.
        await rights.ConfirmAsync(cancellationToken);
        return new KubeletVerdict.Trusted();
    }

    /// <returns>False if the member's kubelet sends no new heartbeat in time.</returns>
    private async Task<bool> AwaitHeartbeatAsync(PairMember member, CancellationToken cancellationToken)
    {
        Report(member, "waiting for a sign of its kubelet", s_nextHeartbeat);
        var last = (await kubernetes.ReadHeartbeatsAsync(cancellationToken)).GetValueOrDefault(member.Node);
        await foreach (var _ in time.AttemptsAsync(s_nextHeartbeat, s_poll * 4, cancellationToken))
        {
            var next = (await kubernetes.ReadHeartbeatsAsync(cancellationToken)).GetValueOrDefault(member.Node);
            if (next is not null && next != last)
            {
                return true;
            }
        }

        return false;
    }

    private static bool HasStarted(PairMember member) => member.Pod is { ClientRuns: true } or { Phase: PodPhase.Running };

    /// <summary>
    /// Revokes older holder records by raising the term (the switch counter) in the ConfigMap, then deletes the pod, which still mounts the
    /// old value. The deletion also avoids the kubelet's restart backoff, and keeps a pod from 'validator manifest' from starting with the
    /// staked key when its machine boots.
    /// </summary>
    /// <returns>The UID of the deleted pod; null if there was no pod.</returns>
    private async Task<string?> RevokeAndDeleteAsync(
        PairObservation pair,
        PairMember member,
        long term,
        CancellationToken cancellationToken
    )
    {
        await steps.RaiseTermAsync(pair, term, cancellationToken);

        // Read the pod again, because a pod that started after the last observation also mounts the outdated ConfigMap.
        var pod = await kubernetes.FindPodAsync(member.Set.PodId, cancellationToken);
        await DeletePodAsync(member, cancellationToken);
        return pod?.Uid;
    }

    /// <summary>
    /// Waits for proof that the pod has terminated. A StatefulSet's pod disappears only when its kubelet has terminated it, or when its
    /// Node was deleted or tainted out-of-service. The last two cases prove nothing.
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

    /// <param name="IsRevoked">False if the client may still run, or start again with the identity.</param>
    private sealed record KillResult(KubeletReachability Kubelet, bool IsRevoked = false);
}

/// <summary>The actions that <see cref="HolderTerminator"/> is allowed to take against one member.</summary>
internal sealed record TerminationOptions
{
    /// <param name="cause">The reason why no earlier step has terminated the member.</param>
    /// <param name="isPodDeleted">True if the client will terminate anyway, so new votes are no reason to abort.</param>
    public delegate Task PowerCut(string cause, bool isPodDeleted, CancellationToken cancellationToken);

    /// <summary>Fences the machine, and completes once it is confirmed to be off. Null if the machine cannot be fenced.</summary>
    public PowerCut? CutPowerAsync { get; init; }

    /// <summary>True if the member may be a working holder, so <see cref="ConfirmAsync"/> also runs before the first step.</summary>
    public bool MayWork { get; init; }

    /// <summary>Throws if the reason to terminate the member no longer applies.</summary>
    public Func<CancellationToken, Task> ConfirmAsync { get; init; } = _ => Task.CompletedTask;
}
