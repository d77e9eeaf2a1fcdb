namespace Slipway.Core.Policies;

/// <summary>
/// Talos can run a resolver for pods at 169.254.116.108. CoreDNS then asks it for outside names, and so does every pod with
/// <c>dnsPolicy: Default</c>: see talos-patches/40-host-dns.yaml.
/// </summary>
internal static class HostDns
{
    public const int Port = 53;

    public static bool ServesPods(ClusterSpec spec, NodeSpec node) =>
        node.FinalNetwork?.ForwardsDnsToHost ?? spec.Cilium.Masquerade != MasqueradeProfile.Ebpf;

    /// <summary>From 1.19 on, Cilium counts that address as the node's, so host policies judge it (cilium/cilium#41778).</summary>
    public static bool IsJudged(ClusterSpec spec, NodeSpec node) => ServesPods(spec, node) && spec.Cilium.Version.IsAtLeast(1, 19);
}
