using Slipway.Core.Configs;
using Slipway.Core.Etcd;
using Slipway.Core.Identity;
using Slipway.Core.Leaving;
using Slipway.Core.Refusals;
using Slipway.MachineConfig.Yaml;

namespace Slipway.Core.Guard;

/// <summary>
/// Reasons not to destroy data. A plan is refused by them, and <see cref="Effects.DataGuard"/> applies them again at the last moment.
/// </summary>
internal static class DataLossRules
{
    private static NextStep NewPlan { get; } = NextStep.Retry("run the same command again, and read its new plan before you approve it");

    /// <summary>Null when the machine is the node.</summary>
    /// <param name="spec">Its other nodes are not to be hit. A node that it lacks has no marks, and its role is a guess.</param>
    public static ChangeRefusal? FindOtherMachine(ClusterSpec spec, NodeSpec node, NodeObservation? seen)
    {
        if (seen is null or { Mode: NodeMode.Unreachable })
        {
            return null;
        }

        var isKnown = spec.Nodes.Any(known => known.Name == node.Name);
        var mismatch = (isKnown && NodeIdentityCheck.Mismatches(node, seen) is [var first, ..] ? first : null)
            ?? (IsCalledOtherwise(node, seen) ? new IdentityMismatch("hostname", node.Name, seen.Hostname!) : null)
            ?? (isKnown ? FindMissingDisk(node, seen) : null);
        if (mismatch is not null)
        {
            return Refuse($"another machine answers at {node.Address}: its {mismatch.Mark} is {mismatch.Found}", mismatch);
        }

        // A node that was renamed in the spec still goes by its old name, and leaves by that one. A blank machine is not wiped.
        if ((isKnown || seen is { Mode: NodeMode.Configured, Hostname: null }) && FindOwner(spec, node, seen) is { } owner)
        {
            return Refuse($"the machine at {node.Address} has the identity of {owner.Name}", new("identity of", node.Name, owner.Name));
        }

        return seen is { Mode: NodeMode.Configured, Hostname: null } && node.Identity.IsEmpty
            ? Refuse(
                $"the machine at {node.Address} does not tell its name, and the spec has no identity for it",
                new("hostname", node.Name, "nothing")
            )
            : null;

        ChangeRefusal Refuse(string message, IdentityMismatch mark) =>
            new([node.Name], message, $"{mark.Mark} {mark.Expected}", mark.Found, SuggestForOtherMachine(spec, node, seen));
    }

