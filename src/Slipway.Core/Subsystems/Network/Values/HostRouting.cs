namespace Slipway.Core.Cilium;

/// <summary>
/// Decides whether to use Cilium's eBPF host routing, in which packets between pods and the NIC bypass the kernel's network stack.
/// </summary>
internal static class HostRouting
{
    public const string Legacy = "bpf/hostLegacyRouting";

    /// <summary>True if CoreDNS forwards queries to the host DNS resolver of any node. See talos-patches/40-host-dns.yaml.</summary>
    public static bool ForwardsDns(ClusterSpec spec) => spec.Nodes.Any(node => HostDns.ServesPods(spec, node));

    public static ChartValue Choose(ClusterSpec spec)
    {
        var obstacle =
            ForwardsDns(spec)
                ? "Talos forwards cluster DNS to an address of the host, which eBPF host routing cannot reach (cilium/cilium#36737)"
            : spec.Cilium.Masquerade != MasqueradeProfile.Ebpf ? "Slipway uses eBPF host routing only with cilium.masquerade: ebpf"
            : spec.Nodes.Any(node => node.FinalNetwork?.HasKubeSpan == true) ? "KubeSpan needs the kernel's stack (siderolabs/talos#11235)"
            : !spec.Cilium.PrefersEbpfHostRouting ? "cilium.hostRouting is legacy; auto would turn eBPF host routing on"
            : null;
        return new(Legacy, obstacle is not null, obstacle ?? "cilium.hostRouting is auto, and cluster DNS does not go through the host");
    }

    /// <summary>Returns the host routing mode that agents should report with these values; null if the agents choose the mode.</summary>
    public static string? Expect(ValueReader values) =>
        values.Node(Legacy) is null ? null
        : values.Flag(Legacy) ? "Legacy"
        // In these cases, the agent may fall back to legacy routing by itself.
        : RoutingRules.MasqueradesInIptables(values) || !values.Flag("kubeProxyReplacement") || values.HasIpsec ? null
        : "BPF";
}
