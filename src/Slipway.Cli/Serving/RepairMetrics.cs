using Prometheus;
using Slipway.Core.Daemon;
using Slipway.Core.Spec;

namespace Slipway.Cli.Serving;

/// <summary>Prometheus metrics of the daemon's repairs. Under the policy <c>observe</c> the gauges are absent.</summary>
internal sealed class RepairMetrics(IMetricFactory factory)
{
    private static readonly GaugeConfiguration s_later = new() { SuppressInitialValue = true };

    private readonly Gauge _paused = factory.CreateGauge(
        "slipway_repairs_paused",
        "1 while repairs are paused by 'slipway pause'.",
        s_later
    );

    private readonly Gauge _stopped = factory.CreateGauge(
        "slipway_repairs_stopped",
        "Repairs that the daemon has stopped retrying.",
        s_later
    );

    private readonly Gauge _running = factory.CreateGauge(
        "slipway_repair_running",
        "1 while this daemon is changing the cluster.",
        s_later
    );

    private readonly Gauge _approvals = factory.CreateGauge(
        "slipway_approvals_waiting",
        "Wiped nodes whose reinstallation is waiting for approval.",
        s_later
    );

    private readonly Gauge _held = factory.CreateGauge(
        "slipway_repairs_held",
        "Pending changes that the daemon is holding back, by reason.",
        ["reason"]
    );

    private readonly Counter _runs = factory.CreateCounter(
        "slipway_repair_runs_total",
        "Completed runs of this daemon, by result.",
        ["result"]
    );

    public void Set(RepairState state)
    {
        if (state.Policy == DaemonPolicy.Observe)
        {
            _paused.Unpublish();
            _stopped.Unpublish();
            _running.Unpublish();
            _approvals.Unpublish();
            _held.GetAllLabelValues().ToList().ForEach(labels => _held.RemoveLabelled(labels));
            return;
        }

        _paused.Set(state.Pause is null ? 0 : 1);
        _stopped.Set(state.Failures.Count(failure => failure.IsStopped));
        _running.Set(state.Running is null ? 0 : 1);
        _approvals.Set(state.Approvals.Count);
        foreach (var kind in Enum.GetValues<HeldKind>())
        {
            _held.WithLabels(kind.ToString().ToLowerInvariant()).Set(state.Held.Count(held => held.Kind == kind));
        }
    }

    public void Count(RepairRun run) => _runs.WithLabels(run.Result.ToString().ToLowerInvariant()).Inc();
}
