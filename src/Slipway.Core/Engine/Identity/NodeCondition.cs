using Slipway.Core.Configs;
using Slipway.Core.Etcd;
using Slipway.Core.Guard;
using Slipway.Core.Identity;
using Slipway.Core.Secrets;
using Slipway.MachineConfig.Formats;
using Slipway.MachineConfig.Yaml;

namespace Slipway.Core.Observing;

internal enum NodeState
{
    /// <summary>The node's machine responds at its address as a node of this cluster.</summary>
    Running,

    /// <summary>The node's machine is in maintenance mode, and the cluster has no record of the node.</summary>
    New,

    /// <summary>The node's machine is in maintenance mode, and was part of the cluster before.</summary>
    Wiped,

    /// <summary>The node's machine runs at another address.</summary>
    Moved,

    /// <summary>The node's Talos API is unreachable, and Kubernetes has also lost contact with the node.</summary>
    Dead,

    /// <summary>Another machine responds at the node's address.</summary>
    Stranger,

    /// <summary>A running control plane that the current etcd no longer lists. It cannot rejoin until it is wiped.</summary>
    StaleMember,

    /// <summary>
    /// The state is unclear: the node may be booting, slow or rejecting Slipway's requests, or it went down within the last minute.
    /// </summary>
    Unknown,
}

/// <summary>
/// The diagnosed state of a node, shared by plans, phases, the daemon and all views. DataGuard checks the machine again before data is
/// deleted.
/// </summary>
internal sealed record NodeCondition(NodeSpec Node, NodeState State)
{
    /// <summary>
    /// The problem and its fix; null for a running node. Never contains a fingerprint, which must be read from the machine's console.
    /// </summary>
    public Advice? Advice { get; private init; }

    public string? Problem => Advice?.Cause;

    public string? Fix => Advice?.Hint;

    /// <summary>True if nothing responds at the node's address.</summary>
    public bool IsSilent { get; private init; }

    /// <summary>True if the node was, or may have been, part of the cluster, and does not run as the spec describes.</summary>
    public bool IsAway => State is not (NodeState.Running or NodeState.New);

    /// <summary>
    /// True if a run can neither reach nor install the node. A blank machine with a confirmed fingerprint is not missing.
    /// </summary>
    public bool IsMissing => State != NodeState.Running && !IsInstallable;

    /// <summary>
    /// True if the node is missing and a run can continue without it: always for a worker, and for a control plane while etcd has a quorum.
    /// False if another node of the cluster runs at this node's address, because other entries in the spec may then be wrong too.
    /// </summary>
    public bool CanBeSpared { get; private init; }

    private bool IsInstallable { get; init; }

    /// <summary>Returns the conditions of all observed nodes, in the order of the spec.</summary>
    public static IReadOnlyList<NodeCondition> DecideAll(DesiredState desired, ObservedState observed) =>
        DecideAll(desired.Spec, desired.ActiveNodes, observed);

    /// <inheritdoc cref="DecideAll(DesiredState, ObservedState)"/>
    public static IReadOnlyList<NodeCondition> DecideAll(ClusterSpec spec, IEnumerable<NodeSpec> nodes, ObservedState observed) =>
        [.. nodes.Where(node => observed.Nodes.ContainsKey(node.Name)).Select(node => Decide(spec, node, observed))];

    public static NodeCondition Decide(DesiredState desired, NodeSpec node, ObservedState observed) => Decide(desired.Spec, node, observed);

    public static NodeCondition Decide(ClusterSpec spec, NodeSpec node, ObservedState observed)
    {
        var machine = observed.Nodes.GetValueOrDefault(node.Name)?.Machine;
        var foreignMark = machine is null ? null : FindForeignMark(spec, node, machine, observed.Cluster);
        if (machine is { Mode: NodeMode.Configured } && foreignMark is null)
        {
            return observed.Cluster.StaleMembers.Contains(node.Name) ? ForStaleMember(node) : new(node, NodeState.Running);
        }

        var condition = DiagnoseNotRunning(new NodeFixes(spec, node, observed), machine, foreignMark);
        var isAddressTaken = machine?.Mode == NodeMode.Configured;
        var clusterWorksWithoutNode = node.Role == NodeRole.Worker || observed.Cluster.HasEtcdMembers;
        return condition with
        {
            IsSilent = machine is { IsSilent: true },
            CanBeSpared = condition.IsMissing && !isAddressTaken && clusterWorksWithoutNode,
        };
    }

