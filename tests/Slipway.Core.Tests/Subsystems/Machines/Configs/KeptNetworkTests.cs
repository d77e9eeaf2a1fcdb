using Slipway.Core.Configs;
using Slipway.Core.Leaving;
using Slipway.Core.Observing;
using Slipway.Core.Planning;
using Slipway.Core.Spec;
using Slipway.MachineConfig;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Subsystems.Machines.Configs;

/// <summary>w1 is reached at 10.0.0.101. The keys have the form with which a wiped Talos 1.13.9 answered.</summary>
public sealed class KeptNetworkTests
{
    private const string Static = "{interface: eth0, addresses: [10.0.0.101/24], routes: [{network: 0.0.0.0/0, gateway: 10.0.0.254}]}";

    private static readonly DesiredState s_desired = Sample.Desired(controlPlanes: 1, workers: 1);

    private static readonly NodeSpec s_node = s_desired.Spec.Nodes[1];

    private static readonly LinkObservation[] s_nics = [Nic(0, "10.0.0.101/24"), Nic(1, "10.7.0.21/24")];

    [Theory]
    [InlineData(Static)]
    [InlineData("{deviceSelector: {driver: ice}, addresses: [10.0.0.101/24], routes: [{network: 0.0.0.0/0, gateway: 10.0.0.254}]}")]
    [InlineData("{interface: eth1, addresses: [10.7.0.21/24]}, " + Static)]
    public void The_link_on_which_the_node_is_reached_is_kept_under_the_name_that_the_kernel_gives_it(string interfaces) =>
        Assert.Equal(
            [
                "addresses:",
                "- {address: '10.0.0.101/24', linkName: 'eth0', family: inet4, flags: permanent}",
                "routes:",
                "- {outLinkName: 'eth0', gateway: '10.0.0.254', family: inet4, table: main, type: unicast, "
                    + "protocol: static, priority: 2048}",
            ],
            Lines(KeptNetwork.Find(s_node, Running(interfaces, s_nics)))
        );

