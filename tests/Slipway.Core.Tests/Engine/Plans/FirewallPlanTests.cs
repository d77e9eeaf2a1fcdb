using System.Text.Json.Nodes;
using Slipway.Core.Planning;
using Slipway.Core.Policies;
using Slipway.Core.Spec;
using Slipway.Testing.Clusters;
using static Slipway.Core.Tests.Engine.Plans.FirewallSpecs;

namespace Slipway.Core.Tests.Engine.Plans;

/// <summary>Talos' own firewall: where it is on, and what a plan says of it.</summary>
public sealed class FirewallPlanTests
{
    [Theory]
    [InlineData(null, false, true, false)]
    [InlineData(null, true, false, false)]
    [InlineData(true, true, true, true)]
    [InlineData(false, false, false, false)]
    public void By_default_only_validator_nodes_with_enforced_policies_block(
        bool? wanted,
        bool audit,
        bool onValidator,
        bool onControlPlane
    )
    {
        var spec = CreateSpec(policies => policies with { HostFirewall = wanted, Audit = audit });

        Assert.Equal(onValidator, TalosFirewall.Blocks(spec, spec.Nodes.Single(node => node.Name == "w1")));
        Assert.Equal(onControlPlane, TalosFirewall.Blocks(spec, spec.ControlPlanes.First()));
        // Nothing in the spec says what else runs there.
        Assert.Equal(wanted == true, TalosFirewall.Blocks(spec, spec.Nodes.Single(node => node.Name == "plain")));
    }

    [Fact]
    public void Where_blocking_would_cut_off_operators_or_nodes_only_the_internal_ports_close()
    {
        var spec = CreateSpec(policies => policies);
        var nameless = spec with { Network = spec.Network with { OperatorCidrs = [] } };
        var named = spec with { Nodes = [.. spec.Nodes.Select(node => node.Name == "cp1" ? node with { Address = "cp1.example" } : node)] };

        Assert.All([nameless, named], one =>
        {
            var chain = FirewallChain.Read(one, Desired(one).Configs["w1"]);
            Assert.Equal((false, false), (chain.Blocks, chain.Admits("tcp", 8899, "198.51.100.9/32")));
        });
    }

    [Fact]
    public void A_plan_says_once_for_equal_nodes_who_gets_in()
    {
        var desired = Desired(CreateSpec(policies => policies with { RpcClients = [RpcClient.Operators] }));
        var open = Desired(CreateSpec(policies => policies with { HostFirewall = false }));

        var workers = Planner
            .Plan(desired, Sample.Converged(open))
            .Actions.Where(action => action.Phase == PhaseIds.FirewallRules && action.Target.StartsWith('w'))
            .ToList();

        Assert.Equal(["w1", "w2"], workers.Select(action => action.Target));
        Assert.Equal(
            [
                "Talos' firewall, which is active as soon as the node boots, accepts new connections only from:",
                "  operators, nodes: 50000-50001/tcp",
                "  this link (DHCPv6): 546/udp",
                "  operators, nodes, pods: 10250/tcp, 8899-8900/tcp",
                "  nodes, pods: 4240/tcp, 4244/tcp, 9962-9967/tcp",
                "  nodes: 6081/udp, 8472/udp, 51871/udp",
                "  everybody: 8000-10000/udp, 8000-8002/tcp",
            ],
            workers[0].Consequences
        );
        Assert.Equal(["Talos' firewall has the same rules as on w1"], workers[1].Consequences);
        // A running node goes back by itself if it falls silent.
        Assert.All(workers, action => Assert.NotNull(action.Trial));
        Assert.Empty(Planner.Plan(desired, Sample.Converged(desired)).Actions);

        var opened = Planner
            .Plan(open, Sample.Converged(desired))
            .Actions.Where(action => action.Phase == PhaseIds.FirewallRules && action.Target.StartsWith('w'));
        Assert.All(opened, action => Assert.Contains("admits anyone again", Assert.Single(action.Consequences)));
    }

    [Fact]
    public void A_run_for_one_node_knows_the_addresses_of_the_others()
    {
        var desired = Desired(CreateSpec(policies => policies)) with { Scope = new HashSet<string> { "w1" } };
        var open = Desired(CreateSpec(policies => policies with { HostFirewall = false }));

        var action = Assert.Single(Planner.Plan(desired.WithoutWorkersOutOfScope(), Sample.Converged(open)).Actions);

        Assert.Contains("  operators, nodes: 50000-50001/tcp", action.Consequences);
    }

