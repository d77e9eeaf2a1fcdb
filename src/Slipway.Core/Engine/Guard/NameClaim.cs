using Slipway.Core.Refusals;

namespace Slipway.Core.Guard;

/// <summary>Compares a machine that is about to get a node's name with what Kubernetes and etcd record for that name.</summary>
internal sealed class NameClaim(NodeSpec node, NodeObservation seen, ObservedState observed)
{
    private KubernetesNode? Registered => observed.Cluster.Nodes?.FirstOrDefault(known => known.Name == node.Name);

    private IReadOnlyList<string> RegisteredAddresses => Registered?.InternalAddresses ?? [];

    private bool? HasSameUuid => NameRules.HasSameUuid(Registered, node, seen);

    /// <summary>
    /// The address at which the machine responds. A machine at a DHCP lease does not prove that the node's own address is free. The lease
    /// of an unconfirmed machine is ignored, because that machine gets no config anyway.
    /// </summary>
    private string MachineAddress => seen is { Mode: NodeMode.Maintenance, Lease: { } lease } ? lease : node.Address;

    private bool WasWipedBySlipway => seen.IsBlank && observed.Local.Wiped.Contains(node.Name);

    private bool IsRegisteredElsewhere =>
        RegisteredAddresses.Count > 0 && !WasWipedBySlipway && !ListMachineAddresses().Any(RegisteredAddresses.Contains);

    private AdvisedCommand Replace => AdvisedCommand.ReplaceNode(node.Name, address: null, switchedOff: false, needsFingerprint: false);

    /// <summary>Returns a refusal if another machine has the name, or may still have it.</summary>
    public ChangeRefusal? FindConflict() => FindReadyNode() ?? FindEtcdMember() ?? FindUnreachableNode();

    private ChangeRefusal? FindReadyNode()
    {
        var isOtherMachine = IsRegisteredElsewhere || HasSameUuid == false;
        if (Registered is not { Ready: true } || !isOtherMachine)
        {
            return null;
        }

        var replace = new NextStep("To replace its machine, switch that off and run", Replace);
        var wait = NextStep.Do(new ManualStep.Wait(), "If it was wiped or switched off just now, run the same command again in a minute");
        return Refuse($"is Ready {DescribeRegisteredMachine()}", replace.Or(wait, ". "));
    }

    private ChangeRefusal? FindEtcdMember()
    {
        var member = observed.Cluster.Etcd?.FirstOrDefault(member => member.Hostname == node.Name);
        if (member is not { PeerUrls: [var url, ..] })
        {
            return null;
        }

        var isThisMachine = member.Id == seen.EtcdMemberId || ListMachineAddresses().Any(member.IsAt);
        return isThisMachine ? null : Refuse($"is a member of etcd at {url}", new("If that machine is gone for good, run", Replace));
    }

    /// <summary>
    /// An unreachable validator may still vote, and only an operator can confirm that its machine is off. So only a node that does not vote
    /// can lose its name, and only to a blank machine: a running machine is already another node.
    /// </summary>
    private ChangeRefusal? FindUnreachableNode()
    {
        if (seen.IsBlank && !NameRules.MayVote(node, observed))
        {
            return null;
        }

        var isThisMachine = HasSameUuid ?? !IsRegisteredElsewhere;
        if (isThisMachine)
        {
            return null;
        }

        var replace = new NextStep("If that machine is gone for good, switch it off and run", Replace);
        return Refuse($"was last seen {DescribeRegisteredMachine()}, and may still run", replace);
    }

    /// <summary>
    /// Lists the machine's addresses. The node's other addresses in the spec count only if the UUID matches too. Neither is proof alone:
    /// some boards share a UUID, and a node keeps its private address when its machine is replaced.
    /// </summary>
    private IEnumerable<string> ListMachineAddresses()
    {
        var reported = seen.Links.SelectMany(link => link.Addresses).Select(cidr => cidr.Split('/')[0]).Prepend(MachineAddress);
        return HasSameUuid == true ? reported.Concat(NodeAddresses.List(node)) : reported;
    }

    private string DescribeRegisteredMachine() =>
        IsRegisteredElsewhere ? $"at {RegisteredAddresses[0]}" : $"on the machine with the UUID {Registered?.SystemUuid}";

    private ChangeRefusal Refuse(string found, NextStep otherwise)
    {
        var machine = seen.IsBlank ? "blank" : seen.Hostname;
        var correctAddress = NextStep.Do(
            new ManualStep.EditSpec(node.Name, "address", Value: null),
            $"correct the address of {node.Name} in the spec: 'kubectl get nodes -o wide' shows it. A further machine needs "
                + "a name of its own"
        );
        return new(
            [node.Name],
            $"the machine at {MachineAddress} is {machine}, but {node.Name} {found}",
            $"{node.Name} at {node.Address}",
            $"{node.Name} {found}",
            correctAddress.Or(otherwise, ". ")
        );
    }
}
