using Slipway.Core.Observing;
using Slipway.Kubernetes.Helm;

namespace Slipway.Kubernetes;

/// <content>Reads helm's releases from its Secrets, so that a check of the cluster starts no process.</content>
internal sealed partial class KubernetesCluster
{
    /// <summary>The Accept header that lists only metadata. Each Secret of a release holds the whole chart, so its data is large.</summary>
    private const string MetadataOnly = "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1";

    public async Task<ReleaseObservation?> FindReleaseAsync(string ns, string name, CancellationToken cancellationToken)
    {
        var revisions = await ListRevisionsAsync(ns, name, cancellationToken);
        if (revisions is not [.., var newest])
        {
            return null;
        }

        var release = await ReadReleaseAsync(name, newest, cancellationToken);
        var isUnfinished = release.Status is "failed" or "pending-upgrade" or "pending-rollback";
        return isUnfinished && revisions.LastOrDefault(revision => revision.WasDeployed) is { } deployed
            ? release with
            {
                LastDeployed = await ReadReleaseAsync(name, deployed, cancellationToken),
            }
            : release;
    }

    private async Task<ReleaseObservation> ReadReleaseAsync(string name, HelmRevision revision, CancellationToken cancellationToken)
    {
        // If the Secret was just deleted, that is an error rather than "no release", because older revisions may still exist.
        var path = $"{SecretsPath(revision.Secret.Namespace)}/{Uri.EscapeDataString(revision.Secret.Name)}";
        var answer = await api.GetAsync(path, KubernetesDeadlines.Read, cancellationToken);
        return Read(answer, $"reading {revision.Secret}", secret => ReleaseRecord.Decode(name, revision, secret));
    }

    /// <summary>Lists the revisions of a release, oldest first; empty when there is no release.</summary>
    public async Task<IReadOnlyList<HelmRevision>> ListRevisionsAsync(string ns, string name, CancellationToken cancellationToken)
    {
        var query = $"&labelSelector={Uri.EscapeDataString($"owner=helm,name={name}")}";
        var revisions = await ListAsync(SecretsPath(ns), secret => HelmRevision.From(ns, secret), cancellationToken, query, MetadataOnly);
        return [.. revisions.OrderBy(revision => revision.Revision)];
    }

    private static string SecretsPath(string ns) => $"/api/v1/namespaces/{Uri.EscapeDataString(ns)}/secrets";
}
