using System.ComponentModel;
using System.Text.Json;
using System.Text.Json.Serialization;
using Slipway.Core.Evidence.Answers;

namespace Slipway.Core.Filter;

/// <summary>
/// The part of an agent's status file that a run judges. The file is the agent's (Slipway.Xdp, AgentStatus), of which this
/// project knows nothing but the text.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record FilterStatus
{
    /// <summary>Another number means that fields mean something else.</summary>
    private const int KnownSchema = 1;

    public int Schema { get; init; }

    /// <summary>Version of the agent.</summary>
    public string Version
    {
        get => field ?? "";
        init;
    }

    public DateTimeOffset WrittenAt { get; init; }

    [JsonInclude]
    internal DateTimeOffset StartedAt { get; init; }

    public int EverySeconds { get; init; }

    public FilterMode Mode { get; init; }

    /// <summary>Null in other modes than guard.</summary>
    public FilterGuard? Guard { get; init; }

    /// <summary>Null while no program is loaded, and from agents that do not know mode guard.</summary>
    public FilterObservation? Observation { get; init; }

    /// <summary>True while the program does not hear of its agent, and lets strangers through.</summary>
    public bool HeartbeatStale { get; init; }

    public FilterConfigStatus? Config { get; init; }

    public IReadOnlyList<FilterInterface>? Interfaces { get; init; }

    /// <summary>Since the filter was loaded.</summary>
    public IReadOnlyList<FilterCounter>? Counters { get; init; }

    /// <summary>Null where the configuration names no stake source.</summary>
    public FilterStake? Stake { get; init; }

    /// <summary>False for agents before 0.7.0, which drop a flood only with a fresh stake table that lists the node.</summary>
    [JsonInclude]
    internal bool LimitsWithoutStake { get; init; }

    /// <summary>As the agent reports them.</summary>
    public IReadOnlyList<string>? Problems { get; init; }

    /// <summary>The interfaces that the filter is to be in front of. The loopback is none of them, whoever names it.</summary>
    public IReadOnlyList<FilterInterface> Guarded => [.. (Interfaces ?? []).Where(link => link.IsWanted && link.Name != "lo")];

    /// <summary>Null for what is no status, or one of a schema that this code does not know.</summary>
    public static FilterStatus? Read(string text) =>
        AnswerJson.Read(text, FilterStatusJson.Default.FilterStatus) is { Schema: KnownSchema, Config: not null } status ? status : null;

    /// <summary>NICs of the spec that the agent does not guard, and gives no reason for.</summary>
    public IReadOnlyList<string> FindUnguarded(NodeSpec node)
    {
        List<string> named = [.. (node.Interface?.Nics ?? []).Except(Guarded.Select(link => link.Name), StringComparer.Ordinal)];
        return named.Count == 0 && Guarded.Count < node.Interface?.Bond?.Members.Count ? [$"every member of {node.Interface.Name}"] : named;
    }

    /// <summary>Finds the problem of an interrupt that the kernel would not move. The filter works all the same.</summary>
    internal string? FindAffinityProblem() =>
        Problems?.FirstOrDefault(problem => problem?.StartsWith("affinity:", StringComparison.Ordinal) == true);

    /// <summary>Finds a problem that may keep a filter attached, which a busy port or a full disk does not.</summary>
    internal string? FindKernelProblem() =>
        Problems?.FirstOrDefault(problem =>
            problem?.StartsWith("metrics:", StringComparison.Ordinal) == false
            && !problem.StartsWith("the configuration cannot be kept", StringComparison.Ordinal)
        );

    /// <summary>
    /// True for the problem with which an agent before 0.7.0 says that it observes for lack of a stake source. That is no fault of the
    /// agent, and <see cref="FilterProtection"/> reports it.
    /// </summary>
    internal static bool IsFallback(string? problem) => problem?.StartsWith("mode is observe, not", StringComparison.Ordinal) == true;

    /// <inheritdoc cref="Summarize"/>
    internal FilterProtection DecideProtection(DateTimeOffset? now = null) => FilterProtection.Decide(Summarize(now));

    /// <param name="now">The node's time. Null if it is unknown, or if the caller has seen that the status is current.</param>
    internal FilterAgentObservation Summarize(DateTimeOffset? now = null) =>
        new(Config?.LoadedAt ?? default, Config?.HasFile == true, Mode)
        {
            Silence = now is { } time ? FilterJudge.Silence(WrittenAt, EverySeconds, time) : null,
            IsAttached = Guarded.Any(link => link.Attach != "none"),
            Fault = HeartbeatStale ? "the filter lost contact with its agent" : BlindFilter.Find(this),
            LimitsWithoutStake = LimitsWithoutStake,
            HasStakeSource = Stake is not null,
            IsInStakeTable = Stake is { AgeSeconds: not null, HasNode: true },
            StakeProblem = Stake switch
            {
                null => "xdp.stake is not set",
                { AgeSeconds: null } => "the stake source has not responded yet",
                { HasNode: false } => "this node is not in the stake table",
                _ => Stake.Stale,
            },
        };
}

