using Slipway.Core.Timing;

namespace Slipway.Core.Validators.Effects;

/// <summary>
/// Polls a client and its witness (the pair's other node) until <see cref="CatchUp"/> can decide whether the client has caught up. Each
/// instance is used for one status query.
/// </summary>
/// <param name="identity">The client's current identity.</param>
internal sealed class ClientWatch(ValidatorRpc rpc, string identity, TimeProvider time)
{
    private static readonly TimeSpan s_firstPause = TimeSpan.FromSeconds(0.5);

    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(1.5);

    /// <summary>
    /// A client that replays no slot for this long has stalled. This is longer than the gap from several absent leaders in a row.
    /// </summary>
    public static readonly TimeSpan StallTime = TimeSpan.FromSeconds(8);

    /// <summary>The RPC of the pair's other node; null if there is none or it has stopped responding.</summary>
    private ValidatorRpc? _witness;

    /// <summary>The error from the last failed query of the client.</summary>
    private string? _problem;

    public async Task<ValidatorStatus> JudgeAsync(NodeHealth health, CancellationToken cancellationToken)
    {
        if (await ReadAsync(cancellationToken) is not { } first)
        {
            return ValidatorStatus.NoAnswer(_problem);
        }

        var status = (first.Received, health.IsOk) switch
        {
            (0, _) => ValidatorStatus.Replaying,
            (_, true) => await JudgeHealthyAsync(first, cancellationToken),
            (_, false) => await JudgeUnhealthyAsync(first, health, cancellationToken),
        };
        return status with { IsHealthy = health.IsOk, Slot = status.Slot ?? first.Replayed };
    }

    private async Task<ValidatorStatus> JudgeUnhealthyAsync(SlotReading first, NodeHealth health, CancellationToken cancellationToken)
    {
        var behind = health.SlotsBehind ?? first.Received - first.Replayed;
        return behind is > CatchUp.MaxSlotsBehind and var slots && await StandsAsync(first, cancellationToken)
            ? await ExplainStuckAsync(first, slots, cancellationToken)
            : new(ValidatorState.Behind, $"is not healthy: {health.Text}") { SlotsBehind = health.SlotsBehind };
    }

    private async Task<bool> StandsAsync(SlotReading first, CancellationToken cancellationToken)
    {
        await Task.Delay(s_firstPause, time, cancellationToken);
        await foreach (var _ in time.AttemptsAsync(StallTime - s_firstPause, s_pause, cancellationToken))
        {
            if ((await ReadAsync(cancellationToken))?.Replayed != first.Replayed)
            {
                return false;
            }
        }

        return true;
    }

    private async Task<ValidatorStatus> JudgeHealthyAsync(SlotReading first, CancellationToken cancellationToken)
    {
        _witness = await rpc.FindWitnessAsync(cancellationToken);
        if (await WatchAsync(first, cancellationToken) is not { } signs)
        {
            return ValidatorStatus.NoAnswer(_problem);
        }

        var behind = signs.SlotsBehind;
        var status = CatchUp.Judge(signs) switch
        {
            ReplayState.Starting => ValidatorStatus.Replaying,
            ReplayState.Stalled when behind > CatchUp.MaxSlotsBehind => await ExplainStuckAsync(signs.Now, behind, cancellationToken),
            ReplayState.Stalled => new(ValidatorState.Behind, $"is stalled at slot {signs.Now.Replayed}")
            {
                WaitsForCluster = signs.Now.Received >= signs.Now.Replayed,
            },
            ReplayState.GetsNoShreds => new(ValidatorState.Behind, $"has received no shreds after slot {signs.Now.Received}"),
            ReplayState.OnlyHealthy => await WithVotesAsync(ValidatorStatus.Healthy, cancellationToken),
            ReplayState.CaughtUp => await WithVotesAsync(ValidatorStatus.CaughtUp with { SlotsBehind = behind }, cancellationToken),
            _ => await WithVotesAsync(new(ValidatorState.Behind, $"is {behind} slots behind") { SlotsBehind = behind }, cancellationToken),
        };
        return status with { Slot = signs.Now.Replayed };
    }

