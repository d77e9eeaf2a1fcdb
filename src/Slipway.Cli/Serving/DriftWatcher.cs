using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Slipway.Cli.Output;
using Slipway.Core.Journal;
using Slipway.Core.Observing.Effects;

namespace Slipway.Cli.Serving;

/// <summary>Checks a cluster periodically, logs new and resolved differences from the spec, and updates the metrics.</summary>
/// <param name="look">Gathers the state of the cluster. Reads the spec each time, so that edits take effect at the next check.</param>
internal sealed partial class DriftWatcher(
    Func<CancellationToken, Task<(ClusterStatus Seen, RunRecord? LastRun)>> look,
    TimeSpan interval,
    Redactor redactor,
    TimeProvider time,
    ILogger<DriftWatcher> log
) : BackgroundService
{
    private const int MostReasons = 3;

    private HashSet<string> _known = [];

    public DriftMetrics Metrics { get; } = new();

    /// <summary>Why the state of the cluster is unknown; null when the last check succeeded.</summary>
    public string? Problem { get; private set; } = "the first check has not finished yet";

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(interval, time);
        do
        {
            await CheckAsync(stoppingToken);
        } while (await timer.WaitForNextTickAsync(stoppingToken));
    }

    private async Task CheckAsync(CancellationToken cancellationToken)
    {
        var started = time.GetTimestamp();
        try
        {
            var (seen, lastRun) = await look(cancellationToken);
            Metrics.Set(seen);
            Metrics.Set(lastRun, time.GetUtcNow());
            Report(Drift.Find(seen), IsBlind(seen));
            if (IsBlind(seen))
            {
                Fail(string.Join("; ", seen.Pending.Unknown.Take(MostReasons)));
                return;
            }

            Metrics.Succeed(time.GetUtcNow(), time.GetElapsedTime(started));
            Problem = null;
        }
#pragma warning disable CA1031 // Any error may be temporary; try again at the next check.
        catch (Exception error) when (!cancellationToken.IsCancellationRequested)
#pragma warning restore CA1031
        {
            Metrics.SetNodes([]);
            Fail(error.Message);
        }
    }

    private void Fail(string reason)
    {
        Metrics.FailedChecks.Inc();
        Problem = redactor.Redact(reason);
        LogCheckFailed(Problem);
    }

    /// <summary>True behind a silent Kubernetes API, or when no node answers: no difference from the spec would have been seen.</summary>
    private static bool IsBlind(ClusterStatus seen) =>
        seen.Gaps.Kubernetes is not null || seen.Nodes.All(node => seen.Pending.Unknown.Any(part => part.Target == node.Name));

    private void Report(IReadOnlyList<Drift> drifts, bool isBlind)
    {
        var now = drifts.Select(drift => redactor.Redact($"{drift.Target}: {drift.Text}")).ToHashSet();
        if (isBlind)
        {
            // A difference that cannot be seen is not solved.
            now.UnionWith(_known);
        }

        foreach (var text in now.Except(_known))
        {
            DriftBegan(text);
        }

        foreach (var text in _known.Except(now))
        {
            DriftEnded(text);
        }

        _known = now;
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "differs from the spec: {Drift}")]
    private partial void DriftBegan(string drift);

    [LoggerMessage(Level = LogLevel.Information, Message = "no longer differs from the spec: {Drift}")]
    private partial void DriftEnded(string drift);

    [LoggerMessage(Level = LogLevel.Error, Message = "could not check the cluster: {Problem}")]
    private partial void LogCheckFailed(string problem);
}
