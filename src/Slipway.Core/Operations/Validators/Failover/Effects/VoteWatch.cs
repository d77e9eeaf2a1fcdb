using Slipway.Core.Operating;
using Slipway.Core.Timing;
using Slipway.Core.Validators;
using Slipway.Core.Validators.Effects;

namespace Slipway.Core.Failover.Effects;

/// <summary>
/// Watches one vote account for the daemon: it takes the pulse of the validator's clients, makes a <see cref="FailoverAttempt"/> when the
/// holder seems to have failed, and gives the validator's state to <see cref="VoteNews"/>.
/// </summary>
/// <param name="tell">This must return at once.</param>
internal sealed class VoteWatch(IPowerFence? fence, Action<ValidatorNews> tell, TimeProvider time)
{
    private const int SecondsToAnswer = 3;

    private static readonly TimeSpan s_calm = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan s_alert = TimeSpan.FromSeconds(0.5);

    /// <summary>Each look starts programs on the validator's CPUs, and a message alone is in no hurry.</summary>
    private static readonly TimeSpan s_withoutFailover = TimeSpan.FromSeconds(5);

    /// <summary>Where no client can count slots, the pair is looked at after this long without a vote, only to tell people.</summary>
    private static readonly TimeSpan s_unseen = TimeSpan.FromSeconds(12);

    /// <summary>While the pulses and the term stay the same, a pair is looked at this often.</summary>
    private static readonly TimeSpan s_lookWhileWell = TimeSpan.FromSeconds(30),
        s_lookInTrouble = TimeSpan.FromSeconds(5);

    private readonly VoteTally _tally = new();
    private readonly VoteNews _news = new(tell, time);
    private Moment _lastVote = new(time);
    private (Moment At, LookSigns Signs)? _lastLook;
    private (AttemptResult Result, Moment Since, TimeSpan Length)? _attempt;
    private int _outOfReach;
    private bool _wasSuspect;
    private bool _hasExisted;
    private bool _isHistoryClosed;

    /// <summary>Lists the newest reports of all nodes, since one outside the pair may run with the same identity.</summary>
    public Func<IReadOnlyList<ValidatorReport>> ListReports { get; init; } = () => [];

    private RecordWatch Records => field ??= new(_news.TellDeed);

    private bool Works => _tally.HasNewVote && !_tally.Pulses.Keys.Any(_tally.StoodAsHolder);

    /// <summary>The result of the last attempt, while the daemon rests after it.</summary>
    private AttemptResult? Resting => _attempt is var (result, since, rest) && since.IsWithin(rest) ? result : null;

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
        var began = new Moment(time);
        var (sets, asked) = await time.AskAsync(() => TakePulsesAsync(validator, look, cancellationToken));
        _hasExisted |= sets is not [];
        if (_tally.HasNewVote || !_hasExisted)
        {
            _lastVote = began;
        }

        if (Works && _wasSuspect)
        {
            _attempt = null;
        }

        _wasSuspect = !Works && (_wasSuspect || _tally.IsSuspect);
        _isHistoryClosed &= leads && !_wasSuspect;

        // A look takes seconds beside a dead node, and would hold up the count. After a switch, people wait for it.
        var isOverdue = asked.IsAfter(_lastVote, s_unseen);
        var isCounting = _tally.IsCounting && _lastLook is not null;
        if (sets is [_, ..] && !_tally.IsSuspect && (isCounting || !(Works || isOverdue)))
        {
            return s_alert;
        }

        if (sets is not [_, ..] && isOverdue)
        {
            Advice fault = sets is null
                ? new("the Kubernetes API does not answer, and without it there is no failover", NextStep.SeeWhy(AdvisedCommand.Status))
                : new("its StatefulSets are gone", NextStep.Run(AdvisedCommand.Up));
            _news.NoteState(ValidatorCondition.ForUnseen(validator.Name, fault), asked, new() { IsInDoubt = true });
        }

        if (sets is [_, ..] && await LookAsync(validator, runner, sets, leads, cancellationToken))
        {
            _lastLook = null;
            return s_alert;
        }

