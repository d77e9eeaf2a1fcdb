using System.ComponentModel;
using System.Text.Json.Serialization;
using Slipway.Core.Configs;
using Slipway.Core.Leaving;

namespace Slipway.Core.Planning;

/// <summary>The disruption that an action causes on its node.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum ActionCost
{
    /// <summary>Takes effect while everything runs.</summary>
    Live,

    Reboot,

    /// <summary>The node is in maintenance mode: Talos is written to its disk.</summary>
    Install,

    Upgrade,
}

[EditorBrowsable(EditorBrowsableState.Never)]
public enum ActionKind
{
    Create,
    Update,
    Delete,

    /// <summary>An operation that is not a create, update or delete, such as a bootstrap or a reboot.</summary>
    Execute,
}

/// <summary>
/// The kind of thing that a target names. The name alone is ambiguous, because a node may be called <c>etcd</c> or <c>kubeconfig</c>.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum TargetKind
{
    Node,
    Etcd,

    /// <summary>Cilium's helm release.</summary>
    Release,

    KubernetesObject,

    /// <summary>A file on this machine.</summary>
    File,
}

/// <summary>One change that a run would make. It can be printed and compared, and contains no secrets.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record PlannedAction
{
    /// <summary>The phase that performs the action. It is set by the phase definition, not by the planner.</summary>
    public string Phase { get; init; } = "";

    /// <summary>The action's target: a node's name, <c>etcd</c>, <c>release/cilium</c>, <c>CiliumNetworkPolicy/ns/name</c>.</summary>
    public required string Target { get; init; }

    [JsonIgnore]
    public TargetKind TargetKind { get; init; }

    /// <summary>The node that the action changes; null if its target is not a node.</summary>
    [JsonIgnore]
    public string? Node => TargetKind == TargetKind.Node ? Target : null;

    /// <summary>
    /// The target's key in sets such as <see cref="DesiredState.Scope"/>. Every key except a node's contains a slash, so keys cannot
    /// collide with node names.
    /// </summary>
    internal string TargetKey => TargetKind is TargetKind.Etcd or TargetKind.File ? $"{TargetKind}/{Target}" : Target;

    public required ActionKind Kind { get; init; }

    public required ActionCost Cost { get; init; }

    /// <summary>A one-line description for the operator.</summary>
    public required string Summary { get; init; }

    /// <summary>The typed form of <see cref="Summary"/>, which decides whether an approval covers the action.</summary>
    internal ActionIntent Intent { get; init; } = ActionIntent.Implied;

    public IReadOnlyList<ConfigChange> Changes { get; init; } = [];

    /// <summary>The complete changes, for use by rules. <see cref="Changes"/> are truncated and masked for display.</summary>
    internal IReadOnlyList<PlannedChange> Settings { get; private init; } = [];

    /// <summary>The risks of the action's <see cref="Settings"/>, combined with those of the action as a whole.</summary>
    internal Risks Risks { get; init; }

    /// <summary>Losses, irreversible changes and new restrictions; a sentence each.</summary>
    public IReadOnlyList<string> Consequences { get; init; } = [];

    /// <summary>The effect on each disk. Set if a machine is wiped, installed or gets a volume.</summary>
    public IReadOnlyList<PlannedDisk>? Disks { get; init; }

    /// <summary>A noun phrase for the data that the action destroys, if <see cref="Disks"/> does not show it.</summary>
    internal string? Loss { get; init; }

    /// <summary>Set for an install: the parts of its texts that name the install disk.</summary>
    internal InstallDiskText? DiskText { get; init; }

    /// <summary>Set if the action creates, changes or removes Talos' firewall on a node.</summary>
    internal PlannedFirewall? Firewall { get; init; }

    internal bool DestroysData => Loss is not null || Disks?.Any(disk => disk.Lost is not null) == true;

    /// <summary>The machine as observed during planning. Set if the action destroys data and the machine responded.</summary>
    internal PlannedMachine? Machine { get; init; }

    /// <summary>Set when a running node's network is changed.</summary>
    public NetworkTrial? Trial { get; init; }

    /// <summary>True for an upgrade that overwrites the node's last working Talos installation, so that it cannot be rolled back.</summary>
    internal bool LosesWayBack { get; init; }

    /// <summary>Set if the action replaces a version with an older one.</summary>
    internal Downgrade? Downgrade { get; private init; }

    /// <summary>True for an upgrade whose image has already failed on this node.</summary>
    internal bool HasFailedBefore { get; init; }

    /// <summary>
    /// True if the action overwrites a disk, starts a new etcd cluster, or deletes something that a rollback cannot restore.
    /// </summary>
    internal bool IsIrreversible =>
        Cost == ActionCost.Install
        || Disks is not null
        || LosesWayBack
        || Phase is PhaseIds.Bootstrap or PhaseIds.Reset or PhaseIds.Restore or PhaseIds.ValidatorEmpty or PhaseIds.ValidatorRun
        || (Kind == ActionKind.Delete && Phase != PhaseIds.Policies);

    /// <summary>Returns a copy with these settings, from which its risks and displayed changes are derived.</summary>
    internal PlannedAction With(IReadOnlyList<PlannedChange> settings) =>
        this with
        {
            Settings = settings,
            Risks = settings.Aggregate(Risks, (risks, setting) => risks | setting.Risks),
            // Compare by reference, because two different changes may look equal after masking.
            Changes = [.. settings.Select(setting => setting.Shown).Distinct<ConfigChange>(ReferenceEqualityComparer.Instance)],
        };

    /// <summary>Returns a copy that is marked as this downgrade, or the action itself if there is no downgrade.</summary>
    internal PlannedAction As(Downgrade? downgrade) =>
        downgrade is null ? this : this with { Downgrade = downgrade, Consequences = [.. Consequences, downgrade.Consequence] };

    /// <summary>Returns a copy without the advice to keep the newer version, for a run that downgrades on purpose.</summary>
    internal PlannedAction WithoutDowngradeAdvice() =>
        this with
        {
            Consequences = [.. Consequences.Where(consequence => consequence != Downgrade?.Consequence)],
        };

    /// <summary>Returns a copy with this <see cref="Intent"/>.</summary>
    internal PlannedAction To(ActionVerb verb, params IEnumerable<string> objects) => this with { Intent = new(verb, [.. objects]) };

    /// <summary>Returns a copy with this target kind, for a target that is not a node.</summary>
    internal PlannedAction On(TargetKind kind) => this with { TargetKind = kind };

    public static PlannedAction Create(string target, string summary, ActionCost cost = ActionCost.Live) =>
        For(ActionKind.Create, target, summary, cost);

    public static PlannedAction Update(string target, string summary, ActionCost cost = ActionCost.Live) =>
        For(ActionKind.Update, target, summary, cost);

    public static PlannedAction Execute(string target, string summary, ActionCost cost = ActionCost.Live) =>
        For(ActionKind.Execute, target, summary, cost);

    public static PlannedAction For(ActionKind kind, string target, string summary, ActionCost cost = ActionCost.Live) =>
        new()
        {
            Target = target,
            Kind = kind,
            Cost = cost,
            Summary = summary,
        };
}
