using Slipway.Core.Doctor;

namespace Slipway.Core.Cilium;

/// <summary>Rules about the path of packets: routing, masquerading, load balancing, XDP.</summary>
internal static class RoutingRules
{
    private const string TunnelKey = "remove routingMode and set 'network.tunnel: vxlan' in the spec, from which the other values follow";

    public static void NativeNeedsCidr(ValueReader values, ClusterSpec spec, ValueFindings findings)
    {
        if (
            Native(values)
            && values.Flag("enableIPv4Masquerade", true)
            && values.Flag("ipv4/enabled", true)
            && values.Text("ipv4NativeRoutingCIDR") is null or ""
        )
        {
            findings.Error(
                "ipv4NativeRoutingCIDR",
                "native routing with masquerading needs the range that is not masqueraded",
                "the pod CIDR"
            );
        }
    }

    public static void NativeCidrHoldsPods(ValueReader values, ClusterSpec spec, ValueFindings findings)
    {
        // With the other IPAM modes the pods' addresses are not known.
        if (!Native(values) || values.Text("ipam/mode") is not ("kubernetes" or "cluster-pool"))
        {
            return;
        }

        foreach (var pods in Cidrs.ParseAll(PodRanges.For(spec, values)))
        {
            var family = pods.BaseAddress.AddressFamily == System.Net.Sockets.AddressFamily.InterNetwork ? 4 : 6;
            var path = $"ipv{family}NativeRoutingCIDR";
            if (
                values.Flag($"enableIPv{family}Masquerade", true)
                && Cidrs.TryParse(values.Text(path) ?? "", out var native)
                && !Cidrs.Contains(native, pods)
            )
            {
                findings.Warning(
                    path,
                    $"{native} does not contain the pod range {pods}: traffic between pods on different nodes may be masqueraded",
                    $"a range that contains {pods}",
                    PodRanges.IsPool(values) ? $"set {path} in cilium.values" : "remove this value; Slipway sets it from network.podCIDRs"
                );
            }
        }
    }

    public static void DirectRoutesNeedNativeRouting(ValueReader values, ClusterSpec spec, ValueFindings findings)
    {
        if (values.Flag("autoDirectNodeRoutes") && !Native(values))
        {
            findings.Error(
                "autoDirectNodeRoutes",
                "true with tunnel routing: the agent would not start",
                "false, or routingMode: native",
                spec.Network.Tunnel == TunnelProtocol.None ? TunnelKey : null
            );
        }
    }

    /// <summary>Rejects a tunnel without IPv4 before Cilium 1.18, which added IPv6 tunnels (cilium/cilium#17240).</summary>
    public static void TunnelUnderlay(ValueReader values, ClusterSpec spec, ValueFindings findings)
    {
        if (!Native(values) && !values.Flag("ipv4/enabled", true) && !spec.Cilium.Version.IsAtLeast(1, 18))
        {
            findings.Error(
                "routingMode",
                $"the tunnel of Cilium {spec.Cilium.Version} needs IPv4, but network.podCIDRs has no IPv4 range",
                "cilium.version 1.18 or later, or an IPv4 range for pods",
                "cilium/cilium#17240"
            );
        }
    }

    public static void TunnelPort(ValueReader values, ClusterSpec spec, ValueFindings findings)
    {
        if (values.Integer("tunnelPort") is < 0 or > ushort.MaxValue)
        {
            findings.Error("tunnelPort", $"{values.Integer("tunnelPort")} is not a port", "1 to 65535, or 0 for the protocol's own");
        }
    }

