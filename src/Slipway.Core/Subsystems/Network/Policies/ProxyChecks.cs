using System.Text.Json.Nodes;

namespace Slipway.Core.Policies;

/// <summary>Checks the L7 proxy settings in an entry of toPorts (Cilium: pkg/policy/api/rule_validation.go).</summary>
internal static class ProxyChecks
{
    /// <summary>The kinds of L7 rules that Cilium 1.20 removed, together with Envoy's Go extensions.</summary>
    private static readonly string[] s_removed = ["kafka", "l7", "l7proto"];

    private static readonly string[] s_kinds = ["dns", "http", .. s_removed];

    /// <param name="host">True if this is a host policy that cannot use a proxy.</param>
    public static void Check(string path, JsonObject entry, string section, bool host, PolicyFindings findings)
    {
        if (section.EndsWith("Deny", StringComparison.Ordinal))
        {
            foreach (var field in PolicyFields.PortRule.Where(field => field != "ports" && entry.ContainsKey(field)))
            {
                findings.Error(
                    $"{path}.{field}",
                    "not a field of deny rules: the API server would remove it, and deny the whole port",
                    "only ports"
                );
            }

            return;
        }

        var rules = entry["rules"] as JsonObject ?? [];
        if (entry["listener"] is not null && (section == "ingress" || rules.Count > 0))
        {
            findings.Error(
                $"{path}.listener",
                "a listener is not allowed on ingress, or together with rules",
                "a listener in an egress rule of its own"
            );
        }

        if (entry["serverNames"] is JsonArray { Count: > 0 } && rules.Count > 0 && entry["terminatingTLS"] is null)
        {
            findings.Error(
                $"{path}.serverNames",
                "not allowed together with rules while TLS is not terminated",
                "terminatingTLS, or no rules"
            );
        }

        if (rules.Count == 0)
        {
            return;
        }

        var at = $"{path}.rules";
        var layer7 = string.Join(" and ", rules.Select(rule => rule.Key));
        PolicyRules.Fields(at, rules, s_kinds, findings);
        findings.Require(at, $"{layer7} rules", "enable-l7-proxy", "l7Proxy", isOnByDefault: true);
        foreach (var kind in s_removed.Where(kind => rules.ContainsKey(kind) && findings.Cilium.IsAtLeast(1, 20)))
        {
            findings.Error($"{at}.{kind}", $"{kind} rules were removed in Cilium 1.20", "the port without rules");
        }

        foreach (var (name, index) in PolicyRules.Items(rules["dns"]))
        {
            Name($"{at}.dns[{index}]", name, findings);
        }

        if (FindMisuse(rules, [.. PolicyRules.Items(entry["ports"]).Select(port => port.Item)], section, host) is { } misuse)
        {
            findings.Error(at, $"{layer7} rules are not allowed {misuse.Problem}", misuse.Expected);
        }
    }

    /// <summary>Checks an entry of toFQDNs or rules.dns.</summary>
    public static void Name(string path, JsonObject name, PolicyFindings findings)
    {
        foreach (var (field, signs) in (ReadOnlySpan<(string, string)>)[("matchName", "-_."), ("matchPattern", "-_.*")])
        {
            if (
                name[field] is { } text
                && !$"{text}".All(sign => char.IsAsciiLetterOrDigit(sign) || signs.Contains(sign, StringComparison.Ordinal))
            )
            {
                findings.Error(
                    $"{path}.{field}",
                    $"'{text}' is not a DNS name",
                    "letters, digits, '-', '_' and '.'; '*' only in matchPattern"
                );
            }
        }
    }

    private static (string Problem, string Expected)? FindMisuse(JsonObject rules, List<JsonObject> ports, string section, bool host)
    {
        if (host)
        {
            return ("in policies for nodes", "no rules here");
        }

        if (ports.Exists(port => port.ContainsKey("endPort")))
        {
            return ("for port ranges", "single ports");
        }

        // l7 holds the rules of l7proto, so the two count as one kind.
        if (s_kinds.Count(kind => kind != "l7" && rules.ContainsKey(kind)) > 1)
        {
            return ("together", "one entry of toPorts for each");
        }

        var isDns = rules.ContainsKey("dns");
        if (isDns && section == "ingress")
        {
            return ("on ingress", "them in the egress of the pods that look names up");
        }

        if (isDns && ports.Count == 0)
        {
            return ("without a port", "port \"53\"");
        }

        if (ports.Exists(port => $"{port["port"]}" == "0"))
        {
            return ("for port 0", "a port from 1 to 65535");
        }

        if (!isDns && ports.Exists(port => $"{port["protocol"]}" != "TCP"))
        {
            return ("for other protocols than TCP", "protocol: TCP for each port");
        }

        return null;
    }
}
