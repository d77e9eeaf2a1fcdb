using Slipway.Core.Refusals;

namespace Slipway.Core.Guard;

/// <summary>Compares a machine that is about to get a node's name with what Kubernetes and etcd record for that name.</summary>
internal sealed class NameClaim(NodeSpec node, NodeObservation seen, ObservedState observed)
{
    private readonly NodeBinding _binding = new(node, seen, observed.Cluster);

    private bool WasWipedBySlipway => seen.IsBlank && observed.Local.Wiped.Contains(node.Name);

    private bool IsRegisteredElsewhere => _binding.HasOtherAddresses && !WasWipedBySlipway;

    private AdvisedCommand Replace => AdvisedCommand.ReplaceNode(node.Name, address: null, switchedOff: false, needsFingerprint: false);

    /// <summary>Returns a refusal if another machine has the name, or may still have it.</summary>
    public ChangeRefusal? FindConflict() => FindReadyNode() ?? FindEtcdMember() ?? FindUnreachableNode();

    private ChangeRefusal? FindReadyNode()
    {
        var isOtherMachine = IsRegisteredElsewhere || _binding.HasSameUuid == false;
        if (_binding.Registered is not { Ready: true } || !isOtherMachine)
        {
            return null;
        }

        var replace = new NextStep("To replace its machine, switch that off and run", Replace);
        var wait = NextStep.Do(new ManualStep.Wait(), "If it was wiped or switched off just now, run the same command again in a minute");
        return Refuse($"is Ready {DescribeRegisteredMachine()}", replace.Or(wait, ". "));
    }

    private ChangeRefusal? FindEtcdMember() =>
        _binding.ForeignMember is { } member
            ? Refuse($"is a member of etcd at {member.PeerUrls[0]}", new("If that machine is gone for good, run", Replace))
            : null;

    /// <summary>
    /// Returns a refusal if the name belongs to another machine whose Node is not Ready. Only a blank machine may take over such a name,
    /// because a running machine is already another node. Even a blank machine is refused if the node has a voting validator, which may
    /// keep voting until an operator confirms that its machine is off.
    /// </summary>
    private ChangeRefusal? FindUnreachableNode()
    {
        if (seen.IsBlank && !NameRules.MayVote(node, observed))
        {
            return null;
        }

        var isThisMachine = _binding.HasSameUuid ?? !IsRegisteredElsewhere;
        if (isThisMachine)
        {
            return null;
        }

        var replace = new NextStep("If that machine is gone for good, switch it off and run", Replace);
        return Refuse($"was last seen {DescribeRegisteredMachine()}, and may still run", replace);
    }

    private string DescribeRegisteredMachine() =>
        IsRegisteredElsewhere
            ? $"at {_binding.Registered!.InternalAddresses[0]}"
            : $"on the machine with the UUID {_binding.Registered?.SystemUuid}";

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
            $"the machine at {_binding.MachineAddress} is {machine}, but {node.Name} {found}",
            $"{node.Name} at {node.Address}",
            $"{node.Name} {found}",
            correctAddress.Or(otherwise, ". ")
        );
    }
}
