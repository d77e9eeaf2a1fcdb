using System.ComponentModel;

namespace Slipway.Core.Probes.Reports;

/// <summary>The JSON object that slipway-probe prints. The probe and the code that parses its output share this source file.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ProbeReport
{
    /// <summary>The command that ran, such as "connect".</summary>
    public required string Command { get; init; }

    /// <summary>The reason why nothing could be measured; null on success.</summary>
    public string? Problem { get; init; }

    /// <summary>
    /// True if the measuring thread had real-time priority. Otherwise, the times include delays from other work on the node.
    /// </summary>
    public bool RealTime { get; init; }

    public AnswerReport? Answer { get; init; }

    public RateReport? Rate { get; init; }

    public LatencyReport? Latency { get; init; }

    public ThroughputReport? Throughput { get; init; }

    public ServeReport? Served { get; init; }

    public BpfReport? Bpf { get; init; }

    /// <summary>The result of the nftables command: the names of the tables that have a NAT chain, in any address family.</summary>
    public IReadOnlyList<string>? NatTables { get; init; }

    /// <summary>
    /// A count that depends on the command. For 'overflow', it is the datagrams dropped at the full socket; for 'knock', the connections
    /// started; for 'send', the datagrams sent.
    /// </summary>
    public long? Packets { get; init; }
}

/// <summary>The result of the connect, resolve and datagram commands.</summary>
/// <param name="Milliseconds">The time until the response or the timeout.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record AnswerReport(ProbeOutcome Outcome, double Milliseconds)
{
    /// <summary>The addresses that a DNS name has.</summary>
    public IReadOnlyList<string> Addresses { get; init; } = [];

    /// <summary>The response of the network path or DNS server, as text.</summary>
    public string? Detail { get; init; }

    /// <summary>The largest packet that the kernel sends on this path, headers included.</summary>
    public int? PathMtu { get; init; }
}

/// <summary>
/// The result of the rate command. Each datagram either arrived, was lost in the network, or was dropped because the server read too
/// slowly.
/// </summary>
/// <param name="PerSecond">The packets per second that reached the server's socket.</param>
/// <param name="Unread">The packets dropped because the server's socket buffer was full; null if the kernel does not report them.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RateReport(long Sent, long Arrived, long Lost, long? Unread, int Size, double Seconds, long PerSecond);

/// <summary>The result of the latency and rpc commands: the time for a new TCP connection plus one response, in microseconds.</summary>
/// <param name="Failed">Connections without an answer; the percentiles do not include them.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record LatencyReport(int Count, int Failed, double P50, double P99, double P999, double Max);

/// <summary>The result of the throughput command: what the server received over all TCP streams.</summary>
/// <param name="Segment">Payload of the largest TCP segment: 8,948 with an MTU of 9,000.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ThroughputReport(long Bytes, double Seconds, double GigabitsPerSecond, int Streams, int Segment);

/// <summary>The result of the serve command.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ServeReport(int Port, long Packets, long Bytes, long Echoed, long Connections, double Seconds);

/// <summary>The result of the bpf command: the run time of all BPF programs on the node, as measured by the kernel.</summary>
/// <param name="Cpus">CPUs of the node.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record BpfReport(double Seconds, int Cpus, IReadOnlyList<BpfTime> Times);

/// <param name="Hook">
/// The hook type: "tc" and "xdp" programs run for each packet. For "other" programs, the measured time includes time in which they were
/// interrupted, so it is an upper bound.
/// </param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record BpfTime(string Hook, long Runs, long Nanoseconds);
