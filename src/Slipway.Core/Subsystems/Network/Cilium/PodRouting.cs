using System.Text.Json.Nodes;

namespace Slipway.Core.Cilium;

/// <summary>
/// How Cilium routes pod traffic between nodes, derived from <c>network.tunnel</c> and the user's helm values. Firewalls, policies and
/// checks all use this type, so a tunnel has the same effect whether it is set in the spec or in the values.
/// </summary>
internal sealed record PodRouting
{
    public const int VxlanPort = 8472;
    public const int GenevePort = 6081;
    public const int WireGuardPort = 51871;
    public const int KubeSpanPort = 51820;

    // The encapsulation overhead in bytes that Cilium subtracts from its MTU for pod routes (pkg/mtu/mtu.go). Older Cilium versions
    // subtract 80 for WireGuard.
    private const int TunnelOverIpv4 = 50;
    private const int TunnelOverIpv6 = 70;
    private const int WireGuardOverhead = 95;
    private const int IpsecOverhead = 77;

    /// <summary>True when all traffic between pods on different nodes is encapsulated; false for native routing.</summary>
    public required bool IsTunnel { get; init; }

    /// <summary>
    /// The tunnel's UDP port; null if there is no tunnel. Native routing also uses a tunnel for DSR with Geneve dispatch and for an egress
    /// gateway.
    /// </summary>
    public required int? TunnelPort { get; init; }

    /// <summary>True when the tunnel's outer packets are IPv6.</summary>
    public required bool IsOverIpv6 { get; init; }

    /// <summary>True if each node has direct routes to the pod CIDRs of the other nodes, which requires a shared L2 network.</summary>
    public required bool HasDirectRoutes { get; init; }

    /// <summary><c>snat</c>, <c>dsr</c> or <c>hybrid</c>.</summary>
    public required string LoadBalancerMode { get; init; }

    public required bool Masquerades { get; init; }

    public required bool IsEncrypted { get; init; }

    public required bool UsesWireGuard { get; init; }

    /// <summary>
    /// Cilium's <c>MTU</c> value: the MTU of the network between the nodes and of Cilium's own links, including encapsulation headers.
    /// </summary>
    public required int Mtu { get; init; }

    public bool UsesDsr => LoadBalancerMode is "dsr" or "hybrid";

    /// <summary>The largest packet that a pod can send to a pod on another node.</summary>
    public int PodMtu => Mtu - TunnelOverhead - EncryptionOverhead;

    /// <summary>The UDP ports that every node must reach on every other, with their names for messages.</summary>
    public IEnumerable<(string Service, int Port)> Ports
    {
        get
        {
            if (TunnelPort is { } port)
            {
                yield return ("Cilium's tunnel", port);
            }

            if (UsesWireGuard)
            {
                yield return ("Cilium's WireGuard", WireGuardPort);
            }

            if (HasKubeSpan)
            {
                yield return ("KubeSpan", KubeSpanPort);
            }
        }
    }

    /// <summary>
    /// The ports that Slipway opens between nodes. The default tunnel ports are always included, so that changing the routing mode does not
    /// change the firewall.
    /// </summary>
    public IEnumerable<int> OpenedPorts => ((int[])[GenevePort, VxlanPort, WireGuardPort]).Union(Ports.Select(need => need.Port));

    private bool HasEgressGateway { get; init; }

    private bool HasKubeSpan { get; init; }

    private int TunnelOverhead =>
        !IsTunnel && !HasEgressGateway ? 0
        : IsOverIpv6 ? TunnelOverIpv6
        : TunnelOverIpv4;

    private int EncryptionOverhead =>
        UsesWireGuard ? WireGuardOverhead
        : IsEncrypted ? IpsecOverhead
        : 0;

    /// <summary>Derives the routing from the spec. Invalid helm values are ignored here, because another check reports them.</summary>
    public static PodRouting For(ClusterSpec spec) => For(spec, UserValues.Read(spec.Cilium, "", new List<Diagnostic>()).Values);

