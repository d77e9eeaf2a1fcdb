using System.Text.Json.Nodes;
using Slipway.Core.Failures;
using Slipway.Core.Observing;
using Slipway.Core.Policies;
using Slipway.Core.Ports;
using Slipway.MachineConfig;

namespace Slipway.Core.Cilium.Effects;

/// <summary>Finds and undoes edits of a release's objects. helm does not notice them, and an upgrade keeps added fields.</summary>
public sealed class ReleaseObjects(ICluster kubernetes, TimeProvider time)
{
    /// <summary>Asks the API server in a dry run what restoring each object would change, as 'kubectl diff' does.</summary>
    /// <returns>The edited objects, and the first error of an object that could not be compared.</returns>
    public async Task<(IReadOnlyList<EditedObject> Edited, string? Gap)> FindEditedAsync(
        ReleaseObservation release,
        CancellationToken cancellationToken
    )
    {
        // After a failed upgrade the objects belong to no single revision.
        var (objects, gap) = release.Status == "deployed" ? ReleaseManifest.Read(release) : ([], null);
        var (edited, configMaps) = (new List<EditedObject>(), new List<Manifest>());
        foreach (var wanted in objects)
        {
            try
            {
                ReleaseManifest.CopyRestoredMark(configMaps, wanted);
                var id = Locate(wanted.Id, release);
                if (await kubernetes.GetAsync(id, cancellationToken) is not { } live)
                {
                    edited.Add(
                        new(
                            wanted.Id,
                            [
                                new ConfigChange
                                {
                                    Kind = ChangeKind.Added,
                                    Document = $"{wanted.Id}",
                                    Path = "",
                                },
                            ]
                        )
                    );
                    continue;
                }

                if (id.Kind == "ConfigMap")
                {
                    configMaps.Add(new Manifest(id, live));
                }

                var restored = await PatchAsync(id, wanted, live, dryRun: true, cancellationToken);
                if (restored != live && ReleaseManifest.FindChanges(wanted.Id, live, restored) is { Count: > 0 } changes)
                {
                    edited.Add(new(wanted.Id, changes));
                }
            }
            catch (SlipwayException error) when (error.Reason is not (FailureReason.Unreachable or FailureReason.TimedOut))
            {
                // A webhook that denies one dry run must not hide the other objects.
                gap ??= error.Message;
            }
        }

        return (edited, gap);
    }

    /// <summary>Restores each object in one write, and restarts the pods that read a restored ConfigMap.</summary>
    public async Task RestoreAsync(ReleaseObservation release, IReadOnlyList<EditedObject> edited, CancellationToken cancellationToken)
    {
        var configMaps = new List<Manifest>();
        foreach (var wanted in ReleaseManifest.Read(release).Objects)
        {
            var id = Locate(wanted.Id, release);
            var live = await kubernetes.GetAsync(id, cancellationToken);
            if (ReleaseManifest.CopyRestoredMark(configMaps, wanted) || edited.Any(edit => edit.Id == wanted.Id))
            {
                if (id.Kind == "ConfigMap")
                {
                    ReleaseManifest.MarkRestored(wanted, time.GetUtcNow());
                }

                // With another field manager, a recreated object would conflict with the next 'helm upgrade'.
                live = live is null
                    ? await kubernetes.ApplyAsync(wanted with { Id = id, Manager = "helm" }, cancellationToken)
                    : await PatchAsync(id, wanted, live, dryRun: false, cancellationToken);
            }

            if (id.Kind == "ConfigMap" && live is not null)
            {
                configMaps.Add(new Manifest(id, live));
            }
        }
    }

    private async Task<JsonObject> PatchAsync(
        ManifestId id,
        Manifest wanted,
        JsonObject live,
        bool dryRun,
        CancellationToken cancellationToken
    ) =>
        ManifestPatch.Create(wanted.Content, live) is { Count: > 0 } patch
            ? await kubernetes.PatchAsync(id, patch, dryRun, cancellationToken)
            : live;

    /// <summary>helm puts an object without a namespace into that of the release.</summary>
    private static ManifestId Locate(ManifestId id, ReleaseObservation release) =>
        id.Namespace.Length > 0 ? id : id with { Namespace = release.Namespace };
}
