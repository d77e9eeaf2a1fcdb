using System.Text.Json.Nodes;

namespace Slipway.Core.Support;

/// <summary>Removes fields from Kubernetes objects that may hold secrets under arbitrary names, and fields that only waste space.</summary>
internal static class ObjectCleaner
{
    private static readonly string[] s_dropped = ["managedFields", "kubectl.kubernetes.io/last-applied-configuration"];

    /// <summary>Fields that are masked entirely, because any word of a command line or any probe header may be a password.</summary>
    private static readonly string[] s_hidden = ["command", "args", "httpHeaders"];

    /// <summary>Changes the object in place.</summary>
    public static void Clean(JsonNode? node, SecretPlaces secrets)
    {
        switch (node)
        {
            case JsonArray list:
                foreach (var item in list)
                {
                    Clean(item, secrets);
                }

                break;
            case JsonObject map:
                foreach (var name in s_dropped)
                {
                    map.Remove(name);
                }

                foreach (
                    var variable in (map["env"] as JsonArray ?? []).OfType<JsonObject>().Where(variable => variable.ContainsKey("value"))
                )
                {
                    variable["value"] = Sensitive.Mask;
                }

                foreach (var name in s_hidden.Where(name => map[name] is JsonArray))
                {
                    map[name] = Sensitive.Mask;
                }

                foreach (var marks in new[] { map["labels"], map["annotations"] }.OfType<JsonObject>())
                {
                    marks.Select(mark => mark.Key).Where(secrets.HasKey).ToList().ForEach(key => marks[key] = Sensitive.Mask);
                }

                foreach (var (_, value) in map)
                {
                    Clean(value, secrets);
                }

                break;
            default:
                break;
        }
    }
}
