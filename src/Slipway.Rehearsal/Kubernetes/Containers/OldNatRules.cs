using Slipway.Rehearsal.Nodes;

namespace Slipway.Rehearsal.Kubernetes.Containers;

/// <summary>The NAT rules that flannel and kube-proxy have left on a node.</summary>
/// <param name="Iptables">The rules in the nat table, as <c>iptables-save</c> prints them.</param>
/// <param name="Tables">The nftables tables that have NAT chains, which <c>iptables-save</c> does not print.</param>
internal sealed record OldNatRules(string Iptables, IReadOnlyList<string> Tables)
{
    public static OldNatRules None { get; } = new("", []);

    /// <summary>
    /// Returns the rules on a node. Talos runs kube-proxy in nftables mode from Kubernetes 1.31 (controllers/k8s/control_plane.go), and
    /// flannel from Talos 1.14 (k8stemplates/flannel.go). An older kube-proxy is not simulated.
    /// </summary>
    public static OldNatRules Find(RehearsedNode node)
    {
        var traces = node.NetworkTraces;
        List<string> tables = traces.HasKubeProxy ? ["kube-proxy"] : [];
        if (!traces.HasFlannel)
        {
            return new("", tables);
        }

        return node.Traits.Version.IsAtLeast(1, 14)
            ? new("", ["flannel-ipv4", .. tables])
            : new("-A FLANNEL-POSTRTG -m comment --comment \"flanneld masq\" -j MASQUERADE --random-fully\n", tables);
    }
}
