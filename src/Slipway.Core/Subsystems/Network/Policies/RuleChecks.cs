using System.Text.Json;
using System.Text.Json.Nodes;

namespace Slipway.Core.Policies;

/// <summary>Checks one rule of ingress, egress, ingressDeny or egressDeny.</summary>
internal static class RuleChecks
{
    private const int MaxIcmpTypes = 40;

    public static void Check(string path, JsonObject rule, string section, bool host, PolicyFindings findings)
    {
        var ingress = section.StartsWith("ingress", StringComparison.Ordinal);
        var (known, peers) = ingress ? (PolicyFields.Ingress, PolicyFields.IngressPeers) : (PolicyFields.Egress, PolicyFields.EgressPeers);
        PolicyRules.Fields(
            path,
            rule,
            known,
            findings,
            ("from", "this is a field of Kubernetes NetworkPolicy; use fromEndpoints, fromCIDR or fromEntities"),
            ("to", "this is a field of Kubernetes NetworkPolicy; use toEndpoints, toCIDR, toEntities or toFQDNs"),
            ("ports", "use toPorts: [{ports: […]}]")
        );

        if (peers.Where(peer => rule[peer] is JsonArray { Count: > 0 }).ToList() is [_, _, ..] several)
        {
            findings.Error(path, $"{string.Join(" and ", several)} cannot be combined in one rule", "one rule for each");
        }

        if (rule.ContainsKey("icmps") && rule.ContainsKey("toPorts"))
        {
            findings.Error(path, "icmps and toPorts cannot be combined in one rule", "one rule for each");
        }

        if (section.EndsWith("Deny", StringComparison.Ordinal) && rule.ContainsKey("toFQDNs"))
        {
            findings.Error($"{path}.toFQDNs", "toFQDNs cannot be used in deny rules", "an egress rule that allows the wanted names");
        }
        else if (host && !HasHostProxy(findings) && rule.ContainsKey("toFQDNs"))
        {
            findings.Error($"{path}.toFQDNs", "not supported for nodes: their DNS lookups do not use Cilium's proxy", "toCIDR");
        }

        Entities(path, rule, ingress ? "fromEntities" : "toEntities", findings);
        Ranges(path, rule, ingress ? "fromCIDR" : "toCIDR", findings);
        foreach (var (ports, index) in PolicyRules.Items(rule["toPorts"]))
        {
            var looksUpNames =
                !ingress && HasHostProxy(findings) && ports["rules"] is JsonObject { Count: 1 } rules && rules.ContainsKey("dns");
            PortChecks.Check($"{path}.toPorts[{index}]", ports, findings);
            ProxyChecks.Check($"{path}.toPorts[{index}]", ports, section, host && !looksUpNames, findings);
        }

        Selectors(path, rule, ingress ? "from" : "to", findings);
        Names(path, rule, findings);
        Icmps(path, rule, findings);
    }

    private static void Selectors(string path, JsonObject rule, string direction, PolicyFindings findings)
    {
        var endpoints = $"{direction}Endpoints";
        var nodes = $"{direction}Nodes";
        var requires = $"{direction}Requires";
        foreach (var field in (string[])[endpoints, nodes])
        {
            foreach (var (selector, index) in PolicyRules.Items(rule[field]))
            {
                SelectorChecks.Check($"{path}.{field}[{index}]", selector, findings);
            }
        }

        if (rule[nodes] is JsonArray { Count: > 0 })
        {
            findings.Require($"{path}.{nodes}", nodes, "enable-node-selector-labels", "nodeSelectorLabels");
        }

        if (rule[requires] is JsonArray { Count: > 0 } && findings.Cilium.IsAtLeast(1, 19))
        {
            findings.Error(
                $"{path}.{requires}",
                $"{requires} was removed in Cilium 1.19, which rejects the policy",
                $"its labels in each selector of {endpoints}",
                "cilium/cilium#42615"
            );
        }
    }

