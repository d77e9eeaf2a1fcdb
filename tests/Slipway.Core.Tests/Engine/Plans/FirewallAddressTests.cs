using Slipway.Core.Configs;
using Slipway.Core.Failures;
using Slipway.Core.Leaving;
using Slipway.Core.Observing;
using Slipway.Core.Planning;
using Slipway.Core.Policies;
using Slipway.Core.Refusals;
using Slipway.Core.Rollbacks;
using Slipway.Core.Spec;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Versions;
using Slipway.Testing.Clusters;
using static Slipway.Core.Tests.Engine.Plans.FirewallSpecs;

namespace Slipway.Core.Tests.Engine.Plans;

/// <summary>The addresses that the firewalls admit: no rule cuts off a live machine, and none admits a removed one.</summary>
public sealed class FirewallAddressTests
{
    private const int Kubelet = 10250;
    private const int Etcd = 2380;

    private static readonly ClusterSpec s_spec = CreateSpec(policies => policies with { Gossip = new(8000, 8030) });
    private static readonly NodeSpec s_joining = Sample.Desired(controlPlanes: 2, workers: 0).Spec.Nodes[1];

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void All_nodes_admit_a_new_node_before_it_is_installed_and_get_no_other_change(bool isScoped)
    {
        var spec = s_spec with { Nodes = [.. s_spec.Nodes, s_joining] };
        var grown = isScoped
            ? Desired(spec with { Talos = new ReleaseVersion(1, 13, 8) }) with
            {
                Scope = new HashSet<string> { "cp2" },
            }
            : Desired(spec);
        var seen = With(Register(Desired(s_spec)), Sample.Maintenance(s_joining));

        var actions = Planner.Plan(grown, seen).Actions.Where(action => action.Node is not null).ToList();

        Assert.Equal(["cp1", "w1", "w2", "plain", "cp2"], actions.Select(action => action.Target));
        Assert.All(actions[..4], action => Assert.Equal("let cp2 (10.0.0.2) in through Talos' firewall", action.Summary));
        Assert.True(Admits(FirewallPlanner.Admit(grown, seen).First().Config.Text, Etcd, "10.0.0.2"));
    }

    [Fact]
    public void A_replacement_is_admitted_by_nodes_whose_other_changes_are_left_to_the_next_up_and_the_dead_machine_is_forgotten()
    {
        var pending = s_spec with { Network = s_spec.Network with { OperatorCidrs = ["198.51.100.0/24"] } };
        var successor = s_spec.Nodes[1] with { Address = "10.0.9.9" };
        var wanted = Desired(pending with { Nodes = [.. s_spec.Nodes.Select(node => node.Name == "w1" ? successor : node)] });
        var seen = With(Register(Desired(s_spec), notReady: "w1"), Sample.Maintenance(successor));

        var plan = LeavingPlan.Create([Departure.ForReplacement(successor)], wanted, Desired(pending), seen, goesOn: true).Plan;

        Assert.Equal(
            ["let w1 (10.0.9.9) in through Talos' firewall", "close Talos' firewall to 10.0.0.101, which no node has"],
            plan.Actions.Where(action => action.Target == "cp1").Select(action => action.Summary)
        );
    }

    [Fact]
    public void A_rollback_closes_no_firewall_to_nodes_that_have_joined_since()
    {
        var grown = Desired(s_spec with { Nodes = [.. s_spec.Nodes, s_joining] });
        var seen = Register(grown);

        var target = RollbackTarget.Create(grown, seen, new FormerState { Configs = Desired(s_spec).Configs });

        Assert.True(Admits(ConfigPlanner.Wanted(target, s_spec.Nodes[0], seen), Etcd, "10.0.0.2"));
    }

    [Theory]
    [InlineData(NodeRole.ControlPlane, null)]
    [InlineData(NodeRole.Worker, null)]
    [InlineData(NodeRole.Worker, "cp2")]
    public void An_older_spec_closes_no_firewall_to_a_node_that_has_joined_since(NodeRole role, string? notReady)
    {
        var seen = Register(Desired(s_spec with { Nodes = [.. s_spec.Nodes, s_joining with { Role = role }] }), notReady);

        Assert.DoesNotContain(Planner.Plan(Desired(s_spec), seen).Actions, action => action.Node is not null);
    }

