using System.Globalization;
using System.Text.Json.Nodes;
using Slipway.Rehearsal.Kubernetes.Json;

namespace Slipway.Rehearsal.Kubernetes.Containers.Cilium;

/// <summary><c>cilium-dbg status -o json</c> (Cilium: api/v1/openapi.yaml, StatusResponse).</summary>
internal static class AgentStatusJson
{
    public static JsonObject Write(AgentView agent)
    {
        var masquerades =
            agent.Config("enable-ipv4-masquerade") == "true"
            || (agent.Config("enable-ipv6") == "true" && agent.Config("enable-ipv6-masquerade") == "true");
        // The agent falls back to legacy host routing if it needs netfilter, that is, with kube-proxy or with iptables masquerading.
        var routesInEbpf =
            agent.Config("enable-host-legacy-routing") != "true"
            && agent.Config("kube-proxy-replacement") == "true"
            && (!masquerades || agent.Config("enable-bpf-masquerade") == "true");
        var paces = agent.Config("enable-bandwidth-manager") == "true";
        return new JsonObject
        {
            ["cilium"] = State("rehearsed"),
            ["kubernetes"] = State("rehearsed"),
            ["hubble"] = Hubble(agent),
            ["cluster"] = new JsonObject
            {
                ["self"] = $"{agent.ClusterName}/{agent.Node}",
                // An agent omits this field when health checking is disabled.
                ["ciliumHealth"] = agent.Config("enable-health-checking") == "false" ? null : new JsonObject { ["state"] = "Ok" },
            },
            ["kube-proxy-replacement"] = Services(agent),
            ["masquerading"] = masquerades
                ? new JsonObject
                {
                    ["enabled"] = true,
                    ["enabledProtocols"] = new JsonObject { ["ipv4"] = true },
                    ["mode"] = agent.Config("enable-bpf-masquerade") == "true" ? "BPF" : "IPTables",
                }
                : new JsonObject { ["enabledProtocols"] = new JsonObject() },
            ["routing"] = new JsonObject
            {
                ["inter-host-routing-mode"] = agent.Config("routing-mode") == "native" ? "Native" : "Tunnel",
                ["intra-host-routing-mode"] = routesInEbpf ? "BPF" : "Legacy",
            },
            ["bandwidth-manager"] = paces
                ? new JsonObject
                {
                    ["enabled"] = true,
                    ["congestionControl"] = "cubic",
                    ["devices"] = agent.Devices.ToJsonArray(),
                }
                : new JsonObject { ["devices"] = null },
            ["host-firewall"] = new JsonObject { ["mode"] = "Enabled", ["devices"] = agent.Devices.ToJsonArray() },
            ["controllers"] = new JsonArray(),
        };
    }

    private static JsonObject Hubble(AgentView agent) =>
        agent.Config("enable-hubble") == "true"
            ? new JsonObject
            {
                ["state"] = "Ok",
                ["observer"] = new JsonObject
                {
                    ["current-flows"] = Math.Min(agent.SecondsUp, HubbleJson.Capacity),
                    ["max-flows"] = HubbleJson.Capacity,
                    ["seen-flows"] = agent.SecondsUp,
                    ["uptime"] = string.Create(CultureInfo.InvariantCulture, $"{agent.SecondsUp}s"),
                },
                ["metrics"] = new JsonObject { ["state"] = "Ok" },
            }
            : new JsonObject { ["state"] = "Disabled" };

    private static JsonObject Services(AgentView agent)
    {
        var replaces = agent.Config("kube-proxy-replacement") == "true";
        return new JsonObject
        {
            ["mode"] = replaces ? "True" : "False",
            ["devices"] = agent.Devices.ToJsonArray(),
            ["deviceList"] = new JsonArray([.. agent.Devices.Select(device => new JsonObject { ["name"] = device })]),
            ["features"] = new JsonObject
            {
                ["socketLB"] = new JsonObject { ["enabled"] = replaces },
                ["nodePort"] = new JsonObject
                {
                    ["enabled"] = replaces,
                    ["mode"] = (agent.Config("bpf-lb-mode") ?? "snat").ToUpperInvariant(),
                },
            },
        };
    }

    private static JsonObject State(string message) => new() { ["state"] = "Ok", ["msg"] = message };
}
