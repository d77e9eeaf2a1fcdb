using Slipway.Cli;
using Slipway.Core.Observing;
using Slipway.Core.Policies;
using Slipway.Core.Spec;
using Slipway.Testing.Configs;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Integration.Tests.Cli.Commands;

/// <summary>Machines as hosters hand them out: single addresses, a second network, and links that only patches know.</summary>
public sealed class HostedNetworkTests
{
    /// <summary>A second NIC, a VLAN on the public link, a bond, and DHCP.</summary>
    internal const string Hosted = """
        name: lab
        endpoint: https://api.example.org:6443
        talos: {version: v1.12.11}
        kubernetes: {version: v1.33.5}
        network: {operatorCIDRs: [192.0.2.0/24], mtu: 1400, privateCIDRs: [10.7.0.0/24]}
        policies: {hostFirewall: true}
        nodes:
          - name: cp1
            address: 203.0.113.11
            role: controlplane
            install: {serial: S1}
            interface: {name: eth0, addresses: [203.0.113.11/32, "2001:db8::11/64"], gateway: 198.51.100.1, gateway6: "fe80::1"}
            privateInterface: {name: eth1, addresses: [10.7.0.11/24], routes: [{destination: 10.8.0.0/16, gateway: 10.7.0.1}]}
          - name: w1
            address: 203.0.113.21
            role: worker
            install: {serial: S2}
            interface: {name: enp1s0f0np0, mtu: 1500, addresses: [203.0.113.21/31], gateway: 203.0.113.20}
            privateInterface: {name: enp1s0f0np0, vlan: {id: 4000, addresses: [10.7.0.21/24]}}
          - name: w2
            address: 203.0.113.31
            role: worker
            install: {serial: S3}
            interface: {name: eth0}
            privateInterface: {name: bond1, bond: {members: [{pci: "0000:81:00.0"}, {pci: "0000:81:00.1"}]}, vlan: {id: 7}}
        """;

    private const string Patched = """
        name: lab
        endpoint: https://203.0.113.10:6443
        talos: {version: v1.12.11}
        kubernetes: {version: v1.33.5}
        network: {operatorCIDRs: [192.0.2.0/24], mtu: 1500}
        policies: {hostFirewall: true}
        xdp: {mode: observe}
        profiles: {agave: {installer: registry.example/filter:v1.12.11}}
        patches:
          all: [{machine: {kubelet: {nodeIP: {validSubnets: [10.7.0.0/24]}}}}]
          controlPlane: [{cluster: {etcd: {advertisedSubnets: [10.7.0.0/24]}}}]
        nodes:
          - {name: cp1, address: 203.0.113.11, role: controlplane, install: {serial: S1}, interface: {name: eth0},
            patches: [{apiVersion: v1alpha1, kind: LinkConfig, name: eth1, addresses: [{address: 10.7.0.11/24}]}]}
          - {name: cp2, address: 203.0.113.12, role: controlplane, install: {serial: S2}, interface: {name: eth0},
            patches: [{machine: {network: {interfaces: [{deviceSelector: {driver: ice}, addresses: [10.7.0.12/24]}]}}}]}
          - {name: cp3, address: 203.0.113.13, role: controlplane, install: {serial: S4}, interface: {name: eth0},
            patches: [{apiVersion: v1alpha1, kind: LinkConfig, name: eth1, addresses: [{address: 10.7.0.13/24}]}]}
          - {name: w1, address: 203.0.113.21, role: worker, profile: agave, install: {serial: S3}, interface: {name: eth0},
            patches: [{apiVersion: v1alpha1, kind: VLANConfig, name: lan, vlanID: 7, parent: eth0, addresses: [{address: 10.7.0.21/24}]}]}
        """;

    [Fact]
    public void RPS_needs_the_names_of_a_bonds_members()
    {
        var text = Hosted.Replace("name: bond1,", "name: bond1, rpsCpus: 0-1,", StringComparison.Ordinal);

        Assert.Contains(SpecReader.Read("cluster.yaml", text).Findings, finding => finding.Expected == "members by name");
    }

    [Fact]
    public void A_Cilium_that_lets_a_VLAN_bypass_policies_is_blamed_only_on_nodes_with_one()
    {
        var spec = SpecReader.Read("cluster.yaml", Hosted + "\ncilium: {version: v1.16.19}").Spec!;

        Assert.Contains("set cilium.version to 1.17.15", VlanBypass.Describe(spec, "w1"), StringComparison.Ordinal);
        Assert.Null(VlanBypass.Describe(spec, "cp1"));
    }

