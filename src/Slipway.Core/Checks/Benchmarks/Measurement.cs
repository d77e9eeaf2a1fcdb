using System.ComponentModel;
using Slipway.Core.Probes.Reports;

namespace Slipway.Core.Benchmarks;

/// <summary>A probe's report, or the reason why there is none.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record Measurement(ProbeReport? Report, string? Problem)
{
    public static Measurement From(ProbeReport report) => new(report.Problem is null ? report : null, report.Problem);

    public static Measurement Missing(string reason) => new(null, reason);
}

/// <summary>All measurements of one 'slipway bench network'.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record NetworkMeasurements
{
    public required GossipMeasurements Gossip { get; init; }

    /// <summary>Connections through a Service.</summary>
    public required Measurement Service { get; init; }

    /// <summary>Connections to the same pod without a Service.</summary>
    public required Measurement Direct { get; init; }

    public required Measurement Rpc { get; init; }

    public required Measurement Throughput { get; init; }
}

/// <summary>UDP to a gossip port.</summary>
/// <param name="Flood">The result of one sender at its maximum rate.</param>
/// <param name="Steady">The result at the target rate.</param>
/// <param name="Receiving">CPU use of the receiving node's BPF programs at the steady rate.</param>
/// <param name="Sending">CPU use of the sending node's BPF programs. Cilium may use more CPU there than on the receiver.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record GossipMeasurements(Measurement Flood, Measurement Steady, Measurement Receiving, Measurement Sending)
{
    public static GossipMeasurements Missing(Measurement reason) => new(reason, reason, reason, reason);
}
