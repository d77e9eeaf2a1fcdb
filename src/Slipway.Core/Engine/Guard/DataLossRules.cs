using Slipway.Core.Configs;
using Slipway.Core.Etcd;
using Slipway.Core.Identity;
using Slipway.Core.Leaving;
using Slipway.Core.Refusals;
using Slipway.MachineConfig.Yaml;

namespace Slipway.Core.Guard;

/// <summary>
/// Rules that prevent unintended data loss. They are applied to the plan, and <see cref="Effects.DataGuard"/> applies them again
/// immediately before the change.
/// </summary>
internal static class DataLossRules
{
    private static NextStep NewPlan { get; } = NextStep.Retry("run the same command again, and read its new plan before you approve it");

    /// <summary>Returns a refusal if the machine that responds at the node's address is not that node.</summary>
    /// <param name="spec">
    /// Identifies the other nodes, which must not be affected. A node that is not in the spec has no identity, and its role is a guess.
    /// </param>
    public static ChangeRefusal? FindOtherMachine(ClusterSpec spec, NodeSpec node, NodeObservation? seen)
    {
        if (seen is null or { Mode: NodeMode.Unreachable })
        {
            return null;
        }

        var isInSpec = spec.Nodes.Any(known => known.Name == node.Name);
        return FindMismatchedMachine(spec, node, seen, isInSpec)
            ?? FindIdentityOfOtherNode(spec, node, seen, isInSpec)
            ?? FindNamelessMachine(spec, node, seen);
    }

    private static ChangeRefusal? FindMismatchedMachine(ClusterSpec spec, NodeSpec node, NodeObservation seen, bool isInSpec)
    {
        if (FindMismatch(node, seen, isInSpec) is not { } mismatch)
        {
            return null;
        }

        var message = $"another machine responds at {node.Address}: its {mismatch.Mark} is {mismatch.Found}";
        return RefuseMachine(spec, node, seen, message, mismatch);
    }

    private static ChangeRefusal? FindIdentityOfOtherNode(ClusterSpec spec, NodeSpec node, NodeObservation seen, bool isInSpec)
    {
        // After a rename in the spec, the operator removes the node by its old name, so its machine matches the new entry's identity. Allow
        // that, unless the machine is running and reports no hostname: it could then be either node.
        var isRemovedByOldName = !isInSpec && !RunsWithoutName(seen);
        if (isRemovedByOldName)
        {
            return null;
        }

        if (FindOwner(spec, node, seen) is not { } owner)
        {
            return null;
        }

        var message = $"the machine at {node.Address} has the identity of {owner.Name}";
        return RefuseMachine(spec, node, seen, message, new("identity of", node.Name, owner.Name));
    }

    private static ChangeRefusal? FindNamelessMachine(ClusterSpec spec, NodeSpec node, NodeObservation seen)
    {
        var isUnidentifiable = RunsWithoutName(seen) && node.Identity.IsEmpty;
        if (!isUnidentifiable)
        {
            return null;
        }

        var message = $"the machine at {node.Address} does not tell its name, and the spec has no identity for it";
        return RefuseMachine(spec, node, seen, message, new("hostname", node.Name, "nothing"));
    }

    private static bool RunsWithoutName(NodeObservation seen) => seen is { Mode: NodeMode.Configured, Hostname: null };

    private static ChangeRefusal RefuseMachine(
        ClusterSpec spec,
        NodeSpec node,
        NodeObservation seen,
        string message,
        IdentityMismatch mismatch
    ) => new([node.Name], message, $"{mismatch.Mark} {mismatch.Expected}", mismatch.Found, SuggestForOtherMachine(spec, node, seen));

    private static IdentityMismatch? FindMismatch(NodeSpec node, NodeObservation seen, bool isInSpec)
    {
        if (isInSpec && NodeIdentityCheck.Mismatches(node, seen) is [var first, ..])
        {
            return first;
        }

        if (IsCalledOtherwise(node, seen))
        {
            return new("hostname", node.Name, seen.Hostname!);
        }

        return isInSpec ? FindMissingDisk(node, seen) : null;
    }

