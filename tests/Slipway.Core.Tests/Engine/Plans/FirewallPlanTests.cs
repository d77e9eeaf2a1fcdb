using System.Text.Json.Nodes;
using Slipway.Core.Configs.Final;
using Slipway.Core.Failures;
using Slipway.Core.Leaving;
using Slipway.Core.Observing;
using Slipway.Core.Planning;
using Slipway.Core.Policies;
using Slipway.Core.Refusals;
using Slipway.Core.Rollbacks;
using Slipway.Core.Spec;
using Slipway.MachineConfig.Versions;
using Slipway.Testing.Clusters;
using static Slipway.Core.Tests.Engine.Plans.FirewallSpecs;

namespace Slipway.Core.Tests.Engine.Plans;

/// <summary>Talos' own firewall: where it is on, and what a plan says of it.</summary>
public sealed class FirewallPlanTests
{
    [Theory]
    [InlineData(null, false, true, false)]
    // In audit mode nothing may be dropped.
    [InlineData(null, true, false, false)]
    [InlineData(true, true, true, true)]
    [InlineData(false, false, false, false)]
    public void Unless_the_spec_decides_it_is_on_for_validators_whose_policies_are_enforced(
        bool? wanted,
        bool audit,
        bool onValidator,
        bool onControlPlane
    )
    {
        var spec = CreateSpec(policies => policies with { HostFirewall = wanted, Audit = audit });

        Assert.Equal(onValidator, TalosFirewall.IsOn(spec, spec.Nodes.Single(node => node.Name == "w1")));
        Assert.Equal(onControlPlane, TalosFirewall.IsOn(spec, spec.ControlPlanes.First()));
        // Nothing in the spec says what else runs there.
        Assert.Equal(wanted == true, TalosFirewall.IsOn(spec, spec.Nodes.Single(node => node.Name == "plain")));
    }

    [Fact]
    public void Where_it_would_cut_off_operators_or_nodes_it_stays_off_and_that_is_said()
    {
        var spec = CreateSpec(policies => policies);
        var nameless = spec with { Network = spec.Network with { OperatorCidrs = [] } };
        var named = spec with { Nodes = [.. spec.Nodes.Select(node => node.Name == "cp1" ? node with { Address = "cp1.example" } : node)] };

        Assert.Empty(Warnings(spec));
        Assert.EndsWith("network.operatorCIDRs is empty, so Talos' firewall is off", Warnings(nameless).Single());
        Assert.Contains("the address of cp1 is the DNS name cp1.example", Warnings(named).Single());
        Assert.All([nameless, named], bad => Assert.DoesNotContain(bad.Nodes, node => TalosFirewall.IsOn(bad, node)));
        Assert.Empty(Warnings(nameless with { Policies = nameless.Policies with { HostFirewall = false } }));

        static IEnumerable<string> Warnings(ClusterSpec spec) =>
            PolicySet.Check(spec, "c").Where(finding => finding.Path == "policies.hostFirewall").Select(finding => finding.Message);
    }

    [Fact]
    public void A_plan_says_once_for_equal_nodes_who_gets_in()
    {
        var desired = Desired(CreateSpec(policies => policies with { RpcClients = [RpcClient.Operators] }));
        var open = Desired(CreateSpec(policies => policies with { HostFirewall = false }));

        var workers = Planner.Plan(desired, Sample.Converged(open)).Actions.Where(action => action.Phase == PhaseIds.Workers).ToList();

        Assert.Equal(["w1", "w2"], workers.Select(action => action.Target));
        Assert.Equal(
            [
                "Talos' firewall, which is active as soon as the node boots, accepts new connections only from:",
                "  operators, nodes: 50000-50001/tcp",
                "  operators, nodes, pods: 10250/tcp, 8899-8900/tcp",
                "  nodes, pods: 4240/tcp, 4244/tcp, 9962-9967/tcp",
                "  nodes: 6081/udp, 8472/udp, 51871/udp",
                "  this link (DHCPv6): 546/udp",
                "  everybody: 8000-10000/udp, 8000-8002/tcp",
            ],
            workers[0].Consequences
        );
        Assert.Equal(["Talos' firewall has the same rules as on w1"], workers[1].Consequences);
        // A running node goes back by itself if it falls silent.
        Assert.All(workers, action => Assert.NotNull(action.Trial));
        Assert.Empty(Planner.Plan(desired, Sample.Converged(desired)).Actions);

        var opened = Planner.Plan(open, Sample.Converged(desired)).Actions.Where(action => action.Phase == PhaseIds.Workers);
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
                        + "drops these connections: add a NetworkRuleConfig to patches.worker, or set policies.hostFirewall: false",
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
        Assert.Equal(!isOpen, warning.Contains("add a NetworkRuleConfig", StringComparison.Ordinal));
    }

