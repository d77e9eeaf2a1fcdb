using System.Diagnostics;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Slipway.Agent.Metrics;
using Slipway.Cli;
using Slipway.Cli.Monitoring;
using Slipway.Cli.Serving;
using Slipway.Core.Journal;
using Slipway.Testing.Clusters;
using Slipway.Testing.Simulation.Commands;
using YamlDotNet.RepresentationModel;

namespace Slipway.Integration.Tests.Cli.Monitoring;

/// <summary>Alerts and dashboards ask only for what somebody serves, and promtool runs the alerts.</summary>
public sealed partial class MonitoringFilesTests
{
    private static readonly string s_prometheus = Path.Combine(SourceTree.Root, "src", "Slipway.Cli", "Monitoring", "prometheus");

    [Fact]
    [Trait("Needs", "promtool")]
    public async Task Each_alert_fires_for_its_trouble_and_stays_silent_otherwise()
    {
        var tests = Path.Combine(s_prometheus, "rules.test.yaml");
        var run = await Process.RunAndCaptureTextAsync("promtool", ["test", "rules", tests], TestContext.Current.CancellationToken);

        Assert.True(run.ExitStatus.ExitCode == 0, run.StandardOutput + run.StandardError);
    }

    [Fact]
    public void No_alert_is_left_without_a_test()
    {
        var tested = File.ReadAllText(Path.Combine(s_prometheus, "rules.test.yaml"));

        Assert.All(AlertRules.Read(), rule => Assert.Contains($"{{alertname=\"{rule["alert"]}\"}}", tested, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Every_metric_is_served_by_somebody()
    {
        var drift = new DriftMetrics();
        drift.Set(new RunRecord("", 0, [], true, 0) { Times = (default, default) }, default);
        using var serve = new MemoryStream();
        await drift.Registry.CollectAndExportAsTextAsync(serve, TestContext.Current.CancellationToken);
        var served = Sample()
            .Matches(
                string.Join(
                    '\n',
                    [
                        .. RecordedFiles.Find("cilium", "*-metrics.txt").Select(File.ReadAllText),
                        AgentMetrics.Render(Samples.Full),
                        System.Text.Encoding.UTF8.GetString(serve.ToArray()),
                    ]
                )
            )
            .Select(match => match.Groups[1].Value)
            // Prometheus makes these two itself.
            .Append("up")
            .Append("ALERTS")
            .ToHashSet();

        var asked = AlertRules
            .Read()
            .Select(rule => rule["expr"].ToString())
            .Concat(Dashboards().SelectMany(Queries))
            .SelectMany(PromQl.Metrics);

        Assert.Empty(asked.Distinct().Except(served));
    }

    [Fact]
    public void A_panel_says_what_it_shows_and_asks_the_chosen_source()
    {
        var panels = Dashboards().SelectMany(dashboard => dashboard["panels"]!.AsArray()).ToList();

        Assert.NotEmpty(panels);
        Assert.All(panels, panel =>
        {
            Assert.NotEmpty((string)panel!["title"]!);
            Assert.NotEmpty((string)panel["description"]!);
            Assert.Equal("${datasource}", (string?)panel["datasource"]!["uid"]);
        });
    }

    [Fact]
    public async Task The_command_writes_the_files_and_keeps_what_somebody_changed()
    {
        using var folder = new ScratchFolder();
        var first = await CliRun.At(TimeProvider.System, folder.Path, "monitoring", "m");
        var rules = Path.Combine(folder.Path, "m", "prometheus", "rules.yaml");
        var written = await File.ReadAllTextAsync(rules, TestContext.Current.CancellationToken);
        await File.AppendAllTextAsync(rules, "# ours\n", TestContext.Current.CancellationToken);
        var second = await CliRun.At(TimeProvider.System, folder.Path, "monitoring", "m");
        var kept = await File.ReadAllTextAsync(rules, TestContext.Current.CancellationToken);
        var forced = await CliRun.At(TimeProvider.System, folder.Path, "monitoring", "m", "--force");

        Assert.Equal((ExitCodes.Ok, ExitCodes.BadInput, ExitCodes.Ok), (first.ExitCode, second.ExitCode, forced.ExitCode));
        Assert.Equal(await File.ReadAllTextAsync(Path.Combine(s_prometheus, "rules.yaml"), TestContext.Current.CancellationToken), written);
        Assert.EndsWith("# ours\n", kept, StringComparison.Ordinal);
        Assert.Equal(written, await File.ReadAllTextAsync(rules, TestContext.Current.CancellationToken));
        Assert.False(File.Exists(Path.Combine(folder.Path, "m", "prometheus", "rules.test.yaml")));
    }

    [Fact]
    public async Task Manifests_hold_the_same_rules_and_dashboards()
    {
        var run = await CliRun.StartAsync("monitoring", "--manifests", "watch");
        var yaml = new YamlStream();
        yaml.Load(new StringReader(run.Out));
        var (rules, dashboards) = (yaml.Documents[0].RootNode, yaml.Documents[1].RootNode);

        Assert.Equal("watch", rules["metadata"]["namespace"].ToString());
        Assert.Equal(
            AlertRules.Read().Count(),
            rules["spec"]["groups"].AllNodes.OfType<YamlMappingNode>().Count(node => node.Children.ContainsKey("alert"))
        );
        Assert.Equal(
            Dashboards().Select(dashboard => (string)dashboard["uid"]!).Order(),
            ((YamlMappingNode)dashboards["data"]).Children.Values.Select(text => (string)JsonNode.Parse(text.ToString())!["uid"]!).Order()
        );
    }

    private static IEnumerable<JsonNode> Dashboards() =>
        MonitoringFiles.All.Where(file => file.Key.EndsWith(".json", StringComparison.Ordinal)).Select(file => JsonNode.Parse(file.Value)!);

    private static IEnumerable<string> Queries(JsonNode dashboard) =>
        dashboard["panels"]!.AsArray().SelectMany(panel => panel!["targets"]!.AsArray()).Select(target => (string)target!["expr"]!);

    [GeneratedRegex("^(?:# TYPE )?([a-zA-Z_:][\\w:]*)[{ ]", RegexOptions.Multiline)]
    private static partial Regex Sample();
}
