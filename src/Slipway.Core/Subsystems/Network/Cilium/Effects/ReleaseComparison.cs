using System.ComponentModel;

namespace Slipway.Core.Cilium.Effects;

/// <summary>Compares the live objects of a release with helm's record of them. Changes nothing.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ReleaseComparison
{
    /// <summary>
    /// Finds drift like 'kubectl diff': a server-side dry run shows what each object would be with helm's version applied.
    /// </summary>
    /// <exception cref="SlipwayException">Unreachable or TimedOut: the Kubernetes API does not respond.</exception>
    public static Task<ReleaseDrift> FindDriftAsync(
        ICluster kubernetes,
        ReleaseObservation? release,
        CancellationToken cancellationToken
    ) => FindDriftAsync(kubernetes, release, _ => { }, cancellationToken);

    /// <param name="onRead">Receives each live object, so that the caller does not have to fetch it again.</param>
    internal static async Task<ReleaseDrift> FindDriftAsync(
        ICluster kubernetes,
        ReleaseObservation? release,
        Action<Manifest> onRead,
        CancellationToken cancellationToken
    )
    {
        // Skip a release that is not deployed, because its objects match no single revision. Also skip a release that another tool manages,
        // because that tool reconciles the objects itself.
        if (release is not { Status: "deployed", Owner: null })
        {
            return ReleaseDrift.None;
        }

        var (objects, gap) = ReleaseManifest.Read(release);
        var edits = new List<ConfigChange>();
        var deleted = new List<ManifestId>();
        foreach (var recorded in objects)
        {
            // helm creates an object that has no namespace in the release's namespace.
            var id = recorded.Id.Namespace.Length > 0 ? recorded.Id : recorded.Id with { Namespace = release.Namespace };
            try
            {
                if (await kubernetes.GetAsync(id, cancellationToken) is not { } live)
                {
                    deleted.Add(recorded.Id);
                    continue;
                }

                onRead(new Manifest(id, live));
                if (!ReleaseManifest.IsIgnored(recorded, live) && ManifestPatch.Create(recorded.Content, live) is { Count: > 0 } patch)
                {
                    var unedited = await kubernetes.PatchAsync(id, patch, dryRun: true, cancellationToken);
                    edits.AddRange(ReleaseManifest.FindEdits(recorded.Id, unedited, live));
                }
            }
            catch (SlipwayException error) when (error.Reason is not (FailureReason.Unreachable or FailureReason.TimedOut))
            {
                // Continue with the other objects if a webhook denies one dry run. The error for a Secret is replaced, because it may quote
                // the Secret.
                gap ??= id.Kind == "Secret" ? $"the API server refused a request for {id}" : error.Message;
            }
        }

        return new ReleaseDrift(edits, deleted, gap);
    }
}
