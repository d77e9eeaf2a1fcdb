using Slipway.Core.Failures;
using Slipway.Core.Operating;
using Slipway.Core.Policies;
using Slipway.Core.Running;
using Slipway.Core.Spec;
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

    /// <summary>
    /// Where no client can count slots, people are told after this long without a vote. Nothing is ever done on that ground.
    /// </summary>
    private static readonly TimeSpan s_unseen = TimeSpan.FromSeconds(30);

    private readonly VoteTally _tally = new();

    /// <summary>This was told during the present outage, and is not told again at each attempt.</summary>
    private readonly HashSet<(NewsKind Kind, string? Command)> _told = [];

    private long _lastVote = time.GetTimestamp();
    private (long Since, TimeSpan Length) _rest;
    private bool _hasStopped;
    private bool _isHistoryClosed;

    /// <summary>
    /// Looks once, and acts on what it sees. A daemon that does not lead only counts, so that it can act as soon as it leads.
    /// </summary>
    /// <param name="cancellationToken">A leader cancels it when its term ends.</param>
    /// <returns>The time until the next call.</returns>
    /// <exception cref="SlipwayException">Kubernetes has failed in the middle. The next call goes on.</exception>
    public async Task<TimeSpan> StepAsync(ValidatorSpec validator, OperationRunner runner, bool leads, CancellationToken cancellationToken)
    {
        var isLate = time.GetElapsedTime(_lastVote) >= s_unseen;
        var look = runner.ReadOnlyContext();
        var sets = await TakePulsesAsync(validator, look, cancellationToken);
        TellOfVotes(validator.Name, sets, isLate);
        _isHistoryClosed &= leads && !_tally.IsSilent;
        if (leads && validator.Failover != FailoverMode.Off && time.GetElapsedTime(_rest.Since) >= _rest.Length)
        {
            await ActAsync(validator, new(validator, runner, PairAccess.For(look), look.Kubernetes, fence, TellOnce), cancellationToken);
        }

        return _tally.IsCounting ? s_alert : s_calm;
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
        _rest = (time.GetTimestamp(), TimeSpan.FromSeconds(seconds));
        if (result == AttemptResult.Switched)
        {
            _tally.Restart();
            _told.Clear();
        }
    }

    /// <returns>The validator's StatefulSets; null when Kubernetes does not answer.</returns>
    private async Task<List<Manifest>?> TakePulsesAsync(ValidatorSpec validator, RunContext look, CancellationToken cancellationToken)
    {
        List<Manifest>? sets;
        try
        {
            var all = await ValidatorFacts.StatefulSetsAsync(look.Kubernetes, cancellationToken);
            sets = [.. all.Where(set => DeployedValidator.PairOf(set) == validator.Name && DeployedValidator.NodeOf(set) is not null)];
        }
        catch (SlipwayException) when (!cancellationToken.IsCancellationRequested)
        {
            sets = null;
        }

        var pulses = await Task.WhenAll((sets ?? []).DistinctBy(DeployedValidator.NodeOf).Select(TakeAsync));
        _tally.Add(pulses.Where(one => one.Pulse is not null).ToDictionary(one => one.Node, one => one.Pulse!));
        return sets;

        async Task<(string Node, Pulse? Pulse)> TakeAsync(Manifest set)
        {
            // While the votes are missing, a node that has fallen silent must not slow down the count on the other.
            var node = DeployedValidator.NodeOf(set)!;
            var seconds = _tally.IsCounting && !_tally.Pulses.ContainsKey(node) ? 1 : SecondsToAnswer;
            var rpc = new ValidatorRpc(ClientShell.ForWitness(look.Kubernetes, set, seconds), look.Desired.Spec.Policies, time);

            // The slot is asked first, or a slow answer would look like missing votes.
            return
                await rpc.AskSlotAsync(cancellationToken) is { } slot
                && await rpc.FindVoteAccountAsync(validator.VoteAccount, "", cancellationToken) is { } account
                ? (node, new(slot, account.LastVote ?? 0, account is { HasStake: true, LastVote: not null }))
                : (node, null);
        }
    }

    private void TellOfVotes(string name, List<Manifest>? sets, bool isLate)
    {
        if (_tally.HasNewVote)
        {
            if (_hasStopped)
            {
                tell(new(NewsKind.ResumedVoting, name, $"{name} votes again."));
            }

            if (_hasStopped || _tally.Pulses.Keys.Count(_tally.Replays) == sets?.Count)
            {
                _told.Clear();
                _rest = default;
            }

            (_lastVote, _hasStopped) = (time.GetTimestamp(), false);
        }
        else if (!_hasStopped && sets is not [] && (_tally.IsSilent || isLate))
        {
            _hasStopped = true;
            var text = $"{name} {DescribeSilence(sets)}. To see its nodes, run:";
            tell(new(NewsKind.StoppedVoting, name, text) { Command = $"slipway validator status {name}" });
        }
    }

    private string DescribeSilence(List<Manifest>? sets) =>
        sets switch
        {
            null => "is not seen to vote: the Kubernetes API does not answer, and without it there is no failover",
            _ when sets.TrueForAll(DeployedValidator.IsStoppedOnPurpose) => "has stopped voting: it was stopped on purpose",
            _ when _tally.IsSilent => $"has stopped voting: its last vote is for slot {_tally.Pulses.Values.Max(pulse => pulse.LastVote)}",
            _ when _tally.Pulses.Count == 0 => "is not seen to vote: none of its clients answers",
            _ when _tally.Pulses.Values.All(pulse => !pulse.HasStake) => "is not seen to vote: its account has no stake or is not admitted",
            _ => "is not seen to vote: the Solana cluster stands still, or the clients that answer do not follow it",
        };

    private void TellOnce(ValidatorNews news)
    {
        if (_told.Add((news.Kind, news.Command)))
        {
            tell(news);
        }
    }
}
