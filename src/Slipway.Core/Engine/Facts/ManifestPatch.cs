using System.Text.Json.Nodes;

namespace Slipway.Core.Policies;

/// <summary>Undoes edits of a live object. Server-side apply cannot: it keeps the fields that others added.</summary>
internal static class ManifestPatch
{
    /// <summary>
    /// Creates the JSON merge patch (RFC 7386) that turns <paramref name="live"/> into <paramref name="wanted"/>; empty when they are
    /// equal. The patch keeps the status, and any metadata that was added to the object or its pod template. It removes defaulted fields,
    /// which the API server fills in again.
    /// </summary>
    public static JsonObject Create(JsonObject wanted, JsonObject live)
    {
        var patch = Create(wanted, live, keepsAdded: false);
        patch.Remove("status");
        // Do not patch the namespace: charts also set it on cluster-scoped objects, which have none.
        if (patch["metadata"] is JsonObject metadata && metadata.Remove("namespace") && metadata.Count == 0)
        {
            patch.Remove("metadata");
        }

        return patch;
    }

    private static JsonObject Create(JsonObject wanted, JsonObject live, bool keepsAdded)
    {
        var patch = new JsonObject();
        foreach (var key in wanted.Concat(live).Select(field => field.Key).Distinct())
        {
            switch (wanted[key], live[key])
            {
                case (JsonObject want, JsonObject have):
                    if (Create(want, have, keepsAdded || key == "metadata") is { Count: > 0 } inner)
                    {
                        patch[key] = inner;
                    }

                    break;
                // No patch is needed if added keys are kept, or if a null was wanted and the API server stored it as an empty string.
                case (null, var have) when keepsAdded || (wanted.ContainsKey(key) && $"{have}".Length == 0):
                    break;
                case var (want, have) when !JsonNode.DeepEquals(want, have):
                    patch[key] = want?.DeepClone();
                    break;
            }
        }

        return patch;
    }
}
