using System.Text.Json.Nodes;

namespace Slipway.Core.Cilium;

/// <summary>Sets chart values by path.</summary>
internal static class ValueWriter
{
    /// <param name="path">Keys joined by '/'. Missing intermediate maps are created.</param>
    public static void SetPath(this JsonObject values, string path, JsonNode value)
    {
        var keys = path.Split('/');
        foreach (var key in keys[..^1])
        {
            if (values[key] is not JsonObject inner)
            {
                values[key] = inner = [];
            }

            values = inner;
        }

        values[keys[^1]] = value.DeepClone();
    }
}
