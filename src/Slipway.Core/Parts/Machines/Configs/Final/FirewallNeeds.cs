using System.Text.Json.Nodes;
using Slipway.Core.Configs.Rendering;
using Slipway.Core.Policies;
using Slipway.Core.Spec;

namespace Slipway.Core.Configs.Final;

/// <summary>A port of a node, and who has to reach it.</summary>
/// <param name="Service">The service on that port.</param>
internal sealed record FirewallNeed(PortRange Ports, string Protocol, string Service, IReadOnlyList<FirewallSource> Sources);

/// <param name="Name">Display name, in the plural.</param>
/// <param name="Peers">
/// The addresses of each of them, one of which is enough; empty where anybody may come, and the operator decides who.
/// </param>
internal sealed record FirewallSource(string Name, IReadOnlyList<IReadOnlyList<string>> Peers)
{
    /// <summary>True for nodes of the cluster, whose packets KubeSpan takes past the firewall.</summary>
    public bool IsNodes { get; init; }
}

/// <summary>
/// The ports that a cluster dies without. The host firewall of the spec opens these and a few more (talos-patches/97-host-firewall.yaml).
/// </summary>
internal static class FirewallNeeds
{
    private const string Tcp = "tcp";
    public const string Udp = "udp";

    /// <summary>The same needs for every node of a role: a mistake in a patch for all nodes is reported once.</summary>
    public static IEnumerable<FirewallNeed> For(RenderRequest request)
    {
        var spec = request.Spec;
        var operators = Networks("operators", spec.Network.OperatorCidrs);
        var controlPlanes = Nodes("control planes", spec.ControlPlanes);
        var nodes = Nodes("nodes", spec.Nodes);
        var pods = Networks("pods", spec.Network.PodCidrs);
        yield return Need(50000, "the Talos API", operators, controlPlanes);
        yield return Need(10250, "kubelet", controlPlanes);
        yield return Need(4240, "Cilium's health checks", nodes);
        yield return Need(4244, "Hubble", nodes, pods);
        if (TunnelPort(request.CiliumValues) is { } tunnel)
        {
            yield return Need(tunnel, "Cilium's tunnel", nodes) with
            {
                Protocol = Udp,
            };
        }

        if (request.Node.Role == NodeRole.ControlPlane)
        {
            yield return Need(50001, "trustd, which signs the nodes' certificates", nodes);
            yield return Need(6443, "the Kubernetes API", operators, nodes, pods);
            yield return new FirewallNeed(new PortRange(2379, 2380), Tcp, "etcd", Known(controlPlanes));
        }

        if (ValidatorNodes.Contains(request.Node))
        {
            var validators = new FirewallSource("other validators", []);
            yield return new FirewallNeed(spec.Policies.Gossip, Udp, "gossip", [validators]);
            foreach (var range in ValidatorTraffic.GossipOnTcp(spec.Policies))
            {
                yield return new FirewallNeed(range, Tcp, "gossip's port check", [validators]);
            }

            yield return new FirewallNeed(spec.Policies.Rpc, Tcp, "the validator's RPC", Known(pods));
        }
    }

    /// <summary>Null with native routing, which is what Slipway's own values say.</summary>
    private static int? TunnelPort(JsonObject? values) =>
        values?["tunnelProtocol"]?.ToString() == "geneve" ? 6081
        : values?["routingMode"]?.ToString() == "tunnel" ? 8472
        : null;

    private static FirewallSource Networks(string name, IReadOnlyList<string> ranges) =>
        new(name, [.. ranges.Select(range => new[] { range })]);

    /// <summary>Nodes that the spec has by name are left out: nobody knows their addresses.</summary>
    private static FirewallSource Nodes(string name, IEnumerable<NodeSpec> nodes) =>
        new(name, [.. nodes.Select(node => NodeNetworks.Collect([node])).Where(addresses => addresses.Count > 0)]) { IsNodes = true };

    private static FirewallNeed Need(int port, string service, params ReadOnlySpan<FirewallSource> sources) =>
        new(new PortRange(port, port), Tcp, service, Known(sources));

    /// <summary>Without those whose addresses the spec does not say.</summary>
    private static IReadOnlyList<FirewallSource> Known(params ReadOnlySpan<FirewallSource> sources) =>
        [.. sources.ToArray().Where(source => source.Peers.Count > 0)];
}
