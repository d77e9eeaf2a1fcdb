using Slipway.Core.Configs;
using Slipway.Core.Etcd;
using Slipway.Core.Etcd.Effects;
using Slipway.Core.Leaving;
using Slipway.Core.Refusals;

namespace Slipway.Core.Guard.Effects;

/// <summary>
/// The last check before data is destroyed or a machine gets a name: the machine says who it is and what its disks hold, and that must be
/// what the approved plan showed; the cluster says who has the name. A drain takes minutes and a prompt may wait for hours, in which
/// machines are swapped and others change the cluster.
/// Every check throws a <see cref="SlipwayException"/>: Unsafe, or TimedOut for a machine that does not answer.
/// </summary>
/// <param name="spec">With all nodes, also those that leave or that the run leaves out.</param>
/// <param name="lost">Nodes that the operation left out before the run began.</param>
/// <param name="approved">Null where nobody saw a plan: then the action stands for itself.</param>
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
    private const string NotSent = "no config was sent to the machine";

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

    /// <param name="state">Tells what was left undone.</param>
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

    /// <summary>Before a config is sent. Asks nothing unless it names the machine, installs Talos or brings a volume.</summary>
    public async Task CheckConfigAsync(NodeSpec node, PlannedAction action, Sensitive config, CancellationToken cancellationToken)
    {
        await CheckNameAsync(node, cancellationToken);
        if (action.Disks is null)
        {
            return;
        }

        var planned = FindApproved(action);
        var seen = await AskAsync(node, cancellationToken);
        var volumes =
            action.Cost == ActionCost.Install
                ? PendingVolumes.ForInstall(node, config)
                : PendingVolumes.ForChange(seen, config, reboots: action.Cost == ActionCost.Reboot);
        // After an interruption a plan may not have seen a machine that was rebooting. Its disks may then hold nothing but Talos.
        var isUnseenInstall = planned is { Cost: ActionCost.Install, Machine: null };
        var disks = PlannedDisk.ForConfig(node, seen, volumes).Where(disk => !isUnseenInstall || disk.Holds is { Length: > 0 });
        ThrowIfRefused(
            DataLossRules.FindOtherMachine(spec, node, seen)
                ?? DataLossRules.FindOtherThanPlanned(planned, seen)
                ?? ArrayRules.Find(node, seen)
                ?? DataLossRules.FindForInstall(node, seen)
                ?? FindUnapprovedLoss(action, disks),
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

    /// <summary>Before a running node is wiped. The members of etcd were listed just now.</summary>
    /// <inheritdoc cref="Refuse"/>
    public async Task CheckWipeAsync(NodeSpec node, PlannedAction action, string state, CancellationToken cancellationToken)
    {
        var planned = FindApproved(action);
        var seen = await AskAsync(node, cancellationToken);
        ThrowIfRefused(
            FindStranger(node, planned, seen)
                ?? DataLossRules.FindUnknownMembers(spec, node, latest.Snapshot())
                ?? DataLossRules.FindUnplannedLoss(planned, PlannedDisk.Find(node, seen)),
            state
        );
    }

    /// <summary>Before a member is taken out of etcd. The members were listed just now.</summary>
    /// <param name="runs">True when its own machine is told to leave, which deletes its data there.</param>
    public async Task CheckRemovalAsync(
        NodeSpec node,
        EtcdMember member,
        bool runs,
        PlannedAction action,
        CancellationToken cancellationToken
    )
    {
        var planned = FindApproved(action);
        ThrowIfRefused(
            (
                planned.Machine?.EtcdMemberId is { } id && id != member.Id
                    ? DataLossRules.Changed(planned, "member of etcd", id, member.Id)
                    : null
            )
                ?? DataLossRules.FindUnknownMembers(spec, node, latest.Snapshot())
                ?? (runs ? FindStranger(node, planned, await AskAsync(node, cancellationToken)) : null),
            "etcd was not changed"
        );
    }

    /// <summary>
    /// Before control planes lose etcd's data. A restore mostly begins without an API, and so without the lease that would tell of another
    /// run: that one may have restored etcd since. Every restore reboots the control planes.
    /// </summary>
    /// <param name="hadQuorum">As the plan saw it.</param>
    public async Task CheckRestoreAsync(
        IReadOnlyList<(NodeSpec Node, PlannedAction Action)> wipes,
        bool hadQuorum,
        CancellationToken cancellationToken
    )
    {
        const string State = "no data were deleted";
        var health = await EtcdSurvey.AskAsync(fleet, [.. wipes.Select(wipe => wipe.Node)], cancellationToken);
        await CheckMembersAsync(health, cancellationToken);
        var answers = await InParallel.SelectAsync(wipes, (wipe, token) => AskAsync(wipe.Node, token), cancellationToken);
        foreach (var ((node, action), seen) in wipes.Zip(answers))
        {
            var planned = FindApproved(action);
            ThrowIfRefused(FindStranger(node, planned, seen), State);
            ThrowIfRefused(FindUnapprovedLoss(action, PendingVolumes.FindDisksAtBoot(node, seen) ?? []), State);
            ThrowIfRefused(
                planned.Machine?.BootId is { } boot && boot != seen.BootId ? Restored([node.Name], $"{node.Name} has rebooted") : null,
                State
            );
        }

        ThrowIfRefused(health.HasQuorum && !hadQuorum ? Restored([], "etcd has a quorum again") : null, State);

        static ChangeRefusal Restored(IReadOnlyList<string> nodes, string found) =>
            new(
                nodes,
                "etcd has changed since the plan was made",
                "control planes and etcd as they were then",
                found,
                "another run may have restored etcd: check 'slipway etcd status' before you run the same command again"
            );
    }

    /// <summary>Before a restore, and for its plan: a member that the spec lacks would keep the old etcd.</summary>
    public async Task CheckMembersAsync(EtcdHealth health, CancellationToken cancellationToken)
    {
        var refusal = DataLossRules.FindUnknownMembers(spec, health.Members ?? [], latest.Nodes);
        if (health.Members is null)
        {
            var running = spec.ControlPlanes.Where(node => latest.Nodes.GetValueOrDefault(node.Name)?.Mode == NodeMode.Configured).ToList();
            var known = await InParallel.SelectAsync(
                running,
                (node, token) => fleet.Node(node).DiscoveredControlPlanesAsync(token),
                cancellationToken
            );
            refusal = DataLossRules.FindUnknownControlPlanes(spec, health, known.SelectMany(names => names));
        }

        ThrowIfRefused(refusal, "no data were deleted");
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

        // With etcd there, an API that is away comes back.
        if (node.Client.Votes() && latest.Cluster.Etcd is { Count: > 0 })
        {
            await api.AwaitAsync(_ => Task.CompletedTask, cancellationToken);
        }
        else
        {
            await api.ObserveAsync(cancellationToken);
        }

        var observed = latest.Snapshot();
        ThrowIfRefused(NameRules.FindHolder(node, observed) ?? NameRules.FindUnasked(node, observed), NotSent);
    }

    private ChangeRefusal? FindStranger(NodeSpec node, PlannedAction planned, NodeObservation seen) =>
        seen.Mode != NodeMode.Configured
            ? DataLossRules.Changed(planned, "mode", "running", "maintenance")
            : DataLossRules.FindOtherMachine(spec, node, seen) ?? DataLossRules.FindOtherThanPlanned(planned, seen);

    /// <summary>Any approved action of the node may show the disk, such as the config change before an upgrade.</summary>
    private ChangeRefusal? FindUnapprovedLoss(PlannedAction action, IEnumerable<PlannedDisk> disks)
    {
        var actions = (approved?.Actions ?? []).Where(planned => planned.Node == action.Node).Append(FindApproved(action));
        return DataLossRules.FindUnplannedLoss(action with { Disks = [.. actions.SelectMany(planned => planned.Disks ?? [])] }, disks);
    }

    private PlannedAction FindApproved(PlannedAction action) =>
        approved?.Actions.FirstOrDefault(planned => planned.Phase == action.Phase && planned.Target == action.Target) ?? action;

    private Task<NodeObservation> AskAsync(NodeSpec node, CancellationToken cancellationToken) =>
        waiter.WaitAsync(
            node,
            "the machine says who it is, before any of its data is deleted",
            options.ConnectTimeout,
            seen => seen.IsBlank || seen.Mode == NodeMode.Configured,
            cancellationToken
        );
}
