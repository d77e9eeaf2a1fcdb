using Slipway.Core.Cilium;
using Slipway.Core.Filter;

namespace Slipway.Core.Policies;

/// <summary>Ports of a service that no outsider needs.</summary>
/// <param name="Protocol"><c>tcp</c> or <c>udp</c>.</param>
internal sealed record InternalPort(string Service, string Protocol, PortRange Ports);

/// <summary>
/// The ports that Talos' firewall closes to outsiders in every mode. The Talos API, trustd and the Kubernetes API are not among them: they
/// authenticate their clients, and operators, joining nodes and load balancers connect from addresses that the spec may not list.
/// </summary>
internal static class InternalPorts
{
    public const int EtcdPeers = 2380;

    private static readonly string[] s_portValues =
    [
        "clusterHealthPort",
        "prometheus/port",
        "operator/prometheus/port",
        "envoy/prometheus/port",
        "hubble/metrics/port",
    ];

    public static PortRange Etcd { get; } = new(2379, 2383);

    public static PortRange Kubelet { get; } = new(10250, 10250);

    public static PortRange Health { get; } = new(4240, 4240);

    public static PortRange Hubble { get; } = new(4244, 4244);

    /// <summary>The metrics of Cilium and of the XDP filter.</summary>
    public static PortRange Metrics { get; } = new(9962, FilterExtension.MetricsPort);

    /// <summary>The range that the spec gives the RPC, and the client's WebSocket port, which is the RPC port + 1.</summary>
    public static PortRange Rpc(PolicySpec policies) => policies.Rpc with { Last = Math.Max(policies.Rpc.Last, policies.Rpc.First + 1) };

    /// <summary>Lists the TCP ports on which Cilium listens instead of the usual ones, because the spec's Helm values say so.</summary>
    public static IReadOnlyList<PortRange> ListMoved(ClusterSpec spec)
    {
        var values = new ValueReader(UserValues.Read(spec.Cilium, "", []).Values);
        var hubble = ushort.TryParse(values.Text("hubble/listenAddress")?.Split(':')[^1], out var listening) ? listening : 0;
        var ports = s_portValues.Select(path => values.Integer(path) ?? 0).Append(hubble).Where(port => port is > 0 and <= ushort.MaxValue);
        return PortRange.Without(PortRange.Merge(ports.Select(port => new PortRange((int)port, (int)port))), [Health, Hubble, Metrics]);
    }

    /// <summary>Lists the internal ports of a node. WireGuard's port is omitted, because it answers only authenticated peers.</summary>
    public static IEnumerable<InternalPort> For(ClusterSpec spec, NodeSpec node)
    {
        if (node.Role == NodeRole.ControlPlane)
        {
            yield return new("etcd", "tcp", Etcd);
        }

        yield return new("the kubelet", "tcp", Kubelet);
        yield return new("Cilium's health checks", "tcp", Health);
        yield return new("Hubble", "tcp", Hubble);
        yield return new("metrics", "tcp", Metrics);
        yield return new("the RPC", "tcp", Rpc(spec.Policies));
        foreach (var moved in ListMoved(spec))
        {
            yield return new("Cilium", "tcp", moved);
        }

        if (PodRouting.For(spec).TunnelPort is { } tunnel)
        {
            yield return new("Cilium's tunnel", "udp", new(tunnel, tunnel));
        }
    }
}
