using System.Text;
using System.Text.RegularExpressions;
using Slipway.Agent.Metrics;
using Slipway.Cli.Serving;
using Slipway.Testing.Clusters;
using Slipway.Testing.Docs;
using Slipway.Testing.Simulation.Commands;
using YamlDotNet.RepresentationModel;

namespace Slipway.Repository.Tests.Docs;

/// <summary>Generates docs/reference/metrics.md from the alert rules, and from what the daemon and the filter's agent serve.</summary>
internal static partial class MetricReference
{
    public static async Task<string> GenerateAsync()
    {
        var metrics = new DriftMetrics();
        DaemonLeader.CreateGauge(metrics.Registry);
        using var served = new MemoryStream();
        await metrics.Registry.CollectAndExportAsTextAsync(served, TestContext.Current.CancellationToken);

        string[] columns = ["Metric", "Type", "Meaning"];
        return new Page("Metrics and alerts")
            .Add("[Monitor a cluster](../how-to/monitor.md#set-up-alerts-and-dashboards) shows how to get these into Prometheus.")
            .Add("## Alerts")
            .Add("An uppercase word, such as NODE or VALUE, is a placeholder for one of the alert's labels or for its value.")
            .AddTable(["Alert", "Severity", "Summary", "What to do", "Fires when"], AlertRules.Read().Select(DescribeAlert))
            .Add("## Metrics of the daemon")
            .Add("`slipway serve` exposes these metrics at `127.0.0.1:9469/metrics`. Validator metrics have the label `node`.")
            .AddTable(columns, DescribeMetrics(Encoding.UTF8.GetString(served.ToArray())))
            .Add(
                """
                The label `kind` of `slipway_drift` has these values:

                | Value | Meaning |
                |---|---|
                | `pending` | `slipway up` would make a change. |
                | `problem` | Something is unhealthy, but `slipway up` has no change to make for it. |
                | `unknown` | A part of the cluster could not be checked. |
                | `leftover` | Something is still in the cluster, but no longer in the spec. |
                | `edited` | An object of the Cilium release was edited outside Helm. |
                """
            )
            .Add(
                """
                The label `reason` of `slipway_repairs_held` has these values:

                | Value | Meaning |
                |---|---|
                | `operator` | No repair policy allows the change, or the change would interfere with an operator's work. |
                | `policy` | The change requires the repair policy `manage`. |
                | `window` | The change is waiting for a maintenance window. |
                | `stopped` | The daemon has stopped retrying the change until you run `slipway resume`. |
                | `waiting` | Any other reason, such as a backoff or an unreachable cluster. |
                """
            )
            .Add(
                """
                The daemon's metrics also have these labels:

                | Metric | Labels |
                |---|---|
                | `slipway_certificate_expiry_timestamp_seconds`, `slipway_certificate_renewal_timestamp_seconds` | `certificate` |
                | `slipway_failovers_total`, `slipway_validator_lacks_own_block` | `pair`: the validator's name |
                | `slipway_node_ready` | `node` |
                | `slipway_repair_runs_total` | `result`: `succeeded`, `failed` or `interrupted` |
                | `slipway_validator_disk_free_bytes`, `slipway_validator_disk_size_bytes` | `disk` |
                | `slipway_validator_info` | `identity`, `pair` and `role` |
                """
            )
            .Add("## Metrics of the XDP filter")
            .Add(
                """
                The XDP filter's agent exposes these metrics on port 9967 of its node.
                [How the XDP filter works](../concepts/xdp-filter.md) explains peers, pools and the stake table. In the mode `guard`, the
                guard is *armed* while it drops packets because of a flood, and *stands down* when it disarms.

                `slipway_xdp_packets_total` and `slipway_xdp_bytes_total` have these labels:

                - `role` is the [role of the destination port](xdp-filter.md#filtered-ports).
                - `group` is the sender's class: `staked`, `known`, `unknown`, or `special` for others, such as operators.
                - `verdict` is `pass`, `drop`, `would-drop` or `quarantine`. A packet with `would-drop` was counted but not dropped.
                - `reason` is the reason for the verdict.
                """
            )
            .AddTable(columns, DescribeMetrics(AgentMetrics.Render(Samples.Full)))
            .ToString();
    }

    private static string[] DescribeAlert(YamlNode rule)
    {
        var duration = ((YamlMappingNode)rule).Children.TryGetValue("for", out var time) ? $" for {time}" : "";
        var condition = Page.Code($"{rule["expr"]}".Trim().ReplaceLineEndings(" ")) + duration;
        return [Page.Code($"{rule["alert"]}"), $"{rule["labels"]["severity"]}", Read("summary"), Read("description"), condition];

        string Read(string annotation) =>
            Page.Escape(Placeholder().Replace($"{rule["annotations"][annotation]}", match => match.Groups[1].Value.ToUpperInvariant()));
    }

    private static IEnumerable<string[]> DescribeMetrics(string served) =>
        Family()
            .Matches(served)
            .Select(match => new[] { Page.Code(match.Groups[1].Value), match.Groups[3].Value, Page.Escape(match.Groups[2].Value) })
            .OrderBy(row => row[0], StringComparer.Ordinal);

    [GeneratedRegex(@"# HELP (\S+) (.*)\n# TYPE \S+ (\w+)")]
    private static partial Regex Family();

    [GeneratedRegex(@"\{\{[^}$]*\$(?:labels\.)?(\w+)[^}]*\}\}")]
    private static partial Regex Placeholder();
}