    [Fact]
    public void A_run_for_new_nodes_opens_the_firewalls_of_all_others_to_them_and_changes_nothing_else()
    {
        var spec = CreateSpec(policies => policies with { HostFirewall = true });
        var joining = Sample.Desired(controlPlanes: 2, workers: 0).Spec.Nodes[1];
        var grown = Desired(spec with { Nodes = [.. spec.Nodes, joining], Talos = new ReleaseVersion(1, 13, 8) });
        grown = grown with { Scope = new HashSet<string> { joining.Name } };
        var seen = Sample.Converged(Desired(spec));
        seen = seen with { Nodes = seen.Nodes.Append(new(joining.Name, Sample.Maintenance(joining))).ToDictionary() };

        var plan = Planner.Plan(grown, seen);

        var opened = plan.Actions.Where(action => action.Phase == PhaseIds.Firewalls).ToList();
        Assert.Equal(["cp1", "w1", "w2", "plain"], opened.Select(action => action.Target));
        Assert.All(opened, action => Assert.Equal(("let cp2 in through Talos' firewall", ActionCost.Live), (action.Summary, action.Cost)));
        Assert.Contains(opened[0].Changes, change => change.Document == "NetworkRuleConfig/slipway-etcd");
        Assert.All(opened.SelectMany(action => action.Changes), change =>
            Assert.Contains("10.0.0.2/32", change.After, StringComparison.Ordinal)
        );
        Assert.Equal([joining.Name], plan.Actions.Where(action => action.Phase != PhaseIds.Firewalls).Select(action => action.Target));
    }

    [Fact]
    public void A_running_node_that_cannot_join_is_let_in_before_all_other_changes()
    {
        var spec = CreateSpec(policies => policies with { HostFirewall = true });
        var moved = Desired(
            spec with
            {
                Nodes = [.. spec.Nodes.Select(node => node.Name == "w1" ? node with { Address = "10.0.9.9" } : node)],
            }
        );
        var seen = Sample.Converged(Desired(spec));
        seen = seen with
        {
            Nodes = new Dictionary<string, NodeObservation>(seen.Nodes) { ["w1"] = Sample.Converged(moved).Nodes["w1"] },
            Cluster = seen.Cluster with { Nodes = [.. seen.Cluster.Nodes!.Where(node => node.Name != "w1")] },
        };

        var first = Planner.Plan(moved, seen).Actions[0];

        Assert.Equal(("cp1", "let w1 in through Talos' firewall"), (first.Target, first.Summary));
    }

    [Fact]
    public void A_replacement_is_let_in_by_nodes_whose_other_changes_are_left_to_the_next_up()
    {
        var spec = CreateSpec(policies => policies with { HostFirewall = true });
        var seen = Sample.Converged(Desired(spec));
        var pending = spec with { Network = spec.Network with { OperatorCidrs = ["198.51.100.0/24"] } };
        var successor = spec.Nodes.Single(node => node.Name == "w1") with { Address = "10.0.9.9" };
        var wanted = Desired(pending with { Nodes = [.. spec.Nodes.Select(node => node.Name == "w1" ? successor : node)] });
        seen = seen with { Nodes = new Dictionary<string, NodeObservation>(seen.Nodes) { ["w1"] = Sample.Maintenance(successor) } };

        var plan = LeavingPlan.Create([Departure.ForReplacement(successor)], wanted, Desired(pending), seen, goesOn: true).Plan;

        var opened = Assert.Single(plan.Actions, action => action.Target == "cp1");
        Assert.All(opened.Changes, change => Assert.Contains("10.0.9.9/32", change.After, StringComparison.Ordinal));
    }

    [Fact]
    public void A_rollback_closes_no_firewall_to_nodes_that_have_joined_since()
    {
        var spec = CreateSpec(policies => policies with { HostFirewall = true });
        var grown = Desired(spec with { Nodes = [.. spec.Nodes, Sample.Desired(controlPlanes: 2, workers: 0).Spec.Nodes[1]] });
        var former = new FormerState { Configs = Desired(spec).Configs };

        var config = RollbackTarget.Create(grown, Sample.Converged(grown), former).Configs["cp1"];

        Assert.True(FirewallAccess.Read(spec, config.Reveal())!.Admits("10.0.0.2/32", "tcp", new PortRange(2379, 2380)));
    }