    /// <returns>The final readings; null if the client stops responding.</returns>
    private async Task<ReplayEvidence?> WatchAsync(SlotReading first, CancellationToken cancellationToken)
    {
        var signs = new ReplayEvidence(first, first);
        var started = new Moment(time);
        var moved = new Moment(time);
        for (var pause = s_firstPause; ; pause = s_pause)
        {
            var pausing = Task.Delay(pause, time, cancellationToken);
            var witness = await ReadWitnessAsync(signs.Witness, cancellationToken);
            await pausing;

            var (now, asked) = await time.AskAsync(() => ReadAsync(cancellationToken));
            if (now is null)
            {
                return null;
            }

            signs = await ConfirmAsync(new(signs.Before, now) { Witness = witness, KeptUpFor = asked.Since(started) }, cancellationToken);

            // A large lag may be false: a shred that a leader sent far too early remains the client's newest shred for hours. A real lag of
            // this size would show in getHealth.
            var mayBeStray = now.Received - now.Replayed > CatchUp.HealthyBehind;
            switch (CatchUp.Judge(signs))
            {
                case ReplayState.Unconfirmed:
                    signs = signs with { Before = now };
                    moved = new Moment(time);
                    break;
                case ReplayState.Stalled or ReplayState.GetsNoShreds when !asked.IsAfter(moved, StallTime):
                case ReplayState.GetsNoShreds when mayBeStray && !asked.IsAfter(moved, CatchUp.SettleTime):
                    break;
                case ReplayState.GetsNoShreds when mayBeStray:
                    return await ConfirmAsync(signs with { Now = now with { Received = null } }, cancellationToken);
                default:
                    return signs;
            }
        }
    }

    /// <summary>Adds the evidence that needs extra queries, but only if the state is still undecided.</summary>
    private async Task<ReplayEvidence> ConfirmAsync(ReplayEvidence signs, CancellationToken cancellationToken)
    {
        if (CatchUp.Judge(signs) == ReplayState.Unconfirmed && await rpc.HasSettledAsync(cancellationToken))
        {
            return signs with { KeptUpFor = CatchUp.SettleTime };
        }

        return CatchUp.Judge(signs) is ReplayState.Unconfirmed or ReplayState.OnlyHealthy
            ? signs with
            {
                BlockAge = await rpc.FindBlockAgeAsync(cancellationToken),
            }
            : signs;
    }

    private async Task<ReplayEvidence?> ReadWitnessAsync(ReplayEvidence? last, CancellationToken cancellationToken)
    {
        if (_witness is null || (await _witness.ReadSlotsAsync(cancellationToken)).Value is not { } now)
        {
            _witness = null;
            return last is null ? null : new(last.Now, last.Now);
        }

        var hasSettled = last is not null && await _witness.HasSettledAsync(cancellationToken);
        return new(last?.Now ?? now, now) { KeptUpFor = hasSettled ? CatchUp.SettleTime : TimeSpan.Zero };
    }

    private async Task<SlotReading?> ReadAsync(CancellationToken cancellationToken)
    {
        (_, var reading, _problem) = await rpc.ReadSlotsAsync(cancellationToken);
        return reading;
    }

    private async Task<ValidatorStatus> ExplainStuckAsync(SlotReading now, long behind, CancellationToken cancellationToken)
    {
        var outlook = await rpc.FindOutlookAsync(identity, measures: false, cancellationToken);
        var own = outlook is null ? null : CatchUp.FindMissingOwnBlock(now, outlook.Schedule);
        var cause = own is null
            ? " while the cluster goes on"
            : $": its own identity leads slot {own}, and it cannot fetch a block of that slot if there is one";
        return new(ValidatorState.Behind, $"is stalled at slot {now.Replayed}{cause}")
        {
            IsStuck = true,
            LacksOwnBlock = own is not null,
            SlotsBehind = behind,
        };
    }

    /// <summary>
    /// Adds the vote state, which can only downgrade the status. Recent votes prove nothing, because under Alpenglow a client that is far
    /// behind votes to skip the newest slots.
    /// </summary>
    private async Task<ValidatorStatus> WithVotesAsync(ValidatorStatus status, CancellationToken cancellationToken)
    {
        var (_, votes, problem) = await rpc.AskVoteRecordAsync(identity, cancellationToken);
        status = (status.State, votes) switch
        {
            (ValidatorState.CaughtUp, null) => new(ValidatorState.Silent, $"keeps up, but does not tell whether it votes: {problem}"),
            (ValidatorState.CaughtUp, { Lag: > CatchUp.MaxSlotsBehind and var lag }) => ValidatorStatus.NotVoting(lag),
            (_, { Lag: var lag }) when lag > status.SlotsBehind => status with { SlotsBehind = lag },
            _ => status,
        };
        return status with { IsDelinquent = votes?.IsDelinquent };
    }
}
