namespace Slipway.Core.Etcd.Effects;

/// <summary>Saves the data of etcd's members, also without a quorum and while etcd does not run.</summary>
internal static class MemberData
{
    /// <summary>Orders the members, those with the newest data first. Among equals, the leader has other work to do.</summary>
    /// <param name="health">Has the same control planes, in their order.</param>
    public static IReadOnlyList<(NodeSpec Node, EtcdNode Member)> Rank(IEnumerable<NodeSpec> controlPlanes, EtcdHealth health) =>
        [
            .. controlPlanes
                .Zip(health.Nodes, (node, member) => (Node: node, Member: member))
                .Where(one => !one.Member.IsStale)
                .OrderByDescending(one => one.Member.IsUp)
                .ThenByDescending(one => one.Member.IsUp ? null : one.Member.Status?.RaftAppliedIndex)
                .ThenBy(one => one.Member.Status?.LeaderId == one.Member.Status?.MemberId),
        ];

    /// <summary>Finds those of <see cref="Rank"/> that have data, or are too slow to tell.</summary>
    public static async Task<IReadOnlyList<(NodeSpec Node, EtcdNode Member)>> FindAsync(
        ITalosFleet fleet,
        IEnumerable<NodeSpec> controlPlanes,
        EtcdHealth health,
        CancellationToken cancellationToken
    )
    {
        var members = Rank(controlPlanes, health);
        var hasData = await InParallel.SelectAsync(
            members,
            async (one, token) =>
                one.Member is { Status: not null } or { IsLate: true }
                || (!health.HasQuorum && await EtcdSurvey.HasDatabaseAsync(fleet.Node(one.Node), token) == true),
            cancellationToken
        );
        return [.. members.Where((_, index) => hasData[index])];
    }

    /// <summary>Saves a snapshot, which a member gives also without a leader, or else a copy of its database with its checksum.</summary>
    /// <inheritdoc cref="SnapshotFile.SaveAsync(ITalosNode, string, bool, CancellationToken)"/>
    public static Task<EtcdSnapshot> SaveAsync(
        ITalosNode node,
        EtcdNode member,
        bool lacksQuorum,
        string path,
        bool replace,
        CancellationToken cancellationToken
    ) =>
        GivesSnapshot(member, lacksQuorum)
            ? SnapshotFile.SaveAsync(node, path, replace, cancellationToken)
            : SnapshotFile.SaveAsync(target => CopyAsync(node, target, cancellationToken), isCopy: true, path, replace, cancellationToken);

    /// <summary>Writes the database as it is on the node's disk, unchecked.</summary>
    public static Task CopyAsync(ITalosNode node, Stream target, CancellationToken cancellationToken) =>
        node.CopyFileAsync($"{EtcdSurvey.DatabaseFolder}/{EtcdSurvey.DatabaseFile}", target, cancellationToken);

    /// <summary>
    /// Talos holds the call for a snapshot while etcd does not run, and older versions of etcd give none of a learner. A member that is
    /// only slow may be writing, which would tear a copy. Without a quorum it commits nothing, and may never respond.
    /// </summary>
    public static bool GivesSnapshot(EtcdNode member, bool lacksQuorum) =>
        member.IsUnresponsive ? !lacksQuorum : member is { Status.IsLearner: false } or { IsLate: true };
}
