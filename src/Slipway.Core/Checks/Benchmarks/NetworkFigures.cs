using System.ComponentModel;
using Slipway.Core.Probes.Reports;

namespace Slipway.Core.Benchmarks;

/// <summary>Converts measurements to figures with their targets.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class NetworkFigures
{
    /// <summary>Packets per second that a validator's gossip port must handle.</summary>
    public const int GossipRate = 50_000;

    private const double ServiceMilliseconds = 1;
    private const double Gigabits = 20;
    private const double BpfPercent = 10;

    /// <summary>An explicitly typed empty result. In a conditional expression, "default" would yield the value 0.</summary>
    private static readonly (double? Value, string? Detail) s_nothing = (null, null);

    public static IReadOnlyList<BenchFigure> Create(NetworkMeasurements seen) =>
        [
            Figure(seen.Gossip.Flood, new("gossip-rate", "UDP to a gossip port", "packets/s") { AtLeast = GossipRate }, ReadRate),
            Figure(seen.Gossip.Steady, new("gossip-loss", $"Lost at {GossipRate:N0} packets/s", "%"), ReadLoss),
            Cpu(seen.Gossip.Receiving, "bpf-cpu", "CPU of BPF programs, receiving them"),
            Cpu(seen.Gossip.Sending, "bpf-cpu-sending", "CPU of BPF programs, sending them"),
            .. Latencies(seen.Service, "service", "New connection by a Service", ServiceMilliseconds),
            .. Latencies(seen.Direct, "direct", "The same without a Service", null),
            .. Latencies(seen.Rpc, "rpc", "Validator's RPC", null),
            Figure(seen.Throughput, new("throughput", "TCP throughput", "Gbit/s") { AtLeast = Gigabits }, ReadThroughput),
        ];

    private static (double? Value, string? Detail) ReadRate(ProbeReport report) =>
        report.Rate is { } rate ? (rate.PerSecond, $"one sender, {rate.Size:N0} bytes each") : s_nothing;

    private static (double? Value, string? Detail) ReadLoss(ProbeReport report) =>
        report.Rate is { } rate ? (100.0 * rate.Lost / rate.Sent, Describe(rate)) : s_nothing;

    private static (double? Value, string? Detail) ReadThroughput(ProbeReport report) =>
        report.Throughput is { } tcp ? (tcp.GigabitsPerSecond, $"{tcp.Streams} streams, segments of {tcp.Segment:N0} bytes") : s_nothing;

    private static BenchFigure Cpu(Measurement seen, string id, string title) =>
        Figure(seen, new BenchFigure(id, title, "%") { AtMost = BpfPercent }, ReadCpu);

    private static (double? Value, string? Detail) ReadCpu(ProbeReport report) =>
        report.Bpf is not { } bpf ? s_nothing
        : Packets(bpf).Any() ? (Percent(bpf, Packets(bpf)), Describe(bpf))
        : (null, "no BPF program saw a packet, though Cilium's should see all of them");

    private static IEnumerable<BenchFigure> Latencies(Measurement seen, string id, string title, double? target)
    {
        (string Name, double ShareAbove, Func<LatencyReport, double> Read)[] percentiles =
        [
            ("P50", 0.5, latency => latency.P50),
            ("P99", 0.01, latency => latency.P99),
            ("P99.9", 0.001, latency => latency.P999),
        ];
        foreach (var (name, shareAbove, read) in percentiles)
        {
            var figure = new BenchFigure($"{id}-{name.ToLowerInvariant()}", $"{title}, {name}", "ms")
            {
                AtMost = name == "P99" ? target : null,
            };
            yield return Figure(seen, figure, report => ReadLatency(report, shareAbove, read));
        }
    }

    private static (double? Value, string? Detail) ReadLatency(ProbeReport report, double shareAbove, Func<LatencyReport, double> read)
    {
        if (report.Latency is not { } latency)
        {
            return s_nothing;
        }

        // Failed connections count as the slowest connections. The probe's percentiles omit them, so a percentile is invalid if too many
        // failed.
        if (latency.Failed > (latency.Count + latency.Failed) * shareAbove)
        {
            return (null, Describe(latency, realTime: true));
        }

        return (read(latency) / 1000, Describe(latency, report.RealTime));
    }

    private static BenchFigure Figure(Measurement seen, BenchFigure figure, Func<ProbeReport, (double? Value, string? Detail)> read)
    {
        var (value, detail) = seen.Report is { } report ? read(report) : s_nothing;
        if (value is null)
        {
            return figure with { Unknown = seen.Problem ?? detail ?? "the probe did not report it" };
        }

        return figure with
        {
            Value = Math.Round(value.Value, 3),
            Detail = detail,
        };
    }

    private static string Describe(RateReport rate) =>
        $"{rate.Lost:N0} of {rate.Sent:N0} packets"
        + (rate.Unread > 0 ? $"; {rate.Unread:N0} more arrived faster than the probe reads" : "")
        + (rate.PerSecond < GossipRate * 0.95 ? $"; the sender reached only {rate.Sent / rate.Seconds:N0} packets/s" : "");

    private static string Describe(LatencyReport latency, bool realTime) =>
        $"{latency.Count:N0} connections"
        + (latency.Failed > 0 ? $", {latency.Failed:N0} more failed" : "")
        + (realTime ? "" : "; without real-time priority, so other work on the nodes is part of it");

    private static string Describe(BpfReport bpf) =>
        $"of {bpf.Cpus} CPUs; "
        + string.Join(", ", Packets(bpf).Select(time => $"{time.Hook} {time.Nanoseconds / time.Runs:N0} ns a run"))
        + $"; at most {Percent(bpf, bpf.Times):0.0} % with sockets' and other hooks";

    private static IEnumerable<BpfTime> Packets(BpfReport bpf) => bpf.Times.Where(time => time is { Hook: "tc" or "xdp", Runs: > 0 });

    private static double Percent(BpfReport bpf, IEnumerable<BpfTime> times) =>
        times.Sum(time => time.Nanoseconds) / (bpf.Seconds * 1e9 * bpf.Cpus) * 100;
}