    public static void DsrTransport(ValueReader values, ClusterSpec spec, ValueFindings findings)
    {
        if (values.Text("loadBalancer/mode") is not ("dsr" or "hybrid"))
        {
            return;
        }

        var dispatch = values.Text("loadBalancer/dsrDispatch") ?? "opt";
        var geneve = values.Text("tunnelProtocol") == "geneve";
        if (dispatch == "geneve" && !geneve)
        {
            findings.Error("loadBalancer/dsrDispatch", "geneve dispatch needs the geneve tunnel protocol", "tunnelProtocol: geneve");
        }
        else if (dispatch == "opt" && !Native(values))
        {
            findings.Error(
                "loadBalancer/dsrDispatch",
                "DSR with IP options needs native routing",
                "dsrDispatch: geneve with tunnelProtocol: geneve, or routingMode: native",
                spec.Network.Tunnel == TunnelProtocol.None ? TunnelKey : "remove loadBalancer.mode, or set 'network.tunnel: geneve'"
            );
        }
        else if (dispatch == "ipip")
        {
            IpipDispatch(values, spec, findings);
        }
    }

    /// <summary>
    /// Warns about a bug in DSR with Geneve dispatch and iptables masquerading that Cilium 1.18 fixed (cilium/cilium#37937).
    /// </summary>
    public static void GeneveReplies(ValueReader values, ClusterSpec spec, ValueFindings findings)
    {
        if (
            values.Text("loadBalancer/mode") is "dsr" or "hybrid"
            && values.Text("loadBalancer/dsrDispatch") == "geneve"
            && MasqueradesInIptables(values)
            && !spec.Cilium.Version.IsAtLeast(1, 18)
        )
        {
            findings.Warning(
                "loadBalancer/dsrDispatch",
                $"with DSR by Geneve and iptables masquerading, Cilium {spec.Cilium.Version.Line} may send replies "
                    + "from the wrong address, which resets connections to Services (cilium/cilium#32189)",
                "eBPF masquerading, or Cilium 1.18 or later",
                "set 'masquerade: ebpf' under cilium"
            );
        }
    }

    public static void MasqueradeInEbpf(ValueReader values, ClusterSpec spec, ValueFindings findings)
    {
        if (!values.Flag("bpf/masquerade"))
        {
            return;
        }

        if (
            !values.Flag("kubeProxyReplacement")
            && !(values.Flag("nodePort/enabled") && KnownCharts.Nearest(spec.Cilium.Version).Reads("nodePort/enabled"))
        )
        {
            findings.Error("bpf/masquerade", "eBPF masquerading needs kube-proxy replacement", "kubeProxyReplacement: true");
        }

        if (!values.Flag("enableIPv4Masquerade", true) && !values.Flag("enableIPv6Masquerade", true))
        {
            findings.Error(
                "bpf/masquerade",
                "true, but masquerading is disabled for both IPv4 and IPv6",
                "enableIPv4Masquerade: true, or bpf.masquerade: false",
                "remove this value and set 'cilium.masquerade: ebpf' in the spec"
            );
        }

        foreach (var other in (string[])["egressMasqueradeInterfaces", "enableMasqueradeRouteSource"])
        {
            if (values.Flag(other) || values.Text(other) is { Length: > 0 } and not "false")
            {
                findings.Error(other, "cannot be combined with bpf.masquerade", "one of the two");
            }
        }
    }

    public static void MasqueradeInIptables(ValueReader values, ClusterSpec spec, ValueFindings findings)
    {
        if (MasqueradesInIptables(values) && spec.Cilium.Masquerade != MasqueradeProfile.Iptables)
        {
            findings.Warning(
                "enableIPv4Masquerade",
                "without bpf.masquerade this creates iptables MASQUERADE rules",
                "enableIPv4Masquerade: false, or bpf.masquerade: true"
            );
        }
    }

    public static void NoConntrackRules(ValueReader values, ClusterSpec spec, ValueFindings findings)
    {
        if (
            values.Flag("installNoConntrackIptablesRules")
            && !(
                values.Flag("kubeProxyReplacement")
                && Native(values)
                && values.Flag("ipv4/enabled", true)
                && (values.Flag("bpf/masquerade") || !values.Flag("enableIPv4Masquerade", true))
            )
        )
        {
            findings.Error(
                "installNoConntrackIptablesRules",
                "needs kube-proxy replacement, native routing, IPv4 and no masquerading in iptables",
                "false",
                "it adds NOTRACK rules; it does not disable iptables"
            );
        }
    }

