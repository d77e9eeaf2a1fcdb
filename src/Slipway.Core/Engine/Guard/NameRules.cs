using Slipway.Core.Configs;
using Slipway.Core.Etcd;
using Slipway.Core.Identity;
using Slipway.Core.Refusals;

namespace Slipway.Core.Guard;

/// <summary>
/// A name belongs to one machine. Two machines of one name take turns as the same Node, and each starts its validator. Plans are refused by
/// these rules, and <see cref="Effects.DataGuard"/> asks Kubernetes and etcd again right before a config names a machine.
/// </summary>
internal static class NameRules
{
    public static IEnumerable<ChangeRefusal> Find(DesiredState desired, ObservedState observed) =>
        desired.ActiveNodes.Select(node => FindHolder(node, observed)).OfType<ChangeRefusal>();

    /// <summary>Whether the node's config would give the machine a name that it does not have yet.</summary>
    public static bool GetsName(NodeSpec node, NodeObservation seen) => seen.IsBlank || DataLossRules.IsCalledOtherwise(node, seen);

    /// <summary>Null unless the machine at the node's address would get a name that the cluster knows on another machine.</summary>
    public static ChangeRefusal? FindHolder(NodeSpec node, ObservedState observed)
    {
        if (observed.Nodes.GetValueOrDefault(node.Name) is not { } seen || !GetsName(node, seen))
        {
            return null;
        }

        var registered = observed.Cluster.Nodes?.FirstOrDefault(known => known.Name == node.Name);
        var uuid = FindUuid(registered?.SystemUuid);
        var addresses = registered?.InternalAddresses ?? [];
        // A machine at a lease does not show that the node's address is free. One that is not confirmed gets nothing anyway.
        var at = seen is { Mode: NodeMode.Maintenance, Lease: { } lease } ? lease : node.Address;
        var hasSameUuid = HasSameUuid(registered, node, seen);
        var isWiped = seen.IsBlank && observed.Local.Wiped.Contains(node.Name);
        var isElsewhere = addresses.Count > 0 && !isWiped && !IsHere(addresses.Contains);
        var place = isElsewhere ? $"at {addresses[0]}" : $"on the machine with the UUID {uuid}";
        var replace = AdvisedCommand.ReplaceNode(node.Name, address: null, switchedOff: false, needsFingerprint: false);
        if (registered is { Ready: true } && (isElsewhere || hasSameUuid == false))
        {
            return Refuse(
                $"is Ready {place}",
                new NextStep("To replace its machine, switch that off and run", replace).Or(
                    NextStep.Do(new ManualStep.Wait(), "If it was wiped or switched off just now, run the same command again in a minute"),
                    ". "
                )
            );
        }

        if (
            observed.Cluster.Etcd?.FirstOrDefault(member => member.Hostname == node.Name) is { PeerUrls: [var url, ..] } member
            && member.Id != seen.EtcdMemberId
            && !IsHere(member.IsAt)
        )
        {
            return Refuse($"is a member of etcd at {url}", new("If that machine is gone for good, run", replace));
        }

        // Silence proves nothing: only an operator can say that a validator's machine is off. A running machine is another node anyway.
        return (MayVote(node, observed) || !seen.IsBlank) && (hasSameUuid == false || (hasSameUuid is null && isElsewhere))
            ? Refuse($"was last seen {place}, and may still run", new("If that machine is gone for good, switch it off and run", replace))
            : null;

        // Cheap boards share UUIDs, and an entry keeps its private address for the next machine: neither is proof alone.
        bool IsHere(Func<string, bool> isAt) =>
            isAt(at)
            || seen.Links.SelectMany(link => link.Addresses).Any(address => isAt(address.Split('/')[0]))
            || (hasSameUuid == true && NodeAddresses.List(node).Any(isAt));

        ChangeRefusal Refuse(string found, NextStep otherwise) =>
            new(
                [node.Name],
                $"the machine at {at} is {(seen.IsBlank ? "blank" : seen.Hostname)}, but {node.Name} {found}",
                $"{node.Name} at {node.Address}",
                $"{node.Name} {found}",
                NextStep
                    .Do(
                        new ManualStep.EditSpec(node.Name, "address", Value: null),
                        $"correct the address of {node.Name} in the spec: 'kubectl get nodes -o wide' shows it. A further machine needs "
                            + "a name of its own"
                    )
                    .Or(otherwise, ". ")
            );
    }

