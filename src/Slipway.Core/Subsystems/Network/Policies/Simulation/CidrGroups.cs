using System.Text.Json.Nodes;

namespace Slipway.Core.Policies.Simulation;

/// <summary>Resolves references to CiliumCIDRGroup objects, which are named lists of CIDRs.</summary>
internal static class CidrGroups
{
    public const string Kind = "CiliumCIDRGroup";

    /// <summary>Returns the policy's spec with each reference to a known group replaced by the group's CIDRs.</summary>
    public static JsonObject Resolve(JsonObject spec, ILookup<string, Manifest> groups)
    {
        if (groups.Count == 0)
        {
            return spec;
        }

        var resolved = (JsonObject)spec.DeepClone();
        foreach (var section in (string[])["ingress", "ingressDeny", "egress", "egressDeny"])
        {
            foreach (var (rule, _) in PolicyRules.Items(resolved[section]))
            {
                foreach (var field in rule.Select(entry => entry.Key).Where(key => key is "fromCIDRSet" or "toCIDRSet").ToList())
                {
                    rule[field] = PolicyJson.List(PolicyRules.Items(rule[field]).SelectMany(set => Ranges(set.Item, groups)));
                }
            }
        }

        return resolved;
    }

    private static IEnumerable<JsonNode> Ranges(JsonObject set, ILookup<string, Manifest> groups) =>
        set["cidrGroupRef"] is { } name && groups.Contains($"{name}")
            ? groups[$"{name}"]
                .SelectMany(group => group.Content["spec"]?["externalCIDRs"] as JsonArray ?? [])
                .Select(range => new JsonObject { ["cidr"] = $"{range}", ["except"] = set["except"]?.DeepClone() })
            : [set.DeepClone()];
}
