using System.Text;
using System.Text.RegularExpressions;
using Slipway.Agent.Metrics;
using Slipway.Cli.Serving;
using Slipway.Tests.Agent.Metrics;
using Slipway.Tests.Monitoring;
using YamlDotNet.RepresentationModel;

namespace Slipway.Tests.Docs;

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
            .Add("[Run the daemon](../how-to/run-the-daemon.md#set-up-alerts-and-dashboards) shows how to get these into Prometheus.")
            .Add("## Alerts")
            .Add("An uppercase word, such as NODE or VALUE, is a placeholder for one of the alert's labels or for its value.")
            .AddTable(["Alert", "Severity", "Summary", "What to do", "Fires when"], MonitoringFilesTests.Rules().Select(DescribeAlert))
            .Add("## Metrics of the daemon")
            .Add("`slipway serve` exposes these metrics at `127.0.0.1:9469/metrics`. Validator metrics have the label `node`.")
            .AddTable(columns, DescribeMetrics(Encoding.UTF8.GetString(served.ToArray())))
            .Add("The label `kind` of `slipway_drift` is `pending`, `problem`, `unknown`, `leftover` or `edited`.")
            .Add(
                "`slipway_node_ready` has the label `node`, `slipway_failovers_total` has the label `pair`, and "
                    + "`slipway_repair_runs_total` has the label `result`."
            )
            .Add(
                "The label `reason` of `slipway_repairs_held` is `operator`, `policy`, `window`, `stopped`, or "
                    + "`waiting` for any other reason."
            )
            .Add("## Metrics of the XDP filter")
            .Add("The XDP filter's agent exposes these metrics on port 9967 of its node.")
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
