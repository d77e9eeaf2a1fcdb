namespace Slipway.Core.Policies;

/// <summary>
/// Talos' host DNS resolver, which can serve pods at 169.254.116.108. CoreDNS then forwards external names to it, and pods with
/// <c>dnsPolicy: Default</c> query it directly. See talos-patches/40-host-dns.yaml.
/// </summary>
internal static class HostDns
{
    public const int Port = 53;

    public static bool ServesPods(ClusterSpec spec, NodeSpec node) =>
        node.FinalNetwork?.ForwardsDnsToHost ?? spec.Cilium.Masquerade != MasqueradeProfile.Ebpf;

    /// <summary>
    /// True if host policies apply to the resolver. Since 1.19, Cilium treats its address as part of the host (cilium/cilium#41778).
    /// </summary>
    public static bool IsJudged(ClusterSpec spec, NodeSpec node) => ServesPods(spec, node) && spec.Cilium.Version.IsAtLeast(1, 19);
}
