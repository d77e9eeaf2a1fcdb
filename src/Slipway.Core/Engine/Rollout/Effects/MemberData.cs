namespace Slipway.Core.Etcd.Effects;

/// <summary>Saves the data of etcd members, even without a quorum or while etcd is not running.</summary>
internal static class MemberData
{
    /// <summary>
    /// Orders the members with the newest data first. Among equal members the leader comes last, because it has the most load.
    /// </summary>
    /// <param name="health">The health of the same control planes, in the same order.</param>
    public static IReadOnlyList<(NodeSpec Node, EtcdNode Member)> Rank(IEnumerable<NodeSpec> controlPlanes, EtcdHealth health) =>
        [
            .. controlPlanes
                .Zip(health.Nodes, (node, member) => (Node: node, Member: member))
                .Where(one => !one.Member.IsStale)
                .OrderByDescending(one => one.Member.IsUp)
                .ThenByDescending(one => one.Member.IsUp ? null : one.Member.Status?.RaftAppliedIndex)
                .ThenBy(one => one.Member.Status?.LeaderId == one.Member.Status?.MemberId),
        ];

    /// <summary>Returns the members from <see cref="Rank"/> that have data, or that timed out and so may have data.</summary>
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

    /// <summary>
    /// Saves a snapshot, which a member can provide even without a leader. If the member cannot, saves a copy of its database with a
    /// checksum instead.
    /// </summary>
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
    /// True to request a snapshot; false to copy the database file. The file is copied if etcd is not running, because Talos then blocks
    /// snapshot requests, and for a learner, which older etcd versions cannot snapshot. For an unresponsive member it is copied only if
    /// there is no quorum, because with a quorum the member may be writing to the file.
    /// </summary>
    public static bool GivesSnapshot(EtcdNode member, bool lacksQuorum) =>
        member.IsUnresponsive ? !lacksQuorum : member is { Status.IsLearner: false } or { IsLate: true };
}
