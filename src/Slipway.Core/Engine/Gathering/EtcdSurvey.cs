using System.ComponentModel;
using Slipway.Core.Doctor;

namespace Slipway.Core.Etcd.Effects;

/// <summary>Queries each control plane's own etcd for its status and member list.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class EtcdSurvey
{
    internal const string DatabaseFolder = "/var/lib/etcd/member/snap";
    internal const string DatabaseFile = "db";

    public static async Task<EtcdHealth> AskAsync(
        ITalosFleet fleet,
        IReadOnlyList<NodeSpec> controlPlanes,
        CancellationToken cancellationToken
    )
    {
        var answers = await InParallel.SelectAsync(controlPlanes, (node, token) => AskAsync(fleet, node, token), cancellationToken);
        var health = CurrentEtcd.Decide(controlPlanes, [.. answers]);
        if (!health.Nodes.Any(node => node.IsStale && node.IsUnresponsive))
        {
            return health;
        }

        // The unresponsive node may have joined etcd while its request was timing out. Read the member lists again: etcd lists a new member
        // even before that member has data.
        var refreshed = await InParallel.SelectAsync(controlPlanes, RefreshAsync, cancellationToken);
        return CurrentEtcd.Decide(controlPlanes, [.. refreshed]);

        async Task<EtcdNode> RefreshAsync(NodeSpec node, CancellationToken token)
        {
            var previous = answers.First(answer => answer.Node == node.Name);
            return previous.Members is null ? previous : await AskAsync(fleet, node, token);
        }
    }

    /// <returns>Whether the node has an etcd database; null if the request fails.</returns>
    internal static async Task<bool?> HasDatabaseAsync(ITalosNode node, CancellationToken cancellationToken)
    {
        try
        {
            var folders = await node.ListFoldersAsync([DatabaseFolder], cancellationToken);
            return folders.GetValueOrDefault(DatabaseFolder)?.Contains(DatabaseFile) == true;
        }
        catch (SlipwayException)
        {
            return null;
        }
    }

    private static async Task<EtcdNode> AskAsync(ITalosFleet fleet, NodeSpec node, CancellationToken cancellationToken)
    {
        EtcdStatus? status = null;
        try
        {
            status = await fleet.Node(node).EtcdStatusAsync(cancellationToken);
            // A query that is not local goes to a random control plane, which may be a learner or belong to another cluster.
            var canList = status is { LeaderId: not null, IsLearner: false };
            var members = canList ? await fleet.Node(node).EtcdMembersAsync(local: true, cancellationToken) : null;
            return new EtcdNode(node.Name, status, null) { Members = members, HasData = true };
        }
        catch (SlipwayException error)
        {
            var answer = new EtcdNode(node.Name, status, TrimNodePrefix(error.Message, node))
            {
                Cause = error.IsLate ? FailureReason.TimedOut : error.Reason,
            };
            if (answer.IsLate && error.Reason != FailureReason.Unreachable)
            {
                // A missing database proves nothing here, because its volume may not be mounted yet.
                var hasData = await HasDatabaseAsync(fleet.Node(node), cancellationToken) == true;
                var problem = $"etcd did not respond in time ('slipway logs etcd -n {node.Name}' shows its log)";
                return hasData ? answer with { HasData = true, Problem = problem } : answer;
            }

            if (error.Reason == FailureReason.NotYet)
            {
                return await AddServiceStateAsync(answer, fleet.Node(node), cancellationToken);
            }

            return answer;
        }
    }

    /// <summary>Removes "name (address): " from a message, for display only. Callers print the node's name themselves.</summary>
    private static string TrimNodePrefix(string message, NodeSpec node) =>
        message.StartsWith($"{node.Name} (", StringComparison.Ordinal) ? message.Split("): ", 2)[^1] : message;

    /// <summary>
    /// For a node whose etcd is not running, adds whether the service has stopped and whether the node has an etcd database.
    /// </summary>
    private static async Task<EtcdNode> AddServiceStateAsync(EtcdNode answer, ITalosNode node, CancellationToken cancellationToken)
    {
        if (await FindServiceAsync(node, cancellationToken) is not { } service)
        {
            return answer;
        }

        // A service that waits for its volumes has no data directory yet, although the disk may have one.
        var isMounted = service.HasStopped() || service.State == "Preparing";
        return answer with
        {
            HasStopped = service.HasStopped(),
            HasLeft = service.HasStopped() && service.State == "Finished",
            HasData = isMounted ? await HasDatabaseAsync(node, cancellationToken) : null,
        };
    }

    private static async Task<ServiceObservation?> FindServiceAsync(ITalosNode node, CancellationToken cancellationToken)
    {
        try
        {
            return (await node.ServicesAsync(cancellationToken)).FirstOrDefault(service => service.Id == "etcd");
        }
        catch (SlipwayException)
        {
            return null;
        }
    }
}