        return validator.Failover == FailoverMode.Off ? s_withoutFailover : s_calm;
    }

    /// <inheritdoc cref="VoteNews.TellAside"/>
    public void TellAside(ValidatorNews news) => _news.TellAside(news);

    /// <returns>True when the next look is due at once, because a switch has run or a rest has ended.</returns>
    private async Task<bool> LookAsync(
        ValidatorSpec validator,
        OperationRunner runner,
        List<SetView> sets,
        bool leads,
        CancellationToken cancellationToken
    )
    {
        var look = runner.ReadOnlyContext();
        var result = Resting;
        var mayAct = leads && validator.Failover != FailoverMode.Off && result is null;
        if (!(mayAct && _tally.IsSuspect) && !await IsLookDueAsync(validator, look, leads, cancellationToken))
        {
            return false;
        }

        var pairs = PairAccess.For(look);
        var options = new LookOptions
        {
            Sets = sets,
            Suspects = [.. validator.Nodes.Except(_tally.Pulses.Keys)],
            AsksEndingPods = true,
        };
        var (pair, asked) = await time.AskAsync(() => pairs.ObserveAsync(validator, options, cancellationToken));

        // A node that is within reach again needs no fence, so a rest after one that has failed is over.
        var outOfReach = pair.Members.Count(member => member.IsOutOfReach);
        if (outOfReach < _outOfReach)
        {
            _attempt = null;
        }

        _outOfReach = outOfReach;
        if (Resting is null && result is not null)
        {
            return true;
        }

        var attempt = new FailoverAttempt(validator, runner, pairs, look.Kubernetes, fence, _news.TellDeed);
        if (
            mayAct
            && (_tally.IsSuspect || pair.Voter is { Pod.IsEnding: true })
            && NoteAttempt(await attempt.RunAsync(pair, _tally, cancellationToken))
        )
        {
            return true;
        }

        result = Resting;
        var reports = await ValidatorSurvey.ReportLookAsync(look, pair, _tally.StaysAt, cancellationToken);
        NoteState(validator, reports, asked, result, leads);
        if (leads && validator.Failover == FailoverMode.On && Works && !_isHistoryClosed)
        {
            _isHistoryClosed = await attempt.NoteRecoveryAsync(_tally, !_news.HasTold, cancellationToken);
        }

        if (leads)
        {
            await Records.MendAsync(validator, runner, pair, asked, cancellationToken);
        }

        return false;
    }

    private async Task<bool> IsLookDueAsync(ValidatorSpec validator, RunContext look, bool leads, CancellationToken cancellationToken)
    {
        var (term, _) = await look.Kubernetes.ReadTermAsync(validator, cancellationToken);
        var signs = new LookSigns(Signs, Works, leads, term, _tally.Pulses.Values.Count(pulse => pulse.IsHolder));
        if (_lastLook is { } last && signs == last.Signs && last.At.IsWithin(_news.IsCalm ? s_lookWhileWell : s_lookInTrouble))
        {
            return false;
        }

        _lastLook = (new Moment(time), signs);
        return true;
    }

    /// <returns>True when a switch has run.</returns>
    private bool NoteAttempt(AttemptResult result)
    {
        var seconds = result.End switch
        {
            AttemptEnd.Failed => 60,

            // The second one in a row leaves time to tell people.
            AttemptEnd.BrokenOff when _attempt?.Result.End == AttemptEnd.BrokenOff => 15,
            AttemptEnd.Declined or AttemptEnd.Reported => 5,
            _ => 0,
        };
        _attempt = (result, new Moment(time), TimeSpan.FromSeconds(seconds));
        if (result.End == AttemptEnd.Over)
        {
            _lastVote = new Moment(time);
            _tally.Restart();
        }

        return result.End is AttemptEnd.Over or AttemptEnd.BrokenOff or AttemptEnd.Failed;
    }

    private void NoteState(ValidatorSpec validator, ValidatorReport[] reports, Asked asked, AttemptResult? result, bool leads)
    {
        var outsiders = ListReports().Where(other => reports.All(report => report.Node != other.Node));
        var condition = ValidatorRoles.JudgeAll([validator], [.. reports, .. outsiders])[0].Condition!;
        if (
            condition.State != VotingState.RunningTwice
            && _tally.Pulses.Count > 0
            && _tally.Pulses.Values.All(pulse => !pulse.HasStake)
            && !Works
        )
        {
            var fault = new Advice("its vote account has no stake or is not admitted", NextStep.SeeWhy(AdvisedCommand.Doctor(node: null)));
            condition = ValidatorCondition.ForUnseen(validator.Name, fault, isOnPurpose: true);
        }

        if (condition is { IsHolderUnseen: true, Explained: [var holder] } && _tally.StoodAsHolder(holder))
        {
            condition = condition.WithStandingHolder(holder, isLost: _outOfReach > 0);
        }

        var mayFailOver =
            validator.Failover != FailoverMode.Off
            && condition.NeedsSwitch
            && reports.Any(report => report is { Role: ValidatorRoles.Spare, State: ValidatorState.CaughtUp });

        // Only the leader knows whether a person must switch.
        if (mayFailOver && !leads)
        {
            condition = condition.WithoutSwitch();
        }

        _news.NoteState(
            condition,
            asked,
            new()
            {
                Attempt = result,
                HasNewVote = Works,
                MayCutPower = validator.Failover == FailoverMode.On && fence is not null && _outOfReach > 0,
                IsInDoubt = mayFailOver && leads,
            }
        );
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

    private sealed record LookSigns((int, bool) Pulses, bool Works, bool Leads, long Term, int Holders);
}
