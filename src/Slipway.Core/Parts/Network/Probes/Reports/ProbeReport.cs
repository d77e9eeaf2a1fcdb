using System.ComponentModel;

namespace Slipway.Core.Probes.Reports;

/// <summary>The one JSON object that slipway-probe prints. The program and its readers share this file.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ProbeReport
{
    /// <summary>The command that ran, such as "connect".</summary>
    public required string Command { get; init; }

    /// <summary>Why nothing could be measured; null when something was.</summary>
    public string? Problem { get; init; }

    /// <summary>
    /// True when the measuring thread had real-time priority. Without it, other work on the node is part of each time.
    /// </summary>
    public bool RealTime { get; init; }

    public AnswerReport? Answer { get; init; }

    public RateReport? Rate { get; init; }

    public LatencyReport? Latency { get; init; }

    public ThroughputReport? Throughput { get; init; }

    public ServeReport? Served { get; init; }

    public BpfReport? Bpf { get; init; }

    /// <summary>Result of nftables: the names of the tables that have a NAT chain, in any address family.</summary>
    public IReadOnlyList<string>? NatTables { get; init; }

    /// <summary>Result of overflow: datagrams that found the socket full. Of knock: connections begun. Of send: datagrams sent.</summary>
    public long? Packets { get; init; }
}

/// <summary>Result of connect, resolve and datagram.</summary>
/// <param name="Milliseconds">Until the answer, or until the probe gave up.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record AnswerReport(ProbeOutcome Outcome, double Milliseconds)
{
    /// <summary>The addresses that a DNS name has.</summary>
    public IReadOnlyList<string> Addresses
    {
        get => field ?? [];
        init;
    }

    /// <summary>The response of the network path or DNS server, as text.</summary>
    public string? Detail { get; init; }

    /// <summary>The largest packet that the kernel sends on this path, headers included.</summary>
    public int? PathMtu { get; init; }
}

/// <summary>Result of rate. Each datagram has arrived, is lost on the way, or was dropped because the server read too slowly.</summary>
/// <param name="PerSecond">Packets that reached the server's socket, a second.</param>
/// <param name="Unread">Packets that reached the server's socket and found it full; null when the kernel does not say.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RateReport(long Sent, long Arrived, long Lost, long? Unread, int Size, double Seconds, long PerSecond);

/// <summary>Result of latency and rpc: a new TCP connection and one answer, in microseconds.</summary>
/// <param name="Failed">Connections without an answer; the percentiles do not include them.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record LatencyReport(int Count, int Failed, double P50, double P99, double P999, double Max);

/// <summary>Result of throughput: what the server received over all TCP streams.</summary>
/// <param name="Segment">Payload of the largest TCP segment: 8,948 with an MTU of 9,000.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ThroughputReport(long Bytes, double Seconds, double GigabitsPerSecond, int Streams, int Segment);

/// <summary>Result of serve.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ServeReport(int Port, long Packets, long Bytes, long Echoed, long Connections, double Seconds);

/// <summary>Result of bpf: the run time of all BPF programs of the node, by the kernel's own clock.</summary>
/// <param name="Cpus">CPUs of the node.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record BpfReport(double Seconds, int Cpus, IReadOnlyList<BpfTime> Times);

/// <param name="Hook">"tc" and "xdp" see each packet. "other" counts interruptions as well, so its time is an upper limit.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record BpfTime(string Hook, long Runs, long Nanoseconds);
