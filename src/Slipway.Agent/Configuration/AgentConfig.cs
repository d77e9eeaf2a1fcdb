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

    /// <summary>Empty: every interface of hardware, each with <see cref="SlotPolicy.Own"/>.</summary>
    public IReadOnlyList<InterfaceConfig> Interfaces { get; init; } = [];

    public IReadOnlyList<PortConfig> Ports { get; init; } = PortConfig.Defaults;

    /// <summary>Take the roles of ports from the node's own contact info, where the validator on this node is the stake source.</summary>
    public bool LearnPorts { get; init; } = true;

    /// <summary>Destinations that the filter looks at. Empty: the addresses of the guarded interfaces.</summary>
    public IReadOnlyList<IPAddress> OwnAddresses { get; init; } = [];

    /// <summary>Sources that nothing ever drops.</summary>
    public IReadOnlyList<IPNetwork> Operators { get; init; } = [];

    /// <summary>The cluster's nodes. Like operators, they are judged only on the validator's UDP ports.</summary>
    public IReadOnlyList<IPNetwork> ClusterNodes { get; init; } = [];

    /// <summary>Sources that are limited less than strangers.</summary>
    public IReadOnlyList<IPNetwork> Known { get; init; } = [];

    /// <summary>Sources whose traffic to guarded ports is dropped.</summary>
    public IReadOnlyList<IPNetwork> Banned { get; init; } = [];

    /// <summary>Ports that are never guarded, beside those of Talos, Kubernetes and Cilium, which need no mention.</summary>
    public IReadOnlyList<PortRange> NeverDrop { get; init; } = [];

    public LimitsConfig Limits { get; init; } = new();

    /// <summary>Null: no sender has priority for its stake.</summary>
    public StakeConfig? Stake { get; init; }

    /// <summary>After so many minutes without a heartbeat of the agent the program no longer limits strangers.</summary>
    public int HeartbeatMinutes { get; init; } = 5;

    public TimeSpan HeartbeatLimit => Mode == FilterMode.Guard ? FloodGuard.HeartbeatLimit : TimeSpan.FromMinutes(HeartbeatMinutes);

    /// <summary>One dropped packet in so many (a power of two) goes to the audit log; 0 is none.</summary>
    public int SampleOneIn { get; init; } = 64;

    public MetricsConfig Metrics { get; init; } = new();

    public AuditConfig? Audit { get; init; }

    public AffinityConfig? Affinity { get; init; }

    public QuarantineConfig? Quarantine { get; init; }

    public MarksConfig Marks { get; init; } = new();

    public ExitBehaviour OnExit { get; init; } = ExitBehaviour.Leave;

    public StatusConfig Status { get; init; } = new();
}

/// <summary>One network interface, by exactly one of name and MAC address. A bond stands for its slaves.</summary>
internal sealed record InterfaceConfig
{
    public string? Name { get; init; }

    /// <summary>Lower case, with colons; survives a rename.</summary>
    public string? Mac { get; init; }

    public SlotPolicy Slot { get; init; } = SlotPolicy.Own;
}

/// <summary>Endpoint for Prometheus: at most one of the two. With neither there is none.</summary>
internal sealed record MetricsConfig
{
    public IPEndPoint? Listen { get; init; } = new(IPAddress.Loopback, 9810);

    /// <summary>Path of a Unix socket.</summary>
    public string? Socket { get; init; }
}

/// <summary>A file of sampled drops, a JSON object a line.</summary>
internal sealed record AuditConfig
{
    public string Path { get; init; } = "/var/log/slipway/xdp-audit.jsonl";

    /// <summary>Lines over the rate are counted, not written; the next line says how many.</summary>
    public int LinesPerSecond { get; init; } = 20;

    /// <summary>Size at which the file is rotated.</summary>
    public long MaxBytes { get; init; } = 8 << 20;

    /// <summary>Number of files that are kept, with the current one.</summary>
    public int Files { get; init; } = 4;
}

/// <summary>CPUs for network processing. An empty list leaves its setting alone.</summary>
internal sealed record AffinityConfig
{
    /// <summary>CPUs for the interfaces' interrupts, one after the other.</summary>
    public IReadOnlyList<int> Irq { get; init; } = [];

    /// <summary>CPUs that share the work of each RX queue after XDP; a NIC with one queue needs it.</summary>
    public IReadOnlyList<int> Rps { get; init; } = [];

    /// <summary>CPUs whose sends are spread over the TX queues in turn.</summary>
    public IReadOnlyList<int> Xps { get; init; } = [];

    /// <summary>Null leaves it alone; true gives each NAPI instance a thread of its own.</summary>
    public bool? ThreadedNapi { get; init; }
}

/// <summary>
/// Packets of strangers over their limit go to other CPUs (cpumap) instead of being dropped, so that their work does not delay
/// stakeholders.
/// </summary>
internal sealed record QuarantineConfig
{
    /// <summary>SLW_QUARANTINE_CPUS of bpf/solana_xdp.h.</summary>
    public const int MaxCpus = 8;

    public required IReadOnlyList<int> Cpus { get; init; }

    /// <summary>Packets per CPU. When the queue is full, only quarantined packets are lost.</summary>
    public int Queue { get; init; } = 512;

    /// <summary>The most that all these CPUs together deliver to the sockets; null for no limit.</summary>
    public int? PacketsPerSecond { get; init; }
}

/// <summary>Marks for later stages. Off by default: Cilium reads metadata, and switches read DSCP.</summary>
internal sealed record MarksConfig
{
    /// <summary>DSCP (0-63) for passed packets of a group; if any group is named, the others get 0.</summary>
    public IReadOnlyDictionary<PeerGroup, int> Dscp { get; init; } = new Dictionary<PeerGroup, int>();

    /// <summary>Four bytes in front of passed packets that say role and class.</summary>
    public bool Metadata { get; init; }
}

internal enum ExitBehaviour
{
    /// <summary>The program stays on its interfaces; without a heartbeat its limits for strangers end after some minutes.</summary>
    Leave,

    /// <summary>SIGTERM takes the program off every interface.</summary>
    Detach,
}

/// <summary>Status files, which operators read through the Talos API.</summary>
internal sealed record StatusConfig
{
    public string Folder { get; init; } = "/run/slipway/xdp";

    public TimeSpan Every { get; init; } = TimeSpan.FromSeconds(5);
}
