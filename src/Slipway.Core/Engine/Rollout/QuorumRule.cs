using Slipway.Core.Leaving;

namespace Slipway.Core.Etcd;

/// <summary>
/// Decides whether etcd can do without a control plane. Every reboot, wipe and removal uses this rule. It checks each member's own etcd
/// status, because a member that has no leader, rejects writes or is far behind still shows as a running service.
/// </summary>
internal static class QuorumRule
{
    /// <summary>The fix for a cluster with two control planes, neither of which can reboot.</summary>
    public static NextStep AddThird { get; } =
        NextStep.Do(
            new ManualStep.AddControlPlane(),
            "add a third control plane with 'slipway node add ADDRESS --control-plane', and install it with 'slipway up --node NAME'"
        );

    /// <summary>
    /// How many raft entries a healthy member may lag. A member that is further behind needs a copy of all data from the leader (etcd:
    /// DefaultSnapshotCatchUpEntries).
    /// </summary>
    private const ulong MaxEntriesBehind = 5000;

    /// <summary>Returns why the node must not reboot, or null if it may. A rebooting member still counts toward the cluster size.</summary>
    /// <param name="controlPlanes">All control planes of the cluster. Members on other machines count as unhealthy.</param>
    public static string? FindForReboot(IEnumerable<NodeSpec> controlPlanes, ObservedState observed, NodeSpec node)
    {
        var others = EvaluateMembers(controlPlanes, observed, node);
        // Allow the only member of etcd to reboot, because waiting cannot avoid the outage.
        return others.Count == 0 ? null : FindRisk(others, others.Count(other => !other.IsLearner) + 1, isDead: false);
    }

    /// <summary>Returns why the node must not leave etcd, or null if it may.</summary>
    /// <param name="isDead">
    /// True if the member is already down. A majority of the others is then enough, as etcd itself requires (server.go, mayRemoveMember).
    /// </param>
    /// <inheritdoc cref="FindForReboot"/>
    public static string? FindForRemoval(IEnumerable<NodeSpec> controlPlanes, ObservedState observed, NodeSpec node, bool isDead)
    {
        var others = EvaluateMembers(controlPlanes, observed, node);
        return FindRisk(others, others.Count(other => !other.IsLearner), isDead);
    }

    /// <summary>Describes unhealthy etcd members on these control planes; null when all are healthy.</summary>
    public static string? FindUnwell(IEnumerable<NodeSpec> controlPlanes, ObservedState observed) =>
        JoinProblems(EvaluateMembers(controlPlanes, observed, leaving: null).Where(member => member.IsKnown));

    private static string? FindRisk(List<Member> others, int voters, bool isDead)
    {
        var healthy = others.Count(other => other.Problem is null);
        var needed = (voters / 2) + 1;
        if (healthy < needed)
        {
            return JoinProblems(others) ?? $"etcd has {voters} members and needs {needed} of them";
        }

        return isDead ? null : JoinProblems(others.Where(other => other.IsKnown));
    }

    private static string? JoinProblems(IEnumerable<Member> members) =>
        members.Select(member => member.Problem).OfType<string>().ToList() is { Count: > 0 } problems ? string.Join("; ", problems) : null;

    private static List<Member> EvaluateMembers(IEnumerable<NodeSpec> controlPlanes, ObservedState observed, NodeSpec? leaving)
    {
        var answers = (observed.Cluster.EtcdNodes ?? []).Where(answer => answer.Node != leaving?.Name && !answer.IsStale).ToList();
        var highestIndex = answers.Max(answer => answer.Status?.RaftIndex) ?? 0;
        var leader = answers
            .Select(answer => answer.Status?.LeaderId)
            .OfType<string>()
            .GroupBy(id => id)
            .MaxBy(group => group.Count())
            ?.Key;
        var members = (observed.Cluster.Etcd ?? []).Where(member => leaving is null || !member.IsOn(leaving));
        return [.. members.Select(Evaluate)];

        Member Evaluate(EtcdMember member)
        {
            if (controlPlanes.FirstOrDefault(member.IsOn) is not { } node)
            {
                return new(IsKnown: false, member.IsLearner, $"{EtcdRemoval.Name(member)}: on no control plane of the spec");
            }

            var problem = FindMemberProblem(member, observed.Nodes.GetValueOrDefault(node.Name))
                ?? FindStatusProblem(answers.Find(answer => answer.Node == node.Name), leader, highestIndex);
            return new(IsKnown: true, member.IsLearner, problem is null ? null : $"{node.Name}: {problem}");
        }
    }

    private static string? FindMemberProblem(EtcdMember member, NodeObservation? seen)
    {
        if (seen?.Failure?.IsLate == true)
        {
            return $"no response in time; {LateAnswer.Hint}";
        }

        if (!IsUp(seen))
        {
            return "not up";
        }

        return member.IsLearner ? "not yet voting" : null;
    }

    private static string? FindStatusProblem(EtcdNode? node, string? leader, ulong highestIndex)
    {
        if (node is null)
        {
            return null;
        }

        if (node is not { Status: { } status, Problem: null })
        {
            return LateAnswer.Describe(node.Problem, node.IsLate);
        }

        var entriesBehind = highestIndex - status.RaftIndex;
        return status switch
        {
            { LeaderId: null } => "its etcd has no leader",
            { Errors: [var error, ..] } => error,
            _ when entriesBehind > MaxEntriesBehind => $"its etcd is {entriesBehind} entries behind",
            _ when status.LeaderId != leader => "its etcd follows another leader than the others",
            _ => null,
        };
    }

    private static bool IsUp(NodeObservation? seen) =>
        seen is { Mode: NodeMode.Configured, Stage: NodeStage.Running or NodeStage.Booting, EtcdMemberId: not null };

    /// <param name="IsKnown">False if the spec has no control plane for the member, so its status cannot be read.</param>
    private readonly record struct Member(bool IsKnown, bool IsLearner, string? Problem);
}
