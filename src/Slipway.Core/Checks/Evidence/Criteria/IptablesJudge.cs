using System.Globalization;
using Slipway.Core.Evidence.Answers;
using Slipway.Core.Running;

namespace Slipway.Core.Evidence.Criteria;

/// <summary>
/// "No iptables rules" cannot be had: Cilium marks its DNS proxy's packets with some, and kubelet keeps one against spoofed loopback
/// addresses. Only kube-proxy's Services and NAT must be gone.
/// </summary>
internal static class IptablesJudge
{
    private static readonly string[] s_nat = ["MASQUERADE", "SNAT", "DNAT", "NETMAP", "REDIRECT"];

    /// <summary>Since Kubernetes 1.28 kubelet makes no others (IPTablesOwnershipCleanup).</summary>
    private static readonly string[] s_kubelet = ["KUBE-FIREWALL", "KUBE-KUBELET-CANARY"];

    public static Verdict Judge(IReadOnlyList<IptablesRule> rules)
    {
        var bad = rules.Where(rule => IsKubeProxy(rule) || IsNat(rule)).ToList();
        var (shown, count) = (bad.Count > 0 ? bad : rules, rules.Count.ToString(CultureInfo.InvariantCulture));
        var verdict =
            bad.Count > 0
                ? Verdict.Fail(
                    string.Create(CultureInfo.InvariantCulture, $"{bad.Count} of {count} rules are kube-proxy's or for NAT"),
                    bad.Exists(IsKubeProxy)
                        ? "kube-proxy leaves its rules behind: reboot the node"
                        : "set cilium.masquerade to ebpf or none, then run 'slipway up'"
                )
            : rules.Count == 0
                ? Verdict.Unknown(
                    "no rule was listed, not even those of Cilium and kubelet",
                    fix: "compare 'iptables-nft-save' and 'iptables-legacy-save' in the agent"
                )
            : Verdict.Pass($"{count} rules, none for Services or NAT");
        return verdict with { Details = [.. shown.Select(Describe).Distinct().Take(50)] };
    }

    private static bool IsKubeProxy(IptablesRule rule) =>
        (rule.Chain.StartsWith("KUBE-", StringComparison.Ordinal) && !s_kubelet.Contains(rule.Chain))
        || (rule.Target?.StartsWith("KUBE-", StringComparison.Ordinal) == true && !s_kubelet.Contains(rule.Target));

    private static bool IsNat(IptablesRule rule) => s_nat.Contains(rule.Target);

    private static string Describe(IptablesRule rule) =>
        $"{rule.Table} {rule.Chain}: {rule.Comment ?? (rule.Target is null ? "counts packets" : $"{rule.Target}, without a reason")}";
}
