using System.Threading.Channels;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Slipway.Cli.Commands;
using Slipway.Cli.Composition;
using Slipway.Core.Daemon;
using Slipway.Core.Daemon.Effects;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Ports;
using Slipway.Core.Reporting;
using Slipway.Core.Running;

namespace Slipway.Cli.Serving;

/// <summary>Runs due repairs concurrently with further checks, and logs which are done and which are held back.</summary>
/// <param name="checkSoon">Starts a check.</param>
internal sealed partial class RepairService(
    CommandContext context,
    Leadership leadership,
    Action checkSoon,
    RepairMetrics metrics,
    ILogger<RepairService> log
) : BackgroundService, IReporter
{
    private static readonly TimeSpan s_never = Timeout.InfiniteTimeSpan;

    /// <summary>Added to the retry delay, because timers may fire a little early.</summary>
    private static readonly TimeSpan s_margin = TimeSpan.FromMilliseconds(100);

    private readonly Channel<bool> _due = Channel.CreateBounded<bool>(1);
    private readonly ITimer _nextTry = context.Environment.Time.CreateTimer(_ => checkSoon(), null, s_never, s_never);
    private RepairState _logged = new();

    public Repairer Repairer { get; } = new(context.Environment.Time) { Redact = context.Output.Redactor.Redact };

    public RepairState State => Repairer.State;

    /// <param name="check">The context that gathered <paramref name="seen"/>.</param>
    public async Task ReviewAsync(RunContext check, ClusterStatus seen, CancellationToken cancellationToken)
    {
        if (await Repairer.ReviewAsync(check, seen, leadership.Term is not null, cancellationToken))
        {
            _due.Writer.TryWrite(true);
        }

        var state = State;
        var wait = state.NextTry - context.Environment.Time.GetUtcNow();
        _nextTry.Change(wait < TimeSpan.Zero ? TimeSpan.FromSeconds(1) : wait + s_margin ?? s_never, s_never);
        metrics.Set(state);
        LogChanges(state);
    }

    public void Report(RunEvent runEvent)
    {
        switch (runEvent)
        {
            case ActionStarted { Action: var action }:
                LogAction(Redact(action.Target), Redact(action.Summary));
                break;
            case Notice { IsWarning: true } notice:
                LogWarning(Redact(notice.Message));
                break;
        }
    }

    public override void Dispose()
    {
        _nextTry.Dispose();
        base.Dispose();
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        Repairer.Changed += (_, _) => metrics.Set(State);
        await foreach (var _ in _due.Reader.ReadAllAsync(stoppingToken))
        {
            if (leadership.Term is not { } term)
            {
                continue;
            }

            using var linked = CancellationTokenSource.CreateLinkedTokenSource(stoppingToken, term);
            var before = State.LastRuns;
            try
            {
                await RepairAsync(linked.Token);
                checkSoon();
            }
#pragma warning disable CA1031 // Any error may be temporary; the next check tries again.
            catch (Exception error)
#pragma warning restore CA1031
            {
                if (!linked.IsCancellationRequested)
                {
                    Repairer.CountFailedStart($"could not repair: {error.Message}");
                    checkSoon();
                }
            }

            if (State.LastRuns is [var run, ..] after && after != before)
            {
                metrics.Count(run);
                var level = run.Result == RepairResult.Failed ? LogLevel.Error : LogLevel.Information;
                LogRun(level, run.Name ?? "without a journal", run.Result.ToString().ToLowerInvariant(), run.Message ?? Describe(run));
            }
        }
    }

    /// <summary>
    /// Runs the repairs in a separate session. The checks' session closes when the spec changes, but a repair must finish bringing a
    /// rebooting node back.
    /// </summary>
    private async Task RepairAsync(CancellationToken cancellationToken)
    {
        await using var session = new DaemonSessions(context).Load(await SpecInput.ReadAsync(context, cancellationToken));
        context.Output.Redactor.Register(session.Secrets);
        var runner = session.Operations(context, this) with
        {
            Note = _ => { },
            Warn = text => LogWarning(Redact(text)),
            Progress = () => new CompositeReporter(),
        };
        await leadership.RunAsync(runner, led => Repairer.RepairAsync(led, cancellationToken), cancellationToken);
    }

    private void LogChanges(RepairState state)
    {
        if (state.Policy != _logged.Policy)
        {
            LogPolicy(state.Policy.ToString().ToLowerInvariant());
        }

        // Compare only the text before the colon, because the error for an unreachable node may differ on each check.
        if (state.Blocked is { } blocked && (state.Pause != _logged.Pause || blocked.Split(':')[0] != _logged.Blocked?.Split(':')[0]))
        {
            LogBlocked(Redact(blocked));
        }

        foreach (var held in state.Held.Except(_logged.Held).Where(held => held.Reason != state.Blocked))
        {
            var level = held.Kind == HeldKind.Stopped ? LogLevel.Error : LogLevel.Warning;
            LogHeld(level, Redact(held.Target), Redact(held.Summary), Redact(held.Reason));
        }

        _logged = state;
    }

    private string Describe(RepairRun run) => Redact(string.Join("; ", run.Actions.Take(3))) + (run.Actions.Count > 3 ? "; …" : "");

    private string Redact(string text) => context.Output.Redactor.Redact(text);

    [LoggerMessage(Level = LogLevel.Information, Message = "the repair policy is {Policy}")]
    private partial void LogPolicy(string policy);

    [LoggerMessage(Level = LogLevel.Warning, Message = "repairs are waiting: {Reason}")]
    private partial void LogBlocked(string reason);

    [LoggerMessage(Message = "held back: {Target}: {Action}: {Reason}")]
    private partial void LogHeld(LogLevel level, string target, string action, string reason);

    [LoggerMessage(Level = LogLevel.Information, Message = "repairing: {Target}: {Action}")]
    private partial void LogAction(string target, string action);

    [LoggerMessage(Level = LogLevel.Warning, Message = "during a repair: {Warning}")]
    private partial void LogWarning(string warning);

    [LoggerMessage(Message = "run {Run} {Result}: {Detail}")]
    private partial void LogRun(LogLevel level, string run, string result, string detail);
}
