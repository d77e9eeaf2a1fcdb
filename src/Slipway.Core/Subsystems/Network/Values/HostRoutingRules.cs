namespace Slipway.Core.Cilium;

/// <summary>Checks features that need eBPF host routing. Either the values or an automatic fallback in the agent can disable it.</summary>
internal static class HostRoutingRules
{
    private const string Remedy = "eBPF host routing needs 'cilium.masquerade: ebpf' and 'cilium.hostRouting: auto' in the spec";

    /// <summary>
    /// Checks BBR. With bbrHostNamespaceOnly, BBR also works with legacy host routing (cilium/cilium#38898), and still covers validators.
    /// </summary>
    public static void Bbr(ValueReader values, ClusterSpec spec, ValueFindings findings)
    {
        const string path = "bandwidthManager/bbr";
        const string hostOnly = "bandwidthManager/bbrHostNamespaceOnly";
        var bbr = values.Flag(path);
        var isHostOnly = values.Flag(hostOnly) && HasHostOnly();
        if (bbr && !isHostOnly)
        {
            Require(path, "BBR", HasHostOnly() ? "false, or bbrHostNamespaceOnly: true" : "false", values, spec, findings);
        }
        else if (!bbr && isHostOnly && values.Flag("bandwidthManager/enabled"))
        {
            findings.Error(hostOnly, "true without bandwidthManager.bbr: the agent would not start", "bbr: true together with it");
        }

        bool HasHostOnly() => KnownCharts.Nearest(spec.Cilium.Version).Reads(hostOnly);
    }

    public static void BigTcp(ValueReader values, ClusterSpec spec, ValueFindings findings)
    {
        foreach (var path in ((string[])["enableIPv4BIGTCP", "enableIPv6BIGTCP"]).Where(path => values.Flag(path)))
        {
            Require(path, "BIG TCP", "false", values, spec, findings);
        }
    }

    /// <summary>
    /// Checks that netkit has eBPF host routing. Agents before 1.20 start without it, but then route pod traffic in an unsupported way
    /// (cilium/cilium#44713, #46032).
    /// </summary>
    public static void Netkit(ValueReader values, ClusterSpec spec, ValueFindings findings)
    {
        const string path = "bpf/datapathMode";
        if (values.Text(path) is not ("netkit" or "netkit-l2") || FindObstacle(values, spec) is not { } obstacle)
        {
            return;
        }

        if (obstacle.IsExplicit || spec.Cilium.Version.IsAtLeast(1, 20))
        {
            findings.Error(path, $"netkit {obstacle.Text}: agents from Cilium 1.20 on would not start", "veth", Remedy);
        }
        else
        {
            findings.Warning(path, $"netkit {obstacle.Text}: agents from Cilium 1.20 on would not start", "veth", Remedy);
        }
    }

    public static void ForwardedDns(ValueReader values, ClusterSpec spec, ValueFindings findings)
    {
        if (!values.Flag(HostRouting.Legacy) && !RoutingRules.MasqueradesInIptables(values) && HostRouting.ForwardsDns(spec))
        {
            findings.Warning(
                HostRouting.Legacy,
                "with eBPF host routing pods cannot reach DNS while Talos forwards it to the host",
                "true",
                "or set machine.features.hostDNS.forwardKubeDNSToHost: false"
            );
        }
    }

    /// <summary>
    /// Reports a feature that needs eBPF host routing while that is disabled. This is an error if the values request legacy routing,
    /// because the agent would not start. It is a warning if the agent falls back to legacy routing by itself, which happens after it has
    /// validated its features.
    /// </summary>
    private static void Require(string path, string feature, string expected, ValueReader values, ClusterSpec spec, ValueFindings findings)
    {
        switch (FindObstacle(values, spec))
        {
            case { IsExplicit: true } obstacle:
                findings.Error(path, $"{feature} {obstacle.Text}: the agent would not start", expected, Remedy);
                break;
            case { } obstacle:
                findings.Warning(path, $"{feature} {obstacle.Text}: it would not work for pods", expected, Remedy);
                break;
        }
    }

    /// <summary>
    /// Returns what disables eBPF host routing; null if the agents use it (Cilium: kube_proxy_replacement.go; cilium/cilium#41997 for
    /// IPsec).
    /// </summary>
    private static Obstacle? FindObstacle(ValueReader values, ClusterSpec spec)
    {
        var natInIptables =
            RoutingRules.MasqueradesInIptables(values)
            || (!values.Flag("bpf/masquerade") && values.Flag("ipv6/enabled") && values.Flag("enableIPv6Masquerade", true));
        if (values.Flag(HostRouting.Legacy))
        {
            return new("needs eBPF host routing, but bpf.hostLegacyRouting is true", IsExplicit: true);
        }

        if (natInIptables)
        {
            return new("needs eBPF host routing, which the agent turns off with iptables masquerading");
        }

        if (!values.Flag("kubeProxyReplacement"))
        {
            return new("needs eBPF host routing, which the agent turns off without kube-proxy replacement");
        }

        if (values.HasIpsec && !spec.Cilium.Version.IsAtLeast(1, 19))
        {
            return new("needs eBPF host routing, which the agent turns off with IPsec");
        }

        return null;
    }

    /// <param name="IsExplicit">True if the values request legacy host routing; false if the agent falls back to it.</param>
    private sealed record Obstacle(string Text, bool IsExplicit = false);
}
