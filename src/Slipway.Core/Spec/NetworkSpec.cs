using System.ComponentModel;
using System.Net;

namespace Slipway.Core.Spec;

/// <summary>Encapsulation of the packets of pods between nodes.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum TunnelProtocol
{
    /// <summary>Native routing: packets keep their pod addresses on the wire.</summary>
    None,

    /// <summary>UDP port 8472.</summary>
    Vxlan,

    /// <summary>UDP port 6081.</summary>
    Geneve,
}

/// <summary>Address ranges, each in CIDR form with the host bits zero.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record NetworkSpec
{
    /// <summary>Talos' default pod CIDR (its constants, DefaultIPv4PodNet).</summary>
    public const string DefaultPodCidr = "10.244.0.0/16";

    /// <summary>Talos' default service CIDR (DefaultIPv4ServiceNet).</summary>
    public const string DefaultServiceCidr = "10.96.0.0/12";

    internal const int MinMtu = 1280;

    internal const int MaxMtu = 9216;

    internal const string UsualIpv6PodCidr = "fd00:10:244::/48";

    internal const string UsualIpv6ServiceCidr = "fd00:10:96::/112";

    public IReadOnlyList<string> PodCidrs { get; init; } = [DefaultPodCidr];

    public IReadOnlyList<string> ServiceCidrs { get; init; } = [DefaultServiceCidr];

    /// <summary>
    /// The operators' networks. Their traffic is always allowed, except on the validator's UDP ports. An empty list causes a warning.
    /// </summary>
    public IReadOnlyList<string> OperatorCidrs { get; init; } = [];

    /// <summary>
    /// The networks from which etcd, the kubelet and Cilium choose their address; empty uses the networks of each node's private interface.
    /// </summary>
    public IReadOnlyList<string> PrivateCidrs { get; init; } = [];

    /// <summary>The address that Talos moves between the control planes; null for none.</summary>
    internal IPAddress? VirtualIp { get; init; }

    public string DnsDomain { get; init; } = "cluster.local";

    /// <summary>The MTU of the nodes' network. Defaults to 9000 (jumbo frames).</summary>
    public int Mtu { get; init; } = 9000;

    /// <summary>
    /// The tunnel protocol, for nodes with routers between them. It determines Cilium's routing and load balancing modes.
    /// </summary>
    public TunnelProtocol Tunnel { get; init; } = TunnelProtocol.None;
}
