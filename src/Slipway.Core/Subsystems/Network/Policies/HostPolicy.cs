using System.Text.Json.Nodes;
using Slipway.Core.Cilium;

namespace Slipway.Core.Policies;

/// <summary>
/// Builds the ingress policy for validator nodes. Validators use the host network, so pod policies do not apply to them. A cluster-wide
/// policy with a nodeSelector does, but it covers the whole host, including the kubelet and the Talos API. The rules for the control ports
/// therefore come first.
/// </summary>
internal static class HostPolicy
{
    private const string Tcp = "TCP";
    private const string Udp = "UDP";

    private static readonly int[] s_talos = [50000, 50001];

    /// <summary>The TCP ports of a worker that must not be open to the public.</summary>
    public static IEnumerable<PortRange> ControlPorts => [new(s_talos[0], s_talos[^1]), .. Observed()];

    public static Manifest For(ClusterSpec spec) =>
        PolicyJson.ClusterPolicy(
            "slipway-validators",
            new JsonObject
            {
                ["description"] = "Allowed ingress to validator nodes. Egress is open.",
                ["nodeSelector"] = PolicyJson.Labels(new KeyValuePair<string, string>(ValidatorNodes.LabelKey, ValidatorNodes.LabelValue)),
                // Without an egress section, Cilium allows all egress.
                ["ingress"] = PolicyJson.List(Rules(spec)),
            }
        );

    private static IEnumerable<JsonNode> Rules(ClusterSpec spec)
    {
        yield return PolicyJson.From("fromEntities", PolicyJson.Texts("host", "remote-node", "kube-apiserver", "health"), Control(spec));

        // While an agent starts, the other nodes have no identity yet and count as plain addresses (cilium/cilium#23978).
        if (NodeAddresses.Collect(spec.Nodes) is { Count: > 0 } nodes)
        {
            yield return PolicyJson.From("fromCIDR", PolicyJson.Texts(nodes), Control(spec));
        }

        // Pods of the cluster: Hubble's relay, Prometheus, metrics-server.
        yield return PolicyJson.From(
            "fromEntities",
            PolicyJson.Texts("cluster"),
            [.. Observed().Select(port => PolicyJson.Port(port, Tcp))]
        );
        yield return Operators(spec);
        if (spec.Daemon.InCluster)
        {
            var daemon = PolicyJson.List(PolicyJson.Pods(DaemonPods.Namespace, DaemonPods.Label));
            yield return PolicyJson.From("fromEndpoints", daemon, [PolicyJson.Port(s_talos[0], Tcp)]);
        }

        // Add the DNS rule even if this Cilium version does not need it, because a Cilium upgrade reaches the agents before the updated
        // policies do.
        if (ValidatorNodes.Find(spec).Any(node => HostDns.ServesPods(spec, node)))
        {
            JsonObject[] dns = [PolicyJson.Port(HostDns.Port, Udp), PolicyJson.Port(HostDns.Port, Tcp)];
            yield return PolicyJson.From("fromEntities", PolicyJson.Texts("cluster"), dns);
        }

        if (NeedsDhcp(spec))
        {
            yield return PolicyJson.From("fromEntities", PolicyJson.Texts("all"), [PolicyJson.Port(68, Udp), PolicyJson.Port(546, Udp)]);
        }

        PortRange[] udp = [spec.Policies.Gossip, .. ClientPorts.ListAdditional(spec, ValidatorNodes.Find(spec), "udp")];
        var tcp = ClientPorts.ListAdditional(spec, ValidatorNodes.Find(spec), "tcp");
        foreach (var rule in ValidatorTraffic.Rules(spec, udp.SelectMany(PodRouting.For(spec).WithoutTunnel), tcp))
        {
            yield return rule;
        }
    }

    /// <summary>
    /// Lists the control ports: Talos API and trustd, Kubernetes API, etcd, kubelet, Cilium's health checks, Hubble's peers, metrics and
    /// tunnels.
    /// </summary>
    private static JsonObject[] Control(ClusterSpec spec) =>
        [
            .. s_talos.Select(port => PolicyJson.Port(port, Tcp)),
            PolicyJson.Port(6443, Tcp),
            PolicyJson.Port(new PortRange(2379, 2380), Tcp),
            .. Observed().Select(port => PolicyJson.Port(port, Tcp)),
            .. PodRouting.For(spec).OpenedPorts.Select(port => PolicyJson.Port(port, Udp)),
        ];

    private static PortRange[] Observed() => [InternalPorts.Kubelet, InternalPorts.Health, InternalPorts.Hubble, InternalPorts.Metrics];

    /// <summary>
    /// Allows the operators' networks. If the spec lists none, the Talos API is open to everyone: it authenticates clients by certificate,
    /// and the policy must not lock out the operator.
    /// </summary>
    private static JsonObject Operators(ClusterSpec spec)
    {
        JsonObject[] ports =
        [
            .. s_talos.Select(port => PolicyJson.Port(port, Tcp)),
            PolicyJson.Port(6443, Tcp),
            PolicyJson.Port(10250, Tcp),
        ];
        return spec.Network.OperatorCidrs.Count > 0
            ? PolicyJson.From("fromCIDR", PolicyJson.Texts(spec.Network.OperatorCidrs), ports)
            : PolicyJson.From("fromEntities", PolicyJson.Texts("world"), [.. s_talos.Select(port => PolicyJson.Port(port, Tcp))]);
    }

    /// <summary>
    /// True if a validator node uses DHCP. With the legacy network config, Talos also runs DHCP on NICs that the config omits; those are
    /// ignored as unused if the spec names an interface.
    /// </summary>
    private static bool NeedsDhcp(ClusterSpec spec) =>
        ValidatorNodes.Find(spec).Any(node => node.Interface is null || spec.NetworkOf(node).Links.Any(link => link.UsesDhcp));
}