    private static void Names(string path, JsonObject rule, PolicyFindings findings)
    {
        foreach (var (name, index) in PolicyRules.Items(rule["toFQDNs"]))
        {
            ProxyChecks.Name($"{path}.toFQDNs[{index}]", name, findings);
            if (name["matchName"] is not null && name["matchPattern"] is not null)
            {
                findings.Error($"{path}.toFQDNs[{index}]", "both matchName and matchPattern", "one entry for each");
            }
        }
    }

    private static void Icmps(string path, JsonObject rule, PolicyFindings findings)
    {
        foreach (var (icmp, index) in PolicyRules.Items(rule["icmps"]))
        {
            var at = $"{path}.icmps[{index}].fields";
            var fields = PolicyRules.Items(icmp["fields"]).ToList();
            if (fields.Count > MaxIcmpTypes)
            {
                findings.Error(at, $"{fields.Count} types", $"at most {MaxIcmpTypes} in one entry");
            }

            foreach (var (field, place) in fields.Where(field => $"{field.Item["family"]}" is not ("" or "IPv4" or "IPv6")))
            {
                findings.Error($"{at}[{place}].family", $"'{field["family"]}'", "IPv4 or IPv6");
            }
        }
    }

    /// <summary>Whether a node's own DNS lookups can go through Cilium's proxy (cilium/cilium#34024).</summary>
    private static bool HasHostProxy(PolicyFindings findings) => findings.Cilium.IsAtLeast(1, 19);

    private static void Entities(string path, JsonObject rule, string field, PolicyFindings findings)
    {
        var items = rule[field] as JsonArray ?? [];
        var entities = items.Where(item => item?.GetValueKind() == JsonValueKind.String).Select(item => item!.GetValue<string>());
        foreach (var entity in entities.Where(entity => !PolicyFields.Entities.Contains(entity, StringComparer.Ordinal)))
        {
            findings.Error(
                $"{path}.{field}",
                $"'{entity}' is not an entity",
                $"one of {string.Join(", ", PolicyFields.Entities)}",
                DidYouMean.Hint(entity, PolicyFields.Entities)
            );
        }
    }

    private static void Ranges(string path, JsonObject rule, string field, PolicyFindings findings)
    {
        foreach (var item in rule[field] as JsonArray ?? [])
        {
            Range($"{path}.{field}", item, findings);
        }

        foreach (var (set, index) in PolicyRules.Items(rule[$"{field}Set"]))
        {
            var at = $"{path}.{field}Set[{index}]";
            string[] sources = ["cidr", "cidrGroupRef", .. findings.Cilium.IsAtLeast(1, 17) ? (string[])["cidrGroupSelector"] : []];
            if (sources.Count(source => set[source] is not null) is not 1 and var count)
            {
                findings.Error(at, $"{count} sources of addresses", $"exactly one of {string.Join(", ", sources)}");
            }

            if (set["cidr"] is not { } cidr)
            {
                continue;
            }

            Range($"{at}.cidr", cidr, findings);
            foreach (var except in set["except"] as JsonArray ?? [])
            {
                if (
                    except is not null
                    && Cidrs.TryParse($"{cidr}", out var outer)
                    && Cidrs.TryParse($"{except}", out var inner)
                    && !Cidrs.Contains(outer, inner)
                )
                {
                    findings.Error($"{at}.except", $"{inner} is not part of {outer}", "ranges inside cidr");
                }
            }
        }
    }

    private static void Range(string path, JsonNode? value, PolicyFindings findings)
    {
        if (value?.GetValueKind() != JsonValueKind.String || !Cidrs.TryParse(value.GetValue<string>(), out _))
        {
            findings.Error(
                path,
                $"{value?.ToJsonString() ?? "null"} is not an address range",
                "a CIDR with zero host bits, such as 10.0.0.0/8"
            );
        }
    }
}
