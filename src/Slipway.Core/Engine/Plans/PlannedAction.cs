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

    /// <summary>Something that is done rather than made: bootstrap, reboot.</summary>
    Execute,
}

/// <summary>What a target's name stands for. A node may have any name, also <c>etcd</c> or <c>kubeconfig</c>.</summary>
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

/// <summary>One effect that a run would have. A value: printable, comparable, free of secrets.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record PlannedAction
{
    /// <summary>The phase that does it; set by the list of phases, not by what plans.</summary>
    public string Phase { get; init; } = "";

    /// <summary>The action's target: a node's name, <c>etcd</c>, <c>release/cilium</c>, <c>CiliumNetworkPolicy/ns/name</c>.</summary>
    public required string Target { get; init; }

    [JsonIgnore]
    public TargetKind TargetKind { get; init; }

    /// <summary>The node that it changes; null when its target is no node.</summary>
    [JsonIgnore]
    public string? Node => TargetKind == TargetKind.Node ? Target : null;

    /// <summary>
    /// The target in a set of targets, such as <see cref="DesiredState.Scope"/>. All but nodes have a slash, as releases and objects do.
    /// </summary>
    internal string TargetKey => TargetKind is TargetKind.Etcd or TargetKind.File ? $"{TargetKind}/{Target}" : Target;

    public required ActionKind Kind { get; init; }

    public required ActionCost Cost { get; init; }

    /// <summary>One line for an operator.</summary>
    public required string Summary { get; init; }

    public IReadOnlyList<ConfigChange> Changes { get; init; } = [];

    /// <summary>For rules to read: <see cref="Changes"/> are cut and masked for display.</summary>
    internal IReadOnlyList<PlannedChange> Settings { get; private init; } = [];

    /// <summary>Those of its <see cref="Settings"/>, and those of the action as a whole.</summary>
    internal Risks Risks { get; init; }

    /// <summary>Losses, irreversible changes and new restrictions; a sentence each.</summary>
    public IReadOnlyList<string> Consequences { get; init; } = [];

    /// <summary>Set when a machine is wiped, installed or gets a volume: what becomes of its disks.</summary>
    public IReadOnlyList<PlannedDisk>? Disks { get; init; }

    /// <summary>The data that it destroys and that <see cref="Disks"/> does not show, as a noun with its details.</summary>
    internal string? Loss { get; init; }

    /// <summary>Set for an install: the parts of its texts that name the install disk.</summary>
    internal InstallDiskText? DiskText { get; init; }

    internal bool DestroysData => Loss is not null || Disks?.Any(disk => disk.Lost is not null) == true;

    /// <summary>Set when data is destroyed: the machine that was seen. Null also when it did not answer.</summary>
    internal PlannedMachine? Machine { get; init; }

    /// <summary>Set when a running node's network is changed.</summary>
    public NetworkTrial? Trial { get; init; }

    /// <summary>True for an upgrade that overwrites the last system that worked on its node.</summary>
    internal bool LosesWayBack { get; init; }

    /// <summary>Set when it replaces a version by an older one.</summary>
    internal Downgrade? Downgrade { get; private init; }

    /// <summary>True for an upgrade whose image the node has tried already.</summary>
    internal bool HasFailedBefore { get; init; }

    /// <summary>True when it overwrites a disk, starts a new etcd, or deletes what no rollback brings back.</summary>
    internal bool IsIrreversible =>
        Cost == ActionCost.Install
        || Disks is not null
        || LosesWayBack
        || Phase is PhaseIds.Bootstrap or PhaseIds.Reset or PhaseIds.Restore or PhaseIds.ValidatorEmpty or PhaseIds.ValidatorRun
        || (Kind == ActionKind.Delete && Phase != PhaseIds.Policies);

    /// <summary>The same action with these changes, which give it its risks and its text.</summary>
    internal PlannedAction With(IReadOnlyList<PlannedChange> settings) =>
        this with
        {
            Settings = settings,
            Risks = settings.Aggregate(Risks, (risks, setting) => risks | setting.Risks),
            // By reference: two changes may look alike behind their masks.
            Changes = [.. settings.Select(setting => setting.Shown).Distinct<ConfigChange>(ReferenceEqualityComparer.Instance)],
        };

    /// <summary>The same action, which says that it is this downgrade, if there is one.</summary>
    internal PlannedAction As(Downgrade? downgrade) =>
        downgrade is null ? this : this with { Downgrade = downgrade, Consequences = [.. Consequences, downgrade.Consequence] };

    /// <summary>Returns a copy without the advice to keep the newer version, for a run that is meant to leave that version.</summary>
    internal PlannedAction WithoutDowngradeAdvice() =>
        this with
        {
            Consequences = [.. Consequences.Where(consequence => consequence != Downgrade?.Consequence)],
        };

    /// <summary>The same action for a target that is no node.</summary>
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
