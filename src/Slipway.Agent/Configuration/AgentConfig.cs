using System.Net;
using Slipway.Agent.Guarding;
using Slipway.Xdp;
using Slipway.Xdp.Attaching;

namespace Slipway.Agent.Configuration;

/// <summary>
/// The content of <c>/usr/local/etc/slipway/xdp.json</c>. Every key has a default; without the file the filter is off.
/// </summary>
internal sealed record AgentConfig
{
    public static AgentConfig Default { get; } = new();

    public FilterMode Mode { get; init; } = FilterMode.Observe;

    /// <summary>
    /// The interfaces to filter. Empty means every physical interface, each attached with <see cref="SlotPolicy.Own"/>: as its XDP program
    /// if it has none, and otherwise through tcx.
    /// </summary>
    public IReadOnlyList<InterfaceConfig> Interfaces { get; init; } = [];

    public IReadOnlyList<PortConfig> Ports { get; init; } = PortConfig.Defaults;

    /// <summary>Whether to learn port roles from the node's validator.</summary>
    public bool LearnPorts { get; init; } = true;

    /// <summary>The destination addresses to filter. Empty means the addresses of the guarded interfaces.</summary>
    public IReadOnlyList<IPAddress> OwnAddresses { get; init; } = [];

    /// <summary>Operator networks. Their traffic is checked only on the validator's UDP ports.</summary>
    public IReadOnlyList<IPNetwork> Operators { get; init; } = [];

    /// <summary>The cluster's nodes. As with operators, their traffic is checked only on the validator's UDP ports.</summary>
    public IReadOnlyList<IPNetwork> ClusterNodes { get; init; } = [];

    /// <summary>Sources that get higher rate limits than unknown senders.</summary>
    public IReadOnlyList<IPNetwork> Known { get; init; } = [];

    /// <summary>Sources whose traffic to guarded ports is dropped.</summary>
    public IReadOnlyList<IPNetwork> Banned { get; init; } = [];

    /// <summary>Ports that are never guarded, in addition to the built-in ports of Talos, Kubernetes and Cilium.</summary>
    public IReadOnlyList<PortRange> NeverDrop { get; init; } = [];

    public LimitsConfig Limits { get; init; } = new();

    /// <summary>The source of stake data. If null, the source is <see cref="Validator"/>.</summary>
    public StakeConfig? Stake { get; init; }

    /// <summary>The RPC of the node's validator, which may not run; null if the filter is off, or no port has the role rpc.</summary>
    public StakeConfig? Validator =>
        Stake is { IsOwnValidator: true } ? Stake
        : Mode != FilterMode.Off && Ports.FirstOrDefault(port => port.Role == PortRole.Rpc) is { } rpc
            ? new StakeConfig { Rpc = new Uri($"http://127.0.0.1:{rpc.Ports.First}") }
        : null;

    /// <summary>Minutes without an agent heartbeat after which the XDP program stops rate limiting unknown senders.</summary>
    public int HeartbeatMinutes { get; init; } = 5;

    public TimeSpan HeartbeatLimit => Mode == FilterMode.Guard ? FloodGuard.HeartbeatLimit : TimeSpan.FromMinutes(HeartbeatMinutes);

    /// <summary>One in this many dropped packets (a power of two) is sampled for the audit log. 0 disables sampling.</summary>
    public int SampleOneIn { get; init; } = 64;

    public MetricsConfig Metrics { get; init; } = new();

    public AuditConfig? Audit { get; init; }

    public AffinityConfig? Affinity { get; init; }

    public QuarantineConfig? Quarantine { get; init; }

    public MarksConfig Marks { get; init; } = new();

    public ExitBehaviour OnExit { get; init; } = ExitBehaviour.Leave;

    public StatusConfig Status { get; init; } = new();
}

/// <summary>A network interface, selected by either name or MAC address. A bond selects its slave interfaces.</summary>
internal sealed record InterfaceConfig
{
    public string? Name { get; init; }

