using Slipway.Core.Failures;
using Slipway.Core.Planning;
using Slipway.Core.Ports;
using Slipway.Core.Spec;
using Slipway.Integration.Tests.Kubernetes;
using Slipway.Kubernetes.Helm;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Versions;
using Slipway.Rehearsal.Commands;
using Slipway.Testing.Clusters;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Integration.Tests.Core.Subsystems.Network.Cilium;

/// <summary>Real helm asks the chart before a run changes anything.</summary>
[Trait("Needs", "helm")]
public sealed class ChartTrialTests : RunTestBase
{
    private const string Refusal = """{{ fail "this chart refuses its values" }}""";

    /// <summary>The minor release after the last that Slipway knows.</summary>
    private static readonly string s_line = $"1.{VersionTable.Known.Cilium.Last.Line.Minor + 1}";

    private string ChartFolder => Path.Combine(Fake.Folder.Path, "chart");

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_chart_that_refuses_its_values_ends_the_run_before_its_first_change(bool isRunning)
    {
        if (isRunning)
        {
            await UpAsync();
        }

        var applies = Fake.Nodes.Values.Sum(node => node.Applies);
        await using var cluster = isRunning ? await RehearsedCluster.StartAsync() : null;
        Fake.Desired = Fake.Desired with { Kubernetes = cluster?.Access ?? Fake.Desired.Kubernetes };
        UseChart(Refusal, "");

        var error = await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        Assert.Equal((FailureReason.Preflight, PhaseIds.Preflight), (error.Reason, error.Phase));
        Assert.Contains("refuses its values", error.Message, StringComparison.Ordinal);
        Assert.Equal(applies, Fake.Nodes.Values.Sum(node => node.Applies));
    }

    [Fact]
    public async Task A_run_that_leaves_the_release_alone_needs_no_chart()
    {
        await UpAsync();
        Fake.ChartProblem = new SlipwayException(FailureReason.Helm, "no such host");

        await UpAsync();

        Assert.Equal(1, Fake.Upgrades);
    }

    [Fact]
    public async Task A_chart_that_is_newer_than_Slipway_says_which_values_it_reads()
    {
        UseChart("# {{ .Values.brandNew }}", "brandNew: true\nencryption: {enabeld: true}");
        Write(
            "values.schema.json",
            """{"properties": {"encryption": {"type": "object", "properties": {"enabled": {"type": "boolean"}}}}}"""
        );

        var error = await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        Assert.Equal(
            $"cilium.values.encryption.enabeld: unknown value for chart {s_line}; helm would silently ignore it (did you mean enabled?)",
            error.Message
        );
        Assert.All(Fake.Nodes.Values, node => Assert.Equal(0, node.Applies));
    }

    [Fact]
    public async Task A_chart_may_need_what_only_the_cluster_has()
    {
        UseChart($$$"""{{ if not (lookup "v1" "Namespace" "" "kube-system") }}{{{Refusal}}}{{ end }}""", "");
        var rendering = new HelmRendering(
            "cilium",
            "kube-system",
            Fake.Desired.Spec.Cilium.Chart,
            $"{s_line}.0",
            "1.34.1",
            new Sensitive("{}")
        );
        await using var cluster = await RehearsedCluster.StartAsync();
        await using var stand = StandIn.On(cluster);

        await Assert.ThrowsAsync<SlipwayException>(() => Fake.Helm!.TryChartAsync(rendering, null, Cancel));
        await Fake.Helm!.TryChartAsync(rendering, cluster.Access, Cancel);

        Assert.Null(await stand.FindReleaseAsync());
    }

    private void UseChart(string template, string values)
    {
        Write("Chart.yaml", $"apiVersion: v2\nname: cilium\nversion: {s_line}.0\n");
        Write("templates/validate-it.yaml", template);
        var spec = Fake
            .Desired.Spec.With(cilium =>
                cilium with
                {
                    Version = ReleaseVersion.Parse($"{s_line}.0"),
                    Chart = new(ChartSourceKind.Folder, ChartFolder),
                }
            )
            .WithValues(values);
        Fake.Desired = Fake.Desired with { Spec = spec with { AllowsNewerVersions = true } };
        if (Fake.Release is { } release)
        {
            // The same minor release: a run refuses to skip minor releases.
            Fake.Release = release with { Chart = $"cilium-{s_line}.0-rc.1" };
        }

        var helm = new HelmCli(StandIn.Program(), Path.Combine(Fake.Folder.Path, "helm"), TimeProvider.System);
        Fake.Helm = ClockPausingProxy.Create<IHelm>(helm, Fake.Time);
    }

    private void Write(string path, string text)
    {
        Directory.CreateDirectory(Path.Combine(ChartFolder, "templates"));
        File.WriteAllText(Path.Combine(ChartFolder, path), text);
    }
}
