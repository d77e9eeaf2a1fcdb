using System.ComponentModel;

namespace Slipway.Core.Etcd;

/// <summary>The health of etcd as its members report it.</summary>
/// <param name="Nodes">The etcd status of each control plane in the spec.</param>
/// <param name="Members">The members; null if no member could list them, which requires a quorum.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record EtcdHealth(IReadOnlyList<EtcdNode> Nodes, IReadOnlyList<EtcdMember>? Members)
{
    public int Voters => Members?.Count(member => !member.IsLearner) ?? 0;

    /// <summary>The number of voting members that respond.</summary>
    public int Up => Nodes.Count(node => node.IsUp);

    /// <summary>How many more members can fail before etcd stops accepting writes; negative if it has stopped.</summary>
    public int MayFail => Up - ((Voters / 2) + 1);

    public bool HasQuorum => Members is not null && MayFail >= 0;

    /// <summary>
    /// True if the quorum is known to be lost: a control plane reports that its etcd has stopped or has no leader, no member sees a leader,
    /// and none timed out or is starting. If both this and <see cref="HasQuorum"/> are false, the quorum is unknown.
    /// </summary>
    public bool HasLostQuorum =>
        Nodes.All(node => !node.IsLate && !node.IsStarting && node.Status?.LeaderId is null)
        && Nodes.Any(node => node.Status is not null || node.HasStopped);

    /// <summary>True when the etcd of a control plane is starting, or waits for a cluster to join.</summary>
    public bool IsStarting => Nodes.Any(node => node.IsStarting);

    /// <summary>True if a control plane timed out.</summary>
    public bool IsLate => Nodes.Any(node => node.IsLate);

    /// <summary>True if the control planes run two clusters. <see cref="Members"/> is null if neither is known to be current.</summary>
    internal bool IsSplit { get; init; }

    /// <summary>
    /// True if etcd is waiting for members that it needs for a quorum: no member is up, one times out, and at most half of the control
    /// planes could form a quorum.
    /// </summary>
    internal bool AwaitsQuorum =>
        Up == 0 && Nodes.Any(node => node.IsUnresponsive) && 2 * Nodes.Count(node => node.MayFormQuorum) <= Nodes.Count;

    internal IReadOnlyList<string> StaleMembers => [.. Nodes.Where(node => node.IsStale).Select(node => node.Node)];

    /// <summary>Returns a conflict that puts etcd's data in doubt: two clusters, or a restore that old members have undone.</summary>
    internal Advice? FindConflict(RestoreRecord? restore)
    {
        if (IsSplit)
        {
            return EtcdAdvice.ForSplit(StaleMembers, UnreachableNodes);
        }

        return restore?.IsUndoneBy(Nodes) == true ? EtcdAdvice.ForUndoneRestore([.. UnreachableNodes]) : null;
    }

    /// <summary>
    /// Returns the conflict that could make a snapshot contain outdated data; null if there is none, or if the current cluster of a split
    /// is known.
    /// </summary>
    internal Advice? FindSnapshotConflict(RestoreRecord? restore) => IsSplit && Members is not null ? null : FindConflict(restore);

    private IEnumerable<string> UnreachableNodes =>
        Nodes.Where(node => node is { Status: null, Cause: FailureReason.Unreachable }).Select(node => node.Node);

    /// <summary>Lists the problems that need an operator's attention, one sentence each.</summary>
    public IEnumerable<string> Problems() => Problems(restore: null);

    /// <inheritdoc cref="Problems()"/>
    internal IEnumerable<string> Problems(RestoreRecord? restore)
    {
        if (FindClusterProblem(restore) is { } clusterProblem)
        {
            yield return clusterProblem;
        }

        foreach (var problem in Nodes.SelectMany(ListNodeProblems))
        {
            yield return problem;
        }

        foreach (var member in Members ?? [])
        {
            if (!Nodes.Any(node => node.Status?.MemberId == member.Id || node.Node == member.Hostname))
            {
                yield return $"member {member.Id} ({member.Hostname}) is on no control plane of the spec";
            }
        }
    }

    private string? FindClusterProblem(RestoreRecord? restore)
    {
        if (FindConflict(restore) is { } conflict)
        {
            return conflict.ToString();
        }

        if (!HasQuorum)
        {
            return ExplainMissingQuorum(restore);
        }

        return MayFail == 0 && Voters > 1 && !IsLate ? "no further member may fail" : null;
    }

    private string ExplainMissingQuorum(RestoreRecord? restore)
    {
        if (restore?.Dead.Intersect(UnreachableNodes).Any() == true)
        {
            return "no quorum is seen, and control planes that the last restore left out may have to stay off: "
                + $"'{AdvisedCommand.Status}' shows the next step";
        }

        if (HasLostQuorum)
        {
            var advice = Nodes.All(node => node.Status is not null)
                ? "All members run and find no leader: check their load, their disks and the network between them"
                : "Start the control planes that are down; if they are lost for good, "
                    + $"'{AdvisedCommand.RestoreEtcd(file: null, UnreachableNodes, blank: null)}' restores etcd from the "
                    + "data of the remaining ones";
            return $"etcd has no quorum: Kubernetes accepts no changes. {advice}";
        }

        if (AwaitsQuorum)
        {
            return "too few members are seen for a quorum, and an etcd that starts without one does not respond: "
                + $"'{AdvisedCommand.Status}' shows the next step";
        }

        if (Nodes.FirstOrDefault(node => node.IsStarting) is { } starting)
        {
            // A member that has lost its data also appears to be starting, until Talos gives up joining (Talos: EtcdJoinTimeout).
            return "the state of etcd is unknown: it is starting. On a new cluster 'slipway up' continues. If it stays so, "
                + $"'slipway dmesg {starting.Node}' tells what it waits for; if that is members or data that are gone for good, "
                + "see docs/how-to/back-up-and-restore.md#restore-etcd";
        }

        return "the state of etcd is unknown: too few control planes responded";
    }

    private static IEnumerable<string> ListNodeProblems(EtcdNode node)
    {
        if (node.IsStale)
        {
            yield return EtcdAdvice.ForStaleMember(node.Node).ToString();
            yield break;
        }

        if (node.Problem is { } problem)
        {
            yield return $"{node.Node}: {LateAnswer.Describe(problem, node.IsLate)}";
        }

        foreach (var error in node.Status?.Errors ?? [])
        {
            yield return $"{node.Node}: {error}";
        }
    }
}

