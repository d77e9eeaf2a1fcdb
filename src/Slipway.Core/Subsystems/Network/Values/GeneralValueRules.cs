using System.Text.Json;
using System.Text.Json.Nodes;

namespace Slipway.Core.Cilium;

/// <summary>Rules for the helm values that do not concern routing.</summary>
internal static class GeneralValueRules
{
    /// <summary>Maps the agent settings that affect policy enforcement to the helm values that set them.</summary>
    private static readonly Dictionary<string, string> s_policySettings = new()
    {
        ["enable-policy"] = "policyEnforcementMode",
        ["policy-audit-mode"] = "policyAuditMode",
        ["policy-cidr-match-mode"] = "policyCIDRMatchMode",
        ["enable-host-firewall"] = "hostFirewall.enabled",
        ["labels"] = "labels",
    };

    private static readonly long[] s_maglevSizes = [251, 509, 1021, 2039, 4093, 8191, 16381, 32749, 65521, 131071];

    /// <summary>Rejects a cluster name of more than 32 characters, which is Cilium's limit for ClusterMesh.</summary>
    public static void ClusterName(ValueReader values, ClusterSpec spec, ValueFindings findings)
    {
        if (values.Text("cluster/name") is { Length: > 32 } name)
        {
            findings.Error(
                "cluster/name",
                $"'{name}' has {name.Length} characters",
                "at most 32",
                "set cilium.values.cluster.name to a shorter one"
            );
        }
    }

    /// <summary>
    /// Checks the cluster ID. An identity has 8 bits for it, or 9 bits if maxConnectedClusters is 511 (Cilium:
    /// pkg/clustermesh/types/option.go).
    /// </summary>
    public static void ClusterId(ValueReader values, ClusterSpec spec, ValueFindings findings)
    {
        var most = values.Integer("clustermesh/maxConnectedClusters") == 511 ? 511 : 255;
        if (values.Integer("cluster/id") is { } id && (id < 0 || id > most))
        {
            findings.Error("cluster/id", $"{id}", $"0 to {most}");
        }
    }

    public static void KubeProxyReplacement(ValueReader values, ClusterSpec spec, ValueFindings findings)
    {
        if (values.Text("kubeProxyReplacement") is { } text && text is not ("true" or "false"))
        {
            findings.Error("kubeProxyReplacement", $"'{text}' ended with Cilium 1.15; the chart refuses it", "true");
        }
        // A manually installed release may run with kube-proxy. Only the final machine configs show whether kube-proxy is enabled.
        else if (!values.Flag("kubeProxyReplacement") && spec.Cilium.Defaults == CiliumDefaults.Slipway)
        {
            findings.Error(
                "kubeProxyReplacement",
                "false, but Slipway's machine configs disable kube-proxy: Services would not work",
                "true"
            );
        }
    }

    public static void Maglev(ValueReader values, ClusterSpec spec, ValueFindings findings)
    {
        if (values.Integer("maglev/tableSize") is { } size && !s_maglevSizes.Contains(size))
        {
            findings.Error("maglev/tableSize", $"{size}", $"one of {string.Join(", ", s_maglevSizes)}");
        }
    }

    public static void EventBuffer(ValueReader values, ClusterSpec spec, ValueFindings findings)
    {
        if (
            values.Integer("hubble/eventBufferCapacity") is { } capacity
            && (capacity < 1 || capacity > 65535 || (capacity & (capacity + 1)) != 0)
        )
        {
            findings.Error("hubble/eventBufferCapacity", $"{capacity}", "2^n-1 up to 65535, such as 16383");
        }
    }

