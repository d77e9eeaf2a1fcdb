using System.Text.Json.Serialization;

namespace Slipway.Xdp.Status;

/// <summary>
/// The node agent's status, which it writes to <c>/run/slipway/xdp/status.json</c> every few seconds and after changes. The file is read on
/// the node and through the Talos API. Readers must ignore unknown fields.
/// </summary>
public sealed record AgentStatus
{
    /// <summary>The schema version. It is incremented when a field changes its meaning, but not for new fields.</summary>
    public const int CurrentSchema = 1;

    [JsonRequired]
    public int Schema { get; init; } = CurrentSchema;

    /// <summary>Version of the agent.</summary>
    public required string Version { get; init; }

    /// <summary>
    /// When the file was written. If that was several intervals of <see cref="EverySeconds"/> ago, the agent is presumably not running.
    /// </summary>
    public required DateTimeOffset WrittenAt { get; init; }

    public required DateTimeOffset StartedAt { get; init; }

    public required int EverySeconds { get; init; }

    /// <summary>The mode in force.</summary>
    public required FilterMode Mode { get; init; }

    /// <summary>The state of guard mode; null in other modes.</summary>
    public GuardStatus? Guard { get; init; }

    /// <summary>Statistics under the current configuration. Null while no program is loaded, and from agents without guard mode.</summary>
    public ObservationStatus? Observation { get; init; }

    /// <summary>
    /// True while the agent's last heartbeat is older than the limit, which suspends the filter's content checks and rate limits.
    /// </summary>
    public bool HeartbeatStale { get; init; }

    /// <summary>Seconds since the agent's last heartbeat; null when no program is loaded.</summary>
    public double? HeartbeatAgeSeconds { get; init; }

    public required ConfigStatus Config { get; init; }

    public IReadOnlyList<InterfaceStatus> Interfaces { get; init; } = [];

    /// <summary>The program's nonzero counters.</summary>
    public IReadOnlyList<CounterStatus> Counters { get; init; } = [];

    public StakeStatus? Stake { get; init; }

    /// <summary>True if the agent limits floods without a usable stake table. Agents before 0.7.0 only observe in that case.</summary>
    [JsonInclude]
    internal bool LimitsWithoutStake { get; init; }

    /// <summary>How full the program's tables are; null when no program is loaded.</summary>
    public TableStatus? Tables { get; init; }

    public AuditStatus? Audit { get; init; }

    /// <summary>The current floods, in every mode. Agents before 0.6.0 report none.</summary>
    [JsonInclude]
    internal IReadOnlyList<FloodStatus> Floods { get; init; } = [];

    /// <summary>
    /// The lowest current rate among the peers' shared rate limits that were adapted to a flood, in percent of the configured rate. Null in
    /// observe mode, or if no limit was adapted.
    /// </summary>
    public int? PoolPercent { get; init; }

    /// <summary>
    /// Optional features that this kernel does not support, by their keys in the configuration, such as <c>marks.metadata</c>.
    /// </summary>
    public IReadOnlyList<string> Unsupported { get; init; } = [];

    /// <summary>Current problems, as text; empty when there are none.</summary>
    public IReadOnlyList<string> Problems { get; init; } = [];

    /// <summary>Describes the state of guard mode as text; returns null in other modes.</summary>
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
