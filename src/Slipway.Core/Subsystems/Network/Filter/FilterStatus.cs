using System.ComponentModel;
using System.Text.Json;
using System.Text.Json.Serialization;
using Slipway.Core.Doctor;
using Slipway.Core.Evidence.Answers;

namespace Slipway.Core.Filter;

/// <summary>
/// The fields of the filter agent's status file that a run evaluates. The agent defines the format (Slipway.Xdp, AgentStatus); this project
/// only parses its JSON.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record FilterStatus
{
    /// <summary>The supported schema version. In other versions, the fields may have different meanings.</summary>
    private const int KnownSchema = 1;

    public int Schema { get; init; }

    /// <summary>Version of the agent.</summary>
    public string Version { get; init; } = "";

    public DateTimeOffset WrittenAt { get; init; }

    [JsonInclude]
    internal DateTimeOffset StartedAt { get; init; }

    public int EverySeconds { get; init; }

    public FilterMode Mode { get; init; }

    /// <summary>Null unless the mode is guard.</summary>
    public FilterGuard? Guard { get; init; }

    /// <summary>Null if no program is loaded or the agent is too old to support guard mode.</summary>
    public FilterObservation? Observation { get; init; }

    /// <summary>True while the eBPF program receives no heartbeat from its agent and therefore passes unknown senders.</summary>
    public bool HeartbeatStale { get; init; }

    public FilterConfigStatus? Config { get; init; }

    public IReadOnlyList<FilterInterface>? Interfaces { get; init; }

    /// <summary>The packet counters since the filter was loaded.</summary>
    public IReadOnlyList<FilterCounter>? Counters { get; init; }

    /// <summary>Null if the node has neither a configured stake source nor a validator that responds.</summary>
    public FilterStake? Stake { get; init; }

    /// <summary>False for agents before 0.7.0, which drop a flood only with a fresh stake table that lists the node.</summary>
    [JsonInclude]
    internal bool LimitsWithoutStake { get; init; }

    /// <summary>The problems that the agent reports.</summary>
    public IReadOnlyList<string>? Problems { get; init; }

    /// <summary>The interfaces that the filter must protect. Never includes the loopback interface, even if it is configured.</summary>
    public IReadOnlyList<FilterInterface> Guarded => [.. (Interfaces ?? []).Where(link => link.IsWanted && link.Name != "lo")];

    /// <summary>Parses a status; null if the text is invalid or has an unknown schema version.</summary>
    public static FilterStatus? Read(string text) =>
        StrictJson.Read(text, FilterStatusJson.Default.FilterStatus) is { Schema: KnownSchema, Config: not null } status ? status : null;

    /// <summary>Returns the NICs in the spec that are missing from the agent's list of protected interfaces.</summary>
    public IReadOnlyList<string> FindUnguarded(NodeSpec node)
    {
        List<string> named = [.. (node.Interface?.Nics ?? []).Except(Guarded.Select(link => link.Name), StringComparer.Ordinal)];
        return named.Count == 0 && Guarded.Count < node.Interface?.Bond?.Members.Count ? [$"every member of {node.Interface.Name}"] : named;
    }

    /// <summary>
    /// Returns the problem that the kernel refused to change an interrupt's CPU affinity, if reported. The filter still works in that case.
    /// </summary>
    internal string? FindAffinityProblem() =>
        Problems?.FirstOrDefault(problem => problem?.StartsWith("affinity:", StringComparison.Ordinal) == true);

    /// <summary>
    /// Returns a reported problem that may have left a filter attached. Ignores errors about the metrics endpoint and about saving the
    /// configuration, which do not affect the kernel.
    /// </summary>
    internal string? FindKernelProblem() =>
        Problems?.FirstOrDefault(problem =>
            problem?.StartsWith("metrics:", StringComparison.Ordinal) == false
            && !problem.StartsWith("the configuration cannot be kept", StringComparison.Ordinal)
        );

    /// <summary>
    /// True for the message by which an agent before 0.7.0 reports that it fell back to observe mode because it has no stake source. This
    /// is not an agent failure; <see cref="FilterProtection"/> reports it instead.
    /// </summary>
    internal static bool IsFallback(string? problem) => problem?.StartsWith("mode is observe, not", StringComparison.Ordinal) == true;

    /// <inheritdoc cref="Summarize"/>
    internal FilterProtection DecideProtection(DateTimeOffset? now = null) => FilterProtection.Decide(Summarize(now));

    /// <param name="now">The node's time. Null if it is unknown, or if the caller has already checked that the status is current.</param>
    internal FilterAgentObservation Summarize(DateTimeOffset? now = null) =>
        new(Config?.LoadedAt ?? default, Config?.HasFile == true, Mode)
        {
            Silence = now is { } time ? FilterJudge.Silence(WrittenAt, EverySeconds, time) : null,
            IsAttached = Guarded.Any(link => link.Attach != "none"),
            AtTc = Guarded.FirstOrDefault(link => link.Attach == "tcx") is { } atTc
                ? $"it runs at tc instead of XDP on {atTc.Name}, which needs more CPU ({atTc.ExplainTc()})"
                : null,
            Fault = HeartbeatStale ? "the filter lost contact with its agent" : UnparsedPacketDetector.Find(this),
            LimitsWithoutStake = LimitsWithoutStake,
            HasStakeSource = Stake is not null,
            IsInStakeTable = Stake is { AgeSeconds: not null, HasNode: true },
            StakeProblem = Stake switch
            {
                null when !LimitsWithoutStake || FilterProtection.NeedsStakeKey(Version) => "xdp.stake is not set",
                null => "no validator on the node reports stakes",
                { AgeSeconds: null } => "the stake source has not responded yet",
                { HasNode: false } => "this node is not in the stake table",
                _ => Stake.Stale,
            },
        };
}

