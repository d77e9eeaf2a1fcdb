using Slipway.Cli.Output.Pages;
using Slipway.Core.Benchmarks;
using Slipway.Core.Benchmarks.Effects;
using Slipway.Core.Journal;
using Slipway.Core.Probes.Reports;
using Slipway.Testing.Clusters;

namespace Slipway.Integration.Tests.Core.Checks.Benchmarks;

public sealed class NetworkFiguresTests
{
    private static readonly DateTimeOffset s_noon = new(2026, 12, 1, 12, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData(142_000, 0.45, 34.5, true)]
    [InlineData(50_000, 1.0, 20, true)]
    [InlineData(49_999, 1.001, 19.9, false)]
    public void Targets_include_their_own_value(long perSecond, double milliseconds, double gigabits, bool met)
    {
        var figures = NetworkFigures.Create(Measured(perSecond, milliseconds, gigabits)).ToDictionary(figure => figure.Id);

        Assert.All(["gossip-rate", "service-p99", "throughput"], id => Assert.Equal(met, figures[id].Met));
        // Without a target there is nothing to miss.
        Assert.All(["gossip-loss", "direct-p99", "service-p50"], id => Assert.Null(figures[id].Met));
    }

    [Fact]
    public void Only_hooks_with_a_clock_to_trust_count_as_CPU_time()
    {
        // 2 s of 4 CPUs are 8 s.
        var seen = WithBpf([new("xdp", 1000, 80_000_000), new("tc", 1000, 400_000_000), new("other", 1000, 8_000_000_000)]);

        var cpu = NetworkFigures.Create(seen).Single(figure => figure.Id == "bpf-cpu");

        Assert.Equal((6, true), (cpu.Value, cpu.Met));
        Assert.Contains("at most 106.0 %", cpu.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public void What_was_not_measured_is_unknown_with_its_reason()
    {
        var seen = WithBpf([]) with
        {
            Service = Measurement.Missing("the pod is gone"),
            Direct = new Measurement(new ProbeReport { Command = "latency" }, null),
        };

        var figures = NetworkFigures.Create(seen).ToDictionary(figure => figure.Id);

        Assert.Equal(
            ("the pod is gone", null, null),
            (figures["service-p99"].Unknown, figures["service-p99"].Value, figures["service-p99"].Met)
        );
        Assert.Equal("the probe did not report it", figures["direct-p99"].Unknown);
        Assert.StartsWith("no BPF program saw a packet", figures["bpf-cpu"].Unknown, StringComparison.Ordinal);
    }

    [Fact]
    public void A_percentile_is_unknown_when_it_lies_among_connections_that_failed()
    {
        var report = new ProbeReport { Command = "latency", Latency = new LatencyReport(900, 10, 100, 200, 300, 400) };

        var figures = NetworkFigures.Create(Measured() with { Service = Measurement.From(report) }).ToDictionary(figure => figure.Id);

        Assert.Equal(0.1, figures["service-p50"].Value);
        Assert.Equal((null, "900 connections, 10 more failed"), (figures["service-p99"].Met, figures["service-p99"].Unknown));
    }

    [Fact]
    public void A_report_without_a_result_is_not_zero()
    {
        var empty = new Measurement(new ProbeReport { Command = "rate" }, null);
        var seen = new NetworkMeasurements
        {
            Gossip = GossipMeasurements.Missing(empty),
            Service = empty,
            Direct = empty,
            Rpc = empty,
            Throughput = empty,
        };

        Assert.All(NetworkFigures.Create(seen), figure => Assert.Equal((null, true), (figure.Value, figure.Unknown is not null)));
    }

    [Fact]
    public void Runs_are_kept_and_compared_between_the_same_nodes()
    {
        var folder = Directory.CreateTempSubdirectory("slipway-bench-");
        try
        {
            var history = new BenchHistory(new StateFolder(folder.FullName));
            Assert.Empty(history.Read());
            history.Add(Report(0, "w1", "w2", 100_000));
            history.Add(Report(1, "w2", "w1", 70_000));
            File.WriteAllText(Path.Combine(folder.FullName, "bench/network-20261201T123000Z.json"), "{");
            File.WriteAllText(Path.Combine(folder.FullName, "bench/network-20261201T123001Z.json"), "{}");

            var next = Report(2, "w1", "w2", 110_000).ComparedWith(history.Read());

            Assert.Equal(100_000, next.Figures[0].Previous);
            Assert.Null(Report(3, "w3", "w1", 1).ComparedWith(history.Read()).Figures[0].Previous);
            for (var hour = 4; hour < 110; hour++)
            {
                history.Add(Report(hour, "w1", "w2", hour));
            }

            Assert.Equal((100, 109), (history.Read().Count, history.Read()[^1].Figures[0].Value));
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    [Fact]
    public void A_page_shows_text_of_a_cluster_as_text()
    {
        var seen = Measured() with { Service = Measurement.Missing("<script>alert(1)</script>") };
        var page = BenchPage.Render("a<b", [new NetworkBenchReport(s_noon, "w1", "w2", NetworkFigures.Create(seen))]);

        Assert.DoesNotContain("<script", page, StringComparison.Ordinal);
        Assert.Contains("&lt;script&gt;", page, StringComparison.Ordinal);
        Assert.Contains("a&lt;b", page, StringComparison.Ordinal);
    }

    [Fact]
    public void Nodes_are_chosen_for_who_names_none()
    {
        var spec = Sample.Desired(controlPlanes: 1, workers: 2).Spec;
        var (first, second) = (spec.Nodes[1], spec.Nodes[2]);

        Assert.Equal((second, first), BenchNodes.Choose(spec, null, null));
        Assert.Equal((first, second), BenchNodes.Choose(spec, first, null));
        Assert.Equal((first, second), BenchNodes.Choose(spec, null, second));
        Assert.Equal((first, first), BenchNodes.Choose(spec, first, first));
        var alone = spec with { Nodes = [first] };
        Assert.Equal((first, first), BenchNodes.Choose(alone, null, null));
    }

    private static NetworkBenchReport Report(int hour, string from, string to, long perSecond) =>
        new(s_noon.AddHours(hour), from, to, NetworkFigures.Create(Measured(perSecond)));

    /// <summary>Seen for 2 s on a node with 4 CPUs.</summary>
    private static NetworkMeasurements WithBpf(IReadOnlyList<BpfTime> times)
    {
        var bpf = new Measurement(new ProbeReport { Command = "bpf", Bpf = new BpfReport(2, 4, times) }, null);
        return Measured() with { Gossip = Measured().Gossip with { Receiving = bpf } };
    }

    private static NetworkMeasurements Measured(long perSecond = 100_000, double milliseconds = 0.5, double gigabits = 25)
    {
        var latency = new ProbeReport
        {
            Command = "latency",
            RealTime = true,
            Latency = new LatencyReport(1500, 0, milliseconds * 500, milliseconds * 1000, milliseconds * 1100, milliseconds * 2000),
        };
        var rate = new ProbeReport { Command = "rate", Rate = new RateReport(1000, 990, 10, 0, 1232, 1, perSecond) };
        var bpf = new ProbeReport { Command = "bpf", Bpf = new BpfReport(2, 2, [new("tc", 1000, 100_000_000)]) };
        var throughput = new ProbeReport { Command = "throughput", Throughput = new ThroughputReport(1, 1, gigabits, 4, 8948) };
        return new NetworkMeasurements
        {
            Gossip = new GossipMeasurements(Measurement.From(rate), Measurement.From(rate), Measurement.From(bpf), Measurement.From(bpf)),
            Service = Measurement.From(latency),
            Direct = Measurement.From(latency),
            Rpc = Measurement.From(latency),
            Throughput = Measurement.From(throughput),
        };
    }
}
