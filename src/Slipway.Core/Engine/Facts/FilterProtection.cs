using System.Text.Json.Serialization;
using Slipway.Core.Installers;

namespace Slipway.Core.Filter;

/// <summary>
/// Whether the XDP filter on one node protects against floods. All views show this result. The state depends only on what the node reports;
/// the spec only selects the next step.
/// </summary>
/// <param name="Cause">Why the protection is limited; null if the filter drops floods and gives priority to staked senders.</param>
internal sealed record FilterProtection(FilterState State, string? Cause)
{
    private static readonly ReleaseVersion s_limitsWithoutStake = new(0, 7, 0);

    private static readonly ReleaseVersion s_asksValidator = new(0, 8, 0);

    public static FilterProtection Missing { get; } =
        new(FilterState.Missing, $"the node booted an image without the extension {FilterExtension.Name}");

    public static FilterProtection Stopped { get; } = new(FilterState.Off, "its agent is stopped") { IsAgentStopped = true };

    /// <summary>The next step for a filter that does not drop floods; null until <see cref="WithStep"/> is called.</summary>
    [JsonIgnore]
    public NextStep? Step { get; private init; }

    public string? Fix => Step?.ToString();

    [JsonIgnore]
    public bool DropsFloods => State is FilterState.Protecting or FilterState.ProtectingWithPriority;

    /// <summary>True if the agent is too old to drop floods without a stake table, and has no usable table.</summary>
    [JsonIgnore]
    public bool NeedsUpgrade { get; private init; }

    [JsonIgnore]
    public string Label =>
        State == FilterState.ProtectingWithPriority ? "protecting with priority for stake" : $"{State}".ToLowerInvariant();

    /// <summary>Says where and why the filter runs at tc instead of XDP; null if it does not.</summary>
    internal string? AtTc { get; init; }

    /// <summary>True if the agent has a fault that changing the filter's mode or the node's image does not fix.</summary>
    private bool IsFaulty { get; init; }

    private bool IsAgentStopped { get; init; }

    /// <summary>True for an agent before 0.7.0, for which 'xdp mode guard' requires a stake source in the spec.</summary>
    private bool IsAgentOld { get; init; }

    public static FilterProtection Unknown(string? cause) => new(FilterState.Unknown, cause);

    /// <summary>True for a version of the extension that drops a flood only with a fresh stake table that lists the node.</summary>
    public static bool NeedsStakeTable(string? version) =>
        ReleaseVersion.TryParse(version ?? "", out var found) && found < s_limitsWithoutStake;

    /// <summary>True for a version of the extension that asks the node's validator for stake only if xdp.stake names it.</summary>
    public static bool NeedsStakeKey(string? version) => ReleaseVersion.TryParse(version ?? "", out var found) && found < s_asksValidator;

    public static FilterProtection Decide(NodeObservation? seen) =>
        seen is { Mode: NodeMode.Configured, Boot.Installing: false }
            ? Decide(seen.HasFilterExtension, seen.IsFilterStopped, seen.FilterAgent)
            : Unknown("the node was not seen running");

    /// <summary>Returns the protection and next step of each validator node among these nodes, by node name.</summary>
    public static Dictionary<string, FilterProtection> DecideAll(
        ClusterSpec spec,
        IEnumerable<NodeSpec> nodes,
        IReadOnlyDictionary<string, NodeObservation> seen
    ) =>
        nodes
            .Where(ValidatorNodes.Contains)
            .ToDictionary(node => node.Name, node => Decide(seen.GetValueOrDefault(node.Name)).WithStep(spec, node));

    /// <summary>
    /// Determines the protection of a running node. If the agent is stopped, its last status is ignored, because that status still looks
    /// current for a while.
    /// </summary>
    /// <param name="agent">Null if the node has no readable status.</param>
    public static FilterProtection Decide(bool hasExtension, bool isStopped, FilterAgentObservation? agent) =>
        !hasExtension ? Missing
        : isStopped ? Stopped
        : agent is null ? Unknown("its agent has written no readable status")
        : Decide(agent);

    public static FilterProtection Decide(FilterAgentObservation agent)
    {
        if (agent.Silence is { } silence)
        {
            return Unknown(silence);
        }

        var needsUpgrade = !agent.LimitsWithoutStake && agent.StakeProblem is not null;
        // An agent before 0.7.0 needs a fresh stake table, except in enforce mode, where a stale table that lists the node is enough.
        var isHindered = needsUpgrade && agent is not { Mode: FilterMode.Enforce, IsInStakeTable: true };
        FilterProtection protection = agent switch
        {
            { Mode: FilterMode.Off } => new(FilterState.Off, "it was switched off"),
            { IsAttached: false } => new(FilterState.Off, "it is not attached to any interface") { IsFaulty = true },
            { Fault: { } fault } => new(FilterState.Observing, fault) { IsFaulty = true },
            _ when isHindered => new(
                FilterState.Observing,
                $"an extension before 0.7.0 drops no flood without a stake table, and {agent.StakeProblem}"
            ),
            { Mode: FilterMode.Observe } => new(FilterState.Observing, "mode observe drops nothing"),
            { StakeProblem: null } => new(FilterState.ProtectingWithPriority, null),
            { HasStakeSource: true, IsInStakeTable: false } => new(
                FilterState.Protecting,
                "without priority for stake until a validator runs and the stake table lists the node"
            ),
            _ => new(FilterState.Protecting, $"without priority for stake ({agent.StakeProblem})"),
        };
        return protection with { NeedsUpgrade = isHindered, IsAgentOld = !agent.LimitsWithoutStake, AtTc = agent.AtTc };
    }

