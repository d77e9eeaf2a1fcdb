namespace Slipway.Core.Validators.Effects;

/// <summary>
/// Polls a client that sees no new slots, and the pair's other node, until <see cref="ChainHalt"/> can decide whether the Solana cluster
/// has halted.
/// </summary>
internal sealed class HaltWatch(ValidatorRpc rpc, TimeProvider time)
{
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(4);

    /// <returns>The status, marked as halted if the Solana cluster has halted.</returns>
    public async Task<ValidatorStatus> JudgeAsync(ValidatorStatus status, CancellationToken cancellationToken)
    {
        var waits = status.StartStage == StartProgress.Supermajority;
        var isLoading = status is { IsStarting: true, StartStage: not (StartProgress.Supermajority or StartProgress.Running) };
        if (isLoading || status is not { State: ValidatorState.Behind, SlotsBehind: null })
        {
            return status;
        }

        var sign = await FindSignAsync(waits, cancellationToken);
        var halted = status with { Halt = sign, IsStarting = false, StartStage = null };
        var stands = $"is stalled at slot {status.Slot}";
        return sign switch
        {
            HaltEvidence.Gossip => halted with { Reason = $"{stands} with the Solana cluster: it hears other nodes, and gets no blocks" },
            HaltEvidence.Partner => halted with
            {
                Reason = $"{stands} with the other node: the Solana cluster has halted, or both are cut off",
            },
            _ => status with { Halt = sign },
        };
    }

    private async Task<HaltEvidence?> FindSignAsync(bool waitsForSupermajority, CancellationToken cancellationToken)
    {
        if (waitsForSupermajority)
        {
            return await WatchAsync(s_pause, cancellationToken) is { } waiting ? ChainHalt.Judge(waiting, true, null) : null;
        }

        var age = await rpc.FindBlockAgeAsync(cancellationToken);
        return ChainHalt.IsOld(age) && await WatchAsync(ChainHalt.WatchTime, cancellationToken) is { } signs
            ? ChainHalt.Judge(signs with { BlockAge = age }, false, await rpc.CountUnstakedPeersAsync(cancellationToken))
            : null;
    }

    /// <returns>Null as soon as a slot advances or the client stops responding.</returns>
    private async Task<ReplayEvidence?> WatchAsync(TimeSpan duration, CancellationToken cancellationToken)
    {
        var witness = await rpc.FindWitnessAsync(cancellationToken);
        var signs = await ReadAsync(witness, null, cancellationToken);
        for (var watched = TimeSpan.Zero; signs is not null && !ChainHalt.Moves(signs); watched += s_pause)
        {
            if (watched >= duration)
            {
                return signs;
            }

            await Task.Delay(s_pause, time, cancellationToken);
            signs = await ReadAsync(signs.Witness is null ? null : witness, signs, cancellationToken);
        }

        return null;
    }

    private async Task<ReplayEvidence?> ReadAsync(ValidatorRpc? witness, ReplayEvidence? last, CancellationToken cancellationToken)
    {
        var other = witness is null ? null : (await witness.ReadSlotsAsync(cancellationToken)).Value;
        if ((await rpc.ReadSlotsAsync(cancellationToken)).Value is not { } now)
        {
            return null;
        }

        var signs = new ReplayEvidence(last?.Before ?? now, now);
        if (other is null)
        {
            return signs;
        }

        return signs with
        {
            Witness = new(last?.Witness?.Before ?? other, other),
        };
    }
}