    /// <summary>Finds an identifier that shows the machine is not the node's. Returns null if there is none.</summary>
    public static IdentityMismatch? FindForeignMark(ClusterSpec spec, NodeSpec node, NodeObservation machine, ClusterObservation cluster)
    {
        if (NodeIdentityCheck.Mismatches(node, machine) is [var mismatch, ..])
        {
            return mismatch;
        }

        if (DataLossRules.IsCalledOtherwise(node, machine) && RunsAsOtherNode(spec, node, machine, cluster))
        {
            return new("hostname", node.Name, machine.Hostname!);
        }

        return machine.Mode == NodeMode.Maintenance && node.Identity.IsEmpty ? FindMismatchOfBlank(spec, node, machine, cluster) : null;
    }

    /// <summary>Finds another node in the spec whose address is in use by this node's machine.</summary>
    public static NodeSpec? FindSwapped(ClusterSpec spec, NodeSpec node, ObservedState observed) =>
        spec.Nodes.FirstOrDefault(other =>
            other.Name != node.Name
            && other.Address != node.Address
            && observed.Nodes.GetValueOrDefault(other.Name)?.Machine is { Mode: NodeMode.Configured } machine
            && node.Name.Equals(machine.Hostname, StringComparison.OrdinalIgnoreCase)
            && NodeIdentityCheck.Mismatches(node, machine).Count == 0
        );

    /// <summary>The UUID of the machine that Kubernetes last saw as this node.</summary>
    public static string? FindFormerUuid(NodeSpec node, ClusterObservation cluster) =>
        NameRules.FindUuid(cluster.Nodes?.FirstOrDefault(known => known.Name == node.Name)?.SystemUuid);

    /// <param name="machine">The machine at the node's address in the spec; null if it was not observed.</param>
    /// <param name="foreignMark">The mismatch that shows that this machine is not the node's; null if there is none.</param>
    private static NodeCondition DiagnoseNotRunning(NodeFixes fixes, NodeObservation? machine, IdentityMismatch? foreignMark)
    {
        var (spec, node, observed) = fixes;
        if (machine is null)
        {
            return Create(node, NodeState.Unknown, $"{node.Name} was not asked", NextStep.Run(AdvisedCommand.Status));
        }

        if (machine.IsBlank && foreignMark is null)
        {
            return ForBlank(spec, node, observed, fixes);
        }

        if (FindNewAddress(spec, node, observed) is { } address)
        {
            return ForElsewhere(node, address, foreignMark, observed, fixes);
        }

        if (FindSwappedBlank(spec, node, observed) is { } owner)
        {
            var cause = $"the machine of {node.Name} is in maintenance mode at {owner.Address}, the address of {owner.Name} in the spec";
            return Create(node, NodeState.Moved, cause, fixes.SwapAddresses(owner));
        }

        if (foreignMark is not null)
        {
            return ForOtherMachine(machine, foreignMark, fixes);
        }

        // The machine is neither configured nor blank, so the request to it has failed.
        if (machine is { Failure.IsOfOtherCluster: true })
        {
            return ForOtherCluster(fixes);
        }

        if (machine.IsSilent)
        {
            return ForSilent(node, machine, observed, fixes);
        }

        return Create(node, NodeState.Unknown, machine.Failure!.Message, "check the machine's console, its address and the secrets file");
    }

    /// <summary>
    /// Like <see cref="FindSwapped"/>, but for a wiped machine, which has no hostname and can only be matched by its hardware identity.
    /// </summary>
    private static NodeSpec? FindSwappedBlank(ClusterSpec spec, NodeSpec node, ObservedState observed) =>
        spec.Nodes.FirstOrDefault(other =>
            !node.Identity.IsEmpty
            && other.Address != node.Address
            && observed.Nodes.GetValueOrDefault(other.Name)?.Machine is { IsBlank: true } machine
            && NodeIdentityCheck.Mismatches(node, machine).Count == 0
            && NodeIdentityCheck.Mismatches(other, machine).Count > 0
        );

