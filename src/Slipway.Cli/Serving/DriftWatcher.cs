using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Slipway.Cli.Filter;
using Slipway.Cli.Output;
using Slipway.Core.Daemon;
using Slipway.Core.Filter;
using Slipway.Core.Identity;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Ports;
using Slipway.Core.Timing;
using Slipway.Core.Verdicts;

namespace Slipway.Cli.Serving;

/// <summary>The result of a check.</summary>
/// <param name="Status">The cluster's status, with the latest validator reports, which are polled separately from checks.</param>
/// <param name="Drifts">The differences from the spec, redacted. Includes earlier differences that this check could not observe.</param>
internal sealed record ClusterView(ClusterStatus Status, DateTimeOffset Time, IReadOnlyList<Drift> Drifts)
{
    /// <summary>
    /// Whether the cluster is simulated. Captured during the check, because HTTP requests run outside the command's
    /// <see cref="SimulationWatch"/>.
    /// </summary>
    public bool Simulated { get; } = SimulationWatch.IsSimulated;

    /// <summary>When the validators were queried. Their seconds to the next leader slot are relative to this time.</summary>
    public DateTimeOffset ValidatorsTime { get; init; } = Time;

    /// <summary>False once a later check has failed.</summary>
    public bool IsCurrent { get; init; } = true;

    /// <summary>Computes the health summary for the status page, including the repair state that only this process knows.</summary>
    /// <param name="filters">The XDP filter reports; null if they were not queried.</param>
    public ClusterVerdict Judge(RepairState repairs, IReadOnlyList<NodeFilterReport>? filters = null) =>
        ClusterVerdict.Decide(
            Status.Facts with
            {
                Approvals = repairs.Approvals,
                Failures = repairs.Failures,
                UnwellFilters = [.. Status.Facts.UnwellFilters.Union(SelectNodes(filters, filter => !filter.Healthy))],
                MissingFilters =
                [
                    .. Status.Facts.MissingFilters.Union(SelectNodes(filters, filter => filter.Protection.State == FilterState.Missing)),
                ],
            }
        );

    private static IEnumerable<string> SelectNodes(IReadOnlyList<NodeFilterReport>? filters, Func<NodeFilterReport, bool> matches) =>
        filters?.Where(matches).Select(filter => filter.Node) ?? [];
}

