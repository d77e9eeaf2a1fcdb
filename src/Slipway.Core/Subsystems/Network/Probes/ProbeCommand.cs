using System.ComponentModel;
using System.Globalization;
using System.Net;

namespace Slipway.Core.Probes;

/// <summary>A slipway-probe command line and its maximum duration. The program exits by itself within that time.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ProbeCommand
{
    private static readonly TimeSpan s_wait = TimeSpan.FromSeconds(15);

    private ProbeCommand(TimeSpan longest, params IReadOnlyList<string> arguments)
    {
        Longest = longest;
        Arguments = arguments;
    }

    public IReadOnlyList<string> Arguments { get; }

    public TimeSpan Longest { get; }

    /// <summary>
    /// Runs a probe server on a port that is chosen after the pod was created. For a port known in advance, use
    /// <see cref="ProbePod.Serve"/>.
    /// </summary>
    public static ProbeCommand Serve(int port, TimeSpan time) =>
        new(time, "serve", "--port", Number(port), "--seconds", Number(time.TotalSeconds));

    /// <summary>Opens a TCP connection.</summary>
    /// <param name="wait">How long to retry. A new Service takes a moment to reach all nodes.</param>
    public static ProbeCommand Connect(IPAddress address, int port, TimeSpan timeout, TimeSpan wait = default) =>
        new(
            timeout + wait,
            "connect",
            Target(address, port),
            "--timeout",
            Number(timeout.TotalMilliseconds),
            "--wait",
            Number(wait.TotalSeconds)
        );

    /// <summary>Sends TCP SYNs from a raw socket, which bypasses socket load balancing, until one is accepted or the time is up.</summary>
    internal static ProbeCommand Syn(IPEndPoint target, TimeSpan wait) =>
        new(wait + TimeSpan.FromSeconds(2), "syn", $"{target}", "--wait", Number(wait.TotalSeconds));

    /// <summary>Calls getHealth of a validator's RPC.</summary>
    internal static ProbeCommand Health(IPEndPoint rpc, TimeSpan timeout) =>
        new(2 * timeout, "health", $"{rpc}", "--timeout", Number(timeout.TotalMilliseconds));

    /// <summary>Resolves a fully qualified DNS name.</summary>
    /// <param name="server">Null for the pod's configured DNS server.</param>
    public static ProbeCommand Resolve(string name, IPAddress? server = null) =>
        new(TimeSpan.FromSeconds(6), ["resolve", name, .. server is null ? (string[])[] : ["--server", $"{server}"]]);

    /// <summary>Sends one packet that must not be fragmented, and waits for its echo.</summary>
    /// <param name="size">The packet size including the IP header, as counted for the MTU.</param>
    /// <param name="port">The port of a probe server; null to send an ICMP echo request, which needs no server.</param>
    public static ProbeCommand Datagram(IPAddress address, int size, int? port = null) =>
        new(TimeSpan.FromSeconds(3), "datagram", $"{address}", "--size", Number(size), "--port", Number(port ?? 0));

    /// <summary>Sends UDP packets to a probe server.</summary>
    /// <param name="perSecond">0 for as fast as possible.</param>
    public static ProbeCommand Rate(IPAddress address, int port, int size, int packets, int perSecond, TimeSpan longest) =>
        new(
            longest + s_wait,
            "rate",
            Target(address, port),
            "--size",
            Number(size),
            "--packets",
            Number(packets),
            "--rate",
            Number(perSecond),
            "--seconds",
            Number(longest.TotalSeconds),
            "--wait",
            "10"
        );

    /// <summary>Measures the latency of new connections to a probe server, with one echo per connection.</summary>
    public static ProbeCommand Latency(IPAddress address, int port, int connections, TimeSpan longest) =>
        new(
            longest + s_wait,
            "latency",
            Target(address, port),
            "--count",
            Number(connections),
            "--seconds",
            Number(longest.TotalSeconds),
            "--wait",
            "10"
        );

    /// <summary>Measures the latency of a validator's RPC: a new connection plus one getHealth call.</summary>
    public static ProbeCommand Rpc(IPAddress address, int port, int connections, TimeSpan longest) =>
        new(longest + s_wait, "rpc", Target(address, port), "--count", Number(connections), "--seconds", Number(longest.TotalSeconds));

    /// <summary>Measures the node's BPF programs, from a pod with <see cref="ProbePod.SeesBpf"/>.</summary>
    public static ProbeCommand Bpf(TimeSpan time) => new(time, "bpf", "--seconds", Number(time.TotalSeconds));

    /// <summary>Lists the node's NAT tables, from a pod with <see cref="ProbePod.SeesNftables"/>.</summary>
    internal static ProbeCommand Nftables { get; } = new(TimeSpan.FromSeconds(5), "nftables");

    /// <summary>Measures TCP throughput to a probe server.</summary>
    public static ProbeCommand Throughput(IPAddress address, int port, int streams, TimeSpan time) =>
        new(
            time + s_wait,
            "throughput",
            Target(address, port),
            "--streams",
            Number(streams),
            "--seconds",
            Number(time.TotalSeconds),
            "--wait",
            "10"
        );

    /// <summary>Binds a socket to a free port in the range and overflows its receive buffer, so that the kernel drops datagrams.</summary>
    internal static ProbeCommand Overflow(int firstPort, int lastPort) =>
        new(TimeSpan.FromSeconds(5), "overflow", "--first-port", Number(firstPort), "--last-port", Number(lastPort));

    /// <summary>Starts TCP handshakes at a steady rate without completing them.</summary>
    internal static ProbeCommand Knock(IPAddress address, int port, int perSecond, int seconds) =>
        new(TimeSpan.FromSeconds(seconds), "knock", Target(address, port), "--rate", Number(perSecond), "--seconds", Number(seconds));

    /// <summary>Sends datagrams of one byte at a steady rate, and expects no answer.</summary>
    internal static ProbeCommand Send(IPAddress address, int port, int perSecond, int seconds) =>
        new(TimeSpan.FromSeconds(seconds), "send", Target(address, port), "--rate", Number(perSecond), "--seconds", Number(seconds));

    private static string Target(IPAddress address, int port) => new IPEndPoint(address, port).ToString();

    private static string Number(double value) => ((long)value).ToString(CultureInfo.InvariantCulture);
}
