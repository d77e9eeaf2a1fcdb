using System.Globalization;
using System.Text.Json.Nodes;
using Slipway.Rehearsal.Kubernetes.Json;

namespace Slipway.Rehearsal.Kubernetes.Containers.Cilium;

/// <summary>Builds the output of <c>hubble</c> commands: the relay's status and the flows of one node.</summary>
internal static class HubbleJson
{
    /// <summary>The capacity of Hubble's flow buffer. A rehearsed node produces one flow per second.</summary>
    public const int Capacity = 4095;

    public static JsonArray Nodes(AgentView agent) =>
        new([
            .. agent.Nodes.Select(node => new JsonObject
            {
                ["name"] = $"{agent.ClusterName}/{node.Name}",
                ["state"] = IsConnected(agent, node.Name) ? "NODE_CONNECTED" : "NODE_UNAVAILABLE",
                ["seen_flows"] = agent.SecondsUp.ToString(CultureInfo.InvariantCulture),
            }),
        ]);

    public static JsonObject Status(AgentView agent)
    {
        var connected = agent.Nodes.Count(node => IsConnected(agent, node.Name));
        return new JsonObject
        {
            ["max_flows"] = "4095",
            ["seen_flows"] = agent.SecondsUp.ToString(CultureInfo.InvariantCulture),
            ["num_connected_nodes"] = connected,
            ["num_unavailable_nodes"] = agent.Nodes.Count - connected,
        };
    }

    /// <summary>
    /// Prints the flows: an unknown sender that tries a protected node's RPC port once a minute, followed by the probes' connections.
    /// </summary>
    public static string Observe(AgentView agent, IEnumerable<EvaluatedConnection> attempts, Func<EvaluatedConnection, bool> filter)
    {
        EvaluatedConnection[] strangers =
            agent.SecondsUp < 60 ? [] : [new(agent.Now.AddSeconds(-(agent.SecondsUp % 60)), "192.0.2.100", agent.Address, 8899)];
        return string.Concat(
            strangers
                .Concat(attempts.Where(attempt => attempt.JudgedOn == agent.Node))
                .Where(attempt => attempt is { IsEgress: false, Entity: "host" } ? agent.Enforcement != "none" : agent.IsInForce)
                .Where(filter)
                .Select(attempt => Flow(agent, attempt).ToJsonString(JsonAccess.Output) + "\n")
        );
    }

    /// <summary>
    /// Returns the flows that were denied in the last <paramref name="seconds"/> seconds, as Slipway's script prints them from the flow
    /// log. The simulated log is never rotated.
    /// </summary>
    public static string Log(AgentView agent, IEnumerable<EvaluatedConnection> attempts, long seconds) =>
        Observe(agent, attempts, attempt => !attempt.IsAllowed && attempt.Time >= agent.Now.AddSeconds(-seconds))
        + $$$"""{"flow_log":{"now":"{{{agent.Now.Timestamp()}}}","oldest":""}}"""
        + "\n";

    /// <summary>The oldest or the newest flow in the buffer.</summary>
    public static string End(AgentView agent, bool oldest)
    {
        var time = agent.Now.AddSeconds(oldest ? -Math.Min(agent.SecondsUp, Capacity) : 0);
        return Flow(agent, new(time, "192.0.2.100", agent.Address, 8001) { IsAllowed = true }).ToJsonString(JsonAccess.Output) + "\n";
    }

    private static JsonObject Flow(AgentView agent, EvaluatedConnection attempt)
    {
        var flow = new JsonObject
        {
            ["time"] = attempt.Time.Timestamp(),
            ["verdict"] =
                attempt.IsAllowed ? "FORWARDED"
                : agent.IsAudit ? "AUDIT"
                : "DROPPED",
            ["IP"] = new JsonObject { ["source"] = attempt.Source, ["destination"] = attempt.Destination },
            ["l4"] = new JsonObject
            {
                ["TCP"] = new JsonObject { ["source_port"] = attempt.SourcePort, ["destination_port"] = attempt.Port },
            },
            ["source"] = attempt.Pod is var (ns, name)
                ? new JsonObject
                {
                    ["identity"] = 20_000,
                    ["namespace"] = ns,
                    ["pod_name"] = name,
                }
                : new JsonObject { ["identity"] = 2, ["labels"] = new JsonArray("reserved:world") },
            ["destination"] = new JsonObject { ["labels"] = attempt.Entity is { } entity ? new JsonArray($"reserved:{entity}") : [] },
            ["Type"] = "L3_L4",
            ["node_name"] = $"{agent.ClusterName}/{agent.Node}",
            ["event_type"] = new JsonObject { ["type"] = 5 },
            ["traffic_direction"] = attempt.IsEgress ? "EGRESS" : "INGRESS",
        };
        if (!agent.IsAudit && !attempt.IsAllowed)
        {
            flow["drop_reason_desc"] = "POLICY_DENIED";
        }

        return new JsonObject { ["flow"] = flow };
    }

    private static bool IsConnected(AgentView agent, string node) => !agent.NodeHas(Misconfiguration.HubbleUnconnected, node);
}
