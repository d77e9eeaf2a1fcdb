using Slipway.Core.Configs.Rendering;
using Slipway.Core.Spec;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Diagnostics;
using Slipway.Testing.Configs;

namespace Slipway.Core.Tests.Subsystems.Machines.Configs.Validation;

/// <summary>Rules of Talos' firewall that a user writes, and the connections that a cluster needs.</summary>
public sealed class FirewallRuleTests
{
    private const string Block = "{apiVersion: v1alpha1, kind: NetworkDefaultActionConfig, ingress: block}";

    [Theory]
    [InlineData(NodeRole.ControlPlane, "50000/tcp 10250/tcp 4240/tcp 4244/tcp 50001/tcp 6443/tcp 2379-2380/tcp")]
    [InlineData(NodeRole.Worker, "50000/tcp 10250/tcp 4240/tcp 4244/tcp 8000-8002/udp 8000-8002/tcp 8899-8900/tcp")]
    public void A_firewall_that_blocks_everything_is_an_error_for_each_port_that_the_cluster_needs(NodeRole role, string ports)
    {
        var errors = Errors(role, Block);

        Assert.Equal(ports.Split(' '), errors.Select(error => error.Message.Split(' ')[1]));
        Assert.All(errors, error => Assert.Equal(("patch.yaml", 1), (error.File, error.Line)));
        Assert.Contains("(the Talos API) would be closed to operators, control planes:", errors[0].Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(NodeRole.ControlPlane)]
    [InlineData(NodeRole.Worker)]
    public void The_rules_that_the_errors_name_open_all_of_it(NodeRole role)
    {
        var rules = Errors(role, Block).Select(error => error.Hint!.Split('\'')[1]);

        Assert.Empty(Errors(role, string.Join("\n---\n", [Block, .. rules])));
    }

    [Theory]
    [InlineData(NodeRole.ControlPlane)]
    [InlineData(NodeRole.Worker)]
    public void The_host_firewall_of_the_spec_opens_all_of_it(NodeRole role) => Assert.Empty(Errors(role, Block, hostFirewall: true));

    [Theory]
    [InlineData("192.0.2.0/25", "operators")]
    [InlineData("192.0.0.0/16", "control planes")]
    [InlineData("10.0.0.0/8", "operators")]
    public void Somebody_who_is_left_out_is_named(string subnet, string who)
    {
        // Where the default is to accept, a rule closes its ports to all others.
        var rule = Rule(50000, $"{{subnet: {subnet}}}, {{subnet: {(who == "operators" ? "10.0.0.0/24" : "192.0.2.0/24")}}}");

        Assert.Contains($"would be closed to {who}:", Assert.Single(Errors(NodeRole.Worker, rule)).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("{subnet: 0.0.0.0/0}", 0)]
    [InlineData("{subnet: 0.0.0.0/1}, {subnet: 128.0.0.0/2}, {subnet: 192.0.0.0/2}", 0)]
    [InlineData("{subnet: 192.0.2.0/25}, {subnet: 192.0.2.128/25}, {subnet: 10.0.0.0/24}", 0)]
    [InlineData("{subnet: 192.0.2.0/25}, {subnet: 192.0.2.128/26}, {subnet: 10.0.0.0/24}", 1)]
    [InlineData("{subnet: 0.0.0.0/0, except: 10.0.0.7/32}", 0)]
    [InlineData("{subnet: 0.0.0.0/0, except: 192.0.0.0/16}", 1)]
    public void An_exception_counts_when_it_takes_a_whole_network_away(string source, int errors) =>
        Assert.Equal(errors, Errors(NodeRole.Worker, Rule(50000, source)).Count);

    /// <summary>Validators answer each other on these ports: siderolabs/talos#13926.</summary>
    [Theory]
    [InlineData("1.13.9", "{subnet: 203.0.113.0/24}", 1)]
    [InlineData("1.13.9", "{subnet: 0.0.0.0/0}", 0)]
    [InlineData("1.14.0", "{subnet: 203.0.113.0/24}", 0)]
    public void A_rule_that_drops_replies_to_gossip_is_an_error(string talos, string source, int errors)
    {
        var found = Errors(NodeRole.Worker, Rule("8000-8002", source, "udp"), talos: talos);

        Assert.Equal(errors, found.Count);
        Assert.All(found, error => Assert.Equal("add 0.0.0.0/0 to the rule's ingress", error.Hint));
    }

    [Theory]
    [InlineData("1.13.9", "1024-65535", "10.0.0.0/8", 1)]
    [InlineData("1.13.9", "1024-65535", "0.0.0.0/0", 0)]
    [InlineData("1.13.9", "50000-50001", "10.0.0.0/8", 0)]
    [InlineData("1.14.0", "1024-65535", "10.0.0.0/8", 0)]
    public void A_rule_that_drops_replies_to_the_node_is_a_warning(string talos, string ports, string subnet, int warnings) =>
        Assert.Equal(
            warnings,
            Findings(NodeRole.ControlPlane, Rule(ports, $"{{subnet: {subnet}}}", "udp"), talos: talos)
                .Count(finding =>
                    finding.Severity == Severity.Warning && finding.Message.Contains("drops replies", StringComparison.Ordinal)
                )
        );

    [Fact]
    public void Etcd_must_be_open_to_the_address_that_it_uses()
    {
        Assert.Empty(Errors(NodeRole.ControlPlane, Rule(2379, "{subnet: 10.0.0.0/24}")));
        Assert.Single(Errors(NodeRole.ControlPlane, Rule(2379, "{subnet: 172.16.5.0/24}")));
    }

    [Fact]
    public void Nodes_that_talk_over_KubeSpan_pass_the_firewall()
    {
        var errors = Errors(NodeRole.ControlPlane, $"{Block}\n---\n{{apiVersion: v1alpha1, kind: KubeSpanConfig, enabled: true}}");

        Assert.DoesNotContain(errors, error => error.Message.Contains("nodes", StringComparison.Ordinal));
        Assert.Contains("closed to operators:", errors[0].Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_tunnel_of_Cilium_needs_its_port() =>
        Assert.Contains(Errors(NodeRole.Worker, Block, values: "routingMode: tunnel"), error =>
            error.Message.StartsWith("port 8472/udp", StringComparison.Ordinal)
        );

    private static string Rule(int port, string sources) => Rule($"{port}", sources, "tcp");

    private static string Rule(string ports, string sources, string protocol) =>
        $"{{apiVersion: v1alpha1, kind: NetworkRuleConfig, name: a, portSelector: {{ports: [{ports}], protocol: {protocol}}}, "
        + $"ingress: [{sources}]}}";

    private static IReadOnlyList<Diagnostic> Errors(
        NodeRole role,
        string patch,
        bool hostFirewall = false,
        string? values = null,
        string talos = "1.13.9"
    ) => [.. Findings(role, patch, hostFirewall, values, talos).Where(finding => finding.Severity == Severity.Error)];

    private static IReadOnlyList<Diagnostic> Findings(
        NodeRole role,
        string patch,
        bool hostFirewall = false,
        string? values = null,
        string talos = "1.13.9"
    )
    {
        var request = Rendered.Request(
            talos,
            role,
            node => node with { Profile = role == NodeRole.Worker ? "agave" : null },
            spec =>
                spec with
                {
                    Nodes = [.. spec.Nodes, Other("cp-9", "10.0.0.9", NodeRole.ControlPlane), Other("w-8", "10.0.0.8", NodeRole.Worker)],
                    Network = spec.Network with { OperatorCidrs = ["192.0.2.0/24"] },
                    Policies = spec.Policies with { HostFirewall = hostFirewall },
                    Cilium = spec.Cilium with { ValuesOverride = values },
                }
        );
        return NodeRenderer.Render(request with { Patches = [new PatchSource("patch.yaml", patch)] }).Findings;
    }

    private static NodeSpec Other(string name, string address, NodeRole role) =>
        new()
        {
            Name = name,
            Address = address,
            Role = role,
            Install = new InstallSpec { Serial = name },
            Interface = new InterfaceSpec { Name = "eth0", Addresses = [$"{address}/24", $"172.16.5.{address[^1]}/24"] },
        };
}
