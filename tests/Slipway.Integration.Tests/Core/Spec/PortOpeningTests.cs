using System.Net;
using System.Text.Json.Nodes;
using Slipway.Core.Cilium;
using Slipway.Core.Layouts;
using Slipway.Core.Policies;
using Slipway.Core.Policies.Simulation;
using Slipway.Core.Spec;
using Slipway.MachineConfig.Diagnostics;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Integration.Tests.Core.Spec;

public sealed class PortOpeningTests
{
    private const string Stranger = "198.51.100.9";

    [Fact]
    public async Task Policies_firewall_and_filter_open_the_same_ports_to_the_same_senders()
    {
        var text = Text(
            "{shredstream: {from: [203.0.113.0/24]}, relayer: {}, exporter: {}, doublezero: {}, "
                + "failover: {ports: [9898/udp, 7000-7001/tcp, 7000/tcp], from: [nodes, operators]}, "
                + "half: {ports: [9899/udp], from: [0.0.0.0/1]}}"
        );
        using var folder = new CommandFolder(text);
        var spec = SpecReader.Read("cluster.yaml", text).Spec!;
        var render = await folder.Run("config", "render", "--node", "w1");
        Assert.True(render.ExitCode == 0, render.Error);
        var (firewall, policies) = (FirewallChain.Read(spec, new(render.Out)), new PolicySimulation(PolicySet.For(spec)));
        (string Address, NetworkEnd End)[] senders =
        [
            .. ((string[])[Stranger, "203.0.113.7", "192.0.2.7", "169.254.0.1"]).Select(one =>
                (one, NetworkEnd.Outside(IPAddress.Parse(one)))
            ),
            ("10.0.0.11", ClusterEnds.Node(spec.Nodes[0])),
            ("10.244.0.7", ClusterEnds.OtherPod()),
        ];
        var everybody = string.Join(' ', senders.Select(sender => sender.Address));

        Check(20000, Transport.Udp, "203.0.113.7");
        Check(20000, Transport.Tcp, "");
        Check(11229, Transport.Udp, everybody);
        Check(8080, Transport.Tcp, "10.0.0.11 10.244.0.7");
        Check(179, Transport.Tcp, "169.254.0.1");
        Check(44880, Transport.Udp, everybody);
        Check(9898, Transport.Udp, "192.0.2.7 10.0.0.11");
        Check(7001, Transport.Tcp, "192.0.2.7 10.0.0.11");
        var agent = AgentConfigJson.Render(spec with { Xdp = spec.Xdp with { Known = ["198.51.100.0/28"] } }, spec.Nodes[1]);
        Assert.Equal("""["198.51.100.0/28","203.0.113.0/24"]""", JsonNode.Parse(agent)!["known"]!.ToJsonString());
        Assert.Equal("true", (string?)CiliumValues.For(spec)["extraConfig"]!["enable-extended-ip-protocols"]);
        Assert.DoesNotContain(PolicySet.For(spec).SelectMany(policy => PolicyRules.Check(policy, spec.Cilium.Version)), finding =>
            finding.Severity == Severity.Error
        );
        Assert.Contains("shredstream 203.0.113.0/24", (await folder.Run("policy", "simulate", "-o", "json")).Out, StringComparison.Ordinal);

        void Check(int port, Transport transport, string expected)
        {
            var byCilium = senders.Where(one =>
                policies.Judge(one.End, ClusterEnds.Node(spec.Nodes[1]), port, transport).Outcome == PolicyOutcome.Allowed
            );
            var byTalos = senders.Where(one => firewall.Admits($"{transport}", port, $"{one.Address}/32"));
            Assert.Equal(expected, string.Join(' ', byCilium.Select(one => one.Address)));
            Assert.Equal(expected, string.Join(' ', byTalos.Select(one => one.Address)));
        }
    }

    [Theory]
    [InlineData("{geyser: {}}", true)]
    [InlineData("{grpc: {ports: [9990-10010/tcp], from: [cluster]}}", true)]
    [InlineData("{geyser: {from: [everybody]}}", true)]
    [InlineData("{geyser: {from: [operators]}}", false)]
    [InlineData("{exporter: {}}", false)]
    public void Jupiter_reaches_a_Geyser_port_that_is_open_to_pods(string open, bool isReached)
    {
        var spec = SpecReader.Read("cluster.yaml", Text(open)).Spec!;

        var answer = new PolicySimulation(PolicySet.For(spec)).Judge(
            ClusterEnds.JupiterPod(spec),
            ClusterEnds.Node(spec.Nodes[1]),
            10000,
            Transport.Tcp
        );

        Assert.Equal(isReached, answer.Outcome == PolicyOutcome.Allowed);
    }

    [Theory]
    [InlineData("{doublezero: {}}", "cilium.version 1.20 or newer")]
    [InlineData("{shredstream: {}}", "has no allowed sources")]
    [InlineData("{shredstream: ~}", "has no allowed sources")]
    [InlineData("{gyser: {from: [nodes]}}", "did you mean geyser")]
    [InlineData("{a: {ports: [9898], from: [nodes]}}", "write 9898/udp")]
    [InlineData("{a: {ports: [9898/udp], from: [node]}}", "did you mean nodes")]
    [InlineData("{a: {ports: [8000-9000/tcp], from: [everybody]}}", "would open the RPC")]
    [InlineData("{a: {ports: [10250/tcp], from: [0.0.0.0/0]}}", "would open a control port")]
    [InlineData("{a: {ports: [8899/tcp], from: [0.0.0.0/1, 128.0.0.0/1]}}", "would open the RPC")]
    [InlineData("{a: {ports: [9898/udp], from: [10.0.0.11/32]}}", "does not admit nodes")]
    [InlineData("{a: {ports: [9100/tcp], from: [10.244.0.0/16]}}", "does not admit pods")]
    [InlineData("{a: {ports: [9898/udp], from: [198.18.1.0/24]}}", "policies.denyCIDRs")]
    public async Task What_would_not_work_or_opens_too_much_is_refused(string open, string reason)
    {
        using var folder = new CommandFolder(Text(open, cilium: "1.19.1"));

        var run = await folder.Run("policy", "render");

        Assert.Equal(3, run.ExitCode);
        Assert.Contains(reason, run.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("{shredstream: {from: [nodes]}}", 0, true)]
    [InlineData("{shredstream: {ports: [7733/udp], from: [nodes]}}", 0, false)]
    [InlineData("{shredstrem: {from: [nodes]}}", 3, false)]
    public async Task The_preset_of_a_closed_service_warns_and_is_not_offered(string open, int exitCode, bool isNamed)
    {
        using var folder = new CommandFolder(Text(open));

        var run = await folder.Run("validate");

        Assert.Equal(
            (exitCode, isNamed),
            (run.ExitCode, (run.Out + run.Error).Contains("shredstream", StringComparison.OrdinalIgnoreCase))
        );
    }

    private static string Text(string open, string cilium = "1.20.0") =>
        $$"""
            name: prod
            endpoint: https://10.0.0.11:6443
            talos: {version: v1.13.9}
            kubernetes: {version: v1.34.1}
            network: {operatorCIDRs: [192.0.2.0/24]}
            cilium: {version: {{cilium}}, masquerade: ebpf}
            policies: {audit: false, gossip: 8000-8030, denyCIDRs: [198.18.0.0/15], open: {{open}} }
            nodes:
              - {name: cp1, address: 10.0.0.11, role: controlplane, install: {serial: S1} }
              - {name: w1, address: 10.0.0.21, role: worker, profile: agave, install: {serial: S2} }
            """;
}