    [Fact]
    public void A_firewall_that_would_be_closed_to_an_address_that_only_Kubernetes_knows_is_refused()
    {
        var desired = Desired(CreateSpec(policies => policies with { Gossip = new PortRange(8000, 8030) }));
        var open = Sample.Converged(Desired(CreateSpec(policies => policies with { HostFirewall = false })));

        var refusal = Assert.Single(Refusals(open, "10.9.0.7"));

        Assert.Equal(["w1", "w2"], refusal.Nodes);
        Assert.Contains("closed to cp1, which has the address 10.9.0.7 in Kubernetes", refusal.Message, StringComparison.Ordinal);
        Assert.Empty(Refusals(open, "10.0.0.1"));
        // It is closed already.
        Assert.Empty(Refusals(Sample.Converged(desired), "10.9.0.7"));
        Assert.Contains(Planner.Plan(desired, With(Sample.Converged(desired), "10.9.0.7")).Warnings, warning =>
            warning.StartsWith("w1 and 1 more nodes: Talos' firewall is closed to cp1", StringComparison.Ordinal)
        );

        IEnumerable<ChangeRefusal> Refusals(ObservedState seen, string address) => ChangeRefusals.Find(desired, With(seen, address));

        static ObservedState With(ObservedState seen, string address) =>
            seen with
            {
                Cluster = seen.Cluster with
                {
                    Nodes =
                    [
                        .. seen.Cluster.Nodes!.Select(node => node.Name == "cp1" ? node with { InternalAddresses = [address] } : node),
                    ],
                },
            };
    }