/// <param name="Missing">True when there is no file.</param>
/// <param name="Findings">Errors in the current file; the last good one is in force then.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record FilterConfigStatus(bool Missing, IReadOnlyList<string>? Findings)
{
    [JsonInclude]
    internal DateTimeOffset LoadedAt { get; init; }

    /// <summary>Agents from before that mode tell so only by the words of their refusal.</summary>
    internal bool LacksGuard =>
        Findings?.Any(finding => finding?.Contains("mode: found \"guard\"", StringComparison.Ordinal) == true) == true;

    /// <summary>Agents up to 0.3.1 take the empty mount point of a removed document for a bad file.</summary>
    internal bool HasFile =>
        !Missing && Findings?.Any(finding => finding?.Contains("the file is empty", StringComparison.Ordinal) == true) != true;
}

/// <param name="AgeSeconds">Age of the stake table; null before the first good answer.</param>
/// <param name="HasNode">An address of the node itself is in the table, which shows that the table is of its Solana cluster.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record FilterStake(double? AgeSeconds, bool HasNode)
{
    /// <summary>Why this table gives staked senders no priority; null when it does.</summary>
    public string? Stale { get; init; }
}

/// <param name="Seconds">How long the agent has observed with its present configuration.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record FilterObservation(double Seconds)
{
    [JsonInclude]
    internal NodeLosses? Lost { get; init; }

    /// <summary>The growth of the counters in that time.</summary>
    [JsonInclude]
    internal IReadOnlyList<FilterCounter>? Counters { get; init; }
}

/// <summary>The node lost these packets outside the filter: at the validator's sockets, in CPUs' backlogs and in NICs' rings.</summary>
internal sealed record NodeLosses(long UdpReceiveErrors, long SoftnetDrops, long NicMissed)
{
    public long Sum() => UdpReceiveErrors + SoftnetDrops + NicMissed;
}

/// <param name="Armed">True while the filter drops.</param>
/// <param name="Arms">How often it armed since the agent started.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record FilterGuard(bool Armed, long Arms)
{
    /// <summary>Null from agents before 0.5.0, which only a loss arms.</summary>
    [JsonInclude]
    internal long? ArmsByLoss { get; init; }
}

/// <param name="Slot">Requested mode: <c>own</c>, <c>follow</c>, <c>tcx</c>, <c>off</c>.</param>
/// <param name="Attach">Actual mode; <c>none</c> when the filter is not before this interface.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record FilterInterface(string Name, string Slot, string Attach, string? Why)
{
    public bool IsWanted => Slot != "off";

    /// <summary>Who holds the XDP slot; empty while it is free.</summary>
    [JsonInclude]
    internal string? Owner { get; init; }

    /// <summary>The number of received packets that the driver has counted.</summary>
    [JsonInclude]
    internal ulong RxPackets { get; init; }

    /// <summary>
    /// False for a filter at tc that was to be at XDP. It goes there when another program holds the hook or the driver has none, and works
    /// with several times the CPU. A filter that follows is meant to wait at tc until the validator has taken the slot.
    /// </summary>
    public bool IsAsWanted =>
        Attach is "driver-frags" or "driver" or "generic" or "follow"
        || (Attach == "tcx" && (Slot, Owner) is (XdpSlots.Tcx, _) or (XdpSlots.Follow, ""));
}

/// <param name="Group">Senders: <c>Staked</c>, <c>Unknown</c> …</param>
/// <param name="Verdict"><c>Pass</c>, <c>Drop</c>, <c>WouldDrop</c> …</param>
/// <param name="Reason">Such as <c>SourceLimit</c>.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record FilterCounter(string? Group, string? Verdict, string? Reason, ulong Packets)
{
    /// <summary>Of the port, such as <c>Gossip</c> or <c>Rpc</c>.</summary>
    public string? Role { get; init; }
}

[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web,
    UseStringEnumConverter = true,
    RespectNullableAnnotations = true,
    GenerationMode = JsonSourceGenerationMode.Metadata
)]
[JsonSerializable(typeof(FilterStatus))]
[JsonSerializable(typeof(PortLimits))]
internal sealed partial class FilterStatusJson : JsonSerializerContext;