    private static NextStep SuggestForOtherMachine(ClusterSpec spec, NodeSpec node, NodeObservation seen)
    {
        const string Compare = "the spec may be out of date: compare its names and addresses with 'kubectl get nodes -o wide'";
        var step = new NextStep($"{Compare}, and check", AdvisedCommand.Status);
        if (!IsCalledOtherwise(node, seen))
        {
            // Do not suggest 'node remove': a machine with the same hostname has replaced the node, and that command would wipe it.
            return step;
        }

        if (spec.Nodes.All(known => known.Name != seen.Hostname) && HasHardwareOf(node, seen))
        {
            var rename = new ManualStep.EditSpec(node.Name, "name", seen.Hostname);
            step = NextStep.Do(rename, $"if {node.Name} was renamed in the spec, set its name back to {seen.Hostname}").After(Compare);
        }

        return step.Append(
            $". If the machine of {node.Name} is gone for good, delete {node.Name} in the spec; "
                + $"'slipway node remove {node.Name}' then leaves {seen.Hostname} alone"
        );
    }

    /// <summary>
    /// True only if the spec identifies hardware that the machine has. A device path does not count, because it is the same on many
    /// machines.
    /// </summary>
    private static bool HasHardwareOf(NodeSpec node, NodeObservation seen) =>
        node.Identity.IsEmpty
            ? (node.Install.Serial ?? node.Install.Wwid) is not null && InstallDisk.Find(node.Install, seen.Disks) is not null
            : NodeIdentityCheck.Mismatches(node, seen).Count == 0;

    /// <summary>
    /// Detects a replacement machine, which has the node's name and address. If the spec has no identity for the node, the only sign is
    /// that the machine lacks the install disk.
    /// </summary>
    private static IdentityMismatch? FindMissingDisk(NodeSpec node, NodeObservation seen)
    {
        var expected = node.Install.Serial ?? node.Install.Wwid;
        if (!node.Identity.IsEmpty || expected is null || seen.Mode != NodeMode.Configured)
        {
            return null;
        }

        var systemDisk = seen.Disks.FirstOrDefault(disk => disk.IsSystemDisk);
        var found = node.Install.Serial is null ? systemDisk?.Wwid : systemDisk?.Serial;
        if (string.IsNullOrEmpty(found))
        {
            return null;
        }

        var hasInstallDisk = seen.Disks.Any(disk => InstallDisk.Find(node.Install, [disk]) is not null);
        return hasInstallDisk ? null : new("system disk", expected, found);
    }

    /// <summary>
    /// True if a running machine reports a hostname other than the node's name. This detects a reused address even if the spec has no
    /// identity for the node.
    /// </summary>
    public static bool IsCalledOtherwise(NodeSpec node, NodeObservation? seen) =>
        seen is { Mode: NodeMode.Configured, Hostname: { } hostname } && !node.Name.Equals(hostname, StringComparison.OrdinalIgnoreCase);

    /// <summary>True if a worker with a different name runs at the node's address. Such a machine is not an etcd member.</summary>
    public static bool IsOtherWorker(NodeSpec node, NodeObservation seen) =>
        seen.MachineType == NodeIdentityCheck.TalosName(NodeRole.Worker) && IsCalledOtherwise(node, seen);

    /// <summary>Finds another node in the spec whose identity matches the machine.</summary>
    public static NodeSpec? FindOwner(ClusterSpec spec, NodeSpec node, NodeObservation seen) =>
        // Some boards share UUIDs and serial numbers, so other nodes are searched only if this node has no identity in the spec.
        node.Identity.IsEmpty
            ? spec.Nodes.FirstOrDefault(other =>
                other.Name != node.Name
                && !other.Identity.IsEmpty
                && NodeIdentityCheck.Mismatches(other, seen with { MachineType = null }).Count == 0
            )
            : null;

    /// <summary>
    /// Returns a refusal if etcd has members that are not in the spec. Such a spec is outdated, so its other entries may be wrong too. The
    /// check is skipped if the node being removed is itself a control plane that is not in the spec.
    /// </summary>
    public static ChangeRefusal? FindUnknownMembers(ClusterSpec spec, NodeSpec leaving, ObservedState observed)
    {
        // After an interrupted removal the node may have left etcd already, so only its machine type shows its role.
        var machineType = observed.Nodes.GetValueOrDefault(leaving.Name)?.MachineType;
        var isControlPlane = leaving.Role == NodeRole.ControlPlane || machineType == NodeIdentityCheck.TalosName(NodeRole.ControlPlane);
        var isInSpec = spec.Nodes.Any(node => node.Name == leaving.Name);
        if (isControlPlane && !isInSpec)
        {
            return null;
        }

        return FindUnknownMembers(spec, observed.Cluster.Etcd ?? [], observed.Nodes, Leftovers.FindMemberStep(spec, observed.Cluster));
    }