    [Fact]
    public void Behind_a_DNS_name_every_link_is_kept()
    {
        var seen = Running("{interface: eth1, addresses: [10.7.0.21/24]}, " + Static, s_nics);

        Assert.EndsWith(
            "10.7.0.21/24 on eth1, 10.0.0.101/24 on eth0",
            KeptNetwork.Find(s_node with { Address = "w1.example.org" }, seen).Summary,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void A_bond_keeps_its_settings_and_its_MAC_and_a_VLAN_its_lease_and_a_small_MTU()
    {
        LinkObservation[] links =
        [
            Nic(0) with
            {
                MasterIndex = 7,
            },
            Nic(1) with
            {
                MasterIndex = 7,
            },
            new("bond0", Nic(1).Mac, 9000, true, null, 0, [])
            {
                Kind = "bond",
                Index = 7,
                Bond = new("802.3ad", "fast", "layer3+4"),
            },
            new("bond0.7", Nic(1).Mac, 1400, true, null, 0, ["10.0.0.101/24"])
            {
                Kind = "vlan",
                Index = 8,
                ParentIndex = 7,
                VlanId = 7,
            },
        ];
        var seen = Running("{interface: bond0, bond: {interfaces: [eth0, eth1]}, vlans: [{vlanId: 7, dhcp: true}]}", links);

        Assert.Equal(
            [
                "links:",
                "- {name: 'bond0', up: true, logical: true, kind: bond, type: ether, "
                    + "bondMaster: {mode: '802.3ad', lacpRate: 'fast', xmitHashPolicy: 'layer3+4', miimon: 100, useCarrier: true, "
                    + "resendIgmp: 1, lpInterval: 1, packetsPerSlave: 1, numPeerNotif: 1, tlbLogicalLb: 1, adLacpActive: 'on', "
                    + "adActorSysPrio: 65535}}",
                "- {name: 'eth1', up: true, masterName: 'bond0', slaveIndex: 0}",
                "- {name: 'eth0', up: true, masterName: 'bond0', slaveIndex: 1}",
                "- {name: 'bond0.7', up: true, mtu: 1400, logical: true, kind: vlan, type: ether, parentName: 'bond0', "
                    + "vlan: {vlanID: 7, vlanProtocol: '802.1q'}}",
                "operators:",
                "- {operator: dhcp4, linkName: 'bond0.7', requireUp: true, dhcp4: {routeMetric: 1024}}",
            ],
            Lines(KeptNetwork.Find(s_node, seen))
        );
    }

    [Theory]
    [InlineData("")]
    [InlineData("{interface: eth0, dhcp: true}")]
    [InlineData("{interface: eth0, dhcp: true}, {interface: eth1, addresses: [10.7.0.21/24]}")]
    public void A_lease_on_a_NIC_needs_nothing(string interfaces) =>
        Assert.Equal(new KeptNetwork(), KeptNetwork.Find(s_node, Running(interfaces, s_nics)));

    [Theory]
    [InlineData("platform", "its kernel has talos.platform=nocloud")]
    [InlineData("key", "another network in key 0x0a")]
    [InlineData("bridge", "and not br0")]
    public void Where_the_network_cannot_be_kept_the_plan_says_so_and_names_the_way_back(string obstacle, string reason)
    {
        var seen = obstacle switch
        {
            "platform" => Running(Static, s_nics) with { Boot = new BootObservation { Cmdline = "talos.platform=nocloud" } },
            "key" => Running(Static, s_nics) with { NetworkKey = "addresses: [{address: 10.9.0.1/24}]" },
            _ => Running(
                "{interface: br0, bridge: {interfaces: [eth0]}, addresses: [10.0.0.101/24]}",
                [Nic(0) with { MasterIndex = 7 }, new("br0", "", 1500, true, null, 0, ["10.0.0.101/24"]) { Kind = "bridge", Index = 7 }]
            ),
        };

        var warning = Assert.Single(Reprovision(seen).Warnings, text =>
            text.Contains("'slipway boot-script w1'", StringComparison.Ordinal)
        );

        Assert.Contains(reason, warning, StringComparison.Ordinal);
        Assert.Null(KeptNetwork.Find(s_node, seen).Key);
    }

    [Fact]
    public void A_key_of_the_operator_is_neither_replaced_nor_deleted()
    {
        var seen = Running(Static, s_nics) with { NetworkKey = "addresses: [{address: 10.0.0.101/24, linkName: eth0}]" };

        Assert.Equal((null, null), (KeptNetwork.Find(s_node, seen).Key, KeptNetwork.Find(s_node, seen).Gap));
        Assert.DoesNotContain(Reprovision(seen).Actions, action => action.Phase == PhaseIds.KeptNetwork);
    }

    [Fact]
    public void The_plan_of_a_reprovision_shows_the_key_and_its_deletion()
    {
        var actions = Reprovision(Running(Static, s_nics)).Actions;

        Assert.EndsWith("10.0.0.101/24 on eth0", actions.Single(action => action.Phase == PhaseIds.Reset).Consequences.Single());
        Assert.Equal(ActionCost.Live, Assert.Single(actions, action => action.Phase == PhaseIds.KeptNetwork).Cost);
    }

    [Theory]
    [InlineData(NodeMode.Configured, Static, ActionCost.Live)]
    [InlineData(NodeMode.Maintenance, Static, ActionCost.Live)]
    [InlineData(NodeMode.Maintenance, "{interface: eth0, dhcp: true}", ActionCost.Reboot)]
    public void Any_later_run_deletes_the_key_and_reboots_if_the_config_has_another_network(NodeMode mode, string wanted, ActionCost cost)
    {
        var running = Running(Static, s_nics);
        var seen = running with { Mode = mode, NetworkKey = KeptNetwork.Find(s_node, running).Key };

        Assert.Equal(cost, Assert.Single(KeptNetwork.Plan(Want(Config(wanted)), Cluster(seen))).Cost);
        Assert.Empty(KeptNetwork.Plan(Want(Config(wanted)), Cluster(seen with { Stage = NodeStage.Resetting })));
    }

    private static Plan Reprovision(NodeObservation seen) =>
        LeavingPlan.Create([new Departure(s_node) { Returns = true }], Want(seen.Config!), Want(seen.Config!), Cluster(seen), true).Plan;

    private static DesiredState Want(Sensitive config) =>
        s_desired with
        {
            Configs = new Dictionary<string, Sensitive>(s_desired.Configs) { ["w1"] = config },
        };

    private static ObservedState Cluster(NodeObservation seen)
    {
        var cluster = Sample.Converged(s_desired);
        return cluster with { Nodes = new Dictionary<string, NodeObservation>(cluster.Nodes) { ["w1"] = seen } };
    }

    private static NodeObservation Running(string interfaces, LinkObservation[] links) =>
        Sample.Configured(s_desired, s_node) with
        {
            Config = Config(interfaces),
            Links = links,
            Boot = new BootObservation { Cmdline = "talos.platform=metal pti=on" },
        };

    private static Sensitive Config(string interfaces) =>
        new($"version: v1alpha1\nmachine: {{type: worker, network: {{interfaces: [{interfaces}]}}}}\n");

    private static LinkObservation Nic(int number, params string[] addresses) =>
        new($"eth{number}", $"52:54:00:00:00:0{number}", 9000, true, "ice", 25_000, addresses)
        {
            IsPhysical = true,
            Index = number + 2,
            PermanentMac = $"52:54:00:00:00:0{number}",
        };

    private static List<string> Lines(KeptNetwork kept) => [.. kept.Key!.TrimEnd().Split('\n').Where(line => !line.StartsWith('#'))];
}
