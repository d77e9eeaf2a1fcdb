using System.Text.Json.Nodes;

namespace Slipway.Core.Cilium;

/// <summary>Generates the helm values from the spec, each with its reason. The user's values are applied on top.</summary>
internal static class GeneratedValues
{
    /// <summary>
    /// The port of KubePrism, the API server load balancer that Talos runs on every node. It works before any Service does.
    /// </summary>
    private const int KubePrismPort = 7445;

    /// <param name="user">The user's values, on which some generated values depend.</param>
    public static IReadOnlyList<ChartValue> For(ClusterSpec spec, ValueReader user) =>
        [
            .. Cluster(spec).Where(value => value.Path != "k8sServiceHost" || !NamesHostByReference(spec, user)),
            .. Routing(spec),
            .. Masquerading(spec),
            .. LoadBalancing(spec, user),
            .. Policy(spec),
            .. ExtendedProtocols(spec),
            .. EventValues.For(spec, user),
            .. Workloads(spec),
            .. OnTalos(),
            .. HubbleValues.For(spec, user),
        ];

    /// <summary>True if the user sets k8sServiceHostRef, which the chart rejects in combination with k8sServiceHost.</summary>
    private static bool NamesHostByReference(ClusterSpec spec, ValueReader user) =>
        user.Text("k8sServiceHostRef/name") is { Length: > 0 }
        && user.Text("k8sServiceHostRef/key") is { Length: > 0 }
        && KnownCharts.Nearest(spec.Cilium.Version).Reads("k8sServiceHostRef");

    private static IEnumerable<ChartValue> Cluster(ClusterSpec spec) =>
        [
            new("cluster/name", spec.Name, "name in the spec; Cilium's identities contain it"),
            new("k8sServiceHost", "localhost", "Talos' own load balancer for the Kubernetes API; works before any Service does"),
            new("k8sServicePort", KubePrismPort, "port of that load balancer (KubePrism)"),
            new("ipam/mode", "kubernetes", "Kubernetes gives each node its part of network.podCIDRs"),
            new("ipv4/enabled", PodCidr(spec, ipv6: false) is not null, "on if network.podCIDRs has an IPv4 range"),
            new("ipv6/enabled", PodCidr(spec, ipv6: true) is not null, "on if network.podCIDRs has an IPv6 range"),
        ];

    private static IEnumerable<ChartValue> Routing(ClusterSpec spec) =>
        [
            .. spec.Network.Tunnel == TunnelProtocol.None ? NativeRouting(spec) : Tunnel(spec),
            .. spec.Cilium.Devices.Count > 0 ? [new("devices", List(spec.Cilium.Devices), "cilium.devices in the spec")] : (ChartValue[])[],
        ];

    private static IEnumerable<ChartValue> NativeRouting(ClusterSpec spec)
    {
        yield return new("routingMode", "native", "no tunnel: full MTU and no extra header");
        yield return new("autoDirectNodeRoutes", spec.Cilium.AutoDirectNodeRoutes, "cilium.autoDirectNodeRoutes in the spec");
        yield return Mtu(spec, "for pods; the machine config sets that of the NIC");
        if (PodCidr(spec, ipv6: false) is { } ipv4)
        {
            yield return new("ipv4NativeRoutingCIDR", ipv4, "pod addresses, which are routed without NAT");
        }

        if (PodCidr(spec, ipv6: true) is { } ipv6)
        {
            yield return new("ipv6NativeRoutingCIDR", ipv6, "pod addresses, which are routed without NAT");
        }
    }

    private static IEnumerable<ChartValue> Tunnel(ClusterSpec spec)
    {
        yield return new("routingMode", "tunnel", "network.tunnel in the spec: routers between the nodes see only node addresses");
        yield return new("tunnelProtocol", spec.Network.Tunnel == TunnelProtocol.Geneve ? "geneve" : "vxlan", "network.tunnel in the spec");
        yield return new("autoDirectNodeRoutes", false, "the tunnel replaces direct routes; the agent refuses both together");
        yield return Mtu(spec, "from which Cilium subtracts the tunnel's headers by itself");
        if (PodCidr(spec, ipv6: false) is null && spec.Cilium.Version.IsAtLeast(1, 18))
        {
            yield return new("underlayProtocol", "ipv6", "network.podCIDRs has no IPv4 range");
        }
    }

    private static ChartValue Mtu(ClusterSpec spec, string use)
    {
        var mtu = PodRouting.NetworkMtu(spec);
        return new(
            "MTU",
            mtu,
            $"{(mtu == spec.Network.Mtu ? "network.mtu in the spec" : "that of the narrowest link between nodes")}, {use}"
        );
    }

    private static IEnumerable<ChartValue> Masquerading(ClusterSpec spec)
    {
        var nat = spec.Cilium.Masquerade != MasqueradeProfile.None;
        var ebpf = spec.Cilium.Masquerade == MasqueradeProfile.Ebpf;
        var reason = $"cilium.masquerade is {spec.Cilium.Masquerade.ToString().ToLowerInvariant()}";
        return
        [
            new("bpf/masquerade", ebpf, reason),
            HostRouting.Choose(spec),
            // bpf.masquerade: false alone would leave NAT to iptables.
            new("enableIPv4Masquerade", nat && PodCidr(spec, ipv6: false) is not null, reason),
            new("enableIPv6Masquerade", nat && PodCidr(spec, ipv6: true) is not null, reason),
        ];
    }

