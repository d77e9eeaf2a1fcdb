namespace Slipway.Core.Cilium;

/// <summary>
/// Finds values that helm accepts, but that make the agent or the operator fail at startup, or that Talos rejects. Reporting them here
/// avoids a crash loop in the cluster.
/// </summary>
internal static class AgentRules
{
    private delegate void Rule(ValueReader values, ClusterSpec spec, ValueFindings findings);

    private static readonly Rule[] s_rules =
    [
        OneOf("loadBalancer/mode", "snat", "dsr", "hybrid"),
        OneOf("loadBalancer/acceleration", "disabled", "native", "best-effort", "testing-only"),
        OneOf("loadBalancer/dsrDispatch", "opt", "geneve", "ipip"),
        OneOf("loadBalancer/algorithm", "random", "maglev"),
        OneOf("routingMode", "", "native", "tunnel"),
        OneOf("tunnelProtocol", "", "vxlan", "geneve"),
        OneOf("policyEnforcementMode", "default", "always", "never"),
        OneOf("dnsProxy/dnsRejectResponseCode", "refused", "nameError"),
        OneOf("ipam/mode", "kubernetes", "cluster-pool", "multi-pool", "crd", "eni", "azure", "alibabacloud", "delegated-plugin"),
        OneOf("hubble/tls/auto/method", "helm", "cronJob", "certmanager"),
        RoutingRules.NativeNeedsCidr,
        RoutingRules.NativeCidrHoldsPods,
        RoutingRules.DirectRoutesNeedNativeRouting,
        RoutingRules.TunnelUnderlay,
        RoutingRules.TunnelPort,
        RoutingRules.DsrTransport,
        RoutingRules.GeneveReplies,
        RoutingRules.MasqueradeInEbpf,
        RoutingRules.MasqueradeInIptables,
        RoutingRules.NoConntrackRules,
        HostRoutingRules.Bbr,
        HostRoutingRules.BigTcp,
        HostRoutingRules.Netkit,
        HostRoutingRules.ForwardedDns,
        RoutingRules.BigTcp,
        RoutingRules.Acceleration,
        Survivable(RoutingRules.NodePorts),
        GeneralValueRules.ClusterName,
        GeneralValueRules.ClusterId,
        GeneralValueRules.KubeProxyReplacement,
        GeneralValueRules.Maglev,
        GeneralValueRules.EventBuffer,
        GeneralValueRules.Hubble,
        ExposedHubble("ui", "UI"),
        ExposedHubble("relay", "relay"),
        Survivable(GeneralValueRules.Operators),
        GeneralValueRules.TalosCapabilities,
        GeneralValueRules.ExtraConfig,
        Survivable(GeneralValueRules.HiddenSettings),
        GeneralValueRules.AuditMode,
        GeneralValueRules.DnsPolicies,
        GeneralValueRules.HostFirewall,
        Survivable(GeneralValueRules.ClosedHosts),
        GeneralValueRules.IdentityLabels,
        GeneralValueRules.PodAddresses,
        Survivable(TalosRules.CgroupMount),
        TalosRules.ApiServerAddress,
    ];

    public static void Check(System.Text.Json.Nodes.JsonObject values, ClusterSpec spec, ValueFindings findings)
    {
        foreach (var rule in s_rules)
        {
            // Each rule gets its own reader, so that its findings can be traced to the values that it read.
            var reader = new ValueReader(values);
            rule(reader, spec, findings.From(reader));
        }
    }

    private static Rule Survivable(Rule rule) => (values, spec, findings) => rule(values, spec, findings.Tolerating(spec));

    private static Rule ExposedHubble(string part, string name) =>
        (values, _, findings) =>
        {
            var path = $"hubble/{part}/service/type";
            var checksClients = values.Flag($"hubble/{part}/tls/server/enabled") && values.Flag($"hubble/{part}/tls/server/mtls");
            if (values.Flag($"hubble/{part}/enabled") && values.Text(path) is ("NodePort" or "LoadBalancer") and var type && !checksClients)
            {
                findings.Warning(
                    path,
                    $"Hubble's {name} has no login, and a {type} bypasses host policies and Talos' firewall: anyone can read all flows",
                    "ClusterIP",
                    "'slipway hubble ui' and 'slipway flows' need no open port"
                );
            }
        };

    private static Rule OneOf(string path, params string[] allowed) =>
        (values, _, findings) =>
        {
            if (values.Text(path) is { } text && !allowed.Contains(text, StringComparer.OrdinalIgnoreCase))
            {
                findings.Error(
                    path,
                    $"'{text}' is valid for the chart, but Cilium's agent would not start",
                    $"one of {string.Join(", ", allowed.Where(word => word.Length > 0))}",
                    DidYouMean.Hint(text, allowed)
                );
            }
        };
}

/// <summary>Rules for values that work on other distributions but prevent the agents from starting on Talos.</summary>
internal static class TalosRules
{
    /// <summary>
    /// Rejects the automatic cgroup mount, whose init container needs capabilities that Talos grants to no container
    /// (siderolabs/talos#5948).
    /// </summary>
    public static void CgroupMount(ValueReader values, ClusterSpec spec, ValueFindings findings)
    {
        if (values.Flag("cgroup/autoMount/enabled", true))
        {
            findings.Error(
                "cgroup/autoMount/enabled",
                "true, but Talos already mounts it and rejects the container that would: no agent would start",
                "false",
                "siderolabs/talos#5948"
            );
        }
    }

    /// <summary>
    /// Warns about an unknown k8sServiceHost, which is the only way for a starting agent to reach the API server. This is not an error,
    /// because a load balancer may have any address.
    /// </summary>
    public static void ApiServerAddress(ValueReader values, ClusterSpec spec, ValueFindings findings)
    {
        string[] known =
        [
            "localhost",
            "127.0.0.1",
            "::1",
            "auto",
            spec.Endpoint.Host.Trim('[', ']'),
            .. spec.ControlPlanes.Select(node => node.Address),
        ];
        if (values.Text("k8sServiceHost") is { Length: > 0 } host && !known.Contains(host, StringComparer.OrdinalIgnoreCase))
        {
            findings.Warning(
                "k8sServiceHost",
                $"{host} is neither the cluster's endpoint nor a control plane; agents start only if an API server responds there",
                "localhost (Talos' own load balancer)"
            );
        }
    }
}