/// <param name="Status">The node's etcd status; null if its etcd does not respond.</param>
/// <param name="Problem">Why the query failed.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record EtcdNode(string Node, EtcdStatus? Status, string? Problem)
{
    /// <summary>The kind of the <see cref="Problem"/>; TimedOut for any response that did not arrive in time.</summary>
    internal FailureReason? Cause { get; init; }

    /// <summary>The members as this node's own etcd lists them; null without a leader, and on a learner.</summary>
    internal IReadOnlyList<EtcdMember>? Members { get; init; }

    /// <summary>Whether the node's disk has an etcd database; null if that is unknown.</summary>
    internal bool? HasData { get; init; }

    /// <summary>The node was a member, but the current cluster does not list it: it was removed, or left out of a restore.</summary>
    internal bool IsStale { get; init; }

    /// <summary>True if the node is a voting member of the current cluster and sees a leader.</summary>
    internal bool IsUp => !IsStale && Status is { IsLearner: false, LeaderId: not null };

    internal bool IsLate => Cause == FailureReason.TimedOut;

    /// <summary>
    /// True if the node responds and has data, but its etcd times out. Either etcd is slow, or it has had no quorum since it started, in
    /// which case it serves no clients (etcd: server/embed/serve.go, ReadyNotify).
    /// </summary>
    internal bool IsUnresponsive => IsLate && Status is null && HasData == true;

    /// <summary>The member is part of a quorum, or may turn out to be once it responds.</summary>
    internal bool MayFormQuorum => IsUp || IsUnresponsive || (IsStarting && HasData != false);

    /// <summary>The node says that its etcd service has failed or was stopped.</summary>
    internal bool HasStopped { get; init; }

    /// <summary>Talos has stopped the etcd service, as it does when the member leaves its cluster.</summary>
    internal bool HasLeft { get; init; }

    internal bool IsStarting => Cause == FailureReason.NotYet && !HasStopped;

    public string Role =>
        Status is null ? "unknown"
        : Status.IsLearner ? "learner"
        : Status.LeaderId is null ? "no leader"
        : Status.LeaderId == Status.MemberId ? "leader"
        : "follower";
}
