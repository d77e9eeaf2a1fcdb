using Slipway.Cli.Commands;
using Slipway.Core.Daemon.Effects;
using Slipway.Core.Failover;
using Slipway.Core.Failover.Effects;
using Slipway.Core.Failures;
using Slipway.Core.Planning;
using Slipway.Core.Ports;
using Slipway.Core.Spec;
using Slipway.Core.Timing;
using Slipway.Core.Validators;

namespace Slipway.Cli.Serving;

/// <summary>
/// Runs the steps of one <see cref="VoteWatch"/>, allows it to act only while this daemon is the leader, and retries after errors.
/// </summary>
internal sealed class VoteLoop(
    CommandContext context,
    WatchedCluster cluster,
    DriftWatcher watcher,
    RepairService repairs,
    Leadership leadership,
    IPowerFence? fence,
    ValidatorEventPublisher announcer
) : ILeader
{
    /// <summary>The number of errors after which an operator is alerted. The count restarts after three minutes without an error.</summary>
    private const int LastingErrors = 5;

    /// <summary>
    /// The maximum time that a standby needs to replace a dead leader, in election intervals: six for the Lease to expire, up to two for
    /// the standby to notice, and the rest for slow responses.
    /// </summary>
    private const int PausesToTakeOver = 10;

    private static readonly TimeSpan s_retry = TimeSpan.FromSeconds(2);

    /// <summary>
    /// An error series ends after this long without an error. One successful step is not enough, because most steps only count slots.
    /// </summary>
    private static readonly TimeSpan s_seriesEnd = TimeSpan.FromMinutes(3);

    private static readonly TimeSpan s_longestEdit = TimeSpan.FromMinutes(10);

    private readonly TimeProvider _time = context.Environment.Time;
    private string _clusterName = "";
    private FailoverMode? _lastFailoverMode;
    private (int Count, Moment? Last) _errors;
    private bool _wasSpecBroken;
    private ClientHealth? _lastHealth;
    private volatile bool _isActing;

    /// <summary>
    /// The token that is cancelled when this daemon loses the leadership that it had at the start of the current step. Null on a standby.
    /// </summary>
    private CancellationToken? _leaderToken;

    public bool IsActing => _isActing;

    string ILeader.Name => leadership.State.Me;

    private VoteWatch Watch =>
        field ??= new(fence, Notify, _time)
        {
            ListReports = () => watcher.Latest?.Status.Validators ?? [],
            ListApprovals = () => repairs.State.Approvals,
        };

    private NotificationRelay Relay =>
        field ??= new(news => announcer.Send(_clusterName, news), leadership.Pause * PausesToTakeOver, _time);

    private DaemonRole Role =>
        _leaderToken switch
        {
            _ when !cluster.HasKeys || leadership.State.Problem is not null => DaemonRole.CutOff,
            null => DaemonRole.Standby,
            _ => DaemonRole.Leader,
        };

    /// <param name="find">
    /// Finds the validator in the spec; the loop ends when it returns null. It is called only between steps, so a spec edit never
    /// interrupts a failover.
    /// </param>
    public async Task RunAsync(Func<ClusterSpec, ValidatorSpec?> find, CancellationToken cancellationToken)
    {
        while (!cancellationToken.IsCancellationRequested)
        {
            await using var lease = cluster.BorrowLastGood();
            if (lease is null || find(lease.Session.Spec) is not { } validator)
            {
                return;
            }

            _clusterName = lease.Session.Spec.Name;
            _leaderToken = leadership.Term;
            Relay.CatchUp(Role);
            ReportFailoverMode(validator);
            ReportBrokenSpec(validator.Name);
            var pause = cluster.HasKeys ? await StepAsync(validator, lease, cancellationToken) : s_retry;
            RefreshStatusPageIfHealthChanged();
            await Task.Delay(pause, _time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Does nothing, because a failover never reboots a node.</summary>
    void ILeader.ThrowIfOwnNodeGoesDown(PlannedAction action) { }

    /// <summary>
    /// Throws if this daemon is no longer the leader. It reads leadership.Term, which checks the clock, instead of waiting for the token's
    /// cancellation, which comes late in a process that was frozen.
    /// </summary>
    Task ILeader.BeforeEffectAsync(string runFolder)
    {
        _isActing = true;
        return _leaderToken is not null && leadership.Term == _leaderToken ? Task.CompletedTask : throw new OperationCanceledException();
    }

    private async Task<TimeSpan> StepAsync(ValidatorSpec validator, SessionLease lease, CancellationToken cancellationToken)
    {
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _leaderToken ?? CancellationToken.None);
        try
        {
            var runner = lease.Connected.Operations(context, announcer);
            runner = runner with { Ports = runner.Ports with { Leader = this }, Note = _ => { }, Warn = announcer.Warn };
            return await Watch.StepAsync(validator, runner, leads: _leaderToken is not null, linked.Token);
        }
#pragma warning disable CA1031 // Any error may be temporary; the next step tries again.
        catch (Exception error)
#pragma warning restore CA1031
        {
            if (!linked.IsCancellationRequested)
            {
                CountError(validator.Name, error);
            }
            else if (_isActing)
            {
                CallPerson(validator.Name, "its failover was interrupted, and continues only when a daemon is the leader again");
            }

            return s_retry;
        }
        finally
        {
            _isActing = false;
        }
    }

    /// <summary>Requests a new check of the validators, because no Kubernetes watch reports a change of their clients.</summary>
    private void RefreshStatusPageIfHealthChanged()
    {
        var health = Watch.Health;
        if (_lastHealth is not null && _lastHealth != health)
        {
            watcher.ReportValidators();
        }

        _lastHealth = health;
    }

    /// <summary>
    /// Reports the validator's failover mode at the first step and after each change. A daemon without the cluster's keys instead warns
    /// once that it cannot fail over.
    /// </summary>
    private void ReportFailoverMode(ValidatorSpec validator)
    {
        var name = validator.Name;
        var isFirstStep = _lastFailoverMode is null;
        if (cluster.HasKeys && _lastFailoverMode != validator.Failover)
        {
            announcer.NoteWatch(validator);
        }
        else if (isFirstStep && !cluster.HasKeys)
        {
            var text =
                $"This daemon does not have the cluster's keys, so it cannot see the votes of {name} or fail over. Run "
                + "a daemon with the keys.";
            Watch.ReportDaemonProblem(new(ValidatorNotificationKind.NeedsPerson, name, text));
        }

        _lastFailoverMode = validator.Failover;
    }

    private void ReportBrokenSpec(string name)
    {
        // Alert about an invalid spec early, because the daemon can use the last valid spec only until its certificates expire, within a
        // day.
        var isSpecBroken = cluster.HasKeys && cluster.TimeWithoutGoodSpec >= s_longestEdit;
        if (isSpecBroken && !_wasSpecBroken)
        {
            var text = $"The daemon cannot load its spec, and can watch {name} with the last valid spec for less than a day.";
            Watch.ReportDaemonProblem(
                new ValidatorNotification(ValidatorNotificationKind.NeedsPerson, name, text).With(
                    new("to see why, run", AdvisedCommand.Validate)
                )
            );
        }

        _wasSpecBroken = isSpecBroken;
    }

    private void CountError(string name, Exception error)
    {
        _errors = (_errors.Last?.IsWithin(s_seriesEnd) == true ? _errors.Count + 1 : 1, new Moment(_time));
        if (_errors.Count == 1)
        {
            announcer.Warn($"could not watch {name}, retrying: {error.Message}");
        }
        else if (_errors.Count == LastingErrors)
        {
            CallPerson(name, $"the daemon keeps failing to watch it or to fail over: {error.Message.TrimEnd('.')}");
        }
    }

    private void CallPerson(string name, string reason) =>
        Watch.ReportDaemonProblem(
            new ValidatorNotification(ValidatorNotificationKind.NeedsPerson, name, $"{name} needs an operator: {reason}.").With(
                SwitchHint.SeeStatus(name)
            )
        );

    private void Notify(ValidatorNotification news)
    {
        announcer.Note(news);
        Relay.Pass(news, Role);
    }
}
