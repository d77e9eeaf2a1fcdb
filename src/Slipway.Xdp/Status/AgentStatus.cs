using System.Text.Json.Serialization;

namespace Slipway.Xdp.Status;

/// <summary>
/// The node agent's status, as it writes it to <c>/run/slipway/xdp/status.json</c> every few seconds and after changes. Written
/// by the agent, read on the node and through the Talos API. A reader must bear fields that it does not know.
/// </summary>
public sealed record AgentStatus
{
    /// <summary>Raised when a field changes its meaning; new fields do not raise it.</summary>
    public const int CurrentSchema = 1;

    public int Schema { get; init; } = CurrentSchema;

    /// <summary>Version of the agent.</summary>
    public required string Version { get; init; }

    /// <summary>A file that was not written for longer than <see cref="EverySeconds"/> is that of an agent that is gone.</summary>
    public required DateTimeOffset WrittenAt { get; init; }

    public required DateTimeOffset StartedAt { get; init; }

    public required int EverySeconds { get; init; }

    /// <summary>The mode in force.</summary>
    public required FilterMode Mode { get; init; }

    /// <summary>Null in other modes than guard.</summary>
    public GuardStatus? Guard { get; init; }

    /// <summary>Null while no program is loaded, and from agents that do not know mode guard.</summary>
    public ObservationStatus? Observation { get; init; }

    /// <summary>True while strangers' limits and content rules are suspended, because the heartbeat could not be written.</summary>
    public bool HeartbeatStale { get; init; }

    /// <summary>Seconds since the program heard of the agent; null when no program is loaded.</summary>
    public double? HeartbeatAgeSeconds { get; init; }

    public required ConfigStatus Config { get; init; }

    public IReadOnlyList<InterfaceStatus> Interfaces { get; init; } = [];

    /// <summary>Only cells that counted something.</summary>
    public IReadOnlyList<CounterStatus> Counters { get; init; } = [];

    public StakeStatus? Stake { get; init; }

    /// <summary>True if the agent limits floods without a usable stake table. Agents before 0.7.0 only observe in that case.</summary>
    [JsonInclude]
    internal bool LimitsWithoutStake { get; init; }

    /// <summary>Null when no program is loaded.</summary>
    public TableStatus? Tables { get; init; }

    public AuditStatus? Audit { get; init; }

    /// <summary>The current floods, in every mode. Agents before 0.6.0 report none.</summary>
    [JsonInclude]
    internal IReadOnlyList<FloodStatus> Floods { get; init; } = [];

    /// <summary>The rate of the smallest pool of peers that a flood has resized, in percent of its limit. Null in mode observe.</summary>
    public int? PoolPercent { get; init; }

    /// <summary>
    /// Optional features that this kernel does not support, by their keys in the configuration, such as <c>marks.metadata</c>.
    /// </summary>
    public IReadOnlyList<string> Unsupported { get; init; } = [];

    /// <summary>Current problems, as text; empty when there are none.</summary>
    public IReadOnlyList<string> Problems { get; init; } = [];

    /// <summary>The state of mode guard for people; null in other modes.</summary>
    public string? DescribeGuard() =>
        Guard switch
        {
            null => null,
            { SparesPeers: true } => $"armed against unknown senders since {Guard.ChangedAt:u}: {Guard.Cause}",
            { Armed: true } => $"armed since {Guard.ChangedAt:u}: {Guard.Cause}",
            _ when !LimitsWithoutStake && Stake?.Stale is { } stale => $"cannot arm, and only observes: {stale}",
            { Arms: 0 } => "ready; it has not armed yet",
            _ => $"ready; it armed {(Guard.Arms == 1 ? "once" : $"{Guard.Arms} times")}, and stood down at {Guard.ChangedAt:u}",
        };
}