    private static IEnumerable<ChartValue> LoadBalancing(ClusterSpec spec, ValueReader user) =>
        [
            new("kubeProxyReplacement", true, "Slipway's machine configs disable kube-proxy"),
            new("socketLB/enabled", true, "picks the backend when a program connects, not for each packet"),
            .. Replies(spec, user),
            new(
                "loadBalancer/acceleration",
                spec.Cilium.Acceleration switch
                {
                    AccelerationProfile.Native => "native",
                    AccelerationProfile.BestEffort => "best-effort",
                    _ => "disabled",
                },
                "cilium.acceleration in the spec; a NIC has one XDP hook, and Slipway's XDP filter uses it"
            ),
            new("bandwidthManager/enabled", true, "paces sent packets with the fq queue discipline"),
            new("bandwidthManager/bbr", false, "BBR for pods needs eBPF host routing, and would change TCP for the whole node"),
        ];

    private static IEnumerable<ChartValue> Replies(ClusterSpec spec, ValueReader user)
    {
        if (spec.Network.Tunnel == TunnelProtocol.None)
        {
            yield return new("loadBalancer/mode", "dsr", "backends reply to clients directly and see their real addresses");
            yield return new("loadBalancer/dsrDispatch", "opt", "the only way of DSR without a tunnel");
            yield break;
        }

        yield return new(
            "loadBalancer/mode",
            "snat",
            "with DSR a node replies from another node's address, and hosting providers' routers drop such packets"
        );
        if (spec.Network.Tunnel == TunnelProtocol.Geneve && user.Text("loadBalancer/mode") is "dsr" or "hybrid")
        {
            yield return new("loadBalancer/dsrDispatch", "geneve", "the only way of DSR in a tunnel");
        }
    }

    private static IEnumerable<ChartValue> ExtendedProtocols(ClusterSpec spec) =>
        OpeningPolicies.NeedsExtendedProtocols(spec.Policies)
            ? [new("extraConfig/enable-extended-ip-protocols", "true", "policies.open has GRE, which the host firewall would drop")]
            : [];

    private static IEnumerable<ChartValue> Policy(ClusterSpec spec) =>
        [
            new(
                "hostFirewall/enabled",
                spec.Policies.Enabled,
                "validators use the host's network, where only this firewall applies policies"
            ),
            new("policyEnforcementMode", "default", "a policy restricts only what it selects"),
            new("policyAuditMode", spec.Policies.Audit, "policies.audit in the spec; true reports packets instead of dropping them"),
            new("l7Proxy", true, "rules on DNS names need the proxy"),
            // musl stops going through the DNS search list on REFUSED. On NXDOMAIN, it continues to the allowed name.
            new("dnsProxy/dnsRejectResponseCode", "nameError", "with 'refused', pods on Alpine stop before they try the allowed name"),
            new("dnsProxy/enableDnsCompression", true, "keeps long DNS responses in one packet"),
        ];

    private static IEnumerable<ChartValue> Workloads(ClusterSpec spec)
    {
        const string rollOut = "restarts pods when values change; otherwise they keep the old ones";
        return
        [
            new("rollOutCiliumPods", true, rollOut),
            .. ValidatorNodes.Find(spec).Count == 0
                ? (ChartValue[])[]
                :
                [
                    new(
                        "updateStrategy/rollingUpdate/maxUnavailable",
                        1,
                        "agents restart one at a time, so that a bad value reaches one validator and not two (the chart's own number)"
                    ),
                ],
            new("prometheus/enabled", true, "metrics of the agents"),
            new("prometheus/port", 9962, "policies let pods of the cluster reach this port"),
            new("operator/replicas", spec.Nodes.Count > 1 ? 2 : 1, "two operators never share a node; a second one would stay pending"),
            new("operator/rollOutPods", true, rollOut),
            new("operator/prometheus/enabled", true, "metrics of the operator"),
            new("operator/prometheus/port", 9963, "policies let pods of the cluster reach this port"),
            new(
                "envoy/enabled",
                true,
                "the proxy for rules on HTTP runs in its own pods, so an agent's restart does not end its connections"
            ),
            new("envoy/rollOutPods", true, rollOut),
            new("envoy/prometheus/enabled", true, "metrics of the proxy"),
            new("envoy/prometheus/port", "9964", "policies let pods of the cluster reach this port"),
        ];
    }

    private static IEnumerable<ChartValue> OnTalos()
    {
        const string capabilities = "the chart's list without SYS_MODULE, which Talos allows in no container";
        return
        [
            new("cgroup/autoMount/enabled", false, "Talos has mounted it, and rejects the container that would"),
            new("cgroup/hostRoot", "/sys/fs/cgroup", "the path on Talos"),
            new("bpf/autoMount/enabled", true, "without it chart 1.16 loses the BPF maps when an agent restarts"),
            new("sysctlfix/enabled", false, "it writes to /etc/sysctl.d, which Talos does not have"),
            new("cni/exclusive", true, "no other CNI may take over pods"),
            new(
                "securityContext/capabilities/ciliumAgent",
                List(
                    "CHOWN",
                    "KILL",
                    "NET_ADMIN",
                    "NET_RAW",
                    "IPC_LOCK",
                    "SYS_ADMIN",
                    "SYS_RESOURCE",
                    "DAC_OVERRIDE",
                    "FOWNER",
                    "SETGID",
                    "SETUID"
                ),
                capabilities
            ),
            new("securityContext/capabilities/cleanCiliumState", List("NET_ADMIN", "SYS_ADMIN", "SYS_RESOURCE"), capabilities),
        ];
    }

    internal static JsonArray List(params IEnumerable<string> items) => new([.. items.Select(item => JsonValue.Create(item))]);

    private static string? PodCidr(ClusterSpec spec, bool ipv6) => spec.Network.PodCidrs.FirstOrDefault(cidr => cidr.Contains(':') == ipv6);
}
