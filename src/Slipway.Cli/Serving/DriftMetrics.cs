using Prometheus;
using Slipway.Core.Journal;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Ports;

namespace Slipway.Cli.Serving;

/// <summary>Prometheus metrics of a cluster.</summary>
internal sealed class DriftMetrics
{
    /// <summary>The time without journal writes after which a run counts as killed. The longest normal pause is a node's reboot.</summary>
    private static readonly TimeSpan s_silence = TimeSpan.FromMinutes(30);

    private static readonly string[] s_kinds = [Drift.Pending, Drift.Problem, Drift.Unknown, Drift.Leftover, Drift.Edited];

    private readonly Gauge _drift,
        _nodeReady,
        _lastCheck,
        _checkSeconds,
        _lastRun,
        _lastRunSuccess,
        _simulated;

    public DriftMetrics()
    {
        var factory = Metrics.WithCustomRegistry(Registry);
        _drift = factory.CreateGauge("slipway_drift", "Differences between the cluster and its spec.", "kind");
        _nodeReady = factory.CreateGauge(
            "slipway_node_ready",
            "1 if Talos reports the node as ready; 0 if the node is not ready or is unreachable.",
            "node"
        );
        _lastCheck = factory.CreateGauge("slipway_last_check_timestamp_seconds", "Time of the last successful check.");
        _checkSeconds = factory.CreateGauge("slipway_check_duration_seconds", "Duration of the last check.");
        // Leave these unpublished until there has been a run, because 0 would look like a failed run.
        var later = new GaugeConfiguration { SuppressInitialValue = true };
        _lastRun = factory.CreateGauge(
            "slipway_last_run_timestamp_seconds",
            "Start time of the last run of 'slipway up' from this machine.",
            later
        );
        _lastRunSuccess = factory.CreateGauge(
            "slipway_last_run_success",
            "0 if the last 'slipway up' failed or was interrupted, otherwise 1.",
            later
        );
        _simulated = factory.CreateGauge("slipway_simulated", "1 if the cluster is simulated; absent for a real cluster.", later);
        Validators = new ValidatorMetrics(factory);
        Repairs = new RepairMetrics(factory);
        Certificates = new CertificateMetrics(factory);
        Checks = factory.CreateCounter("slipway_checks_total", "Completed checks, including failed ones.");
        Failovers = factory.CreateCounter("slipway_failovers_total", "Failovers that this daemon has completed.", "pair");
        BrokenWatches = factory.CreateGauge("slipway_broken_watches", "Watches on the cluster that have failed and are being retried.");
        FailedChecks = factory.CreateCounter("slipway_failed_checks_total", "Checks that failed with an error.");
    }

    public CollectorRegistry Registry { get; } = Metrics.NewCustomRegistry();

    public Counter Checks { get; }

    public Counter FailedChecks { get; }

    public Counter Failovers { get; }

    public Gauge BrokenWatches { get; }

    public ValidatorMetrics Validators { get; }

    public RepairMetrics Repairs { get; }

    public CertificateMetrics Certificates { get; }

    public void SetDrift(IReadOnlyList<Drift> drifts)
    {
        if (SimulationWatch.IsSimulated)
        {
            _simulated.Set(1);
        }

        foreach (var kind in s_kinds)
        {
            _drift.WithLabels(kind).Set(drifts.Count(drift => drift.Kind == kind));
        }
    }

    /// <param name="duration">The duration of the successful check.</param>
    public void Succeed(DateTimeOffset now, TimeSpan duration)
    {
        _lastCheck.Set(now.ToUnixTimeSeconds());
        _checkSeconds.Set(duration.TotalSeconds);
    }

    /// <param name="nodes">The nodes to publish. The metrics of all other nodes are removed.</param>
    public void SetNodes(IReadOnlyList<NodeStatus> nodes)
    {
        foreach (var gone in _nodeReady.GetAllLabelValues().Select(labels => labels[0]).Except(nodes.Select(node => node.Name)).ToList())
        {
            _nodeReady.RemoveLabelled(gone);
        }

        foreach (var node in nodes)
        {
            _nodeReady.WithLabels(node.Name).Set(node.Ready ? 1 : 0);
        }
    }

    /// <summary>
    /// Removes the metrics of ready nodes after a failed check. The metrics of not-ready nodes stay, so that a check that fails on a typo
    /// in the spec does not resolve their alerts.
    /// </summary>
    public void ForgetReadyNodes()
    {
        foreach (var labels in _nodeReady.GetAllLabelValues().Where(labels => _nodeReady.WithLabels(labels).Value > 0).ToList())
        {
            _nodeReady.RemoveLabelled(labels);
        }
    }

    /// <param name="run">The last run; null if there was none, or its journal cannot be read.</param>
    public void Set(RunRecord? run, DateTimeOffset now)
    {
        if (run?.Times is { } times)
        {
            _lastRun.Set(times.First.ToUnixTimeSeconds());
            _lastRunSuccess.Set(run.Succeeded || (!run.Finished && now - times.Last < s_silence) ? 1 : 0);
        }
        else
        {
            _lastRun.Unpublish();
            _lastRunSuccess.Unpublish();
        }
    }
}