    /// <summary>
    /// True if the machine appears to be a different node. A different hostname alone proves nothing, because the node's machine may have
    /// joined under another name.
    /// </summary>
    private static bool RunsAsOtherNode(ClusterSpec spec, NodeSpec node, NodeObservation machine, ClusterObservation cluster)
    {
        if (spec.Nodes.FirstOrDefault(other => other.Name == machine.Hostname) is { } namesake)
        {
            // Changing a hostname by hand changes neither the machine's identity nor the UUID in its original Node.
            var ownNode = cluster.Nodes?.FirstOrDefault(known => known.Name == node.Name);
            var isOwnMachine = !node.Identity.IsEmpty && NameRules.HasSameUuid(ownNode, node, machine) == true;
            return !isOwnMachine || NodeIdentityCheck.Mismatches(namesake, machine).Count == 0;
        }

        var areBothRegistered = IsRegistered(machine.Hostname) && IsRegistered(node.Name);
        return node.Identity.IsEmpty && (areBothRegistered || LacksInstallDisk(node, machine));

        bool IsRegistered(string? name) => cluster.Nodes?.Any(known => known.Name.Equals(name, StringComparison.OrdinalIgnoreCase)) == true;
    }

    /// <summary>Checks a blank machine by its disks and by the UUID in Kubernetes, for a node that has no identity in the spec.</summary>
    private static IdentityMismatch? FindMismatchOfBlank(
        ClusterSpec spec,
        NodeSpec node,
        NodeObservation machine,
        ClusterObservation cluster
    )
    {
        if (LacksInstallDisk(node, machine) && spec.Nodes.FirstOrDefault(OwnsDisk) is { } owner)
        {
            return new("install disk of", node.Name, owner.Name);
        }

        var isConfirmed = node.MaintenanceFingerprint is not null && machine.Fingerprint == node.MaintenanceFingerprint;
        if (!isConfirmed && FindFormerUuid(node, cluster) is { } uuid && !uuid.Equals(machine.Uuid, StringComparison.OrdinalIgnoreCase))
        {
            return new("UUID", uuid, machine.Uuid ?? "nothing");
        }

        return null;

        bool OwnsDisk(NodeSpec other) =>
            other.Install.Serial is { } serial && machine.Disks.Any(disk => disk.Serial == serial) && other.Name != node.Name;
    }

    private static bool LacksInstallDisk(NodeSpec node, NodeObservation machine) =>
        node.Install.Disk is null && machine.Disks.Count > 0 && InstallDisk.Find(node.Install, machine.Disks) is null;

    private static NodeCondition Create(NodeSpec node, NodeState state, string cause, NextStep step) =>
        new(node, state) { Advice = new(cause, step) { AwayNode = node.Name } };

    private static NodeCondition ForStaleMember(NodeSpec node)
    {
        var advice = EtcdAdvice.ForStaleMember(node.Name);
        return Create(node, NodeState.StaleMember, advice.Cause, advice.Step) with { CanBeSpared = true };
    }

    private static NodeCondition ForOtherCluster(NodeFixes fixes)
    {
        var (spec, node, observed) = fixes;
        if (!observed.Local.HasSecrets)
        {
            var cause = $"{spec.SecretsFile} does not exist, but the machine at {node.Address} belongs to a cluster";
            return Create(node, NodeState.Stranger, cause, MissingSecrets.Step);
        }

        var step = fixes.WayOut.After($"check the secrets file and the address of {node.Name}");
        return Create(node, NodeState.Stranger, $"the machine at {node.Address} belongs to another cluster", step);
    }

