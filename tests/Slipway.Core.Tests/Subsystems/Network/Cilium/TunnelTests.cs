using System.Text.Json.Nodes;
using Slipway.Core.Cilium;
using Slipway.Core.Policies;
using Slipway.Core.Policies.Simulation;
using Slipway.Core.Spec;
using Slipway.MachineConfig.Diagnostics;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Subsystems.Network.Cilium;

/// <summary>What follows from <c>network.tunnel</c>, and from a tunnel that the user's own values ask for.</summary>
public sealed class TunnelTests
{
    private const string ByValues = "autoDirectNodeRoutes: false, values: {routingMode: tunnel, loadBalancer: {mode: snat}";

    [Theory]
    [InlineData("vxlan")]
    [InlineData("geneve")]
    public void The_key_alone_gives_values_that_Cilium_starts_with(string protocol)
    {
        var spec = Read($"tunnel: {protocol}");

        var values = CiliumValues.For(spec);

        Assert.Equal(
            ["tunnel", protocol, "false", "1500", "snat", "", "true", "true"],
            (
                (JsonNode?[])
                    [
                        values["routingMode"],
                        values["tunnelProtocol"],
                        values["autoDirectNodeRoutes"],
                        values["MTU"],
                        values["loadBalancer"]!["mode"],
                        values["loadBalancer"]!["dsrDispatch"],
                        values["bpf"]!["masquerade"],
                        values["enableIPv4Masquerade"],
                    ]
            ).Select(value => $"{value}")
        );
        Assert.Empty(CiliumValues.Check(spec, "cluster.yaml"));
    }

    [Fact]
    public void NAT_stays_off_where_the_spec_says_so() =>
        Assert.Equal(MasqueradeProfile.None, Read("tunnel: vxlan", "masquerade: none").Cilium.Masquerade);

    [Fact]
    public void Direct_routes_beside_the_tunnel_are_an_error_at_their_line() =>
        Assert.Contains(SpecReader.Read("cluster.yaml", Text("tunnel: vxlan", "autoDirectNodeRoutes: true")).Findings, finding =>
            finding is { Severity: Severity.Error, Path: "cilium.autoDirectNodeRoutes", Line: 6 }
        );

    [Fact]
    public void The_rules_judge_a_setting_of_extraConfig_as_they_judge_its_value() =>
        Assert.Contains(CiliumValues.Check(Read("tunnel: none", "values: {extraConfig: {routing-mode: tunnel}}"), ""), finding =>
            finding is { Severity: Severity.Error, Path: "cilium.values.autoDirectNodeRoutes" }
        );

    [Theory]
    [InlineData("geneve", true)]
    [InlineData("vxlan", false)]
    public void DSR_can_be_had_in_Geneve_alone(string protocol, bool works) =>
        Assert.Equal(works, CiliumValues.Check(Read($"tunnel: {protocol}", "values: {loadBalancer: {mode: dsr}}"), "").Count == 0);

    [Theory]
    [InlineData("1.17.6", null)]
    [InlineData("1.18.4", "ipv6")]
    public void A_tunnel_without_IPv4_needs_Cilium_1_18(string version, string? underlay)
    {
        var spec = Read("tunnel: vxlan, podCIDRs: ['fd00:1::/56'], serviceCIDRs: ['fd00:2::/112']", $"version: {version}");

        Assert.Equal(underlay, (string?)CiliumValues.For(spec)["underlayProtocol"]);
        Assert.Equal(underlay is null, CiliumValues.Check(spec, "").Any(finding => finding.Severity == Severity.Error));
        Assert.Equal(1430, PodRouting.For(spec).PodMtu);
    }

    [Theory]
    [InlineData("version: v1.16.19, masquerade: iptables", true)]
    [InlineData("version: v1.16.19, masquerade: ebpf", false)]
    [InlineData("version: v1.18.12, masquerade: iptables", false)]
    public void DSR_by_Geneve_needs_NAT_in_eBPF_before_Cilium_1_18(string cilium, bool isWarned)
    {
        var spec = Read("tunnel: geneve", cilium + ", values: {loadBalancer: {mode: dsr}}");

        Assert.Equal(isWarned, CiliumValues.Check(spec, "").Any(finding => finding.Hint == "set 'masquerade: ebpf' under cilium"));
    }

