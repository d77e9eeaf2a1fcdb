using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Prometheus;
using Slipway.Core.Daemon.Effects;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Running;
using Slipway.Core.Spec;

namespace Slipway.Cli.Serving;

/// <summary>
/// Runs this daemon's part of the leader election. The daemon is a candidate if it monitors validator votes, or if it may repair and its
/// checks succeed. This service releases the Lease on shutdown, so it must stop after the repair and failover services.
/// </summary>
internal sealed partial class DaemonLeader(
    Leadership leadership,
    WatchedCluster cluster,
    DriftWatcher watcher,
    RepairService repairs,
    FailoverService failovers,
    TimeProvider time,
    ILogger<DaemonLeader> log
) : BackgroundService
{
    private static readonly TimeSpan s_untilFit = TimeSpan.FromSeconds(1);

    private readonly Gauge _leads = CreateGauge(watcher.Metrics.Registry);

    /// <summary>
    /// A pending handover of leadership, set when the remaining repairs would take down this daemon's node. It expires if this daemon loses
    /// leadership, even briefly.
    /// </summary>
    private volatile Handover? _handover;

    private bool _wasOnUnknownNode;

    public LeaderState State => leadership.State;

    public static Gauge CreateGauge(CollectorRegistry registry) =>
        Metrics.WithCustomRegistry(registry).CreateGauge("slipway_leader", "1 if this daemon is the leader, which repairs and fails over.");

    /// <summary>Passes a check's result to the repair service, together with the actions that this daemon must hold back.</summary>
    public async Task ReviewAsync(RunContext check, ClusterStatus seen, CancellationToken cancellationToken)
    {
        var spec = check.Desired.Spec;
        var term = leadership.Term;
        var isOnUnknownNode = leadership.IsOnUnknownNode(spec);
        if (isOnUnknownNode && !_wasOnUnknownNode)
        {
            LogUnknownNode(string.Join(", ", spec.Nodes.Select(node => node.Name)));
        }

        _wasOnUnknownNode = isOnUnknownNode;
        repairs.Repairer.Hold = action => leadership.FindHold(spec, action);
        var wouldHelp = leadership.CanHandOverHelp(spec, seen.Pending);
        repairs.Repairer.CanHandOver = wouldHelp && State.Standby is not null;
        await repairs.ReviewAsync(check, seen, cancellationToken);
        _handover = term is not null && repairs.State.NeedsHandOver && wouldHelp ? new(term) : null;
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (!stoppingToken.IsCancellationRequested)
        {
            await using var session = cluster.BorrowLastGood();
            var observes = session?.Session.Spec.Daemon.Policy == DaemonPolicy.Observe;
            var wish = ChooseWish(session?.Session.Spec);
            await StepAsync(session, wish);
            var pause = wish == LeaderWish.StayOut && !observes && !State.Leads ? s_untilFit : leadership.Pause;
            await Task.Delay(pause, time, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await using var last = cluster.BorrowLastGood();
        await StepAsync(last, LeaderWish.StayOut);
    }

    private LeaderWish ChooseWish(ClusterSpec? spec) =>
        spec switch
        {
            null => LeaderWish.StayOut,
            _ when failovers.IsActing => LeaderWish.Lead,

            // A daemon that cannot repair still leads if a failover may be needed. Checks are slow or fail while a node is down, which is
            // exactly when failovers happen.
            _ when spec.Daemon.Policy == DaemonPolicy.Observe || watcher.Problem is not null => failovers.NeedsLeader(spec)
                ? LeaderWish.Lead
                : LeaderWish.StayOut,
            _ when _handover is { } due && due.Term == leadership.Term => LeaderWish.HandOver,
            _ => LeaderWish.Lead,
        };

    /// <summary>
    /// Runs one election step. It cannot be cancelled, because a Lease acquired during a cancelled call would never be released.
    /// </summary>
    private async Task StepAsync(SessionLease? session, LeaderWish wish)
    {
        if (session is null)
        {
            return;
        }

        var before = State;
        var term = leadership.Term;
        await leadership.StepAsync(session.Kubernetes, wish, CancellationToken.None);
        var now = State;
        _leads.Set(now.Leads ? 1 : 0);
        if (now.Problem is not null && before.Problem is null)
        {
            LogProblem(now.Problem);
        }

        if (before.Leads && !now.Leads)
        {
            LogEnded();
        }

        if (now.Leader is not null && now.Leader != before.Leader)
        {
            LogLeader(now.Leads ? $"this daemon, {now.Me}" : now.Leader);
        }

        // Request a check after becoming the leader, or if the standby changed while a handover is pending. Term is a new token each time
        // this daemon becomes the leader, so comparing it also detects leadership that was lost and regained since the last step.
        if (leadership.Term is { } next && (next != term || (_handover is not null && now.Standby != before.Standby)))
        {
            watcher.CheckSoon();
        }
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "the leader is {Leader}")]
    private partial void LogLeader(string leader);

    [LoggerMessage(Level = LogLevel.Information, Message = "this daemon is no longer the leader")]
    private partial void LogEnded();

    [LoggerMessage(Level = LogLevel.Warning, Message = "could not take part in the leader election: {Problem}")]
    private partial void LogProblem(string problem);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "--runs-on names none of the nodes {Nodes}: this daemon will not reboot or upgrade any node"
    )]
    private partial void LogUnknownNode(string nodes);

    private sealed record Handover(CancellationToken? Term);
}
