using System.Collections.Concurrent;
using System.ComponentModel;
using System.Runtime.CompilerServices;
using Slipway.Core.Cilium;
using Slipway.Core.Diagnosis.Effects;

namespace Slipway.Core.Daemon;

/// <summary>Something that is watched for changes.</summary>
/// <param name="Name">Unique within a cluster, such as <c>node w1</c>.</param>
/// <param name="Open">Starts the watch, which yields a string for the current state and a different string after each change.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record Watch(string Name, Func<CancellationToken, IAsyncEnumerable<string>> Open);

/// <summary>
/// Checks a cluster, and lists the watches that signal when the result may have changed. Use one instance per set of connections.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ClusterWatches
{
    private readonly ConcurrentDictionary<string, NodeObservation> _away = [];

    /// <summary>
    /// True if the daemon lacks the cluster's keys. Talos nodes are then not watched, because that reads their config; the Kubernetes Node
    /// still shows an outage.
    /// </summary>
    internal bool IsKeyless { get; init; }

    /// <summary>
    /// Checks the cluster without waiting for nodes whose watch has found them unreachable. Otherwise one dead machine would delay the
    /// detection of every edit.
    /// </summary>
    public Task<ClusterStatus> CheckAsync(RunContext check, CancellationToken cancellationToken)
    {
        check.AwayNodes = _away;
        return IsKeyless
            ? KeylessCheck.JudgeAsync(check, cancellationToken)
            : CheckedAdvice.JudgeAsync(check, checkups: false, cancellationToken);
    }

    /// <param name="check">The context of a completed check. Its facts list the objects of the Helm release.</param>
    public IReadOnlyList<Watch> List(RunContext check)
    {
        var kubernetes = check.Kubernetes;
        return
        [
            .. (IsKeyless ? [] : check.Wanted.ActiveNodes)
                .Select(check.Ports.Fleet.Node)
                .Select(node => new Watch($"node {node.Spec.Name}", token => WatchNodeAsync(node, token))),
            .. (IsKeyless ? KeylessCheck.Watched : ListObjects(check))
                .Distinct()
                .Select(objects => new Watch($"{objects}", token => kubernetes.WatchChangesAsync(objects, token))),
        ];
    }

    /// <summary>Lists the objects to watch. Pods and Leases are excluded because they change constantly.</summary>
    private static IEnumerable<ObjectQuery> ListObjects(RunContext check) =>
        [
            new("v1", "Node"),
            new("apps/v1", "StatefulSet"),
            new("v1", "Secret") { Namespace = CiliumPlanner.ReleaseNamespace, Labels = $"owner=helm,name={CiliumPlanner.Release}" },
            ObjectQuery.For(DaemonRecords.Id),
            .. PolicySet.Kinds.Select(policies => new ObjectQuery(policies.ApiVersion, policies.Kind)),
            .. check.Wanted.Policies.Where(manifest => !manifest.Id.IsPolicy).Select(manifest => ObjectQuery.For(manifest.Id)),
            .. ListReleaseObjects(check.Facts.Cluster.DeployedRelease),
        ];

    private static IEnumerable<ObjectQuery> ListReleaseObjects(ReleaseObservation? release) =>
        release is null
            ? []
            : ReleaseManifest
                .Read(release)
                .Objects.Select(recorded => recorded.Id)
                // Helm creates an object without a namespace in the release's namespace.
                .Select(id => ObjectQuery.For(id.Namespace.Length > 0 ? id : id with { Namespace = release.Namespace }));

    /// <summary>
    /// Watches a node. Ends immediately if the node is unreachable, so that the next attempt checks again which machine responds at its
    /// address.
    /// </summary>
    private async IAsyncEnumerable<string> WatchNodeAsync(ITalosNode node, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var seen = await node.ObserveAsync(ObservationDepth.Stage, cancellationToken);
        if (seen.Mode == NodeMode.Unreachable)
        {
            _away[node.Spec.Name] = seen;
            yield return $"away {seen.Failure?.IsOfOtherCluster} {seen.Fingerprint}";
            yield break;
        }

        _away.TryRemove(node.Spec.Name, out _);
        await foreach (var checksum in node.WatchChangesAsync(seen.Mode == NodeMode.Maintenance, cancellationToken))
        {
            yield return $"{seen.Fingerprint} {checksum}";
        }
    }
}