/// <param name="Missing">True when there is no file.</param>
/// <param name="Findings">Errors in the current file. The agent keeps using the last valid file.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record FilterConfigStatus(bool Missing, IReadOnlyList<string>? Findings)
{
    [JsonInclude]
    internal DateTimeOffset LoadedAt { get; init; }

    /// <summary>True if the agent is too old for guard mode, which only the text of its rejection reveals.</summary>
    internal bool LacksGuard =>
        Findings?.Any(finding => finding?.Contains("mode: found \"guard\"", StringComparison.Ordinal) == true) == true;

    /// <summary>
    /// True if the agent has a settings file. Agents up to 0.3.1 report the empty mount point of a removed document as an invalid file
    /// instead of a missing file.
    /// </summary>
    internal bool HasFile =>
        !Missing && Findings?.Any(finding => finding?.Contains("the file is empty", StringComparison.Ordinal) == true) != true;
}

/// <param name="AgeSeconds">The age of the stake table; null until the stake source has responded successfully.</param>
/// <param name="HasNode">
/// True if the table lists an address of this node, which proves that the table belongs to the node's Solana cluster.
/// </param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record FilterStake(double? AgeSeconds, bool HasNode)
{
    /// <summary>Why this table gives staked senders no priority; null when it does.</summary>
    public string? Stale { get; init; }
}

/// <param name="Seconds">The time since the agent loaded its current configuration.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record FilterObservation(double Seconds)
{
    [JsonInclude]
    internal NodeLosses? Lost { get; init; }

    /// <summary>The increase of the counters during that time.</summary>
    [JsonInclude]
    internal IReadOnlyList<FilterCounter>? Counters { get; init; }
}

/// <summary>
/// Packets that the node lost outside the filter: at the validator's sockets, in the CPU backlog queues and in the NIC rings.
/// </summary>
internal sealed record NodeLosses(long UdpReceiveErrors, long SoftnetDrops, long NicMissed)
{
    public long Sum() => UdpReceiveErrors + SoftnetDrops + NicMissed;
}

/// <param name="Armed">True while the guard is armed, which means that the filter drops packets.</param>
/// <param name="Arms">The number of times that the guard was armed since the agent started.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record FilterGuard(bool Armed, long Arms)
{
    /// <summary>
    /// The number of times that packet loss armed the guard. Null for agents before 0.5.0, where loss is the only trigger.
    /// </summary>
    [JsonInclude]
    internal long? ArmsByLoss { get; init; }
}

/// <param name="Slot">Requested mode: <c>own</c>, <c>follow</c>, <c>tcx</c>, <c>off</c>.</param>
/// <param name="Attach">The actual attach mode; <c>none</c> if the filter is not attached to this interface.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record FilterInterface(string Name, string Slot, string Attach, string? Why)
{
    public bool IsWanted => Slot != "off";

    /// <summary>The program that occupies the XDP slot; empty if the slot is free.</summary>
    [JsonInclude]
    internal string? Owner { get; init; }

    /// <summary>The number of received packets that the driver has counted.</summary>
    [JsonInclude]
    internal ulong RxPackets { get; init; }

    [JsonInclude]
    internal string? Driver { get; init; }

    [JsonInclude]
    internal int Mtu { get; init; }

    /// <summary>
    /// True if the filter is attached as requested. False if it is not attached, or fell back from XDP to tc, which uses several times as
    /// much CPU. The filter falls back when another program occupies the XDP hook or the driver has no XDP support. In follow mode, tc is
    /// expected until the validator takes the XDP slot.
    /// </summary>
    public bool IsAsWanted =>
        Attach is "driver-frags" or "driver" or "generic" or "follow"
        || (Attach == "tcx" && (Slot, Owner) is (XdpSlots.Tcx, _) or (XdpSlots.Follow, ""));

    /// <summary>Says why the filter runs at tc. If the spec asks for that, the agent does not know the reason.</summary>
    internal string? ExplainTc()
    {
        var refusal = NicDriver.Find(Driver)?.FindXdpRefusals(new NicSetup(Mtu, 0), XdpProgram.WithFragments).FirstOrDefault();
        return Slot == XdpSlots.Tcx ? refusal?.Reason ?? "the node's profile has xdpSlot: tcx" : Why;
    }
}

/// <param name="Group">The sender group, such as <c>Staked</c> or <c>Unknown</c>.</param>
/// <param name="Verdict"><c>Pass</c>, <c>Drop</c>, <c>WouldDrop</c> …</param>
/// <param name="Reason">Such as <c>SourceLimit</c>.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record FilterCounter(string? Group, string? Verdict, string? Reason, ulong Packets)
{
    /// <summary>The role of the port, such as <c>Gossip</c> or <c>Rpc</c>.</summary>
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
