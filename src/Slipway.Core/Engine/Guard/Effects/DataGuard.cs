using Slipway.Core.Configs;
using Slipway.Core.Etcd;
using Slipway.Core.Etcd.Effects;
using Slipway.Core.Leaving;
using Slipway.Core.Refusals;

namespace Slipway.Core.Guard.Effects;

/// <summary>
/// Makes the last check before data is destroyed or a machine gets a node name. It compares the machine's current identity and disks with
/// the approved plan, and asks the cluster whether the name is in use. Both can change during a drain or an approval prompt. A failed check
/// throws a <see cref="SlipwayException"/>: Unsafe, or TimedOut if the machine does not respond.
/// </summary>
/// <param name="spec">The full spec, including nodes that are being removed and nodes that the run skips.</param>
/// <param name="lost">Nodes that the operation excluded before the run began.</param>
/// <param name="approved">
/// The approved plan. If it is null or has no matching action, the machine is compared with the action being executed.
/// </param>
internal sealed class DataGuard(
    ClusterSpec spec,
    IReadOnlyList<NodeSpec> lost,
    Plan? approved,
    ITalosFleet fleet,
    NodeWaiter waiter,
    NodeFacts nodes,
    KubernetesFacts api,
    IFacts latest,
    RunOptions options
)
{
    public const string NothingChanged = "nothing was changed";

    private const string NotSent = "no config was sent to the machine";
    private const string NotDeleted = "no data were deleted";

    public static DataGuard For(RunContext run, ClusterSpec? spec = null, Plan? approved = null) =>
        new(
            spec ?? run.Desired.Spec,
            run.Desired.LeftOut,
            approved ?? run.Approved,
            run.Ports.Fleet,
            NodeWaiter.For(run),
            NodeFacts.For(run),
            KubernetesFacts.For(run),
            run.Facts,
            run.Options
        );

    /// <param name="state">Tells the operator what was not done, such as "etcd was not changed".</param>
    public static SlipwayException Refuse(ChangeRefusal refusal, string state) =>
        new(FailureReason.Unsafe, refusal.ToString())
        {
            Node = refusal.Nodes.Count > 0 ? refusal.Nodes[0] : null,
            Expected = refusal.Expected,
            Found = refusal.Found,
            Step = refusal.Step.Append($"; {state}"),
        };

    /// <inheritdoc cref="Refuse"/>
    public static void ThrowIfRefused(ChangeRefusal? refusal, string state)
    {
        if (refusal is not null)
        {
            throw Refuse(refusal, state);
        }
    }

    /// <summary>Checks a machine before it receives a config that sets its node name, installs Talos or creates a volume.</summary>
    public async Task CheckConfigAsync(NodeSpec node, PlannedAction action, Sensitive config, CancellationToken cancellationToken)
    {
        await CheckNameAsync(node, cancellationToken);
        if (action.Disks is null)
        {
            return;
        }

        var planned = FindApproved(action);
        var seen = await ObserveAsync(node, cancellationToken);
        var volumes =
            action.Cost == ActionCost.Install
                ? PendingVolumes.ForInstall(node, config)
                : PendingVolumes.ForChange(seen, config, reboots: action.Cost == ActionCost.Reboot);
        IEnumerable<PlannedDisk> disksToCheck = PlannedDisk.ForConfig(node, seen, volumes);
        if (planned is { Cost: ActionCost.Install, Machine: null })
        {
            // After an interrupted run, the machine may have been rebooting while the plan was made, so the plan shows no disks. In that
            // case, only disks that contain something other than Talos need an approval.
            disksToCheck = disksToCheck.Where(disk => disk.Holds is { Length: > 0 });
        }

        ThrowIfRefused(
            DataLossRules.FindOtherMachine(spec, node, seen)
                ?? DataLossRules.FindOtherThanPlanned(planned, seen)
                ?? ArrayRules.Find(node, seen)
                ?? DataLossRules.FindForInstall(node, seen)
                ?? FindUnapprovedLoss(action, disksToCheck),
            NotSent
        );
    }

    /// <summary>Checks the disks before a reboot, at which Talos formats a disk for each volume that it does not find.</summary>
    public async Task CheckRebootAsync(NodeSpec node, PlannedAction action, CancellationToken cancellationToken)
    {
        // A new node may still be creating the volumes that were checked before its install.
        if (latest.IsInstalledNow(node.Name) || latest.Local.IsDayZero || !ConfigVolume.OnDisks(latest.Nodes[node.Name].Config).Any())
        {
            return;
        }

        var seen = await fleet.Node(node).ObserveAsync(ObservationDepth.Full, cancellationToken);
        ThrowIfRefused(FindUnapprovedLoss(action, PendingVolumes.FindDisksAtBoot(node, seen) ?? []), "the node was not rebooted");
    }

    /// <summary>Checks a running node before it is wiped. The caller must have just refreshed the etcd member list.</summary>
    /// <inheritdoc cref="Refuse"/>
    public async Task CheckWipeAsync(NodeSpec node, PlannedAction action, string state, CancellationToken cancellationToken)
    {
        var planned = FindApproved(action);
        var seen = await ObserveAsync(node, cancellationToken);
        ThrowIfRefused(
            FindChangedMachine(node, planned, seen)
                ?? DataLossRules.FindUnknownMembers(spec, node, latest.Snapshot())
                ?? DataLossRules.FindUnplannedLoss(planned, PlannedDisk.Find(node, seen)),
            state
        );
    }

    /// <summary>Checks a member before it is removed from etcd. The caller must have just refreshed the member list.</summary>
    /// <param name="runs">True if the member's own machine is asked to leave etcd, which deletes the etcd data on that machine.</param>
    /// <param name="state">Tells the operator in which state a refusal leaves the node.</param>
    public async Task CheckRemovalAsync(
        NodeSpec node,
        EtcdMember member,
        bool runs,
        PlannedAction action,
        string state,
        CancellationToken cancellationToken
    )
    {
        var planned = FindApproved(action);
        if (planned.Machine?.EtcdMemberId is { } plannedId && plannedId != member.Id)
        {
            throw Refuse(DataLossRules.Changed(planned, "member of etcd", plannedId, member.Id), state);
        }

        ThrowIfRefused(DataLossRules.FindUnknownMembers(spec, node, latest.Snapshot()), state);
        if (runs)
        {
            var seen = await ObserveAsync(node, cancellationToken);
            ThrowIfRefused(FindChangedMachine(node, planned, seen), state);
        }
    }

    /// <summary>
    /// Checks the control planes before a restore deletes their etcd data. A changed boot ID shows that another run may have restored etcd
    /// since the plan, because every restore reboots the control planes. The cluster lease cannot prevent that, because a restore usually
    /// starts without a Kubernetes API.
    /// </summary>
    /// <param name="hadQuorum">Whether etcd had a quorum when the plan was made.</param>
    public async Task CheckRestoreAsync(
        IReadOnlyList<(NodeSpec Node, PlannedAction Action)> wipes,
        bool hadQuorum,
        CancellationToken cancellationToken
    )
    {
        var health = await EtcdSurvey.AskAsync(fleet, [.. wipes.Select(wipe => wipe.Node)], cancellationToken);
        await CheckMembersAsync(health, cancellationToken);
        var answers = await InParallel.SelectAsync(wipes, (wipe, token) => ObserveAsync(wipe.Node, token), cancellationToken);
        foreach (var ((node, action), seen) in wipes.Zip(answers))
        {
            var planned = FindApproved(action);
            ThrowIfRefused(FindChangedMachine(node, planned, seen), NotDeleted);
            ThrowIfRefused(FindUnapprovedLoss(action, PendingVolumes.FindDisksAtBoot(node, seen) ?? []), NotDeleted);
            if (planned.Machine?.BootId is { } plannedBoot && plannedBoot != seen.BootId)
            {
                throw Refuse(EtcdChanged([node.Name], $"{node.Name} has rebooted"), NotDeleted);
            }
        }

        if (health.HasQuorum && !hadQuorum)
        {
            throw Refuse(EtcdChanged([], "etcd has a quorum again"), NotDeleted);
        }

        static ChangeRefusal EtcdChanged(IReadOnlyList<string> nodes, string found) =>
            new(
                nodes,
                "etcd has changed since the plan was made",
                "control planes and etcd as they were then",
                found,
                "another run may have restored etcd: check 'slipway etcd status' before you run the same command again"
            );
    }

    /// <summary>Refuses a restore, or its plan, if the spec lacks an etcd member. That member would keep the previous data.</summary>
    public async Task CheckMembersAsync(EtcdHealth health, CancellationToken cancellationToken)
    {
        var running = spec.ControlPlanes.Where(node => latest.Nodes.GetValueOrDefault(node.Name)?.Mode == NodeMode.Configured).ToList();
        if (health.Members is null)
        {
            var known = await InParallel.SelectAsync(
                running,
                (node, token) => fleet.Node(node).DiscoveredControlPlanesAsync(token),
                cancellationToken
            );
            ThrowIfRefused(DataLossRules.FindUnknownControlPlanes(spec, health, known.SelectMany(names => names)), NotDeleted);
            return;
        }

        ThrowIfRefused(DataLossRules.FindUnknownMembers(spec, health.Members, latest.Nodes), NotDeleted);
        var observed = latest.Snapshot() with { Cluster = latest.Cluster with { Etcd = health.Members } };
        ThrowIfRefused(NodeBinding.FindRefusalForRestore(spec, observed), NotDeleted);
    }

    private async Task CheckNameAsync(NodeSpec node, CancellationToken cancellationToken)
    {
        if (!NameRules.GetsName(node, latest.Nodes[node.Name]) || !NameRules.HasCluster(spec, latest.Snapshot(), latest.Blank, lost))
        {
            return;
        }

        if (node.Role == NodeRole.ControlPlane)
        {
            await nodes.ObserveEtcdAsync(cancellationToken);
        }

        // Installing a voting validator requires the Kubernetes API, to check that its node name is free. While etcd runs, the API is
        // expected to recover, so wait for it.
        if (node.Client.Votes() && latest.Cluster.HasEtcdMembers)
        {
            await api.AwaitApiAsync(cancellationToken);
        }
        else
        {
            await api.ObserveAsync(cancellationToken);
        }

        var observed = latest.Snapshot();
        ThrowIfRefused(NameRules.FindHolder(node, observed) ?? NameRules.FindUnasked(node, observed), NotSent);
    }

    /// <summary>Returns a refusal unless the machine still runs as the node, and matches both the spec and the plan.</summary>
    private ChangeRefusal? FindChangedMachine(NodeSpec node, PlannedAction planned, NodeObservation seen)
    {
        if (seen.Mode != NodeMode.Configured)
        {
            return DataLossRules.Changed(planned, "mode", "running", "maintenance");
        }

        return DataLossRules.FindOtherMachine(spec, node, seen) ?? DataLossRules.FindOtherThanPlanned(planned, seen);
    }

    /// <summary>
    /// Returns a refusal for data loss that none of the node's approved actions shows. It checks all of them because, for example, the plan
    /// may list a disk under the config change that precedes an upgrade.
    /// </summary>
    private ChangeRefusal? FindUnapprovedLoss(PlannedAction action, IEnumerable<PlannedDisk> disks)
    {
        var actions = (approved?.Actions ?? []).Where(planned => planned.Node == action.Node).Append(FindApproved(action));
        return DataLossRules.FindUnplannedLoss(action with { Disks = [.. actions.SelectMany(planned => planned.Disks ?? [])] }, disks);
    }

    private PlannedAction FindApproved(PlannedAction action) =>
        approved?.Actions.FirstOrDefault(planned => planned.Phase == action.Phase && planned.Target == action.Target) ?? action;

    private Task<NodeObservation> ObserveAsync(NodeSpec node, CancellationToken cancellationToken) =>
        waiter.WaitAsync(
            node,
            "the machine says who it is, before any of its data is deleted",
            options.ConnectTimeout,
            seen => seen.IsBlank || seen.Mode == NodeMode.Configured,
            cancellationToken
        );
}
