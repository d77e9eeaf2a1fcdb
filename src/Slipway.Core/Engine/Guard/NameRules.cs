using Slipway.Core.Configs;
using Slipway.Core.Etcd;
using Slipway.Core.Identity;
using Slipway.Core.Refusals;

namespace Slipway.Core.Guard;

/// <summary>
/// Ensures that a node name belongs to one machine. Two machines with the same name would register as the same Kubernetes Node, and both
/// would start its validator. These rules are applied to the plan, and <see cref="Effects.DataGuard"/> asks Kubernetes and etcd again
/// immediately before a config gives a machine its name.
/// </summary>
internal static class NameRules
{
    public static IEnumerable<ChangeRefusal> Find(DesiredState desired, ObservedState observed) =>
        desired.ActiveNodes.Select(node => FindHolder(node, observed) ?? FindSecondMachine(node, observed)).OfType<ChangeRefusal>();

    /// <summary>
    /// Returns a refusal if the node's machine is running while another running machine is registered as its Kubernetes Node.
    /// </summary>
    public static ChangeRefusal? FindSecondMachine(NodeSpec node, ObservedState observed) =>
        observed.Nodes.GetValueOrDefault(node.Name) is { Mode: NodeMode.Configured } seen && !GetsName(node, seen)
            ? new NodeBinding(node, seen, observed.Cluster).FindSecondMachine()
            : null;

    /// <summary>Whether the node's config would give the machine a name that it does not have yet.</summary>
    public static bool GetsName(NodeSpec node, NodeObservation seen) => seen.IsBlank || DataLossRules.IsCalledOtherwise(node, seen);

    /// <summary>Returns a refusal if the machine at the node's address would get a name that another machine has in the cluster.</summary>
    public static ChangeRefusal? FindHolder(NodeSpec node, ObservedState observed)
    {
        if (observed.Nodes.GetValueOrDefault(node.Name) is not { } seen || !GetsName(node, seen))
        {
            return null;
        }

        return new NameClaim(node, seen, observed).FindConflict();
    }

    /// <summary>Returns a refusal if the blank machine is already in the spec under another name.</summary>
    /// <param name="except">The node that the machine is going to replace.</param>
    public static ChangeRefusal? FindKnownMachine(ClusterSpec spec, NodeObservation seen, string address, NodeSpec? except = null)
    {
        var blank = seen.Machine;
        if (!blank.IsBlank)
        {
            return null;
        }

        // Some boards share their identifiers, so a match with the node that is being replaced takes precedence.
        if (except is not null && IsMachineOf(except, blank))
        {
            return null;
        }

        if (spec.Nodes.FirstOrDefault(node => IsMachineOf(node, blank)) is not { } known)
        {
            return null;
        }

        var step = SuggestForKnownMachine(spec, known, address);
        return new(
            [],
            $"the machine at {address} is {known.Name} in the spec",
            "a machine that the spec does not have",
            $"the hardware identity of {known.Name}",
            step.Append($". If it is another machine with the same hardware identity, add its own mac to the identity of {known.Name}")
        );
    }

    /// <summary>Compares the UUID of the Kubernetes Node with the machine's. Returns null if either is unknown.</summary>
    public static bool? HasSameUuid(KubernetesNode? registered, NodeSpec node, NodeObservation? seen)
    {
        var registeredUuid = FindUuid(registered?.SystemUuid);
        var machineUuid = FindUuid(seen?.Uuid ?? node.Identity.Uuid);
        if (registeredUuid is null || machineUuid is null)
        {
            return null;
        }

        return registeredUuid.Equals(machineUuid, StringComparison.OrdinalIgnoreCase);
    }

    /// <summary>True if a voting validator may run on the node.</summary>
    public static bool MayVote(NodeSpec node, ObservedState observed)
    {
        if (node.Client.Votes())
        {
            return true;
        }

        // Removing a validator from the spec does not stop it, so the label on the Kubernetes Node counts too.
        var registered = observed.Cluster.Nodes?.FirstOrDefault(known => known.Name == node.Name);
        return !ValidatorNodes.Contains(node) && registered?.Labels.GetValueOrDefault(ValidatorNodes.LabelKey) == ValidatorNodes.LabelValue;
    }

    /// <summary>True if there is a cluster to ask about the name: etcd was bootstrapped, and not all control planes were blank.</summary>
    /// <param name="blank">Nodes that were blank when the run began.</param>
    /// <param name="lost">Nodes that an etcd restore excludes. They cannot be queried either.</param>
    public static bool HasCluster(ClusterSpec spec, ObservedState observed, IReadOnlySet<string> blank, IEnumerable<NodeSpec> lost) =>
        EtcdBootstrap.HasHappened(spec, observed) == true && !spec.ControlPlanes.Except(lost).All(node => blank.Contains(node.Name));

    /// <summary>
    /// Returns a refusal if a machine would get the name of a voting validator's node while Kubernetes is unreachable. Other nodes are
    /// allowed, because they may be needed to recover Kubernetes.
    /// </summary>
    public static ChangeRefusal? FindUnasked(NodeSpec node, ObservedState observed) =>
        node.Client.Votes() && observed.Cluster.Nodes is null
            ? new(
                [node.Name],
                $"Kubernetes does not respond, so it is unknown whether another machine runs as {node.Name} and has its validator",
                "the nodes of the cluster",
                observed.Cluster.Gaps.Kubernetes ?? "no response",
                new NextStep("first bring back the control planes as advised by", AdvisedCommand.Status).Append(
                    " ('slipway etcd restore' restores lost ones), then run the same command again"
                )
            )
            : null;

    /// <summary>Returns the UUID, or null for a placeholder: boards without a UUID report all zeros or all Fs (SMBIOS, 7.2.1).</summary>
    public static string? FindUuid(string? uuid) =>
        uuid is not null && uuid.Trim('0', '-').Length > 0 && uuid.Trim('f', 'F', '-').Length > 0 ? uuid : null;

    private static bool IsMachineOf(NodeSpec node, NodeObservation blank)
    {
        if (!node.Identity.IsEmpty && NodeIdentityCheck.Mismatches(node, blank).Count == 0)
        {
            return true;
        }

        // The install disk still identifies a machine whose NIC was replaced. Virtual machines share disk serial numbers, so a node that
        // has an identity must also match by UUID.
        var hasInstallDisk =
            (node.Install.Serial ?? node.Install.Wwid) is not null && InstallDisk.Find(node.Install, blank.Disks) is not null;
        var hasSameUuid = FindUuid(blank.Uuid) is { } uuid && uuid.Equals(node.Identity.Uuid, StringComparison.OrdinalIgnoreCase);
        return hasInstallDisk && (node.Identity.IsEmpty || hasSameUuid);
    }

    private static NextStep SuggestForKnownMachine(ClusterSpec spec, NodeSpec known, string address)
    {
        if (known.Address == address)
        {
            return new NextStep("install it with", AdvisedCommand.Up).Append($", or after a wipe with 'slipway reprovision {known.Name}'");
        }

        if (spec.Nodes.FirstOrDefault(node => node.Address == address) is { } other)
        {
            var edit = new ManualStep.EditSpec(known.Name, "address", Value: null);
            return NextStep.Do(edit, $"correct the addresses of {known.Name} and {other.Name} in the spec");
        }

        var replace = AdvisedCommand.ReplaceNode(known.Name, address, switchedOff: false, needsFingerprint: false);
        return new($"to install it as {known.Name} at this address, run", replace);
    }
}