    [Theory]
    [InlineData(NodeRole.ControlPlane, true, true)]
    [InlineData(NodeRole.ControlPlane, false, true)]
    [InlineData(NodeRole.Worker, true, true)]
    [InlineData(NodeRole.Worker, false, false)]
    public void An_older_spec_closes_no_firewall_to_a_node_that_has_joined_since(NodeRole role, bool isReady, bool isRefused)
    {
        var older = CreateSpec(policies => policies with { HostFirewall = true });
        var joined = Sample.Desired(controlPlanes: 2, workers: 0).Spec.Nodes[1] with { Name = "joined", Role = role };
        var seen = Register(Desired(older with { Nodes = [.. older.Nodes, joined] }), notReady: isReady ? null : joined.Name);

        var refusals = FirewallRefusals.Find(Desired(older), seen).ToList();
        var warnings = FirewallRefusals.Warnings(Desired(older), seen);

        Assert.Equal(isRefused ? ["cp1", "w1", "w2", "plain"] : [], refusals.SelectMany(refusal => refusal.Nodes));
        Assert.All(refusals, refusal => Assert.StartsWith("the spec lacks joined", refusal.Hint, StringComparison.Ordinal));
        Assert.Equal(!isRefused, warnings.Any(warning => warning.Contains("will be closed to joined", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData(NodeRole.ControlPlane)]
    [InlineData(NodeRole.Worker)]
    public void An_older_spec_does_not_cut_off_a_successor_that_is_down_without_a_word(NodeRole role)
    {
        var spec = CreateSpec(policies => policies with { HostFirewall = true });
        var replaced = Sample.Desired(controlPlanes: 2, workers: 0).Spec.Nodes[1] with { Name = "replaced", Role = role };
        var successor = replaced with { Address = "10.0.0.77" };
        var seen = Register(Desired(spec with { Nodes = [.. spec.Nodes, successor] }), notReady: replaced.Name);
        var off = new NodeObservation { Name = replaced.Name, Mode = NodeMode.Unreachable };
        seen = seen with { Nodes = new Dictionary<string, NodeObservation>(seen.Nodes) { [replaced.Name] = off } };
        var member = new EtcdMember("2", replaced.Name, ["https://10.0.0.77:2380"], IsLearner: false);
        seen = seen with { Cluster = seen.Cluster with { Etcd = role == NodeRole.Worker ? [] : [member] } };
        var older = Desired(spec with { Nodes = [.. spec.Nodes, replaced] });

        var refusals = FirewallRefusals.Find(older, seen).Select(refusal => refusal.Message);
        var warnings = FirewallRefusals.Warnings(older, seen);

        const string Peer = "closed to replaced, which has the address 10.0.0.77";
        Assert.Contains(role == NodeRole.Worker ? warnings : refusals, text => text.Contains(Peer, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_typo_in_an_address_closes_no_firewall_whether_or_not_the_run_skips_that_node(bool isSkipped)
    {
        var spec = CreateSpec(policies => policies with { HostFirewall = true });
        var seen = Register(Desired(spec), notReady: null);
        var silent = new NodeObservation
        {
            Name = "w1",
            Mode = NodeMode.Unreachable,
            Failure = new(FailureReason.Unreachable, "no route to host"),
        };
        seen = seen with { Nodes = new Dictionary<string, NodeObservation>(seen.Nodes) { ["w1"] = silent } };
        var mistyped = spec.Nodes[1] with { Address = "10.0.0.201" };
        var desired = Desired(spec with { Nodes = [.. spec.Nodes.Select(node => node.Name == "w1" ? mistyped : node)] });

        var refusal = FirewallRefusals.Find(isSkipped ? desired.Without([mistyped]) : desired, seen).First();

        Assert.StartsWith(
            "if w1 was replaced, use the current spec; otherwise correct the address of w1 in the spec to 10.0.0.101",
            refusal.Hint,
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData("9.0.0.7/24", null, true)]
    [InlineData("9.0.0.7/24", "eth0", false)]
    [InlineData("192.168.0.7/24", null, false)]
    public void A_lease_that_a_blank_machine_would_use_is_refused_before_the_firewall_closes(string lease, string? named, bool isRefused)
    {
        var spec = CreateSpec(policies => policies);
        var link = named is null ? null : new InterfaceSpec { Name = named };
        var desired = Desired(spec with { Nodes = [.. spec.Nodes.Select(node => node with { Interface = link })] });
        var blank = Sample.Blank(desired);
        LinkObservation[] links =
        [
            Subjects.Nic("eth0", "10.0.0.1", 1500),
            Subjects.Nic("eth1", null, 1500, index: 3) with
            {
                Addresses = [lease],
            },
        ];
        var nodes = new Dictionary<string, NodeObservation>(blank.Nodes) { ["cp1"] = blank.Nodes["cp1"] with { Links = links } };

        var refusals = FirewallRefusals.Find(desired, blank with { Nodes = nodes });

        Assert.Equal(isRefused ? ["w1", "w2"] : [], refusals.SelectMany(refusal => refusal.Nodes));
    }

    [Fact]
    public void A_node_with_IPv6_has_no_firewall_unless_the_spec_says_so()
    {
        var spec = CreateSpec(policies => policies);
        var six = spec with { Nodes = [.. spec.Nodes.Select(node => node.Name == "w1" ? node with { Address = "2001:db8::1" } : node)] };
        var forced = six with { Policies = six.Policies with { HostFirewall = true } };

        Assert.Equal(["w2"], six.Nodes.Where(node => TalosFirewall.IsOn(six, node)).Select(node => node.Name));
        Assert.All([six, forced], spec =>
            Assert.Contains(
                "w1 has the IPv6 address 2001:db8::1",
                Assert.Single(PolicySet.Check(spec, "c"), finding => finding.Path == "policies.hostFirewall").Message,
                StringComparison.Ordinal
            )
        );
    }

    [Fact]
    public void Denied_networks_are_kept_out_from_boot_on_without_the_nodes_in_them()
    {
        var spec = CreateSpec(policies => policies with { DenyCidrs = ["203.0.113.0/24", "10.0.0.100/30", "2001:db8::/32"] });

        var config = Desired(spec).Configs["w1"].Reveal();

        var access = FirewallAccess.Read(spec, config)!;
        var gossip = new PortRange(8000, 8002);
        Assert.All(["203.0.113.0/24", "10.0.0.100/32", "2001:db8::7/128"], range => Assert.False(access.Admits(range, "udp", gossip)));
        Assert.All(["198.51.100.0/24", "10.0.0.101/32", "2001:db9::/32"], range => Assert.True(access.Admits(range, "tcp", gossip)));
    }

    private const string PrometheusPorts =
        """[{"port": "10250", "protocol": "TCP"}, {"port": "9962", "protocol": "TCP"}, {"port": "8899", "protocol": "TCP"}]""";

    /// <summary>A converged cluster whose Nodes have the addresses of the spec.</summary>
    private static ObservedState Register(DesiredState desired, string? notReady)
    {
        var seen = Sample.Converged(desired);
        var nodes = desired.Spec.Nodes.Select(node => new KubernetesNode(
            node.Name,
            node.Name != notReady,
            null,
            "v1.34.1",
            [node.Address]
        ));
        return seen with { Cluster = seen.Cluster with { Nodes = [.. nodes] } };
    }
}