    [Fact]
    public void An_address_that_no_known_machine_has_stays_until_it_is_seen_to_be_vacant()
    {
        var desired = Desired(s_spec);
        var seen = Register(Desired(s_spec with { Nodes = [.. s_spec.Nodes, s_joining] }));
        seen = seen with { Cluster = Register(desired).Cluster };
        var vacant = seen with { Cluster = seen.Cluster with { VacantAddresses = ["10.0.0.2/32"] } };

        Assert.Empty(Planner.Plan(desired, seen).Actions);
        Assert.Equal([PhaseIds.FirewallCleanup], Planner.Plan(desired, vacant).Actions.Select(action => action.Phase).Distinct());
        Assert.All(FirewallPlanner.CleanUp(desired, vacant), change => Assert.Equal(desired.Configs[change.Node.Name], change.Config.Text));
    }

    [Fact]
    public void A_typo_in_an_address_closes_no_firewall_to_that_node()
    {
        var silent = new NodeObservation
        {
            Name = "w1",
            Mode = NodeMode.Unreachable,
            Failure = new(FailureReason.Unreachable, "no route"),
        };
        var seen = With(Register(Desired(s_spec)), silent);
        var desired = Desired(
            s_spec with
            {
                Nodes = [.. s_spec.Nodes.Select(node => node.Name == "w1" ? node with { Address = "10.0.0.201" } : node)],
            }
        );

        Assert.True(Admits(ConfigPlanner.Wanted(desired, s_spec.Nodes[0], seen), Kubelet, "10.0.0.101"));
        Assert.False(new LiveMembers(desired, seen).AreAllSeen);
    }

    [Theory]
    [InlineData("9.0.0.7/24")]
    [InlineData("2001:db8::7/64")]
    public void An_address_that_a_node_gains_is_admitted_everywhere_and_one_run_converges(string address)
    {
        var desired = Desired(s_spec);
        var seen = Apply(desired, WithLinks(Register(desired), "cp1", "10.0.0.1/24"));
        seen = WithLinks(seen, "cp1", "10.0.0.1/24", address);

        var actions = Planner.Plan(desired, seen).Actions;
        var repaired = Apply(desired, seen);

        Assert.Equal(Enumerable.Repeat(PhaseIds.Firewalls, 4), actions.Select(action => action.Phase));
        Assert.True(FirewallPlanner.LacksRunningMember(desired, seen, "w1"));
        Assert.All(repaired.Nodes.Values, node => Assert.True(Admits(node.Config!, Kubelet, address.Split('/')[0])));
        Assert.Empty(Planner.Plan(desired, repaired).Actions);
        var settings = FirewallConfig.Read(repaired.Nodes["cp1"].Config!).Settings;
        Assert.Equal(["10.0.0.0/24"], settings.KubeletSubnets);
        Assert.Equal(["10.0.0.0/24", $"!{s_spec.Endpoint.Host}/32"], settings.EtcdSubnets);
    }

    [Fact]
    public void A_cluster_without_a_firewall_gets_it_and_keeps_the_subnets_in_use_without_a_reboot()
    {
        var desired = Desired(s_spec with { Policies = s_spec.Policies with { Audit = true } });
        var open = Desired(desired.Spec with { Policies = desired.Spec.Policies with { HostFirewall = false } });
        var seen = WithLinks(Register(open), "cp1", "10.0.0.1/24", "9.0.0.7/24");

        var actions = Planner.Plan(desired, seen).Actions;

        Assert.All(actions, action => Assert.Equal((PhaseIds.FirewallRules, ActionCost.Live), (action.Phase, action.Cost)));
        Assert.Equal(
            [
                "the kubelet stays on 9.0.0.0/24",
                "etcd stays on 9.0.0.0/24",
                "Talos' firewall closes these ports to everybody except the listed sources:",
                "  control planes: 2379-2383/tcp",
                "  operators, nodes, pods: 10250/tcp",
                "  nodes, pods: 4240/tcp, 4244/tcp, 9962-9967/tcp, 8899-8900/tcp",
                "  nodes: 6081/udp, 8472/udp",
            ],
            actions[0].Consequences
        );
        Assert.Empty(Planner.Plan(desired, Apply(desired, seen)).Actions);
    }