    /// <param name="chartValues">Either the user's helm values or the complete values. The spec supplies the values that are unset.</param>
    public static PodRouting For(ClusterSpec spec, JsonObject chartValues)
    {
        var values = new ValueReader(chartValues);
        var specHasTunnel = spec.Network.Tunnel != TunnelProtocol.None;
        var isTunnel = Setting("routingMode") is { } routing ? routing == "tunnel" : specHasTunnel;
        var isGeneve = Setting("tunnelProtocol") is { } protocol ? protocol == "geneve" : spec.Network.Tunnel == TunnelProtocol.Geneve;
        var defaultMode = specHasTunnel ? "snat" : "dsr";
        var mode = Setting("loadBalancer/mode") ?? defaultMode;
        var hasGateway = values.Flag("egressGateway/enabled");
        var dispatchesByTunnel = mode != "snat" && values.Text("loadBalancer/dsrDispatch") == "geneve";

        var needsTunnelPort = isTunnel || hasGateway || dispatchesByTunnel;
        var defaultPort = isGeneve ? GenevePort : VxlanPort;
        var port = Number("tunnelPort") ?? defaultPort;
        var requestsIpv6 = Setting("underlayProtocol") == "ipv6" && spec.Cilium.Version.IsAtLeast(1, 18);
        var directRoutesByDefault = spec.Cilium.AutoDirectNodeRoutes && !specHasTunnel;
        var masqueradeKey = HasIpv4Pods(spec) ? "enableIPv4Masquerade" : "enableIPv6Masquerade";
        var isEncrypted = values.Flag("encryption/enabled");
        return new PodRouting
        {
            IsTunnel = isTunnel,
            TunnelPort = needsTunnelPort ? port : null,
            IsOverIpv6 = isTunnel && (requestsIpv6 || !HasIpv4Pods(spec)),
            HasDirectRoutes = !isTunnel && values.Flag("autoDirectNodeRoutes", directRoutesByDefault),
            LoadBalancerMode = mode,
            Masquerades = values.Flag(masqueradeKey, spec.Cilium.Masquerade != MasqueradeProfile.None),
            IsEncrypted = isEncrypted,
            UsesWireGuard = isEncrypted && !values.HasIpsec,
            Mtu = Number("MTU") ?? NetworkMtu(spec),
            HasEgressGateway = hasGateway,
            HasKubeSpan = spec.Nodes.Any(node => spec.NetworkOf(node).HasKubeSpan),
        };

        // An empty string overrides Slipway's value with the chart's default.
        string? Setting(string path) => values.Text(path) is null ? null : ChartDefaults.InForce(chartValues, path);

        // For the agent, 0 means automatic.
        int? Number(string path)
        {
            var number = values.Integer(path);
            return number is > 0 and <= ushort.MaxValue ? (int)number : null;
        }
    }

    /// <summary>The MTU between the nodes: <c>network.mtu</c>, or the smallest MTU of a node's link if that is lower.</summary>
    public static int NetworkMtu(ClusterSpec spec)
    {
        // KubeSpan's MTU applies if Cilium uses a tunnel, because tunnel packets go to node addresses and so pass through KubeSpan. An
        // imported release is exempt and keeps its current MTU.
        var entersKubeSpan = spec.Network.Tunnel != TunnelProtocol.None && spec.Cilium.Defaults == CiliumDefaults.Slipway;
        return spec
            .Nodes.Select(spec.NetworkOf)
            .SelectMany(network => new[] { network.ClusterLink?.Mtu, entersKubeSpan ? network.KubeSpanMtu : null })
            .Append(spec.Network.Mtu)
            .Min()!
            .Value;
    }

    /// <summary>Removes the tunnel's port from a public range: anyone who reaches it can inject packets into the pod network.</summary>
    public IEnumerable<PortRange> WithoutTunnel(PortRange udp) => TunnelPort is { } port ? udp.Without(new PortRange(port, port)) : [udp];

    /// <summary>
    /// Returns the UDP ranges for the packet filter. The filter exempts the default tunnel ports itself. A custom tunnel port is removed
    /// here, or the filter would rate-limit traffic between nodes.
    /// </summary>
    internal IEnumerable<PortRange> ToFilter(PortRange udp) => TunnelPort is VxlanPort or GenevePort ? [udp] : WithoutTunnel(udp);

    private static bool HasIpv4Pods(ClusterSpec spec) => spec.Network.PodCidrs.Any(cidr => !cidr.Contains(':'));
}