    /// <summary>Suggests how to upgrade a node to the filter extension that ships with this Slipway.</summary>
    public static NextStep SuggestUpgrade(ClusterSpec spec, NodeSpec node)
    {
        var image = NodeImage.Select(spec, node);
        if (image.FilterVersion is { } next && !FilterExtension.IsOutdated(next.ToString()))
        {
            return NextStep.Run(AdvisedCommand.Up);
        }

        var unpin = spec.Xdp.Version is null ? "" : "remove xdp.version, ";
        return image.CanUpBuild
            ? new($"{unpin}then run", AdvisedCommand.Up)
            : new($"{unpin}run '{FormatBuildCommand(spec, node)}', then", AdvisedCommand.Up);
    }

    /// <summary>Adds the step that makes the filter on this node drop floods.</summary>
    public FilterProtection WithStep(ClusterSpec spec, NodeSpec node) =>
        DropsFloods || !ValidatorNodes.Contains(node) ? this : this with { Step = SuggestStep(spec, node) };

    public override string ToString()
    {
        var state = (State, Cause) switch
        {
            (_, null) => Label,
            (FilterState.Protecting, _) => $"{Label}, {Cause}",
            _ => $"{Label}: {Cause}",
        };
        return AtTc is null ? state : $"{state}; {AtTc}";
    }

    private static string FormatBuildCommand(ClusterSpec spec, NodeSpec node) =>
        NodeImage.AcceptsArchive(spec.TalosOf(node)) ? InstallerTag.Command : InstallerTag.PushCommand;

    /// <summary>
    /// Suggests how to enable the filter. 'up' builds the installer only if the spec names none, and can send it to a node only from Talos
    /// 1.13 on.
    /// </summary>
    private static NextStep SuggestEnabling(ClusterSpec spec, NodeSpec node)
    {
        var isBuiltByUp = NodeImage.Select(spec, node) is { IsOwn: false, Archive: null } && NodeImage.AcceptsArchive(spec.TalosOf(node));
        var build = isBuiltByUp ? "" : $"run '{FormatBuildCommand(spec, node)}', ";
        return new($"set xdp.mode: guard in the spec, {build}then run", AdvisedCommand.Up);
    }

    private NextStep SuggestStep(ClusterSpec spec, NodeSpec node)
    {
        if (State == FilterState.Unknown || IsFaulty)
        {
            return NextStep.SeeWhy(AdvisedCommand.Doctor(node.Name));
        }

        var isSpecDropping = spec.Xdp.Mode.MayDrop();
        if (NeedsUpgrade || (IsAgentOld && spec.Xdp.Stake is null))
        {
            var upgrade = SuggestUpgrade(spec, node);
            return isSpecDropping ? upgrade : upgrade.Append($" and '{AdvisedCommand.GuardFilter}'");
        }

        if (State == FilterState.Missing)
        {
            return spec.Xdp.Mode == FilterMode.Off
                ? SuggestEnabling(spec, node)
                : new("to upgrade the node to the spec's image, run", AdvisedCommand.Up);
        }

        // 'up' applies the spec's mode, and starts a stopped agent.
        return NextStep.Run(isSpecDropping || IsAgentStopped ? AdvisedCommand.Up : AdvisedCommand.GuardFilter);
    }
}

internal enum FilterState
{
    /// <summary>The node or its agent was not observed.</summary>
    Unknown,

    /// <summary>The node's image lacks the extension.</summary>
    Missing,

    /// <summary>The filter is switched off or detached, or its agent is stopped.</summary>
    Off,

    /// <summary>The filter counts packets, and lets a flood pass.</summary>
    Observing,

    /// <summary>The filter drops floods, but cannot tell staked senders from others.</summary>
    Protecting,

    ProtectingWithPriority,
}

/// <summary>The status of the filter's agent on a node.</summary>
/// <param name="LoadedAt">When the agent last loaded a configuration, by the node's clock.</param>
/// <param name="HasFile">False if the agent started without a config file. It then ignores a new file until it restarts.</param>
/// <param name="Mode">The mode in force.</param>
internal sealed record FilterAgentObservation(DateTimeOffset LoadedAt, bool HasFile, FilterMode Mode)
{
    public bool MayDrop => Mode.MayDrop();

    /// <summary>Why the status is stale; null if it is current, or if its age is unknown.</summary>
    public string? Silence { get; init; }

    /// <summary>True if the filter is attached to at least one interface.</summary>
    public bool IsAttached { get; init; }

    /// <summary>Says where and why the filter runs at tc instead of XDP; null if it does not.</summary>
    public string? AtTc { get; init; }

    /// <summary>Why the attached filter applies no rate limits in any mode; null if there is no such fault.</summary>
    public string? Fault { get; init; }

    /// <summary>True if the agent applies rate limits without a stake table; false for agents before 0.7.0.</summary>
    public bool LimitsWithoutStake { get; init; }

    public bool HasStakeSource { get; init; }

    public bool IsInStakeTable { get; init; }

    /// <summary>Why the agent cannot recognize staked senders; null if it has a fresh stake table that lists the node.</summary>
    public string? StakeProblem { get; init; }
}