    [Fact]
    public async Task Firewall_policies_and_filter_know_the_addresses_that_patches_give()
    {
        using var folder = new CommandFolder(Patched);

        var firewall = FirewallChain.Read(SpecReader.Read("cluster.yaml", Patched).Spec!, new(await RenderAsync(folder, "cp1")));
        Assert.True(firewall.Admits("tcp", 2380, "10.7.0.12/32"));
        Assert.False(firewall.Admits("tcp", 2380, "10.7.0.21/32"));
        Assert.True(firewall.Admits("tcp", 4240, "10.7.0.21/32"));
        Assert.Matches("\"clusterNodes\": \\[\\s*\"10.7.0.11/32\",\\s*\"10.7.0.12/32\"", await RenderAsync(folder, "w1"));

        File.Delete(folder.At("secrets.yaml"));
        Assert.Contains("10.7.0.12/32", (await folder.Run("policy", "render")).Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_rule_of_the_user_that_opens_etcd_to_public_addresses_alone_is_refused()
    {
        const string rule =
            "{apiVersion: v1alpha1, kind: NetworkRuleConfig, name: etcd, portSelector: {ports: [2379-2380], protocol: tcp}, "
            + "ingress: [{subnet: 203.0.113.0/24}]}";
        using var folder = new CommandFolder(
            Patched.Replace("hostFirewall: true", "hostFirewall: false").Replace("controlPlane: [", $"controlPlane: [{rule}, ")
        );

        var run = await folder.Run("validate");

        Assert.Equal(ExitCodes.BadInput, run.ExitCode);
        Assert.Contains("(etcd) would be closed to control planes", run.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("v1.11.6")]
    [InlineData("v1.12.11")]
    [InlineData("v1.14.0")]
    public async Task The_rendered_configs_have_the_network_that_the_keys_say(string talos)
    {
        var text = Hosted.Replace("v1.12.11", talos);
        var spec = SpecReader.Read("cluster.yaml", text).Spec!;
        using var folder = new CommandFolder(text);
        var networks = new List<NodeNetwork>();
        foreach (var node in spec.Nodes)
        {
            var (declared, read) = (spec.NetworkOf(node), NetworkText.Read(await RenderAsync(folder, node.Name), node.Address));
            // Members of a bond have documents of their own.
            Assert.Equal(NetworkText.Describe(declared), NetworkText.Describe(read).Where(link => !link.Contains('-')));
            Assert.Equivalent(declared.Settings, read.Settings, strict: true);
            Assert.Equal(declared.Sources, read.Sources);
            networks.Add(read);
        }

        Assert.Equal(
            [
                "eth0 Nic 1400 203.0.113.11/32 2001:db8::11/64 198.51.100.1/32> 0.0.0.0/0>198.51.100.1 ::/0>fe80::1",
                "eth1 Nic 1400 10.7.0.11/24 10.8.0.0/16>10.7.0.1",
            ],
            NetworkText.Describe(networks[0])
        );
        Assert.Equal("10.7.0.11", $"{Assert.Single(networks[0].EtcdAddresses)}");
        Assert.Equal(["enp1837f68.4000 Vlan 1400 10.7.0.21/24"], NetworkText.Describe(networks[1]).Where(link => link.Contains("Vlan")));
        Assert.Equal(["203.0.113.31/32", "10.7.0.0/24"], networks[2].Sources);
    }

    [Theory]
    [InlineData("v1.11.6", "vlan: {id: 7}")]
    [InlineData("v1.11.6", "mtu: 1400")]
    [InlineData("v1.12.11", "vlan: {id: 7}")]
    [InlineData("v1.12.11", "mtu: 1400")]
    public async Task Only_the_lease_of_the_private_network_has_a_higher_metric(string talos, string keys)
    {
        using var folder = new CommandFolder(Hosted.Replace("v1.12.11", talos).Replace("vlan: {id: 7}", keys));

        var config = await RenderAsync(folder, "w2");

        Assert.Single(config.Split('\n'), line => line.Trim() == "routeMetric: 2048");
        Assert.Equal(2, NetworkText.Read(config).Links.Count(link => link.Dhcp4));
    }

    [Fact]
    public void A_node_is_known_by_its_private_address()
    {
        var spec = SpecReader.Read("cluster.yaml", Hosted).Spec!;

        // A member that has not started yet has no name.
        Assert.True(new EtcdMember("1", "", ["https://10.7.0.11:2380"], IsLearner: true).IsOn(spec.Nodes[0]));
        Assert.Equal("w1", spec.NamesByAddress()["10.7.0.21"]);
    }

    [Fact]
    public void Kubelet_takes_a_family_that_the_private_network_lacks_from_any_link()
    {
        const string dual = "podCIDRs: [10.244.0.0/16, 'fd00:1::/56'], serviceCIDRs: [10.96.0.0/12, 'fd00:2::/112']";
        var spec = SpecReader.Read("cluster.yaml", Hosted.Replace("mtu: 1400", $"mtu: 1400, {dual}")).Spec!;

        Assert.Equal("10.7.0.11 2001:db8::11", string.Join(' ', spec.NetworkOf(spec.Nodes[0]).KubeletAddresses));
    }

    [Theory]
    [InlineData("11/32", "11/29", "error", "routes: [{destination: \"198.51.100.1/32\"}]")]
    [InlineData("gateway: 198.51.100.1, ", "", "warning", "cp1 has the address 203.0.113.11/32 and no gateway")]
    [InlineData("gateway: 198.51.100.1", "gateway: 'fe80::2'", "error", "a second default gateway for IPv6")]
    [InlineData("\"fe80::1\"", "198.51.100.2", "error", "write an IPv4 gateway under 'gateway'")]
    [InlineData("gateway: 203.0.113.20", "gateway: '2001:db8::1'", "error", "on a link without an IPv6 address")]
    [InlineData("10.8.0.0/16", "0.0.0.0/0", "error", "interface.gateway sets the default route")]
    [InlineData("gateway: 10.7.0.1", "gateway: 10.9.0.1", "error", "gateway 10.9.0.1 is in none of the networks 10.7.0.0/24")]
    [InlineData("21/24]}}", "21/24]}, routes: [{destination: 10.8.0.0/16, gateway: 10.7.0.1}]}", "error", "move routes under vlan")]
    [InlineData(
        "{serial: S2}",
        "{serial: S2}\n    patches: [{machine: {kubelet: {extraArgs: {node-ip: 203.0.113.21}}}}]",
        "warning",
        "Cilium cannot set direct routes"
    )]
    [InlineData("10.7.0.21/24", "10.7.0.11/24", "error", "is also used by node cp1")]
    [InlineData("10.7.0.21/24", "10.6.0.21/24", "error", "kubelet would find no address to use")]
    [InlineData(", privateCIDRs: [10.7.0.0/24]", "", "error", "the private network uses DHCP")]
    [InlineData("name: eth1", "name: eth0", "error", "eth0 is already the node's interface")]
    [InlineData("mtu: 1500", "mtu: 1300", "error", "the VLAN's MTU 1400 is larger than the MTU 1300")]
    [InlineData("    interface: {name: eth0}\n", "", "error", "a privateInterface without an interface")]
    [InlineData("    privateInterface: {name: enp", "    #", "error", "give the node a privateInterface")]
    [InlineData("policies:", "cilium: {devices: [eth+, enp1s0f0np0]}\npolicies:", "error", "lack enp1837f68.4000, a VLAN on")]
    [InlineData("policies:", "cilium: {devices: [eth+, enp1s0f0np0], defaults: chart}\npolicies:", "error", "drop all its frames")]
    [InlineData(
        "policies:",
        "cilium: {devices: [eth+, enp1s0f0np0], values: {bpf: {vlanBypass: [4000]}}}\npolicies:",
        "warning",
        "lack enp1837f68.4000, which has the node's address"
    )]
    [InlineData("policies:", "cilium: {devices: [eth+, enp1837f68.4000]}\npolicies:", "warning", "lack enp1s0f0np0, which leads outside")]
    [InlineData("policies: {", "cilium: {values: {encryption: {enabled: true}}}\npolicies: {enabled: false, ", "warning", "IPsec (ESP)")]
    [InlineData(
        "{serial: S2}",
        "{serial: S2}\n    patches: [{apiVersion: v1alpha1, kind: DHCPv6Config, name: enp1s0f0np0.4000}]",
        "error",
        "there is no link enp1s0f0np0.4000"
    )]
    [InlineData(
        "{serial: S2}",
        "{serial: S2}\n    patches: [{apiVersion: v1alpha1, kind: VLANConfig, name: enp1s0f0np0.4001, vlanID: 4001, parent: enp1s0f0np0}]",
        "error",
        "has 16 characters"
    )]
    [InlineData(
        "{serial: S1}",
        "{serial: S1}\n    patches: [{apiVersion: v1alpha1, kind: LinkConfig, name: eth1, routes: [{gateway: 10.9.0.1, metric: 2048}]}]",
        "warning",
        "add a route to 10.9.0.1/32 without a gateway"
    )]
    public async Task A_network_that_cannot_work_is_named(string good, string bad, string severity, string expected)
    {
        Assert.Contains(good, Hosted, StringComparison.Ordinal);
        using var folder = new CommandFolder(Hosted.Replace(good, bad));

        var run = await folder.Run("validate");

        Assert.True(run.Error.Split('\n').Any(line => line.Contains($"{severity}:") && line.Contains(expected)), run.Error);
    }

    [Fact]
    public async Task The_hint_for_a_gateway_outside_a_network_is_valid()
    {
        using var folder = new CommandFolder(
            Hosted.Replace("11/32", "11/29").Replace("gateway6", "routes: [{destination: \"198.51.100.1/32\"}], gateway6")
        );

        var link = NetworkText.Read(await RenderAsync(folder, "cp1")).Links[0];

        Assert.Equal(["198.51.100.1/32", "0.0.0.0/0", "::/0"], link.Routes.Select(route => $"{route.Destination}"));
    }

    private static async Task<string> RenderAsync(CommandFolder folder, string node)
    {
        var run = await folder.Run("config", "render", "--show-secrets", "--node", node);
        Assert.True(run.ExitCode == 0, run.Error);
        return run.Out;
    }
}