    public static void Hubble(ValueReader values, ClusterSpec spec, ValueFindings findings)
    {
        var hubble = values.Flag("hubble/enabled", true);
        var relay = values.Flag("hubble/relay/enabled");
        if (relay && !hubble)
        {
            findings.Error("hubble/relay/enabled", "the relay needs Hubble; the chart rejects it", "hubble.enabled: true");
        }

        if (values.Flag("hubble/ui/enabled") && !values.Flag("hubble/ui/standalone/enabled") && !relay)
        {
            findings.Error("hubble/ui/enabled", "the UI needs the relay; the chart rejects it", "hubble.relay.enabled: true");
        }

        if (values.Text("hubble/tls/auto/method") == "cronJob" && !spec.Cilium.Version.IsAtLeast(1, 19))
        {
            findings.Warning(
                "hubble/tls/auto/method",
                "before chart 1.19 'cronJob' creates the first certificates in a post-install hook, which can block helm for minutes",
                "helm",
                "cilium/cilium#40381"
            );
        }
    }

    public static void Operators(ValueReader values, ClusterSpec spec, ValueFindings findings)
    {
        if (values.Integer("operator/replicas") is { } replicas && (replicas < 1 || replicas > spec.Nodes.Count))
        {
            findings.Error(
                "operator/replicas",
                $"{replicas} operator replicas for {spec.Nodes.Count} {(spec.Nodes.Count == 1 ? "node" : "nodes")}; each "
                    + $"needs its own node",
                $"1 to {spec.Nodes.Count}"
            );
        }
    }

    public static void TalosCapabilities(ValueReader values, ClusterSpec spec, ValueFindings findings)
    {
        foreach (var container in (string[])["ciliumAgent", "cleanCiliumState", "mountCgroup", "applySysctlOverwrites"])
        {
            var path = $"securityContext/capabilities/{container}";
            if (values.List(path).Contains("SYS_MODULE", StringComparer.Ordinal))
            {
                findings.Error(
                    path,
                    "Talos does not allow SYS_MODULE in containers (unable to apply caps: operation not permitted)",
                    "the list without it"
                );
            }
        }
    }

    /// <summary>
    /// Rejects policy settings in extraConfig and extraArgs, which bypass validation and override the corresponding helm values.
    /// </summary>
    public static void HiddenSettings(ValueReader values, ClusterSpec spec, ValueFindings findings)
    {
        var settings = (values.Node("extraConfig") as JsonObject ?? []).Select(entry => (Path: $"extraConfig/{entry.Key}", entry.Key));
        var arguments = values.List("extraArgs").Select(argument => (Path: "extraArgs", Key: argument.TrimStart('-').Split('=', ' ')[0]));
        foreach (var (path, key) in settings.Concat(arguments))
        {
            if (s_policySettings.TryGetValue(key, out var value))
            {
                findings.Error(path, $"{key} would win over {value}, which is checked", "no such entry", $"set cilium.values.{value}");
            }
        }
    }

    public static void ExtraConfig(ValueReader values, ClusterSpec spec, ValueFindings findings)
    {
        if (values.Node("extraConfig") is not JsonObject extra)
        {
            return;
        }

        foreach (var (key, value) in extra.Where(entry => entry.Value is { } value && value.GetValueKind() != JsonValueKind.String))
        {
            findings.Error(
                $"extraConfig/{key}",
                $"{MaskedValueText.Describe($"extraConfig/{key}", value!)} becomes ConfigMap data, which must be text",
                "text",
                "add quotes"
            );
        }

        if (extra["install-iptables-rules"]?.ToString() != "false")
        {
            return;
        }

        if (spec.Cilium.Version.IsAtLeast(1, 20))
        {
            findings.Error(
                "extraConfig/install-iptables-rules",
                "from Cilium 1.20 on the agent rejects false with kube-proxy replacement",
                "no such entry"
            );
        }
        else if (values.Flag("l7Proxy", true))
        {
            findings.Error(
                "extraConfig/install-iptables-rules",
                "false with l7Proxy: the agent would not start (L7 proxy requires iptables rules)",
                "no such entry, or l7Proxy: false"
            );
        }
    }

    /// <summary>
    /// Requires policyAuditMode to be a boolean. The chart accepts any value, and a typo such as "yes" must not leave the policies
    /// enforced.
    /// </summary>
    public static void AuditMode(ValueReader values, ClusterSpec spec, ValueFindings findings)
    {
        if (values.Node("policyAuditMode") is JsonValue value && !bool.TryParse($"{value}", out _))
        {
            findings.Error("policyAuditMode", $"got {MaskedValueText.Describe("policyAuditMode", value)}", "true or false");
        }
    }