    private static NodeCondition ForOtherMachine(NodeObservation machine, IdentityMismatch mark, NodeFixes fixes)
    {
        var (spec, node, observed) = fixes;
        var occupant = spec.Nodes.FirstOrDefault(known => known.Name != node.Name && known.Name == machine.Hostname);
        var step = machine switch
        {
            { IsBlank: true } when fixes.LacksQuorum && HadCluster(observed) => fixes.RestoreEtcd,
            { IsBlank: true } => fixes.AcceptStranger,
            _ when HasOnlyOtherRole(node, machine) => fixes.KeepRole,
            _ when machine.Hostname == node.Name && HasSuccessor(node, observed.Cluster) => fixes.AcceptSuccessor(node.Address),
            _ when machine.Hostname == node.Name && observed.Cluster.Nodes is null => fixes.CorrectEntry.Or(
                fixes.AcceptSuccessor(node.Address),
                $"; if that machine has replaced {node.Name}, "
            ),
            _ when occupant is not null => fixes.CorrectEntry.Or(fixes.SwapAddresses(occupant), $"; if {occupant.Name} stays there, "),
            _ when observed.Cluster.Nodes?.Any(known => known.Name == node.Name && known.IsLost) == true => fixes.CorrectEntry.Or(
                fixes.WayOut,
                "; "
            ),
            _ => fixes.CorrectEntry,
        };
        var difference = $"expected {mark.Mark} {mark.Expected}, found {Excerpt.Clean(mark.Found, 200)}";
        return Create(node, NodeState.Stranger, $"another machine responds at {node.Address}: {difference}", step);
    }

    /// <summary>
    /// True if a cluster existed before. Without a quorum, the only evidence is the state directory, etcd's data and running nodes.
    /// </summary>
    private static bool HadCluster(ObservedState observed) =>
        !observed.Local.IsDayZero
        && (
            observed.Local.Bootstrap is not null
            || observed.Cluster.EtcdNodes?.Any(answer => answer.HasData == true) == true
            || observed.Nodes.Values.Any(seen => seen.Machine is { Mode: NodeMode.Configured, Stage: NodeStage.Running })
        );

    private static NodeCondition ForBlank(ClusterSpec spec, NodeSpec node, ObservedState observed, NodeFixes fixes)
    {
        var isConfirmed = BlankMachineCheck.Find(spec, [node], observed).Count == 0;
        var (state, cause, step) = DiagnoseBlank(fixes, isConfirmed);
        return Create(node, state, cause, BlankClusterAdvice.FindStep(spec, observed) ?? step) with { IsInstallable = isConfirmed };
    }

    /// <summary>Decides whether a machine in maintenance mode was wiped or is new, and what to do about it.</summary>
    private static (NodeState State, string Cause, NextStep Step) DiagnoseBlank(NodeFixes fixes, bool isConfirmed)
    {
        var (spec, node, observed) = fixes;
        var cluster = observed.Cluster;
        var hadCluster = HadCluster(observed);
        var wiped = $"{node.Name} was wiped: its machine is in maintenance mode";
        if (hadCluster && node.Role == NodeRole.ControlPlane && !cluster.HasEtcdMembers)
        {
            return (NodeState.Wiped, wiped, fixes.RestoreEtcd);
        }

        var isEtcdMember = cluster.Etcd?.Any(member => member.IsOn(node)) == true;
        if (cluster.NodeFor(node) is not null || isEtcdMember || observed.Local.Wiped.Contains(node.Name))
        {
            return (NodeState.Wiped, wiped, fixes.Reprovision);
        }

        var mayHaveCluster = hadCluster || observed.Nodes.Values.Any(ForeignSecrets.IsForeign);
        if (mayHaveCluster && node.Role == NodeRole.Worker && cluster.Nodes is null)
        {
            var unknown = $"{node.Name} is in maintenance mode; without the Kubernetes API, it is unknown whether it was installed before";
            return (NodeState.New, unknown, NextStep.Do(new ManualStep.Wait(), "run 'slipway status' again when Kubernetes responds"));
        }

        var notInstalled = $"{node.Name} is not installed: its machine is in maintenance mode";
        if (EtcdBootstrap.HasHappened(spec, observed) != true)
        {
            return (NodeState.New, notInstalled, BlankClusterAdvice.Install(spec, observed, AdvisedCommand.Up));
        }

        return (NodeState.New, notInstalled, fixes.Install(isConfirmed));
    }