    public static void BigTcp(ValueReader values, ClusterSpec spec, ValueFindings findings)
    {
        foreach (var path in (string[])["enableIPv4BIGTCP", "enableIPv6BIGTCP"])
        {
            if (!values.Flag(path))
            {
                continue;
            }

            if (!Native(values) && !values.Flag("enableTunnelBIGTCP"))
            {
                findings.Error(path, "BIG TCP does not work through a tunnel: the agent would not start", "false, or routingMode: native");
            }

            if (values.HasIpsec)
            {
                findings.Error(path, "BIG TCP cannot be combined with IPsec: the agent would not start", "false, or no IPsec");
            }
        }
    }

    public static void Acceleration(ValueReader values, ClusterSpec spec, ValueFindings findings)
    {
        const string path = "loadBalancer/acceleration";
        var acceleration = values.Text(path) ?? "disabled";
        if (acceleration == "disabled")
        {
            return;
        }

        if (spec.Xdp.Mode != FilterMode.Off)
        {
            findings.Error(
                path,
                $"'{acceleration}' conflicts with xdp.mode {spec.Xdp.Mode.ToString().ToLowerInvariant()}: a NIC has only one XDP hook",
                "disabled"
            );
        }

        var mtu = values.Integer("MTU") is > 0 and var set ? set : spec.Network.Mtu;
        if (acceleration == "native" && !spec.Cilium.Version.IsAtLeast(1, 19) && mtu > NicDriver.LargestMtuWithoutFragments)
        {
            findings.Error(
                path,
                $"native XDP at MTU {mtu}: Cilium before 1.19 cannot load XDP with fragments, and the agent would crash in a loop",
                "best-effort or disabled",
                "cilium/cilium#35426"
            );
        }
    }

    public static void NodePorts(ValueReader values, ClusterSpec spec, ValueFindings findings)
    {
        var parts = (values.Text("nodePort/range") ?? "30000,32767").Split(',');
        if (
            parts.Length != 2
            || !int.TryParse(parts[0], out var first)
            || !int.TryParse(parts[1], out var last)
            || first > last
            || first < 1
            || last > 65535
        )
        {
            findings.Error("nodePort/range", $"'{values.Text("nodePort/range")}' is not a port range", "first,last such as 30000,32767");
            return;
        }

        foreach (var (name, ports) in (ReadOnlySpan<(string, PortRange)>)[("gossip", spec.Policies.Gossip), ("rpc", spec.Policies.Rpc)])
        {
            if (ports.First <= last && ports.Last >= first)
            {
                findings.Error(
                    "nodePort/range",
                    $"NodePorts {first}-{last} overlap the validators' {name} ports {ports.First}-{ports.Last}",
                    "ranges that do not overlap"
                );
            }
        }
    }

    /// <summary>
    /// Checks DSR with IPIP dispatch. Cilium delivers IPIP packets to pods only from 1.20 on (cilium/cilium#46103), and only with native
    /// routing (#46427).
    /// </summary>
    private static void IpipDispatch(ValueReader values, ClusterSpec spec, ValueFindings findings)
    {
        const string path = "loadBalancer/dsrDispatch";
        if (!spec.Cilium.Version.IsAtLeast(1, 17))
        {
            findings.Error(path, "in Cilium 1.16 ipip works only for a stand-alone load balancer", "opt or geneve");
        }
        else if (!Native(values))
        {
            findings.Error(path, "DSR with ipip needs native routing", "routingMode: native");
        }
        else if (values.Flag("enableIPv4BIGTCP") || values.Flag("enableIPv6BIGTCP"))
        {
            findings.Error(path, "ipip cannot be combined with BIG TCP", "opt, or no BIG TCP");
        }
        else if (!spec.Cilium.Version.IsAtLeast(1, 20))
        {
            findings.Warning(path, "before Cilium 1.20 ipip packets may not reach pods", "opt or geneve", "cilium/cilium#43730");
        }
    }

    public static bool MasqueradesInIptables(ValueReader values) =>
        !values.Flag("bpf/masquerade") && values.Flag("enableIPv4Masquerade", true);

    private static bool Native(ValueReader values) => values.Text("routingMode") == "native";
}