    [Theory]
    [InlineData(PrometheusPorts, "198.51.100.0/24", "10250/tcp, 9962/tcp, 8899/tcp")]
    // Operators reach kubelet.
    [InlineData(PrometheusPorts, "192.0.2.0/24", "9962/tcp, 8899/tcp")]
    [InlineData("""[{"port": "8000", "endPort": 8002, "protocol": "UDP"}]""", "198.51.100.0/24", null)]
    [InlineData("""[{"port": "8000", "endPort": 10001, "protocol": "UDP"}]""", "198.51.100.0/24", "8000-10001/udp")]
    [InlineData("""[{"port": "0", "protocol": "TCP"}]""", "198.51.100.0/24", "all ports/tcp")]
    [InlineData("""[{"port": "name"}]""", "198.51.100.0/24", null)]
    [InlineData(null, "198.51.100.0/24", "all ports")]
    public void Somebodys_policy_that_opens_more_than_the_firewall_is_named(string? ports, string source, string? closed)
    {
        var rule = $$"""{"fromCIDR": ["{{source}}"]{{(ports is null ? "" : $$""", "toPorts": [{"ports": {{ports}}}]""")}}}""";
        var desired = Desired(CreateSpec(policies => policies));

        Assert.Equal(
            closed is null
                ? []
                :
                [
                    $"CiliumClusterwideNetworkPolicy/exporter opens {closed} of w1 and 1 more nodes to {source}, but Talos' firewall "
                        + "drops these connections: add the ports to policies.open",
                ],
            Warnings(desired, "validator", rule)
        );
        Assert.Empty(Warnings(desired, "other", rule));
        Assert.Empty(Warnings(Desired(CreateSpec(policies => policies with { HostFirewall = false })), "validator", rule));

        static IEnumerable<string> Warnings(DesiredState desired, string role, string rule)
        {
            var policy = JsonNode.Parse(
                $$$"""
                {"apiVersion": "cilium.io/v2", "kind": "CiliumClusterwideNetworkPolicy", "metadata": {"name": "exporter"}, "specs": [{
                  "nodeSelector": {"matchLabels": {"slipway/role": "{{{role}}}"}}, "ingress": [{{{rule}}}]}]}
                """
            )!;
            var seen = Sample.Converged(desired);
            seen = seen with { Cluster = seen.Cluster with { OtherPolicies = [Manifest.Read((JsonObject)policy)] } };
            return Planner.Plan(desired, seen).Warnings.Where(warning => warning.Contains("firewall", StringComparison.Ordinal));
        }
    }

    [Theory]
    [InlineData("", true)]
    [InlineData(""", "ingressDeny": [{"fromEntities": ["world"], "toPorts": [{"ports": [{"port": "8899", "protocol": "TCP"}]}]}]""", false)]
    public void A_policy_that_opens_the_RPC_to_everybody_is_named(string deny, bool isOpen)
    {
        var policy = JsonNode.Parse(
            $$$"""
            {"apiVersion": "cilium.io/v2", "kind": "CiliumClusterwideNetworkPolicy", "metadata": {"name": "block-list"}, "spec": {
              "nodeSelector": {}, "ingress": [{"fromEntities": ["cluster", "world"]}]{{{deny}}} }}
            """
        )!;
        var desired = Desired(CreateSpec(policies => policies));
        var seen = Sample.Converged(desired);
        seen = seen with { Cluster = seen.Cluster with { OtherPolicies = [Manifest.Read((JsonObject)policy)] } };

        var warning = Assert.Single(Planner.Plan(desired, seen).Warnings, text => text.Contains("block-list", StringComparison.Ordinal));

        Assert.Equal(isOpen, warning.Contains("opens the validator's RPC (port 8899)", StringComparison.Ordinal));
        Assert.Equal(!isOpen, warning.Contains("add the ports to policies.open", StringComparison.Ordinal));
    }

    [Fact]
    public void A_node_with_IPv6_does_not_block_unless_the_spec_says_so()
    {
        var spec = CreateSpec(policies => policies);
        var six = spec with { Nodes = [.. spec.Nodes.Select(node => node.Name == "w1" ? node with { Address = "2001:db8::1" } : node)] };
        var forced = six with { Policies = six.Policies with { HostFirewall = true } };

        Assert.Equal(["w2"], six.Nodes.Where(node => TalosFirewall.Blocks(six, node)).Select(node => node.Name));
        Assert.Contains(
            "w1 has the IPv6 address 2001:db8::1",
            Assert.Single(PolicySet.Check(forced, "c"), finding => finding.Path == "policies.hostFirewall").Message,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Denied_networks_are_kept_out_from_boot_on_without_the_nodes_in_them()
    {
        var spec = CreateSpec(policies => policies with { DenyCidrs = ["203.0.113.0/24", "10.0.0.100/30", "2001:db8::/32"] });

        var chain = FirewallChain.Read(spec, Desired(spec).Configs["w1"]);

        Assert.All(["203.0.113.0/24", "10.0.0.100/32", "2001:db8::7/128"], range => Assert.False(chain.Admits("udp", 8001, range)));
        Assert.All(["198.51.100.0/24", "10.0.0.101/32", "2001:db9::/32"], range => Assert.True(chain.Admits("tcp", 8001, range)));
    }

    private const string PrometheusPorts =
        """[{"port": "10250", "protocol": "TCP"}, {"port": "9962", "protocol": "TCP"}, {"port": "8899", "protocol": "TCP"}]""";
}
