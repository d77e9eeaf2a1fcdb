namespace Slipway.Core.Etcd;

/// <summary>The advice for stale etcd members and split clusters, shared by all views.</summary>
internal static class EtcdAdvice
{
    public static Advice ForStaleMember(string node) =>
        new($"{node} is no longer a member of etcd: it was removed, or left out of a restore", Wipe(node));

    /// <param name="stale">The members of the older cluster; empty if it is unknown which cluster is the current one.</param>
    /// <param name="unreachable">The nodes that a restore has to leave out.</param>
    public static Advice ForSplit(IReadOnlyList<string> stale, IEnumerable<string> unreachable)
    {
        if (stale.Count > 0)
        {
            return new($"there are two etcd clusters: a restored one, and an outdated one on {string.Join(", ", stale)}", Wipe(stale[0]));
        }

        return new(
            "there are two etcd clusters, and their member lists do not show which one is current",
            new NextStep(
                "check that the spec has the current addresses. Then save the cluster that you want to keep with "
                    + "'slipway etcd snapshot SNAPSHOT --node NAME', and run",
                AdvisedCommand.RestoreEtcd("SNAPSHOT", unreachable, blank: null)
            )
        );
    }

    /// <inheritdoc cref="ForSplit"/>
    public static Advice ForUndoneRestore(IReadOnlyList<string> unreachable)
    {
        var repeat = new NextStep("restore again with", AdvisedCommand.RestoreEtcd("SNAPSHOT", unreachable, blank: null));
        var accept = new NextStep("or keep the data that etcd has now with", AdvisedCommand.ResumeRestore(unreachable));
        return new("old members have returned, and etcd has the data from before the last restore again", repeat.Or(accept, ", "));
    }

    private static NextStep Wipe(string node) => new($"wipe {node} with", AdvisedCommand.ResetNode(node));
}
