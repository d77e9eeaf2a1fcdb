using Slipway.Core.Failures;
using Slipway.Core.Operating;
using Slipway.Core.Running;
using Slipway.Core.Spec;
using Slipway.Core.Timing;
using Slipway.Core.Validators;
using Slipway.Core.Validators.Effects;

namespace Slipway.Core.Failover.Effects;

/// <summary>
/// Watches one vote account for the daemon: it takes the pulse of the validator's clients, tells when the votes stop and resume, and makes
/// a <see cref="FailoverAttempt"/> when the holder seems to have failed.
/// </summary>
/// <param name="tell">This must return at once.</param>
internal sealed class VoteWatch(IPowerFence? fence, Action<ValidatorNews> tell, TimeProvider time)
{
    private const int SecondsToAnswer = 3;

    private static readonly TimeSpan s_calm = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan s_alert = TimeSpan.FromSeconds(0.5);

    /// <summary>Each look starts programs on the validator's CPUs, and a message alone is in no hurry.</summary>
    private static readonly TimeSpan s_withoutFailover = TimeSpan.FromSeconds(5);

    private readonly VoteTally _tally = new();

    private readonly VoteNews _news = new(tell, time);
    private readonly RecordWatch _records = new(tell, time);
    private (Moment? Since, TimeSpan Length) _rest;
    private bool _isHistoryClosed;

    /// <summary>Changes when a client falls silent, lags or returns, and when the votes stop or resume.</summary>
    public (int Following, bool IsSuspect) Signs => (_tally.Pulses.Keys.Count(node => !_tally.Lags(node)), _tally.IsSuspect);

    /// <summary>
    /// Looks once, and acts on what it sees. A daemon that does not lead only counts, so that it can act as soon as it leads.
    /// </summary>
    /// <param name="cancellationToken">A leader cancels it when its term ends.</param>
    /// <returns>The time until the next call.</returns>
    /// <exception cref="SlipwayException">Kubernetes has failed in the middle. The next call goes on.</exception>
    public async Task<TimeSpan> StepAsync(ValidatorSpec validator, OperationRunner runner, bool leads, CancellationToken cancellationToken)
    {
        var look = runner.ReadOnlyContext();
        var (sets, asked) = await time.AskAsync(() => TakePulsesAsync(validator, look, cancellationToken));
        var isLate = _news.IsVoteOverdue(asked);
        if (_news.NoteLook(validator.Name, _tally, sets, asked))
        {
            _rest = default;
        }

        _isHistoryClosed &= leads && !_tally.IsSilent;
        if (leads && validator.Failover != FailoverMode.Off && _rest.Since?.IsWithin(_rest.Length) != true)
        {
            await ActAsync(
                validator,
                new(validator, runner, PairAccess.For(look), look.Kubernetes, fence, _news.TellOnce) { IsOverdue = isLate },
                cancellationToken
            );
        }

        if (leads && sets is [_, ..] && !_tally.IsCounting)
        {
            await _records.StepAsync(validator, runner, _tally, cancellationToken);
        }

        var calm = validator.Failover == FailoverMode.Off ? s_withoutFailover : s_calm;
        return _tally.IsCounting ? s_alert : calm;
    }

    private async Task ActAsync(ValidatorSpec validator, FailoverAttempt attempt, CancellationToken cancellationToken)
    {
        if (_tally.HasNewVote && !_isHistoryClosed && validator.Failover == FailoverMode.On)
        {
            _isHistoryClosed = await attempt.NoteRecoveryAsync(_tally, cancellationToken);
        }

        if (!_tally.IsSuspect)
        {
            return;
        }

        _isHistoryClosed = false;
        var result = await attempt.RunAsync(_tally, cancellationToken);
        var seconds = result switch
        {
            AttemptResult.Failed => 60,
            AttemptResult.Declined => 5,
            _ => 0,
        };
        _rest = (new Moment(time), TimeSpan.FromSeconds(seconds));
        if (result == AttemptResult.Switched)
        {
            _tally.Restart();
        }
    }

    /// <returns>The validator's StatefulSets; null when Kubernetes does not answer.</returns>
    private async Task<List<SetView>?> TakePulsesAsync(ValidatorSpec validator, RunContext look, CancellationToken cancellationToken)
    {
        List<SetView>? sets;
        try
        {
            var deployed = await look.Kubernetes.ValidatorsAsync(cancellationToken);
            sets = [.. deployed.Where(set => set.Pair == validator.Name)];
        }
        catch (SlipwayException) when (!cancellationToken.IsCancellationRequested)
        {
            sets = null;
        }

        using var rest = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var asking = (sets ?? [])
            .DistinctBy(set => set.Node)
            .ToDictionary(set => set, set => TakePulseAsync(validator, look, set, rest.Token));
        var all = Task.WhenAll(asking.Values);

        // A dead holder takes its whole deadline. Meanwhile the count goes on by the spare alone.
        while (await Task.WhenAny(all, Task.Delay(s_alert, time, rest.Token)) != all)
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (asking.FirstOrDefault(one => one.Value.IsCompleted) is ({ } spare, var answer) && await answer is { IsHolder: false } pulse)
            {
                _tally.Add(new Dictionary<string, Pulse> { [spare.Node] = pulse });
                if (_tally.IsSilent)
                {
                    await rest.CancelAsync();
                    return sets;
                }

                await (asking[spare] = TakePulseAsync(validator, look, spare, rest.Token));
            }
        }

        await rest.CancelAsync();
        var pulses = asking.Keys.Zip(await Task.WhenAll(asking.Values)).Where(one => one.Second is not null);
        _tally.Add(pulses.ToDictionary(one => one.First.Node, one => one.Second!));
        return sets;
    }

    /// <returns>Null when the client does not answer.</returns>
    private async Task<Pulse?> TakePulseAsync(ValidatorSpec validator, RunContext look, SetView set, CancellationToken cancellationToken)
    {
        var shell = ClientShell.ForWitness(look.Kubernetes, set, SecondsToAnswer);
        await shell.ReadPodAsync(cancellationToken);

        // The slot is asked first, or a slow answer would look like missing votes.
        var votes = RpcQuestion.Account(validator.VoteAccount);
        var answers = await new ValidatorRpc(shell, look.Desired.Spec.Policies, time).AskAllAsync(
            [RpcQuestion.Epoch, votes, RpcQuestion.Identity],
            cancellationToken
        );
        return (answers.Read(RpcQuestion.Epoch).Value, answers.Read(votes).Value) is ({ } epoch, { } account)
            ? new(epoch.AbsoluteSlot, account.LastVote ?? 0, account is { HasStake: true, LastVote: not null })
            {
                IsHolder = account.Identity is { } staked && answers.Read(RpcQuestion.Identity).Value == staked,
            }
            : null;
    }
}