    /// <summary>Refuses to give a second name to a blank machine that the spec has already.</summary>
    /// <param name="except">The node whose place the machine is to take.</param>
    public static ChangeRefusal? FindKnownMachine(ClusterSpec spec, NodeObservation seen, string address, NodeSpec? except = null)
    {
        var blank = seen.Machine;
        // Cheap boards share their marks, so the node that is named goes first.
        if (!blank.IsBlank || (except is not null && IsOf(except)) || spec.Nodes.FirstOrDefault(IsOf) is not { } known)
        {
            return null;
        }

        var step = SuggestForKnownMachine(spec, known, address);
        return new(
            [],
            $"the machine at {address} is {known.Name} in the spec",
            "a machine that the spec does not have",
            $"the marks of {known.Name}",
            step.Append($". If it is another machine with the same marks, add its own mac to the identity of {known.Name}")
        );

        // A machine may have got another NIC, and virtual machines share the serial numbers of their disks.
        bool IsOf(NodeSpec node) =>
            (!node.Identity.IsEmpty && NodeIdentityCheck.Mismatches(node, blank).Count == 0)
            || (
                (node.Install.Serial ?? node.Install.Wwid) is not null
                && InstallDisk.Find(node.Install, blank.Disks) is not null
                && (
                    node.Identity.IsEmpty
                    || (FindUuid(blank.Uuid) is { } uuid && uuid.Equals(node.Identity.Uuid, StringComparison.OrdinalIgnoreCase))
                )
            );
    }

    /// <summary>Null when the Node or the machine tells no UUID.</summary>
    public static bool? HasSameUuid(KubernetesNode? registered, NodeSpec node, NodeObservation? seen) =>
        FindUuid(registered?.SystemUuid) is { } uuid && FindUuid(seen?.Uuid ?? node.Identity.Uuid) is { } own
            ? uuid.Equals(own, StringComparison.OrdinalIgnoreCase)
            : null;

    /// <summary>A spec that no longer calls the node a validator has not stopped the one that ran there.</summary>
    public static bool MayVote(NodeSpec node, ObservedState observed) =>
        node.Client.Votes()
        || (
            !ValidatorNodes.Contains(node)
            && observed.Cluster.Nodes?.FirstOrDefault(known => known.Name == node.Name)?.Labels.GetValueOrDefault(ValidatorNodes.LabelKey)
                == ValidatorNodes.LabelValue
        );

    /// <summary>Whether there is a cluster that may know the name. One that a run finds wholly blank has nobody left to ask.</summary>
    /// <param name="blank">Nodes that were blank when the run began.</param>
    /// <param name="lost">Nodes that an etcd restore leaves out. They cannot be asked either.</param>
    public static bool HasCluster(ClusterSpec spec, ObservedState observed, IReadOnlySet<string> blank, IEnumerable<NodeSpec> lost) =>
        EtcdBootstrap.HasHappened(spec, observed) == true && !spec.ControlPlanes.Except(lost).All(node => blank.Contains(node.Name));

    /// <summary>A validator can wait for Kubernetes. Other machines may be needed to bring it back.</summary>
    public static ChangeRefusal? FindUnasked(NodeSpec node, ObservedState observed) =>
        node.Client.Votes() && observed.Cluster.Nodes is null
            ? new(
                [node.Name],
                $"Kubernetes does not answer, so it is unknown whether another machine runs as {node.Name} and has its validator",
                "the nodes of the cluster",
                observed.Cluster.Gaps.Kubernetes ?? "no answer",
                new NextStep("first bring back the control planes as advised by", AdvisedCommand.Status).Append(
                    " ('slipway etcd restore' restores lost ones), then run the same command again"
                )
            )
            : null;

    /// <summary>Boards without a UUID report only zeros or only Fs (SMBIOS, 7.2.1).</summary>
    public static string? FindUuid(string? uuid) =>
        uuid is not null && uuid.Trim('0', '-').Length > 0 && uuid.Trim('f', 'F', '-').Length > 0 ? uuid : null;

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
