using System.Text.Json.Nodes;

namespace Slipway.Core.Policies;

/// <summary>
/// Builds the policy for the Jupiter namespace, which restricts its clients, DNS lookups and egress. Its pods may resolve cluster names and
/// reach the allowed domains, each other, the validators' RPC, and the TCP ports that validators open to pods, such as Geyser's. The DNS
/// rule is required because toFQDNs only knows the addresses that the DNS proxy has seen.
/// </summary>
internal static class JupiterPolicy
{
    /// <summary>Cilium's limit for one entry of toPorts.</summary>
    private const int MaxPorts = 40;

    public static Manifest For(ClusterSpec spec)
    {
        var policies = spec.Policies;
        var egress = new JsonArray(
            new JsonObject
            {
                ["toEndpoints"] = new JsonArray(PolicyJson.Pods("kube-system", new KeyValuePair<string, string>("k8s-app", "kube-dns"))),
                ["toPorts"] = new JsonArray(
                    new JsonObject
                    {
                        ["ports"] = new JsonArray(PolicyJson.Port(53, "UDP"), PolicyJson.Port(53, "TCP")),
                        ["rules"] = new JsonObject { ["dns"] = Patterns(DnsPatterns(spec)) },
                    }
                ),
            },
            new JsonObject
            {
                ["toEndpoints"] = new JsonArray(
                    PolicyJson.Labels(new KeyValuePair<string, string>(PolicyJson.NamespaceLabel, policies.JupiterNamespace))
                ),
            },
            new JsonObject
            {
                // Validators use the host network, so pods reach them as the node.
                ["toEntities"] = PolicyJson.Texts("host", "remote-node"),
                ["toPorts"] = PolicyJson.ToPorts(PolicyJson.Port(policies.Rpc, "TCP")),
            }
        );
        if (OpenToPods(policies) is { Count: > 0 } opened)
        {
            egress.Add(
                (JsonNode)
                    new JsonObject
                    {
                        ["toEntities"] = PolicyJson.Texts("host", "remote-node"),
                        ["toPorts"] = PolicyJson.List(
                            opened.Chunk(MaxPorts).Select(ports => new JsonObject { ["ports"] = PolicyJson.List(ports) })
                        ),
                    }
            );
        }

        if (policies.ValidatorPods.Count > 0)
        {
            egress.Add(
                (JsonNode)
                    new JsonObject
                    {
                        ["toEndpoints"] = new JsonArray(PolicyJson.PodsAnywhere(policies.ValidatorPods)),
                        ["toPorts"] = PolicyJson.ToPorts(PolicyJson.Port(policies.Rpc, "TCP")),
                    }
            );
        }

        if (policies.AllowedDomains.Count > 0)
        {
            // This is a separate rule, because toFQDNs cannot be combined with other peers.
            egress.Add((JsonNode)new JsonObject { ["toFQDNs"] = Patterns(Domains(policies)) });
        }

        var policy = PolicyJson.Object(
            PolicyJson.CiliumApi,
            "CiliumNetworkPolicy",
            policies.JupiterNamespace,
            "slipway-jupiter",
            "spec",
            new JsonObject
            {
                ["description"] = "Allowed clients, DNS names and egress of the Jupiter pods.",
                ["endpointSelector"] = new JsonObject(),
                ["ingress"] = PolicyJson.List(Clients(policies)),
                ["egress"] = egress,
            }
        );
        return policies.Audit ? AuditedPolicies.AllowAllNames(policy) : policy;
    }

    /// <summary>Returns the TCP ports that validators open to pods, except the exporter's, which Jupiter does not need.</summary>
    private static List<JsonNode> OpenToPods(PolicySpec policies) =>
        [
            .. PortOpening
                .All(policies)
                .Where(opening =>
                    opening is { Protocol: "tcp", Name: not "exporter" }
                    && (opening.From.Contains(PortOpening.Cluster) || opening.From.Contains(PortOpening.Everybody))
                )
                .Select(opening => opening.Ports)
                .OfType<PortRange>()
                .Distinct()
                .Select(ports => PolicyJson.Port(ports, "TCP")),
        ];

    /// <summary>
    /// Builds the ingress rules. The namespace itself and all nodes are always allowed, because ingress controllers often use the host
    /// network.
    /// </summary>
    private static IEnumerable<JsonNode> Clients(PolicySpec policies)
    {
        var clients = policies.JupiterClients;
        yield return new JsonObject
        {
            ["fromEndpoints"] = PolicyJson.List(
                clients
                    .Where(client => !IsNetwork(client))
                    .Prepend(policies.JupiterNamespace)
                    .Distinct(StringComparer.Ordinal)
                    .Select(ns => PolicyJson.Pods(ns))
            ),
        };
        yield return new JsonObject { ["fromEntities"] = PolicyJson.Texts("host", "remote-node") };
        if (clients.Where(IsNetwork).ToList() is { Count: > 0 } networks)
        {
            yield return new JsonObject { ["fromCIDR"] = PolicyJson.Texts(networks) };
        }

        static bool IsNetwork(string client) => client.Contains('/', StringComparison.Ordinal);
    }

    private static IEnumerable<string> DnsPatterns(ClusterSpec spec)
    {
        // '*' does not match dots, so one pattern covers service.namespace and another covers pods behind headless Services.
        string[] own = [$"*.*.svc.{spec.Network.DnsDomain}", $"*.*.*.svc.{spec.Network.DnsDomain}"];
        return own.Concat(Domains(spec.Policies)).Distinct(StringComparer.Ordinal);
    }

    /// <summary>
    /// Expands each wildcard domain to match up to three labels. Cilium's '*' matches only one label, so <c>*.solana.com</c> would not
    /// cover api.mainnet-beta.solana.com. A leading '**' is expanded too, because it matches any depth only from Cilium 1.19 on.
    /// </summary>
    private static IEnumerable<string> Domains(PolicySpec policies) =>
        policies
            .AllowedDomains.SelectMany(domain =>
                domain.Split('.', 2) is ["*" or "**", var parent]
                    ? (string[])[domain, $"*.{parent}", $"*.*.{parent}", $"*.*.*.{parent}"]
                    : [domain]
            )
            .Distinct(StringComparer.Ordinal);

    private static JsonArray Patterns(IEnumerable<string> patterns) =>
        PolicyJson.List(
            patterns.Select(pattern => (JsonNode)new JsonObject { [pattern.Contains('*') ? "matchPattern" : "matchName"] = pattern })
        );
}
