using System.Text.Json.Nodes;

namespace Slipway.Core.Policies;

/// <summary>
/// Allowed clients of pods in the Jupiter namespace, and the pods' allowed DNS lookups and destinations: the cluster's own names, the
/// allowed domains, each other, the validators' RPC, and the TCP ports that validators open to pods, such as Geyser's. toFQDNs knows only
/// what the DNS proxy has seen answered, so the rule on DNS belongs to it.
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
                // Validators share the host's network, so to a pod they are the node.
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
            // A rule of its own: toFQDNs combines with no other peer.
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

    /// <summary>Not the exporter, which Jupiter has no use for.</summary>
    private static List<JsonNode> OpenToPods(PolicySpec policies) =>
        [
            .. Opening
                .All(policies)
                .Where(opening =>
                    opening is { Protocol: "tcp", Name: not "exporter" }
                    && (opening.From.Contains(Opening.Cluster) || opening.From.Contains(Opening.Everybody))
                )
                .Select(opening => opening.Ports)
                .OfType<PortRange>()
                .Distinct()
                .Select(ports => PolicyJson.Port(ports, "TCP")),
        ];

    /// <summary>The namespace itself and all nodes always: ingress controllers often run in a node's network.</summary>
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
        // '*' does not cross dots: one pattern for service.namespace, one for the names of pods behind headless services.
        string[] own = [$"*.*.svc.{spec.Network.DnsDomain}", $"*.*.*.svc.{spec.Network.DnsDomain}"];
        return own.Concat(Domains(spec.Policies)).Distinct(StringComparer.Ordinal);
    }

    /// <summary>
    /// With the names below, as people mean them: Cilium's '*' matches one label alone, and <c>*.solana.com</c> would not cover
    /// api.mainnet-beta.solana.com.
    /// </summary>
    private static IEnumerable<string> Domains(PolicySpec policies) =>
        policies
            .AllowedDomains.SelectMany(domain =>
                domain.StartsWith("*.", StringComparison.Ordinal) ? (string[])[domain, $"*.{domain}", $"*.*.{domain}"] : [domain]
            )
            .Distinct(StringComparer.Ordinal);

    private static JsonArray Patterns(IEnumerable<string> patterns) =>
        PolicyJson.List(
            patterns.Select(pattern => (JsonNode)new JsonObject { [pattern.Contains('*') ? "matchPattern" : "matchName"] = pattern })
        );
}