    /// <param name="fix">The suggested next step for one of the unknown members, if the caller has one.</param>
    public static ChangeRefusal? FindUnknownMembers(
        ClusterSpec spec,
        IEnumerable<EtcdMember> members,
        IReadOnlyDictionary<string, NodeObservation> nodes,
        NextStep? fix = null
    )
    {
        var unknown = members
            .Where(member => !spec.ControlPlanes.Any(node => BelongsTo(member, node, nodes.GetValueOrDefault(node.Name))))
            .ToList();
        if (unknown.Count == 0)
        {
            return null;
        }

        var names = unknown.ConvertAll(member => member.Hostname.Length > 0 ? member.Hostname : member.Id);
        var remove = Leftovers.SuggestRemoval(spec, unknown[0]);
        return OutdatedSpec(
            $"etcd has members that the spec lacks: {string.Join(", ", names)}",
            fix ?? remove with { Text = $"Only if {names[0]} is to leave the cluster and lose its data, {remove.Text}" }
        );
    }

    /// <summary>
    /// Returns a refusal if there are signs of control planes that are not in the spec. Used when etcd has no quorum and so cannot list its
    /// members.
    /// </summary>
    /// <param name="discovered">Hostnames of the control planes that Talos' cluster discovery knows.</param>
    public static ChangeRefusal? FindUnknownControlPlanes(ClusterSpec spec, EtcdHealth health, IEnumerable<string> discovered)
    {
        var unknown = discovered.Except(spec.ControlPlanes.Select(node => node.Name), StringComparer.OrdinalIgnoreCase).ToList();
        if (unknown.Count > 0)
        {
            var options = string.Join(' ', unknown.Select(name => $"--dead {name}"));
            return OutdatedSpec(
                $"Talos knows control planes that the spec lacks: {string.Join(", ", unknown)}",
                $"If they are gone for good, add {options}: Talos lists a removed node for 30 minutes"
            );
        }

        // A single-member etcd elects itself. If the spec's only control plane has no leader, etcd must therefore have other members.
        if (spec.ControlPlanes.Count() == 1 && health.Nodes is [{ Status.LeaderId: null } only])
        {
            return OutdatedSpec(
                $"the etcd of {only.Node} runs and has no leader, so it has members that the spec lacks",
                "Name machines that are gone for good with --dead, once the spec has them"
            );
        }

        return null;
    }

    /// <summary>Refuses installs that Talos would skip, or that would overwrite a volume or a disk of unknown content.</summary>
    public static IEnumerable<ChangeRefusal> FindForInstalls(ClusterSpec spec, ObservedState observed) =>
        spec
            .Nodes.Select(node => observed.Nodes.GetValueOrDefault(node.Name) is { } seen ? FindForInstall(node, seen) : null)
            .OfType<ChangeRefusal>();

    /// <summary>Checks the install disk of a blank machine. Returns null if Talos can be installed on it.</summary>
    /// <remarks>Talos does not reinstall onto a disk that already contains Talos, so the volumes on that disk are kept.</remarks>
    public static ChangeRefusal? FindForInstall(NodeSpec node, NodeObservation seen)
    {
        if (seen.Mode != NodeMode.Maintenance || InstallDisk.Find(node.Install, seen.Disks) is not { IsSystemDisk: false } disk)
        {
            return null;
        }

        var name = $"the install disk {disk.Device} ({InstallDisk.Describe(node.Install)})";
        // Talos labels user volumes u-NAME and raw volumes r-NAME. A volume with volumeType: disk is a file system without partitions.
        var volumes = disk.Content is "xfs" or "ext4" or "luks"
            ? $"a single file system ({disk.Content}), possibly a data volume"
            : Excerpt.Clean(string.Join(", ", PlannedDisk.Labels(disk.Content).Where(label => label is ['u' or 'r', '-', ..])), 200);
        if (volumes.Length > 0)
        {
            return new ChangeRefusal(
                [node.Name],
                $"{name} holds {volumes}, which the install would destroy",
                "an install disk without data volumes",
                volumes,
                SetInstallDisk(node, "another disk. Slipway overwrites no data volume")
            );
        }

        // Talos skips the install when any disk has META, and never reads the config's install disk (v1alpha1_state.go, Installed).
        if (seen.Disks.FirstOrDefault(other => other.IsSystemDisk) is { } system)
        {
            var old = $"{system.Device} (serial {system.Serial ?? "unknown"})";
            return new ChangeRefusal(
                [node.Name],
                $"Talos is installed on {old} already, so it would stay there and ignore {name}",
                "Talos on the install disk, or on no disk",
                old,
                SetInstallDisk(node, $"{old}. To move Talos, remove that disk from the machine and boot Talos' ISO")
            );
        }

        // Refuse a disk of unknown content only if Talos has examined other disks. If it reports no content for any disk, the plan shows
        // the content as unknown instead.
        return disk.Content is null && seen.Disks.Any(other => other.Content is not null)
            ? new ChangeRefusal(
                [node.Name],
                $"Talos has not examined {name}, so it may hold data",
                "the content of the disk",
                "unknown",
                "run the same command again in a minute; if it stays so, check the disk on the machine's console"
            )
            : null;
    }

