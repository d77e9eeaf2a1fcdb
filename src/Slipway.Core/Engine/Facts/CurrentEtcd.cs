namespace Slipway.Core.Etcd;

/// <summary>
/// Decides which etcd cluster is current, and which control planes are outside it. Talos reports no cluster ID, so this compares member
/// lists: if a cluster still lists a machine that has joined another cluster, it is the older cluster.
/// </summary>
internal static class CurrentEtcd
{
    /// <param name="answers">The etcd status of each control plane, in the same order.</param>
    public static EtcdHealth Decide(IReadOnlyList<NodeSpec> controlPlanes, IReadOnlyList<EtcdNode> answers)
    {
        var witnesses = answers.Where(answer => answer.Members is { Count: > 0 }).ToList();
        if (witnesses.Count == 0)
        {
            return new(answers, Members: null);
        }

        var undecided = new EtcdHealth(answers, Members: null) { IsSplit = true };
        var candidates = witnesses.FindAll(witness => !answers.Any(other => IsOutside(other, witness) && ListsMachine(witness, other)));
        if (candidates.Count == 0 || candidates.Exists(other => IsOutside(other, candidates[0])))
        {
            return undecided;
        }

        var current = candidates[0];
        var isSplit = witnesses.Exists(other => IsOutside(other, current));
        if (isSplit && current.Members!.Any(member => member.Id == EtcdMemberIds.ForBootstrap(member.PeerUrls)))
        {
            // Leave the split undecided. The newer cluster comes from a second bootstrap and started empty, so the older cluster may have
            // the data to keep.
            return undecided;
        }

        var nodes = answers.Select(answer => answer with { IsStale = IsOutside(answer, current) || WasRemoved(answer) });
        return new([.. nodes], current.Members) { IsSplit = isSplit };

        // A removed member's etcd exits at every start, and a member left out of a restore hangs while it waits for its old peers. A failed
        // etcd without data was never a member.
        bool WasRemoved(EtcdNode node) =>
            (node.HasLeft || node.IsUnresponsive || node is { HasStopped: true, HasData: true }) && !ListsMachine(current, node);

        bool ListsMachine(EtcdNode witness, EtcdNode other)
        {
            var node = controlPlanes.First(known => known.Name == other.Node);
            return witness.Members!.Any(member => member.IsOn(node));
        }
    }

    private static bool IsOutside(EtcdNode node, EtcdNode witness)
    {
        // The responses are not simultaneous, so a member list may lack a member that is joining or leaving.
        if (node.Status is null or { IsLearner: true, LeaderId: null } || HaveSameLeader(node, witness))
        {
            return false;
        }

        return !ListsId(witness, node) || (node.Members is { Count: > 0 } && !ListsId(node, witness));
    }

    /// <summary>
    /// True if both nodes follow the same leader, and neither node's member list omits that leader. Comparing leader IDs is not enough:
    /// after a second restore at the same address, the restored member can follow the leader of the replaced cluster.
    /// </summary>
    private static bool HaveSameLeader(EtcdNode node, EtcdNode witness) =>
        node.Status!.LeaderId == witness.Status!.LeaderId && !OmitsLeader(node) && !OmitsLeader(witness);

    private static bool OmitsLeader(EtcdNode node) =>
        node.Members is { Count: > 0 } members && members.All(member => member.Id != node.Status!.LeaderId);

    private static bool ListsId(EtcdNode witness, EtcdNode other) => witness.Members!.Any(member => member.Id == other.Status!.MemberId);
}
