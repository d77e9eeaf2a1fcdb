using Slipway.Core.Leaving;

namespace Slipway.Core.Etcd;

/// <summary>
/// Whether etcd can do without a control plane: the one rule of all that reboots, wipes or removes one. Members are judged by the status of
/// their own etcd: one that has no leader, takes no writes or is far behind shows as a running service too.
/// </summary>
internal static class QuorumRule
{
    /// <summary>The way out for a cluster of two control planes, of which none can reboot.</summary>
    public static NextStep AddThird { get; } =
        NextStep.Do(
            new ManualStep.AddControlPlane(),
            "add a third control plane with 'slipway node add ADDRESS --control-plane', and install it with 'slipway up --node NAME'"
        );

    /// <summary>A member that is further behind gets a copy of all data from the leader (etcd: DefaultSnapshotCatchUpEntries).</summary>
    private const ulong MaxEntriesBehind = 5000;

    /// <summary>For a reboot, in which etcd goes on counting the member. Null when it may go.</summary>
    /// <param name="controlPlanes">All that the cluster has; members on others are not counted on.</param>
    public static string? FindForReboot(IEnumerable<NodeSpec> controlPlanes, ObservedState observed, NodeSpec node)
    {
        var others = Judge(controlPlanes, observed, node);
        // A single member has no other way.
        return others.Count == 0 ? null : Find(others, others.Count(other => !other.IsLearner) + 1, isDead: false);
    }

    /// <summary>For a node that leaves etcd. Null when it may go.</summary>
    /// <param name="isDead">
    /// Its member is away already: then it is enough that most of the others are up, as etcd itself demands (server.go, mayRemoveMember).
    /// </param>
    /// <inheritdoc cref="FindForReboot"/>
    public static string? FindForRemoval(IEnumerable<NodeSpec> controlPlanes, ObservedState observed, NodeSpec node, bool isDead)
    {
        var others = Judge(controlPlanes, observed, node);
        return Find(others, others.Count(other => !other.IsLearner), isDead);
    }

    /// <summary>Describes unhealthy etcd members on these control planes; null when all are healthy.</summary>
    public static string? FindUnwell(IEnumerable<NodeSpec> controlPlanes, ObservedState observed) =>
        Join(Judge(controlPlanes, observed, leaving: null).Where(member => member.IsKnown));

    private static string? Find(List<Member> others, int voters, bool isDead)
    {
        var well = others.Count(other => other.Problem is null);
        var needed = (voters / 2) + 1;
        return well < needed ? Join(others) ?? $"etcd has {voters} members and needs {needed} of them"
            : isDead ? null
            : Join(others.Where(other => other.IsKnown));
    }

    private static string? Join(IEnumerable<Member> members) =>
        members.Select(member => member.Problem).OfType<string>().ToList() is { Count: > 0 } problems ? string.Join("; ", problems) : null;

    private static List<Member> Judge(IEnumerable<NodeSpec> controlPlanes, ObservedState observed, NodeSpec? leaving)
    {
        var answers = (observed.Cluster.EtcdNodes ?? []).Where(answer => answer.Node != leaving?.Name && !answer.IsStale).ToList();
        var newest = answers.Max(answer => answer.Status?.RaftIndex) ?? 0;
        var leader = answers
            .Select(answer => answer.Status?.LeaderId)
            .OfType<string>()
            .GroupBy(id => id)
            .MaxBy(group => group.Count())
            ?.Key;
        return
        [
            .. (observed.Cluster.Etcd ?? [])
                .Where(member => leaving is null || !member.IsOn(leaving))
                .Select(member =>
                {
                    var node = controlPlanes.FirstOrDefault(member.IsOn);
                    var name = node?.Name ?? EtcdRemoval.Name(member);
                    var problem =
                        node is null ? "on no control plane of the spec"
                        : observed.Nodes.GetValueOrDefault(node.Name)?.Failure?.IsLate == true ? $"no answer in time; {LateAnswer.Hint}"
                        : !IsUp(observed.Nodes.GetValueOrDefault(node.Name)) ? "not up"
                        : member.IsLearner ? "not yet voting"
                        : answers.Find(answer => answer.Node == node.Name) is { } answer ? Problem(answer, leader, newest)
                        : null;
                    return new Member(node is not null, member.IsLearner, problem is null ? null : $"{name}: {problem}");
                }),
        ];
    }

    private static string? Problem(EtcdNode node, string? leader, ulong newest) =>
        node is not { Status: { } status, Problem: null } ? LateAnswer.Describe(node.Problem, node.IsLate)
        : status.LeaderId is null ? "its etcd has no leader"
        : status.Errors is [var error, ..] ? error
        : newest - status.RaftIndex > MaxEntriesBehind ? $"its etcd is {newest - status.RaftIndex} entries behind"
        : status.LeaderId != leader ? "its etcd follows another leader than the others"
        : null;

    private static bool IsUp(NodeObservation? seen) =>
        seen is { Mode: NodeMode.Configured, Stage: NodeStage.Running or NodeStage.Booting, EtcdMemberId: not null };

    /// <param name="IsKnown">False for one that nobody can ask, since the spec has no control plane for it.</param>
    private readonly record struct Member(bool IsKnown, bool IsLearner, string? Problem);
}
