using Slipway.Core.Etcd;
using Slipway.Core.Refusals;

namespace Slipway.Core.Leaving;

/// <summary>Refuses the departure of a control plane that etcd or the Kubernetes API still needs.</summary>
/// <param name="state">
/// The leaving node's state. The node counts as dead if the operator declared it dead, or if only its cluster records remain.
/// </param>
/// <param name="spec">The spec that still contains all leaving nodes.</param>
/// <param name="wanted">The spec without the nodes that leave permanently.</param>
internal sealed class ControlPlaneRules(DepartureState state, ClusterSpec spec, ClusterSpec wanted)
{
    private NodeSpec Node => state.Node;

    private ObservedState Observed => state.Observed;

    private IReadOnlyList<EtcdMember> Members => state.Cluster.Etcd ?? [];

    private EtcdMember? VotingMember => state.EtcdMember is { IsLearner: false } member ? member : null;

    public ChangeRefusal? FindRefusal()
    {
        if (state.IsStaleMember && !state.Departure.IsRemoved)
        {
            // A stale member is no longer part of the current etcd cluster or its Kubernetes API, so the cluster loses nothing when it
            // leaves.
            return MemberListUnavailable(state);
        }

        return AddressStaysEndpoint() ?? MemberListUnavailable(state) ?? OthersNotInEtcd() ?? OnlyVotingMember() ?? QuorumAtRisk();
    }

    /// <summary>Returns a refusal if no control plane can list the etcd members. This rule also applies when a worker leaves.</summary>
    public static ChangeRefusal? MemberListUnavailable(DepartureState state)
    {
        if (state.Cluster.HasEtcdMembers)
        {
            return null;
        }

        return new(
            [state.Node.Name],
            "no control plane lists the members of etcd, so it is unknown whether the cluster can do without this node",
            "etcd with a quorum",
            state.Cluster.Gaps.Etcd ?? "no members",
            new NextStep("first bring back etcd: see how with", AdvisedCommand.Status)
        );
    }

    private ChangeRefusal? AddressStaysEndpoint()
    {
        var keepsEndpoint = wanted.ControlPlanes.Any(other => NodeEndpoints.IsAddressOf(other, wanted.Endpoint));
        // Without another control plane, the endpoint cannot move. 'node remove' rejects that case before it plans.
        if (keepsEndpoint || !wanted.ControlPlanes.Any() || !NodeEndpoints.IsAddressOf(Node, wanted.Endpoint))
        {
            return null;
        }

        return new(
            [Node.Name],
            $"the cluster's endpoint {wanted.Endpoint.Authority} is the address of this node: all nodes would lose the Kubernetes API",
            "an endpoint that leads to another control plane",
            Node.Address,
            NodeEndpoints.SuggestMove(NodeEndpoints.FindAlternative(wanted, Observed) ?? wanted.ControlPlanes.First(), "first ")
        );
    }

    private ChangeRefusal? OthersNotInEtcd()
    {
        if (!state.NeedsWipe || state.IsStaleMember)
        {
            return null;
        }

        var missing = EtcdRemoval.FindMissing(wanted, Observed, Node);
        if (missing.Count == 0)
        {
            return null;
        }

        var names = string.Join(", ", missing);
        var bringBack = new NextStep($"first bring back {names}: see how with", AdvisedCommand.Status);

        // A dead member would keep the missing control planes from joining.
        var removeDead = new NextStep(
            $"if {Node.Name} is gone for good, run",
            AdvisedCommand.RemoveDeadNode(Node.Name, switchedOff: false)
        );
        return new(
            [Node.Name],
            $"{names} {(missing.Count == 1 ? "is" : "are")} not in etcd yet: one control plane after the other would be wiped",
            "every other control plane of the spec is a member of etcd",
            string.Join(", ", Members.Select(EtcdRemoval.Name)),
            state is { IsUnexpectedlyUnreachable: true, Departure.IsRemoved: true } ? bringBack.Or(removeDead) : bringBack
        );
    }

    private ChangeRefusal? OnlyVotingMember()
    {
        if (VotingMember is not { } member || Members.Any(other => other != member && !other.IsLearner))
        {
            return null;
        }

        return new(
            [Node.Name],
            "it is the only member of etcd, which holds all data of the cluster",
            "another member of etcd",
            EtcdRemoval.Name(member),
            "first add control planes with 'slipway node add' and 'slipway up'; or save the data with 'slipway etcd snapshot', wipe "
                + $"the machine with talosctl, and run '{AdvisedCommand.RestoreEtcd("SNAPSHOT", [], Node.Name)}'"
        );
    }

    private ChangeRefusal? QuorumAtRisk()
    {
        if (VotingMember is null)
        {
            return null;
        }

        // A wiped machine's etcd member counts as down. Otherwise two wiped control planes would each block the other's removal.
        var isDown = state.Departure.IsDead || state.IsBlank;
        if (QuorumRule.FindForRemoval(spec.ControlPlanes, Observed, Node, isDown) is not { } problem)
        {
            return null;
        }

        return new(
            [Node.Name],
            $"etcd could lose its quorum: {problem}",
            "every other control plane is a running member of etcd",
            problem,
            SuggestRecovery()
        );
    }

    /// <summary>
    /// Suggests how to restore the quorum: the fix for another missing control plane or a leftover member if there is one, and otherwise to
    /// wait.
    /// </summary>
    private NextStep SuggestRecovery()
    {
        const string Text = "bring back the other control planes ('slipway etcd status' shows them), then run the same command again";
        var others = NodeCondition.DecideAll(spec, spec.ControlPlanes.Where(other => other.Name != Node.Name), Observed);
        var fix = others.FirstOrDefault(other => other.IsMissing)?.Advice?.Step ?? Leftovers.FindMemberStep(spec, state.Cluster);
        return fix?.After(Text) ?? NextStep.Do(new ManualStep.Wait(), Text);
    }
}