    /// <summary>The MAC address, in lower case with colons. Unlike the name, it still matches after the interface is renamed.</summary>
    public string? Mac { get; init; }

    public SlotPolicy Slot { get; init; } = SlotPolicy.Own;
}

/// <summary>The Prometheus endpoint: a TCP address or a Unix socket, not both. If neither is set, the endpoint is disabled.</summary>
internal sealed record MetricsConfig
{
    public IPEndPoint? Listen { get; init; } = new(IPAddress.Loopback, 9810);

    /// <summary>Path of a Unix socket.</summary>
    public string? Socket { get; init; }
}

/// <summary>Settings for the log of sampled drops, which has one JSON object per line.</summary>
internal sealed record AuditConfig
{
    public string Path { get; init; } = "/var/log/slipway/xdp-audit.jsonl";

    /// <summary>The rate limit for log lines. Excess lines are dropped, and the next written line reports their number.</summary>
    public int LinesPerSecond { get; init; } = 20;

    /// <summary>Size at which the file is rotated.</summary>
    public long MaxBytes { get; init; } = 8 << 20;

    /// <summary>Number of files to keep, including the current file.</summary>
    public int Files { get; init; } = 4;
}

/// <summary>CPUs for network processing. An empty list leaves its setting alone.</summary>
internal sealed record AffinityConfig
{
    /// <summary>CPUs for the interfaces' interrupts, assigned round-robin.</summary>
    public IReadOnlyList<int> Irq { get; init; } = [];

    /// <summary>
    /// CPUs for receive packet steering (RPS), which share each RX queue's work after XDP. A single-queue NIC needs RPS to use more than
    /// one CPU.
    /// </summary>
    public IReadOnlyList<int> Rps { get; init; } = [];

    /// <summary>CPUs for transmit packet steering (XPS), assigned to the TX queues round-robin.</summary>
    public IReadOnlyList<int> Xps { get; init; } = [];

    /// <summary>True runs each NAPI instance in its own thread. Null leaves the setting unchanged.</summary>
    public bool? ThreadedNapi { get; init; }
}

/// <summary>
/// Settings for the quarantine, which redirects over-limit packets of unknown senders to other CPUs (cpumap) instead of dropping them.
/// Processing those packets then does not delay staked peers.
/// </summary>
internal sealed record QuarantineConfig
{
    /// <summary>The maximum number of quarantine CPUs (SLW_QUARANTINE_CPUS in bpf/solana_xdp.h).</summary>
    public const int MaxCpus = 8;

    public required IReadOnlyList<int> Cpus { get; init; }

    /// <summary>The queue length per CPU, in packets. When the queue is full, only quarantined packets are lost.</summary>
    public int Queue { get; init; } = 512;

    /// <summary>The combined rate at which the quarantine CPUs may deliver packets to sockets; null for no limit.</summary>
    public int? PacketsPerSecond { get; init; }
}

/// <summary>Packet marks for later processing stages. Off by default, because Cilium reads XDP metadata and switches act on DSCP.</summary>
internal sealed record MarksConfig
{
    /// <summary>The DSCP value (0-63) for each group's passed packets. If any group is listed, the other groups get 0.</summary>
    public IReadOnlyDictionary<PeerGroup, int> Dscp { get; init; } = new Dictionary<PeerGroup, int>();

    /// <summary>Whether to prefix passed packets with four bytes of XDP metadata that hold the role and class.</summary>
    public bool Metadata { get; init; }
}

internal enum ExitBehaviour
{
    /// <summary>The program stays attached. Without a heartbeat, it stops rate limiting unknown senders after a few minutes.</summary>
    Leave,

    /// <summary>SIGTERM detaches the program from every interface.</summary>
    Detach,
}

/// <summary>Status files, which operators read through the Talos API.</summary>
internal sealed record StatusConfig
{
    public string Folder { get; init; } = "/run/slipway/xdp";

    public TimeSpan Every { get; init; } = TimeSpan.FromSeconds(5);
}