    private static NextStep SuggestForOtherMachine(ClusterSpec spec, NodeSpec node, NodeObservation seen)
    {
        const string Compare = "the spec may be out of date: compare its names and addresses with 'kubectl get nodes -o wide'";
        var step = new NextStep($"{Compare}, and check", AdvisedCommand.Status);
        if (!IsCalledOtherwise(node, seen))
        {
            // A machine of the same name has replaced the node, and 'node remove' would wipe it.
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

    /// <summary>True only if the spec names hardware that the machine has. A device path is the same on many machines.</summary>
    private static bool HasHardwareOf(NodeSpec node, NodeObservation seen) =>
        node.Identity.IsEmpty
            ? (node.Install.Serial ?? node.Install.Wwid) is not null && InstallDisk.Find(node.Install, seen.Disks) is not null
            : NodeIdentityCheck.Mismatches(node, seen).Count == 0;

    /// <summary>A machine that has replaced the node has its name and address. Without an identity, only the install disk tells.</summary>
    private static IdentityMismatch? FindMissingDisk(NodeSpec node, NodeObservation seen) =>
        node.Identity.IsEmpty
        && (node.Install.Serial ?? node.Install.Wwid) is { } mark
        && seen.Mode == NodeMode.Configured
        && seen.Disks.FirstOrDefault(disk => disk.IsSystemDisk) is { } system
        && (node.Install.Serial is null ? system.Wwid : system.Serial) is { Length: > 0 } found
        && !seen.Disks.Any(disk => InstallDisk.Find(node.Install, [disk]) is not null)
            ? new("system disk", mark, found)
            : null;

    /// <summary>Whether a running machine says that it is another node. Addresses are reused, and a spec needs no identity.</summary>
    public static bool IsCalledOtherwise(NodeSpec node, NodeObservation? seen) =>
        seen is { Mode: NodeMode.Configured, Hostname: { } hostname } && !node.Name.Equals(hostname, StringComparison.OrdinalIgnoreCase);

    /// <summary>True if a worker of another name runs at the node's address. Such a machine has no part in etcd.</summary>
    public static bool IsOtherWorker(NodeSpec node, NodeObservation seen) =>
        seen.MachineType == NodeIdentityCheck.TalosName(NodeRole.Worker) && IsCalledOtherwise(node, seen);

    /// <summary>The other node of the spec whose identity the machine has.</summary>
    public static NodeSpec? FindOwner(ClusterSpec spec, NodeSpec node, NodeObservation seen) =>
        // Cheap boards share UUIDs and serial numbers, so a node's own marks go first.
        node.Identity.IsEmpty
            ? spec.Nodes.FirstOrDefault(other =>
                other.Name != node.Name
                && !other.Identity.IsEmpty
                && NodeIdentityCheck.Mismatches(other, seen with { MachineType = null }).Count == 0
            )
            : null;

    /// <summary>
    /// Refuses a spec that lacks members of etcd: it is older than the cluster, so its other entries may be wrong too. A control plane
    /// that it lacks may still be removed by its name.
    /// </summary>
    public static ChangeRefusal? FindUnknownMembers(ClusterSpec spec, NodeSpec leaving, ObservedState observed) =>
        spec.Nodes.All(node => node.Name != leaving.Name)
        && (
            leaving.Role == NodeRole.ControlPlane
            // After an interruption it may have left etcd already.
            || observed.Nodes.GetValueOrDefault(leaving.Name)?.MachineType == NodeIdentityCheck.TalosName(NodeRole.ControlPlane)
        )
            ? null
            : FindUnknownMembers(spec, observed.Cluster.Etcd ?? [], observed.Nodes, Leftovers.FindMemberStep(spec, observed.Cluster));

    /// <param name="fix">The step for one of these members, if the caller knows it.</param>
    public static ChangeRefusal? FindUnknownMembers(
        ClusterSpec spec,
        IEnumerable<EtcdMember> members,
        IReadOnlyDictionary<string, NodeObservation> nodes,
        NextStep? fix = null
    )
    {
        var unknown = members
            .Where(member => !spec.ControlPlanes.Any(node => IsOn(member, node, nodes.GetValueOrDefault(node.Name))))
            .ToList();
        if (unknown.Count == 0)
        {
            return null;
        }

        var names = unknown.ConvertAll(member => member.Hostname.Length > 0 ? member.Hostname : member.Id);
        var remove = Leftovers.SuggestRemoval(spec, unknown[0]);
        return OldSpec(
            $"etcd has members that the spec lacks: {string.Join(", ", names)}",
            fix ?? remove with { Text = $"Only if {names[0]} is to leave the cluster and lose its data, {remove.Text}" }
        );
    }

    /// <summary>Without a quorum nobody lists the members, so other signs of a larger cluster count.</summary>
    /// <param name="discovered">Hostnames of the control planes that Talos' cluster discovery knows.</param>
    public static ChangeRefusal? FindUnknownControlPlanes(ClusterSpec spec, EtcdHealth health, IEnumerable<string> discovered)
    {
        const string Dead = "Name machines that are gone for good with --dead";
        var unknown = discovered.Except(spec.ControlPlanes.Select(node => node.Name), StringComparer.OrdinalIgnoreCase).ToList();
        return unknown.Count > 0 ? OldSpec($"Talos knows control planes that the spec lacks: {string.Join(", ", unknown)}", Dead)
            // A single member elects itself.
            : spec.ControlPlanes.Count() == 1 && health.Nodes is [{ Status.LeaderId: null } only]
                ? OldSpec(
                    $"the etcd of {only.Node} runs and has no leader, so it has members that the spec lacks",
                    $"{Dead}, once the spec has them"
                )
            : null;
    }

    /// <summary>Installs of a plan that Talos would skip, or that would overwrite a volume or a disk of unknown content.</summary>
    public static IEnumerable<ChangeRefusal> FindForInstalls(ClusterSpec spec, ObservedState observed) =>
        spec
            .Nodes.Select(node => observed.Nodes.GetValueOrDefault(node.Name) is { } seen ? FindForInstall(node, seen) : null)
            .OfType<ChangeRefusal>();

    /// <remarks>Talos does not install again onto the disk that has it already, so volumes there are kept.</remarks>
    public static ChangeRefusal? FindForInstall(NodeSpec node, NodeObservation seen)
    {
        if (seen.Mode != NodeMode.Maintenance || InstallDisk.Find(node.Install, seen.Disks) is not { IsSystemDisk: false } disk)
        {
            return null;
        }

        var name = $"the install disk {disk.Device} ({InstallDisk.Describe(node.Install)})";
        // Talos labels user volumes u-NAME and raw ones r-NAME. One with volumeType: disk is a bare file system.
        var held = disk.Content is "xfs" or "ext4" or "luks"
            ? $"a single file system ({disk.Content}), possibly a data volume"
            : Excerpt.Clean(string.Join(", ", PlannedDisk.Labels(disk.Content).Where(label => label is ['u' or 'r', '-', ..])), 200);
        if (held.Length > 0)
        {
            return new ChangeRefusal(
                [node.Name],
                $"{name} holds {held}, which the install would destroy",
                "an install disk without data volumes",
                held,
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
                SetInstallDisk(node, $"{old}. To move Talos, take that disk out of the machine and boot Talos' ISO")
            );
        }

        // Where a machine tells of no disk's content, the plan says that it is unknown.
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

    /// <summary>Null when the machine is the one that the plan saw, or the plan saw none.</summary>
    public static ChangeRefusal? FindOtherThanPlanned(PlannedAction planned, NodeObservation seen)
    {
        if (planned.Machine is not { } then)
        {
            return null;
        }

        var now = PlannedMachine.From(seen);
        return Compare("UUID", then.Uuid, now?.Uuid)
            ?? Compare("serial number", then.Serial, now?.Serial)
            ?? Compare("system disk", then.SystemDisk, now?.SystemDisk)
            // A node leaves etcd before it is wiped.
            ?? (now?.EtcdMemberId is { } member ? Compare("member of etcd", then.EtcdMemberId, member) : null);

        ChangeRefusal? Compare(string mark, string? expected, string? found) =>
            expected is null || expected == found ? null : Changed(planned, mark, expected, found ?? "unknown");
    }

    /// <summary>Null when the plan shows every disk that loses data, with all that it holds.</summary>
    /// <param name="disks">The same action's disks, from what is seen now.</param>
    public static ChangeRefusal? FindUnplannedLoss(PlannedAction planned, IEnumerable<PlannedDisk> disks) =>
        disks
            .Where(now => now.Lost is not null && planned.Disks?.Any(then => then.Lost is not null && Covers(then, now)) != true)
            .Select(now => new ChangeRefusal(
                [planned.Target],
                $"{now.Device} (serial {now.Serial ?? "unknown"}) would lose data that the approved plan does not show",
                "the disks as the plan shows them",
                $"{now.Device}: {(now.Holds is { Length: > 0 } ? now.Holds : now.Lost)}",
                NewPlan
            ))
            .FirstOrDefault();

    public static ChangeRefusal Changed(PlannedAction planned, string mark, string expected, string found) =>
        new(
            [planned.Target],
            $"the machine has changed since the plan was made: its {mark} is {found}",
            $"{mark} {expected}",
            found,
            NewPlan
        );

    /// <summary>An address alone does not tell: a new control plane may have got that of one which the spec still names.</summary>
    private static bool IsOn(EtcdMember member, NodeSpec node, NodeObservation? seen) =>
        member.Hostname == node.Name || (member.IsOn(node) && (member.Hostname.Length == 0 || member.Id == seen?.EtcdMemberId));

    private static NextStep SetInstallDisk(NodeSpec node, string disk) =>
        NextStep.Do(new ManualStep.EditSpec(node.Name, "install", Value: null), $"set install of {node.Name} in the spec to {disk}");

    private static ChangeRefusal OldSpec(string found, NextStep otherwise) =>
        new(
            [],
            $"the spec is out of date, so no data is deleted: {found}",
            "a spec with every control plane of the cluster",
            found,
            new NextStep("use the current spec, or add the missing control planes to this one").Or(otherwise, ". ")
        );

    private static bool Covers(PlannedDisk then, PlannedDisk now) =>
        then.IsSame(now)
        && (now.Holds is null ? then.Holds is null : !PlannedDisk.Labels(now.Holds).Except(PlannedDisk.Labels(then.Holds)).Any());
}
