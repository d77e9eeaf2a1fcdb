namespace Slipway.Rehearsal.Kubernetes.Containers.Cilium;

/// <summary>Output of <c>iptables-save</c> and <c>tc</c> on a rehearsed node.</summary>
internal static class KernelText
{
    public static string Iptables(AgentView agent)
    {
        var nat = agent.Has(Misconfiguration.KubeProxyRules)
            ? """
                :KUBE-SERVICES - [0:0]
                -A PREROUTING -m comment --comment "kubernetes service portals" -j KUBE-SERVICES

                """
            : "";
        return $"""
            *nat
            :PREROUTING ACCEPT [0:0]
            {nat}COMMIT
            *filter
            :INPUT ACCEPT [0:0]
            :CILIUM_INPUT - [0:0]
            -A INPUT -m comment --comment "cilium-feeder: CILIUM_INPUT" -j CILIUM_INPUT
            -A CILIUM_INPUT -m mark --mark 0x200/0xf00 -m comment --comment "cilium: rehearsed" -j ACCEPT
            COMMIT

            """;
    }

    public static string Queues(AgentView agent)
    {
        var kind = agent.Has(Misconfiguration.NoFairQueue) || agent.Config("enable-bandwidth-manager") != "true" ? "pfifo_fast" : "fq";
        return $"""
            qdisc noqueue 0: dev lo root refcnt 2
            qdisc mq 8001: dev {AgentView.Device} root
            qdisc {kind} 0: dev {AgentView.Device} parent 8001:1
            qdisc {kind} 0: dev {AgentView.Device} parent 8001:2

            """;
    }
}
