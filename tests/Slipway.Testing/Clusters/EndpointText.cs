using System.Text.Json.Nodes;

namespace Slipway.Testing.Clusters;

/// <summary>Endpoints as an agent writes them, as far as policies are concerned.</summary>
internal static class EndpointText
{
    public static string Host(string enabled, int revision, int wanted, string state = "ready") =>
        new JsonArray(
            new JsonObject
            {
                ["status"] = new JsonObject
                {
                    ["identity"] = new JsonObject { ["id"] = 1 },
                    ["state"] = state,
                    ["policy"] = new JsonObject
                    {
                        ["realized"] = new JsonObject { ["policy-enabled"] = enabled, ["policy-revision"] = revision },
                        ["spec"] = new JsonObject { ["policy-enabled"] = enabled, ["policy-revision"] = wanted },
                    },
                },
            }
        ).ToJsonString();
}
