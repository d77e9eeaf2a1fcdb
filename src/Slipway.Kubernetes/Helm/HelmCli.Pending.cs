using Slipway.Core.Failures;
using Slipway.Core.Observing;
using Slipway.Core.Policies;
using Slipway.Core.Ports;
using Slipway.Core.Proxies;

namespace Slipway.Kubernetes.Helm;

/// <summary>Repairs releases that a killed helm left pending; helm refuses to change them.</summary>
public sealed partial class HelmCli
{
    /// <summary>
    /// The proxy for the API calls that Slipway makes itself. helm reads <c>HTTPS_PROXY</c> from its inherited environment.
    /// </summary>
    public ProxySettings Proxy { get; init; } = ProxySettings.None;

    /// <remarks>
    /// Rolls back to the last deployed revision. Without one, deletes only the pending record and keeps the created objects: they carry the
    /// release's name, so the next install adopts them. 'helm uninstall' would remove agents that may already carry traffic.
    /// </remarks>
    public async Task ClearPendingAsync(HelmTarget target, ReleaseObservation pending, CancellationToken cancellationToken)
    {
        using var cluster = new KubernetesCluster(new KubernetesApiClient(target.Access, time, proxy: Proxy));
        var history = await cluster.ListRevisionsAsync(target.Namespace, target.Release, cancellationToken);
        if (history is not [.., var newest] || newest.Revision != pending.Revision || newest.Status != pending.Status)
        {
            // Another process changed the release, or the old helm finished: the run must plan again.
            throw new SlipwayException(FailureReason.NotYet, $"release {target.Namespace}/{target.Release} was changed by another process")
            {
                Expected = $"revision {pending.Revision} {pending.Status}",
                Found = history is [.., var now] ? $"revision {now.Revision} {now.Status}" : "no release",
                Hint = "run the same command again",
            };
        }

        if (newest.Status == "uninstalling")
        {
            Succeeded(
                await RunAsync(target, ["uninstall", target.Release, "--ignore-not-found"], s_query, null, null, cancellationToken),
                "finishing the uninstall of the release"
            );
        }
        else if (!newest.Status.StartsWith("pending", StringComparison.Ordinal))
        {
            return;
        }
        else if (history.LastOrDefault(revision => revision.WasDeployed) is { } deployed)
        {
            await RollbackAsync(target, deployed.Revision, cancellationToken);
        }
        else
        {
            await ForgetAsync(cluster, newest.Secret, cancellationToken);
        }
    }

    public async Task RollbackAsync(HelmTarget target, int revision, CancellationToken cancellationToken) =>
        Succeeded(
            await ApplyAsync(
                target,
                ["rollback", target.Release, $"{revision}", "--history-max", $"{HistoryMax}"],
                s_query * 5,
                null,
                null,
                cancellationToken
            ),
            $"rolling the release back to revision {revision}"
        );

    private static async Task ForgetAsync(KubernetesCluster cluster, ManifestId record, CancellationToken cancellationToken)
    {
        var live = await cluster.GetAsync(record, cancellationToken);
        // Do not delete a record that was finished in the meantime.
        if (live is not null && ((string?)live["metadata"]?["labels"]?["status"])?.StartsWith("pending", StringComparison.Ordinal) == true)
        {
            await cluster.DeleteAsync(record, cancellationToken);
        }
    }
}
