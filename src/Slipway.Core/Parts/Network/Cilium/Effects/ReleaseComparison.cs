using System.ComponentModel;

namespace Slipway.Core.Cilium.Effects;

/// <summary>Compares the live objects of a release with helm's record of them. Changes nothing.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ReleaseComparison
{
    /// <summary>Asks the API server in a dry run what helm's version of each object would become, as 'kubectl diff' does.</summary>
    /// <exception cref="SlipwayException">The API does not answer (Unreachable, TimedOut).</exception>
    public static Task<ReleaseDrift> FindDriftAsync(
        ICluster kubernetes,
        ReleaseObservation? release,
        CancellationToken cancellationToken
    ) => FindDriftAsync(kubernetes, release, _ => { }, cancellationToken);

    /// <param name="onRead">Gets each live object, so that nobody has to ask for it again.</param>
    internal static async Task<ReleaseDrift> FindDriftAsync(
        ICluster kubernetes,
        ReleaseObservation? release,
        Action<Manifest> onRead,
        CancellationToken cancellationToken
    )
    {
        // After a failed upgrade the objects belong to no single revision, and another owner keeps them by its own record.
        if (release is not { Status: "deployed", Owner: null })
        {
            return ReleaseDrift.None;
        }

        var (objects, gap) = ReleaseManifest.Read(release);
        var edits = new List<ConfigChange>();
        var deleted = new List<ManifestId>();
        foreach (var recorded in objects)
        {
            // helm puts an object without a namespace into that of the release.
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
                // A webhook that denies one dry run must not hide the other objects. Its answer can quote a Secret.
                gap ??= id.Kind == "Secret" ? $"the API server refused a request for {id}" : error.Message;
            }
        }

        return new ReleaseDrift(edits, deleted, gap);
    }
}