    /// <summary>Returns a refusal if the machine differs from the one in the plan. Returns null if the plan saw no machine.</summary>
    public static ChangeRefusal? FindOtherThanPlanned(PlannedAction planned, NodeObservation seen)
    {
        if (planned.Machine is not { } approved)
        {
            return null;
        }

        var current = PlannedMachine.From(seen);
        return Compare("UUID", approved.Uuid, current?.Uuid)
            ?? Compare("serial number", approved.Serial, current?.Serial)
            ?? Compare("system disk", approved.SystemDisk, current?.SystemDisk)
            ?? CompareMemberId(current?.EtcdMemberId);

        // A node leaves etcd before it is wiped, so a missing member ID is not a difference.
        ChangeRefusal? CompareMemberId(string? found) => found is null ? null : Compare("member of etcd", approved.EtcdMemberId, found);

        ChangeRefusal? Compare(string mark, string? expected, string? found) =>
            expected is null || expected == found ? null : Changed(planned, mark, expected, found ?? "unknown");
    }

    /// <summary>Returns a refusal unless the plan shows every disk that loses data, with all its content.</summary>
    /// <param name="disks">The disks of the same action, planned again from a new observation.</param>
    public static ChangeRefusal? FindUnplannedLoss(PlannedAction planned, IEnumerable<PlannedDisk> disks)
    {
        var approvedLosses = (planned.Disks ?? []).Where(disk => disk.Lost is not null).ToList();
        var unplanned = disks.FirstOrDefault(disk => disk.Lost is not null && !approvedLosses.Exists(approved => Covers(approved, disk)));
        if (unplanned is null)
        {
            return null;
        }

        var content = string.IsNullOrEmpty(unplanned.Holds) ? unplanned.Lost : unplanned.Holds;
        return new ChangeRefusal(
            [planned.Target],
            $"{unplanned.Device} (serial {unplanned.Serial ?? "unknown"}) would lose data that the approved plan does not show",
            "the disks as the plan shows them",
            $"{unplanned.Device}: {content}",
            NewPlan
        );
    }

    public static ChangeRefusal Changed(PlannedAction planned, string mark, string expected, string found) =>
        new(
            [planned.Target],
            $"the machine has changed since the plan was made: its {mark} is {found}",
            $"{mark} {expected}",
            found,
            NewPlan
        );

    /// <summary>
    /// True if the etcd member is this node's. A matching address is not enough, because a new control plane may have taken the address of
    /// one that is still in the spec.
    /// </summary>
    private static bool BelongsTo(EtcdMember member, NodeSpec node, NodeObservation? seen) =>
        member.Hostname == node.Name || (member.IsOn(node) && (member.Hostname.Length == 0 || member.Id == seen?.EtcdMemberId));

    private static NextStep SetInstallDisk(NodeSpec node, string disk) =>
        NextStep.Do(new ManualStep.EditSpec(node.Name, "install", Value: null), $"set install of {node.Name} in the spec to {disk}");

    private static ChangeRefusal OutdatedSpec(string found, NextStep otherwise) =>
        new(
            [],
            $"the spec is out of date, so no data is deleted: {found}",
            "a spec with every control plane of the cluster",
            found,
            new NextStep("use the current spec, or add the missing control planes to this one").Or(otherwise, ". ")
        );

    /// <summary>True if both are the same disk, and it holds nothing that the approved plan did not show.</summary>
    private static bool Covers(PlannedDisk approved, PlannedDisk current)
    {
        if (!approved.IsSame(current))
        {
            return false;
        }

        if (current.Holds is null)
        {
            // Unknown content is covered only if the plan also showed it as unknown.
            return approved.Holds is null;
        }

        return !PlannedDisk.Labels(current.Holds).Except(PlannedDisk.Labels(approved.Holds)).Any();
    }
}
