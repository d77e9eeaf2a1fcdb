using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Slipway.Core.Cilium;
using Slipway.Core.Configs.Rendering;
using Slipway.Core.Fit;
using Slipway.Core.Spec;
using Slipway.Talos.Pki;
using Slipway.Testing.Kernel;

namespace Slipway.Kernel.Tests.Firewall;

/// <summary>
/// Real packets between the pods of two nodes, through a router or a switch. Cilium does not run here: the tests give the kernel the routes
/// and the tunnel that the rendered values ask Cilium for.
/// </summary>
public sealed class RoutedNodesTests : IDisposable
{
    private const string Routed = "[203.0.113.11/31], gateway: 203.0.113.10|[198.51.100.21/31], gateway: 198.51.100.20";
    private const string SingleAddresses = "[203.0.113.11/32], gateway: 203.0.113.10|[198.51.100.21/32], gateway: 198.51.100.20";
    private const string OneNetwork = "[203.0.113.11/24], gateway: 203.0.113.1|[203.0.113.21/24], gateway: 203.0.113.1";

    private readonly NetworkNamespace _hoster = new();
    private readonly List<HostedNode> _nodes = [];

    private HostedNode ControlPlane => _nodes[0];

    private HostedNode Validator => _nodes[1];

    public void Dispose()
    {
        _nodes.ForEach(node => node.Dispose());
        _hoster.Dispose();
    }

    [Theory]
    [InlineData(OneNetwork, true)]
    [InlineData(Routed, false)]
    [InlineData(SingleAddresses, false)]
    public void Direct_routes_work_exactly_where_Slipway_accepts_them(string links, bool works)
    {
        var (spec, values) = Build(links, "mtu: 1500");

        Assert.True((bool)values["autoDirectNodeRoutes"]!);
        Assert.Equal((works, works), (ControlPlane.TryDirectRoute(Validator), Validator.TryDirectRoute(ControlPlane)));
        ControlPlane.AssertPodReaches(works, Validator, PodRouting.For(spec).PodMtu);
        Assert.Equal(works, !NetworkFit.CheckNewCluster(spec, "cluster.yaml").Any());
        // The nodes themselves reach each other either way, which is why nothing else would show it.
        HostedNode.AssertArrives(true, ControlPlane.Host, Validator.Host, Validator.Address, 8001);
    }

    [Theory]
    [InlineData(Routed, 1500, "")]
    [InlineData(SingleAddresses, 1400, "values: {tunnelPort: 4789}")]
    public void The_tunnel_carries_packets_of_the_full_size_through_router_and_firewalls(string links, int mtu, string cilium)
    {
        var (spec, values) = Build(links, $"mtu: {mtu}, tunnel: vxlan", cilium);
        Assert.Equal(("tunnel", "vxlan"), ($"{values["routingMode"]}", $"{values["tunnelProtocol"]}"));

        StartTunnel($"{values["tunnelPort"] ?? 8472}", values);

        var largest = PodRouting.For(spec).PodMtu;
        ControlPlane.AssertPodReaches(true, Validator, largest);
        Validator.AssertPodReaches(true, ControlPlane, largest);
        ControlPlane.AssertPodReaches(false, Validator, largest + 1);
    }

    [Fact]
    public void A_tunnel_on_a_port_that_the_spec_does_not_name_stops_at_the_firewall()
    {
        StartTunnel("4789", Build(Routed, "mtu: 1500, tunnel: vxlan").Values);

        ControlPlane.AssertPodReaches(false, Validator, 100);
    }

    /// <summary>Whoever reaches the port can put packets into the pods' network. VXLAN's lies among the ports of a validator.</summary>
    [Theory]
    [InlineData("vxlan", 8472)]
    [InlineData("geneve", 6081)]
    public void The_port_of_the_tunnel_is_open_to_nodes_alone(string tunnel, int port)
    {
        Build(Routed, $"mtu: 1500, tunnel: {tunnel}");

        HostedNode.AssertArrives(true, _hoster, Validator.Host, Validator.Address, 8473);
        HostedNode.AssertArrives(false, _hoster, Validator.Host, Validator.Address, port);
        HostedNode.AssertArrives(true, ControlPlane.Host, Validator.Host, Validator.Address, port);
    }

    private void StartTunnel(string port, JsonObject values)
    {
        ControlPlane.StartVxlan(Validator, port, $"{values["MTU"]}");
        Validator.StartVxlan(ControlPlane, port, $"{values["MTU"]}");
    }

    private (ClusterSpec Spec, JsonObject Values) Build(string links, string network, string cilium = "")
    {
        var spec = Read(links, network, cilium);
        var values = CiliumValues.For(spec);
        using var random = RandomNumberGenerator.Create();
        var secrets = SecretsFactory.Create(spec.Talos, TimeProvider.System.GetUtcNow(), random, SecretsOptions.ThrowAway);
        foreach (var node in spec.Nodes)
        {
            var result = NodeRenderer.Render(
                new RenderRequest
                {
                    Spec = spec,
                    Node = node,
                    Secrets = secrets,
                    CiliumValues = values,
                }
            );
            Assert.True(result.Config is not null, string.Join('\n', result.Findings));
            _nodes.Add(new HostedNode(spec, node, result.Config.Reveal(), _nodes.Count + 1, _hoster));
            _nodes[^1].StartPod($"{values["MTU"]}");
        }

        if (links == OneNetwork)
        {
            _hoster.Ip("link", "add", "switch", "up", "type", "bridge");
            _nodes.ForEach(node => _hoster.Ip("link", "set", node.Name, "master", "switch"));
            return (spec, values);
        }

        // A router that knows each machine's address and drops other sources.
        _hoster.Run("sysctl", "-w", "net.ipv4.ip_forward=1", "net.ipv4.conf.all.rp_filter=1");
        foreach (var node in spec.Nodes)
        {
            _hoster.Ip("addr", "add", node.Interface!.Gateway!, "peer", node.Address, "dev", node.Name);
        }

        return (spec, values);
    }

    private static ClusterSpec Read(string links, string network, string cilium)
    {
        var nodes = links.Split('|').Select(link => $"address: {link[1..link.IndexOf('/')]}, interface: {{name: eth0, addresses: {link}}}");
        var read = SpecReader.Read(
            "cluster.yaml",
            $$"""
            name: hosted
            endpoint: https://203.0.113.11:6443
            talos: {version: v1.13.9}
            kubernetes: {version: v1.34.1}
            network: {operatorCIDRs: [192.0.2.0/24], {{network}} }
            cilium: { {{cilium}} }
            policies: {hostFirewall: true}
            nodes:
              - {name: cp1, role: controlplane, install: {serial: A}, {{nodes.First()}} }
              - {name: w1, role: worker, profile: agave, install: {serial: B}, {{nodes.Last()}} }
            """
        );
        return read.Spec ?? throw new InvalidOperationException(string.Join('\n', read.Findings));
    }
}
