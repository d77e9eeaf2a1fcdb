using Slipway.Core.Observing;

namespace Slipway.Core.Etcd;

/// <summary>etcd as its members see it.</summary>
/// <param name="Nodes">One for each control plane of the spec.</param>
/// <param name="Members">Null when no member could list them, which takes a quorum.</param>
public sealed record EtcdHealth(IReadOnlyList<EtcdNode> Nodes, IReadOnlyList<EtcdMember>? Members)
{
    public int Voters => Members?.Count(member => !member.IsLearner) ?? 0;

    /// <summary>Voting members that answer.</summary>
    public int Up => Nodes.Count(node => node.Status is { IsLearner: false, LeaderId: not null });

    /// <summary>Members that may fail before etcd stops taking writes; negative when it has stopped.</summary>
    public int MayFail => Up - ((Voters / 2) + 1);

    public bool HasQuorum => Members is not null && MayFail >= 0;

    private string Dead() => string.Concat(Nodes.Where(node => node.Status is null).Select(node => $" --dead {node.Node}"));

    /// <summary>Problems that need an operator's attention, a sentence each.</summary>
    public IEnumerable<string> Problems()
    {
        if (!HasQuorum)
        {
            yield return "etcd has no quorum: Kubernetes takes no changes. Start the control planes that are away; if they are lost for "
                + $"good, 'slipway etcd restore FILE{Dead()}' starts again from a snapshot";
        }
        else if (MayFail == 0 && Voters > 1)
        {
            yield return "no further member may fail";
        }

        foreach (var node in Nodes)
        {
            if (node.Problem is { } problem)
            {
                yield return $"{node.Node}: {problem}";
            }

            foreach (var error in node.Status?.Errors ?? [])
            {
                yield return $"{node.Node}: {error}";
            }
        }

        foreach (var member in Members ?? [])
        {
            if (Nodes.All(node => node.Status?.MemberId != member.Id) && Nodes.All(node => node.Node != member.Hostname))
            {
                yield return $"member {member.Id} ({member.Hostname}) is on no control plane of the spec";
            }
        }
    }
}

/// <param name="Status">Null when the node's etcd does not answer.</param>
/// <param name="Problem">Why not.</param>
public sealed record EtcdNode(string Node, EtcdStatus? Status, string? Problem)
{
    public string Role =>
        Status is null ? "unknown"
        : Status.IsLearner ? "learner"
        : Status.LeaderId is null ? "no leader"
        : Status.LeaderId == Status.MemberId ? "leader"
        : "follower";
}
