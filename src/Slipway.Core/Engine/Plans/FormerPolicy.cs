using System.ComponentModel;
using System.Text.Json.Nodes;

namespace Slipway.Core.Rollbacks;

/// <summary>Converts a live policy into a manifest that can be applied again.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class FormerPolicy
{
    private static readonly string[] s_kept = ["name", "namespace", "labels", "annotations"];

    public static Manifest Create(ManifestId id, JsonObject live)
    {
        var content = new JsonObject
        {
            ["apiVersion"] = id.ApiVersion,
            ["kind"] = id.Kind,
            ["metadata"] = new JsonObject(),
        };
        foreach (var name in s_kept)
        {
            if (live["metadata"]?[name] is { } value)
            {
                content["metadata"]![name] = value.DeepClone();
            }
        }

        foreach (var (name, value) in live.Where(field => field.Key is not ("apiVersion" or "kind" or "metadata" or "status")))
        {
            content[name] = value?.DeepClone();
        }

        return new Manifest(id, content);
    }
}
