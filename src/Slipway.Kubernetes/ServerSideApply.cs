using System.Text.Json.Nodes;
using Slipway.Core.Failures;
using Slipway.Core.Policies;
using Slipway.Core.Ports;

namespace Slipway.Kubernetes;

/// <summary>
/// Handles server-side apply conflicts. In an object that Slipway created, the fields that Slipway applies are overwritten, and all other
/// fields keep their owners. In an object created by others, a conflict fails the apply, unless the manifest sets ForcesConflicts.
/// </summary>
internal static class ServerSideApply
{
    public const string Manager = "slipway";

    public const string ManagedBy = "app.kubernetes.io/managed-by";

    public static async Task<bool> MayForceAsync(ICluster cluster, Manifest manifest, CancellationToken cancellationToken) =>
        await cluster.GetAsync(manifest.Id, cancellationToken) is { } live && IsOurs(live);

    public static SlipwayException Conflict(ApiAnswer answer, ManifestId id)
    {
        var causes = answer.Json() is { } status ? ApiErrors.Causes(status).Where(cause => cause.Field.Length > 0).ToList() : [];
        var found =
            causes.Count > 0 ? string.Join("; ", causes.Select(cause => $"{cause.Field} ({cause.Message})")) : ApiErrors.Message(answer);
        return new SlipwayException(FailureReason.Kubernetes, $"applying {id}: fields belong to another manager: {found}")
        {
            Kind = ApiFault.Refused,
            Expected = "an object created by Slipway, or fields without other owners",
            Found = found,
            Hint =
                $"delete the object, or overwrite it with: kubectl apply --server-side --force-conflicts " + $"--field-manager={Manager}",
        };
    }

    /// <summary>True when Slipway applied the object before.</summary>
    public static bool IsOurs(JsonObject live) =>
        live["metadata"] is JsonObject metadata
        && ApiErrors.Text((metadata["labels"] as JsonObject)?[ManagedBy]) == Manager
        && (metadata["managedFields"] as JsonArray ?? [])
            .OfType<JsonObject>()
            .Any(entry => ApiErrors.Text(entry["manager"]) == Manager && ApiErrors.Text(entry["operation"]) == "Apply");
}