    private static NodeCondition ForSilent(NodeSpec node, NodeObservation seen, ObservedState observed, NodeFixes fixes)
    {
        var registered = observed.Cluster.NodeFor(node);
        var hasTimedOut = seen.Failure?.IsLate == true;
        // After a timeout, NotReady is not enough to declare the node dead, because it may only be slow. Its kubelet must also have stopped
        // reporting.
        var isLost = registered is { IsLost: true } && (!hasTimedOut || registered.IsKubeletSilent);
        var mayBeBooting = observed.Local.IsDayZero || observed.Local.InProgress.Contains(node.Name);
        var sinceUpgrade = fixes.UnfinishedUpgrade is { } upgrade ? $"; its upgrade to Talos {upgrade.Talos} has not finished" : null;
        if (isLost && !mayBeBooting)
        {
            var since = sinceUpgrade ?? (registered!.IsCordonedByUs ? " since a run drained it" : "");
            var cause = $"{node.Name} is down: it does not respond at {node.Address}, and Kubernetes has lost contact with it{since}";
            return Create(
                node,
                NodeState.Dead,
                cause,
                MaintenanceAddressCheck.AddStep(fixes.BringBack($"start {node.Name}"), fixes.Spec, node, seen)
            );
        }

        var mayBeRegistered = registered is not null || observed.Cluster.Nodes is null;
        var step = SuggestForUnreachable(fixes, seen, mayBeSlow: hasTimedOut && !mayBeBooting && mayBeRegistered);
        return Create(
            node,
            NodeState.Unknown,
            $"{node.Name} does not respond at {node.Address}{sinceUpgrade}",
            LockoutAdvice.AddChecks(step, fixes.Spec, observed)
        );
    }

    private static NextStep SuggestForUnreachable(NodeFixes fixes, NodeObservation seen, bool mayBeSlow)
    {
        var (spec, node, observed) = fixes;
        var hasCluster = EtcdBootstrap.HasHappened(spec, observed) == true || HadCluster(observed);
        if (mayBeSlow)
        {
            return fixes.AfterTimeout(hasCluster);
        }

        var isHistoryKnown = hasCluster || observed.Local.IsDayZero;
        var step = isHistoryKnown ? fixes.BringBack($"check the console and the network of {node.Name}") : fixes.SuggestWithoutHistory();
        return MaintenanceAddressCheck.AddStep(step, spec, node, seen);
    }

    private static NodeCondition ForElsewhere(
        NodeSpec node,
        string address,
        IdentityMismatch? foreignMark,
        ObservedState observed,
        NodeFixes fixes
    )
    {
        if (HasSuccessor(node, observed.Cluster))
        {
            var replaced = $"Kubernetes has {node.Name} on another machine than the spec, at {address}";
            return Create(node, NodeState.Stranger, replaced, fixes.AcceptSuccessor(address));
        }

        var responder = foreignMark is null ? "nothing" : "another machine";
        var moved = $"{node.Name} runs at {address}, and {responder} responds at {node.Address}, its address in the spec";
        return Create(node, NodeState.Moved, moved, fixes.FollowTo(address));
    }

    private static bool HasOnlyOtherRole(NodeSpec node, NodeObservation machine) =>
        machine.Hostname == node.Name && NodeIdentityCheck.Mismatches(node, machine with { MachineType = null }).Count == 0;

    private static bool HasSuccessor(NodeSpec node, ClusterObservation cluster) =>
        FindFormerUuid(node, cluster) is { } uuid && node.Identity.Uuid?.Equals(uuid, StringComparison.OrdinalIgnoreCase) == false;

    /// <summary>
    /// Returns the node's new address, if it runs at another node's address or is Ready at an address that is not in the spec.
    /// </summary>
    private static string? FindNewAddress(ClusterSpec spec, NodeSpec node, ObservedState observed)
    {
        if (FindSwapped(spec, node, observed) is { } swapped)
        {
            return swapped.Address;
        }

        var registered = observed.Cluster.Nodes?.FirstOrDefault(known => known.Name == node.Name);
        var isElsewhere =
            registered is { Ready: true }
            && !registered.InternalAddresses.Intersect(NodeAddresses.List(node)).Any()
            // Compare addresses only if Kubernetes uses the spec's addresses at all. Behind a NAT or a tunnel, it uses none of them.
            && spec.Nodes.Any(other => observed.Cluster.NodeFor(other)?.InternalAddresses.Contains(other.Address) == true);
        if (!isElsewhere || !IpText.TryParse(node.Address, out var inSpec))
        {
            return null;
        }

        return registered!.InternalAddresses.FirstOrDefault(text =>
            IpText.TryParse(text, out var current) && current.AddressFamily == inSpec.AddressFamily
        );
    }
}