    [Theory]
    [InlineData("tunnel: none", "", "", 1500)]
    [InlineData("tunnel: none", "values: {tunnelProtocol: geneve}", "", 1500)]
    [InlineData("tunnel: none", "values: {tunnelProtocol: geneve, loadBalancer: {dsrDispatch: geneve}}", "6081", 1500)]
    [InlineData("tunnel: none", ByValues + "}", "8472", 1450)]
    [InlineData("tunnel: vxlan", "", "8472", 1450)]
    [InlineData("tunnel: geneve", "", "6081", 1450)]
    [InlineData("tunnel: vxlan", "values: {tunnelPort: 4789, MTU: 1400}", "4789", 1350)]
    [InlineData("tunnel: vxlan", "values: {extraConfig: {tunnel-port: '4790'}}", "4790", 1450)]
    [InlineData("tunnel: vxlan", "values: {encryption: {enabled: true, type: wireguard}}", "8472 51871", 1355)]
    public void Ports_and_the_MTU_of_pods_follow_key_and_values(string network, string cilium, string ports, int podMtu)
    {
        var spec = Read(network, cilium);

        var routing = PodRouting.For(spec);

        Assert.Equal((ports, podMtu), (string.Join(' ', routing.Ports.Select(need => need.Port)), routing.PodMtu));
        Assert.Equal(routing, PodRouting.For(spec, CiliumValues.For(spec)));
    }

    [Theory]
    [InlineData("tunnel: none", "", null)]
    [InlineData("tunnel: vxlan", "", "8472/udp")]
    [InlineData("tunnel: geneve", "", "6081/udp")]
    [InlineData("tunnel: none", ByValues + "}", "8472/udp")]
    [InlineData("tunnel: none", ByValues + ", tunnelPort: 4789}", "4789/udp")]
    public void A_policy_that_opens_only_TCP_cuts_the_tunnel_and_Slipways_own_do_not(string network, string cilium, string? port)
    {
        var spec = Read(network, cilium);
        var tcpOnly = PolicyJson.ClusterPolicy(
            "mine",
            JsonNode
                .Parse(
                    """
                    {"nodeSelector":{"matchLabels":{"node-role.kubernetes.io/control-plane":""}},
                     "ingress":[{"fromEntities":["all"],"toPorts":[{"ports":[{"port":"1","endPort":65535,"protocol":"TCP"}]}]}]}
                    """
                )!
                .AsObject()
        );

        var cut = ControlTraffic.FindCut(spec, new PolicySimulation([.. PolicySet.For(spec), tcpOnly]));

        Assert.Equal(port is null, cut.Count == 0);
        Assert.All(cut, connection => Assert.StartsWith($"Cilium's tunnel ({port}) of cp1", connection, StringComparison.Ordinal));
    }

    [Fact]
    public void A_wide_range_of_a_validator_does_not_open_the_tunnel_to_strangers()
    {
        var spec = Read("tunnel: vxlan").WithPolicies(policies => policies with { Gossip = new PortRange(8000, 10000) });
        var policies = new PolicySimulation(PolicySet.For(spec));

        var open = ((int[])[8471, 8472, 8473]).Where(port =>
            policies.Judge(ClusterEnds.Stranger(spec), ClusterEnds.Node(spec.Nodes[1]), port, Transport.Udp).GetsThrough
        );

        Assert.Equal([8471, 8473], open);
        Assert.Empty(ControlTraffic.FindCut(spec, policies));
    }

    [Theory]
    [InlineData("everybody", true)]
    [InlineData("nodes", false)]
    public void A_further_port_must_not_open_the_tunnel_to_strangers(string source, bool isRefused)
    {
        var text = Text("tunnel: geneve", "").Replace("audit: false", $"open: {{a: {{ports: [6000-6100/udp], from: [{source}]}}}}");

        var findings = PolicySet.Check(SpecReader.Read("cluster.yaml", text).Spec!, "cluster.yaml");

        Assert.Equal(isRefused, findings.Any(finding => finding.Message.Contains("tunnel (6081)", StringComparison.Ordinal)));
    }

    private static ClusterSpec Read(string network, string cilium = "") => SpecReader.Read("cluster.yaml", Text(network, cilium)).Spec!;

    private static string Text(string network, string cilium) =>
        $$$"""
            name: lab
            endpoint: https://10.0.1.2:6443
            talos: {version: v1.12.6}
            kubernetes: {version: v1.33.5}
            network: {operatorCIDRs: [192.0.2.0/24], mtu: 1500, {{{network}}} }
            cilium: { {{{cilium}}} }
            policies: {gossip: 8000-8030, audit: false}
            nodes:
              - {name: cp1, address: 10.0.1.2, role: controlplane, install: {serial: A}}
              - {name: w1, address: 10.0.2.2, role: worker, profile: agave, install: {serial: B}}
            """;
}
