namespace Slipway.Rehearsal.Kubernetes.Containers.Cilium;

/// <summary>Simulates some of the Prometheus metrics of Cilium and Hubble. A rehearsed node forwards 1,000 packets per second.</summary>
internal static class AgentMetrics
{
    public static string Cilium(AgentView agent) =>
        $$"""
            # TYPE cilium_controllers_failing gauge
            cilium_controllers_failing 0
            # TYPE cilium_forward_count_total counter
            cilium_forward_count_total{direction="EGRESS"} {{agent.SecondsUp * 500}}
            cilium_forward_count_total{direction="INGRESS"} {{agent.SecondsUp * 500}}
            # TYPE cilium_unreachable_nodes gauge
            cilium_unreachable_nodes {{agent.Nodes.Count(node => !AgentView.IsReady(node))}}

            """;

    public static string Hubble(AgentView agent) =>
        $$"""
        # TYPE hubble_flows_processed_total counter
        hubble_flows_processed_total{protocol="UDP",subtype="to-endpoint",type="Trace",verdict="FORWARDED"} {{agent.SecondsUp}}
        # TYPE hubble_policy_verdicts_total counter
        hubble_policy_verdicts_total{action="{{(agent.IsAudit ? "audit" : "dropped")}}",direction="ingress",match="none"} {{Refused(
            agent
        )}}

        """;

    private static long Refused(AgentView agent) => agent.Enforcement == "none" ? 0 : agent.SecondsUp / 60;
}
