using System.Collections.Concurrent;
using System.ComponentModel;
using System.Runtime.CompilerServices;
using Slipway.Core.Cilium;
using Slipway.Core.Diagnosis.Effects;

namespace Slipway.Core.Daemon;

/// <summary>Something that is watched for changes.</summary>
/// <param name="Name">Unique within a cluster, such as <c>node w1</c>.</param>
/// <param name="Open">Starts the watch. It yields a text for the present state, and a different one after a change.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record Watch(string Name, Func<CancellationToken, IAsyncEnumerable<string>> Open);

/// <summary>Checks a cluster, and names the watches that tell when the result may have changed. One for each set of connections.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ClusterWatches
{
    private readonly ConcurrentDictionary<string, NodeObservation> _away = [];

    /// <summary>Without the cluster's keys no node is watched, because that reads its config. Its Node tells of an outage.</summary>
    internal bool IsKeyless { get; init; }

    /// <summary>Does not wait for nodes that their watch cannot reach: one dead machine would delay the news of every edit.</summary>
    public Task<ClusterStatus> CheckAsync(RunContext check, CancellationToken cancellationToken)
    {
        check.AwayNodes = _away;
        return IsKeyless
            ? KeylessCheck.JudgeAsync(check, cancellationToken)
            : CheckedAdvice.JudgeAsync(check, checkups: false, cancellationToken);
    }

    /// <param name="check">Has gathered its facts, which name the objects of helm's release.</param>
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

    /// <summary>No pods and no Leases: they change all the time.</summary>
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
                // helm puts an object without a namespace into that of the release.
                .Select(id => ObjectQuery.For(id.Namespace.Length > 0 ? id : id with { Namespace = release.Namespace }));

    /// <summary>Ends at once for a node that is away, so that the next try asks again who answers at its address.</summary>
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