/// <summary>Checks a cluster when a check is due, logs new and resolved differences from the spec, and updates the metrics.</summary>
internal sealed partial class DriftWatcher(
    IWatchedCluster cluster,
    CheckSchedule schedule,
    DriftMetrics metrics,
    Redactor redactor,
    TimeProvider time,
    ILogger<DriftWatcher> log
) : BackgroundService
{
    private const int MaxReasons = 3;
    private const int TimeoutMinutes = 5;

    private readonly ValidatorWatcher _validators = new(cluster, metrics.Validators, time);
    private List<Drift> _known = [];

    public DriftMetrics Metrics => metrics;

    /// <summary>Why the state of the cluster is unknown; null when the last check succeeded.</summary>
    public string? Problem { get; private set; } = "the first check has not finished yet";

    /// <summary>Null until a check has had a result. It may be outdated while there is a <see cref="Problem"/>.</summary>
    public ClusterView? Latest
    {
        get =>
            field is { } view
                ? view with
                {
                    Status = view.Status with { Validators = _validators.Reports },
                    ValidatorsTime = _validators.Answered,
                }
                : null;
        private set;
    }

    /// <summary>Starts a check now, or right after the one that is running.</summary>
    public void CheckSoon() => schedule.Request();

    /// <summary>Schedules a check after a validator client's health has changed, which no cluster watch reports.</summary>
    public void ReportValidators() => schedule.ReportChange("validators");

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        // Poll the journal, because no watch reports the end of a run.
        await using var runs = time.CreateTimer(_ => ReadLastRun(), null, CheckSchedule.Polling, CheckSchedule.Polling);
        await Task.WhenAll(CheckWhenDueAsync(stoppingToken), _validators.RunAsync(stoppingToken));
    }

    internal async Task CheckAsync(CancellationToken cancellationToken)
    {
        var started = new Moment(time);
        using var timeout = new CancellationTokenSource(TimeSpan.FromMinutes(TimeoutMinutes), time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, timeout.Token);
        var token = linked.Token;
        try
        {
            // On another thread, because reading a file can block and ignores the token.
            var seen = await Task.Run(() => GatherAsync(token), token).WaitAsync(token);
            var matchedBefore = Problem is null && _known.Count == 0;
            var isBlind = IsBlind(seen);
            Report(seen, isBlind);
            Latest = new ClusterView(seen, time.GetUtcNow(), _known);
            Metrics.SetDrift(_known);
            Metrics.SetNodes(seen.Nodes);
            Metrics.Certificates.Set(seen.Certificates, isComplete: seen.Pending.Unknown.Count == 0 && !seen.IsReleaseUnfinished);
            _validators.AskSoon();
            if (isBlind)
            {
                Fail(BlankMachineCheck.HideFingerprints(string.Join("; ", seen.Pending.Unknown.Take(MaxReasons))));
                return;
            }

            Metrics.Succeed(time.GetUtcNow(), started.Age);
            Problem = null;
            if (_known.Count == 0 && !matchedBefore)
            {
                LogMatches(seen.Cluster, seen.NotChecked is { } parts ? $"; not checked without its keys: {parts}" : "");
            }
        }
#pragma warning disable CA1031 // Any error may be temporary; try again at the next check.
        catch (Exception error) when (!cancellationToken.IsCancellationRequested)
#pragma warning restore CA1031
        {
            Metrics.ForgetReadyNodes();
            _validators.Suspend();
            Latest = Latest is { } old ? old with { IsCurrent = false } : null;
            Fail(timeout.IsCancellationRequested ? $"the check timed out after {TimeoutMinutes} min" : error.Message);
        }
    }

    private async Task CheckWhenDueAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await schedule.WaitAsync(cancellationToken);
            await CheckAsync(cancellationToken);
            Metrics.Checks.Inc();
            // Collect explicitly. An idle process allocates too little to trigger a collection, and would hold this check's memory until
            // the next check.
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
            schedule.Finish(isHealthy: Problem is null && !_known.Exists(drift => drift.Kind is Drift.Problem or Drift.Unknown));
        }
    }

    private async Task<ClusterStatus> GatherAsync(CancellationToken cancellationToken)
    {
        var seen = await cluster.CheckAsync(cancellationToken);
        ReadLastRun();
        return seen;
    }

    /// <summary>Updates the metrics of the last run. If the journal cannot be read, only those metrics are affected.</summary>
    private void ReadLastRun()
    {
        try
        {
            Metrics.Set(cluster.ReadLastRun(), time.GetUtcNow());
        }
#pragma warning disable CA1031 // An unhandled exception on a timer thread would end the process.
        catch (Exception error)
#pragma warning restore CA1031
        {
            LogJournalUnread(error.Message);
            Metrics.Set(null, time.GetUtcNow());
        }
    }

    private void Fail(string reason)
    {
        Metrics.FailedChecks.Inc();
        Problem = redactor.Redact(reason);
        LogCheckFailed(Problem);
    }

    /// <summary>
    /// True if the Kubernetes API or all nodes were unreachable, so the check could not have detected differences from the spec.
    /// </summary>
    private static bool IsBlind(ClusterStatus seen) =>
        seen.Gaps.Kubernetes is not null || seen.Nodes.All(node => seen.Pending.Unknown.Any(part => part.Node == node.Name));

    private void Report(ClusterStatus seen, bool isBlind)
    {
        var known = _known.ToLookup(drift => drift.Id, drift => drift.Since);
        var now = Drift
            .Find(seen)
            .Select(drift => drift with { Target = redactor.Redact(drift.Target), Text = redactor.Redact(drift.Text) })
            .Select(drift => drift with { Since = known[drift.Id].FirstOrDefault(time.GetUtcNow()) })
            .ToList();
        foreach (var drift in now.ExceptBy(_known.Select(WithoutReason), WithoutReason))
        {
            DriftBegan(drift.Target, drift.Text, drift.Kind);
        }

        var found = now.Select(drift => drift.Id).ToHashSet();
        foreach (var drift in _known.Where(drift => !found.Contains(drift.Id)))
        {
            if (drift.IsHiddenIn(seen, isBlind))
            {
                now.Add(drift);
            }
            else
            {
                DriftEnded(drift.Target, drift.Text, drift.Kind);
            }
        }

        _known = now;
    }

    /// <summary>
    /// Returns the key that deduplicates log entries for a difference. It omits error text, which may vary between checks and flood the
    /// log. It keeps the text of a pending change or an edit, where new text means that other settings differ.
    /// </summary>
    private static Drift WithoutReason(Drift drift) =>
        drift is { Kind: Drift.Pending or Drift.Edited } or { IsBlankNode: true } ? drift : drift with { Text = "" };

    [LoggerMessage(Level = LogLevel.Warning, Message = "differs from the spec: {Target}: {Drift} ({Kind})")]
    private partial void DriftBegan(string target, string drift, string kind);

    [LoggerMessage(Level = LogLevel.Information, Message = "drift resolved: {Target}: {Drift} ({Kind})")]
    private partial void DriftEnded(string target, string drift, string kind);

    [LoggerMessage(Level = LogLevel.Information, Message = "cluster {Cluster} matches the spec{Limits}")]
    private partial void LogMatches(string cluster, string limits);

    [LoggerMessage(Level = LogLevel.Warning, Message = "could not read the journal of the last run: {Problem}")]
    private partial void LogJournalUnread(string problem);

    [LoggerMessage(Level = LogLevel.Error, Message = "could not check the cluster: {Problem}")]
    private partial void LogCheckFailed(string problem);
}