    public static void DnsPolicies(ValueReader values, ClusterSpec spec, ValueFindings findings)
    {
        if (!values.Flag("l7Proxy", true) && spec.Policies is { Enabled: true })
        {
            findings.Error(
                "l7Proxy",
                "false, but Jupiter's DNS policy needs the proxy: the agent would reject the policy",
                "true, or policies.enabled: false"
            );
        }
    }

    public static void HostFirewall(ValueReader values, ClusterSpec spec, ValueFindings findings)
    {
        var firewall = values.Flag("hostFirewall/enabled");
        if (firewall && values.HasIpsec)
        {
            findings.Error(
                "hostFirewall/enabled",
                "the host firewall cannot be combined with IPsec: the agent would not start",
                "encryption.type: wireguard, or no encryption"
            );
        }

        if (!firewall && spec.Policies.Enabled)
        {
            findings.Error(
                "hostFirewall/enabled",
                "false: validators use host networking, and without the host firewall no policy applies to them",
                "true, or policies.enabled: false"
            );
        }
    }

    /// <summary>
    /// Rejects policyEnforcementMode 'always' with the host firewall. That mode denies all traffic that no policy allows, and Slipway has
    /// no policy for control planes.
    /// </summary>
    public static void ClosedHosts(ValueReader values, ClusterSpec spec, ValueFindings findings)
    {
        const string path = "policyEnforcementMode";
        if (values.Flag("hostFirewall/enabled") && "always".Equals(values.Text(path), StringComparison.OrdinalIgnoreCase))
        {
            findings.Error(
                path,
                "'always' with the host firewall closes every node that no policy selects: the Talos API, etcd and the Kubernetes API "
                    + "of control planes",
                "default",
                "to close pods by default, add a CiliumClusterwideNetworkPolicy with an endpointSelector"
            );
        }
    }

    /// <summary>
    /// Rejects a label filter that excludes labels that Slipway's policies select by. Those policies would silently match nothing.
    /// </summary>
    public static void IdentityLabels(ValueReader values, ClusterSpec spec, ValueFindings findings)
    {
        if (values.Text("labels") is not { Length: > 0 } list)
        {
            return;
        }

        var filter = new LabelFilter(list);
        var lost = PolicySet
            .For(spec)
            .SelectMany(policy => LabelFilter.Selected(policy.Content))
            .Distinct()
            .Where(label => !filter.Keeps(label));
        if (lost.Order(StringComparer.Ordinal).ToList() is { Count: > 0 } labels)
        {
            findings.Error(
                "labels",
                $"Cilium would ignore {string.Join(", ", labels)}; policies that select by {(labels.Count == 1 ? "it" : "them")} would "
                    + "protect nothing",
                filter.IsInclusive ? $"{list} {string.Join(' ', labels.Select(label => $"k8s:{label}"))}" : "no pattern that excludes them"
            );
        }
    }

    public static void PodAddresses(ValueReader values, ClusterSpec spec, ValueFindings findings)
    {
        if (!PodRanges.IsPool(values))
        {
            if (values.Text("ipam/mode") is { } mode && mode != "kubernetes")
            {
                findings.Warning("ipam/mode", $"'{mode}': pods would get addresses from outside network.podCIDRs", "kubernetes");
            }
        }
        // Do not warn for a manually installed release: changing its pod address pool would cause an outage, and Slipway's firewall rules
        // already use that pool.
        else if (
            spec.Cilium.Defaults == CiliumDefaults.Slipway
            && PodRanges.OutsideSpec(spec, PodRanges.For(spec, values)) is [var pool, ..]
        )
        {
            findings.Warning(
                "ipam/mode",
                $"'cluster-pool': pods would get addresses from {pool}, outside network.podCIDRs",
                "kubernetes, or a pool within network.podCIDRs"
            );
        }
    }
}