    [Theory]
    [InlineData(null, true)]
    [InlineData("eth0", false)]
    public void The_first_configs_admit_the_leases_that_a_blank_machine_keeps(string? named, bool isKept)
    {
        var link = named is null ? null : new InterfaceSpec { Name = named };
        var desired = Desired(s_spec with { Nodes = [.. s_spec.Nodes.Select(node => node with { Interface = link })] });
        var seen = WithLinks(Sample.Blank(desired), "cp1", "10.0.0.1/24", "9.0.0.7/24");

        Assert.Equal(isKept, Admits(ConfigPlanner.Wanted(desired, desired.Spec.Nodes[1], seen), Kubelet, "9.0.0.7"));
    }

    [Fact]
    public void A_deny_list_that_covers_an_address_that_only_the_node_knows_is_refused()
    {
        var desired = Desired(s_spec with { Policies = s_spec.Policies with { DenyCidrs = ["9.0.0.0/16"] } });
        var seen = WithLinks(Register(Desired(s_spec)), "cp1", "10.0.0.1/24", "9.0.0.7/24");

        Assert.StartsWith(
            "policies.denyCIDRs covers cp1 (9.0.0.7)",
            FirewallRefusals.Find(desired, seen).First().Message,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void An_own_rule_that_cuts_off_a_node_is_refused()
    {
        const string Rule = """
            {apiVersion: v1alpha1, kind: NetworkRuleConfig, name: health, portSelector: {ports: [4240], protocol: tcp},
             ingress: [{subnet: 10.0.0.0/25}]}
            """;
        var open = s_spec with { Policies = s_spec.Policies with { HostFirewall = false } };
        var seen = Register(Desired(open with { Nodes = [.. open.Nodes, s_joining with { Address = "10.0.9.9" }] }));

        var refusal = FirewallRefusals.Find(Desired(open, Rule), seen).First();

        Assert.StartsWith("Talos' firewall would close port 4240 to cp2 (10.0.9.9)", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void An_own_rule_that_cuts_off_an_etcd_member_is_refused()
    {
        const string Rule = """
            {apiVersion: v1alpha1, kind: NetworkRuleConfig, name: etcd, portSelector: {ports: [2380], protocol: tcp},
             ingress: [{subnet: 10.0.0.0/25}]}
            """;
        var open = s_spec with { Policies = s_spec.Policies with { HostFirewall = false } };
        var seen = Register(Desired(open));
        seen = seen with { Cluster = seen.Cluster with { Etcd = [new("2", "cp2", ["https://10.0.9.9:2380"], IsLearner: false)] } };

        var refusal = Assert.Single(FirewallRefusals.Find(Desired(open, Rule), seen));

        Assert.StartsWith("Talos' firewall would close port 2380 to 10.0.9.9", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Another_machine_at_a_nodes_address_is_not_admitted()
    {
        var desired = Desired(s_spec).WithNode(s_spec.Nodes[1] with { Identity = new() { Uuid = Guid.NewGuid().ToString() } });
        var seen = WithLinks(Register(Desired(s_spec)), "w1", "10.0.0.101/24", "9.0.0.7/24");

        Assert.False(Admits(ConfigPlanner.Wanted(desired, s_spec.Nodes[0], seen), Kubelet, "9.0.0.7"));
    }

    private static bool Admits(Sensitive config, int port, string address) =>
        FirewallChain.Read(s_spec, config).Admits("tcp", port, Cidrs.Single(address)!);

    private static ObservedState Apply(DesiredState desired, ObservedState seen)
    {
        seen = FirewallPlanner.Predict(seen, FirewallPlanner.Admit(desired, seen));
        return FirewallPlanner.Predict(seen, FirewallPlanner.ReplaceRules(desired, seen));
    }

    private static ObservedState With(ObservedState seen, NodeObservation node) =>
        seen with
        {
            Nodes = new Dictionary<string, NodeObservation>(seen.Nodes) { [node.Name] = node },
        };

    private static ObservedState WithLinks(ObservedState seen, string node, params string[] addresses) =>
        With(
            seen,
            seen.Nodes[node] with
            {
                Links =
                [
                    .. addresses.Select(
                        (address, index) => Subjects.Nic($"eth{index}", null, 1500, index: index + 2) with { Addresses = [address] }
                    ),
                ],
            }
        );

    /// <summary>A converged cluster whose Nodes have the addresses of the spec.</summary>
    private static ObservedState Register(DesiredState desired, string? notReady = null)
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
