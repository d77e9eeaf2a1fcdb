using Slipway.Core.Observing;
using Slipway.Core.Planning;
using Slipway.Core.Refusals;
using Slipway.Core.Spec;
using Slipway.Testing.Clusters;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Integration.Tests.Core.Subsystems.Network.Validation;

/// <summary>What cannot work on the network as described is said before anything is sent, and its advice ends the finding.</summary>
public sealed class NetworkFitTests
{
    private const string Routed = "203.0.113.11/31 203.0.113.10|198.51.100.21/31 198.51.100.20";
    private const string Racks = "10.0.1.11/24 10.0.1.1|10.0.2.21/24 10.0.2.1";
    private const string Lan = "10.0.1.11/24 10.0.1.1|10.0.1.21/24 10.0.1.1";
    private const string PublicLan = "203.0.113.11/24 203.0.113.1|203.0.113.21/24 203.0.113.1";
    private const string Leases = "10.0.1.11|10.0.2.21";
    private const string Vxlan = "tunnel: vxlan";
    private const string WireGuard = "values: {encryption: {enabled: true, type: wireguard}}";
    private const string Snat = "values: {loadBalancer: {mode: snat}}";
    private const string NoRoutes = "autoDirectNodeRoutes: false";
    private const string DualStack = "podCIDRs: [10.244.0.0/16, 'fd00:1::/56'], serviceCIDRs: [10.96.0.0/12, 'fd00:2::/112']";
    private const string Vip = "{apiVersion: v1alpha1, kind: Layer2VIPConfig, name: 10.0.1.10, link: eth0}";
    private const string Refuses = "'slipway up' refuses";

    [Theory]
    [InlineData(Lan, "", "", "")]
    [InlineData(Leases, "", "", "")]
    [InlineData(Routed, "", "", "cp1 (203.0.113.11) reaches w1 (198.51.100.21) through the router 203.0.113.10: Cilium cannot set")]
    [InlineData(Racks, "", "", Refuses)]
    [InlineData("10.0.1.11/32 10.0.0.1|10.0.1.21/32 10.0.0.1", "", "", Refuses)]
    [InlineData("10.0.1.11/16 10.0.1.1|10.0.2.21/24 10.0.2.1", "", "", "w1 (10.0.2.21) reaches cp1 (10.0.1.11) through")]
    [InlineData(Racks, Vxlan, "", "")]
    [InlineData(Racks, "tunnel: geneve", "", "")]
    [InlineData("203.0.113.11|198.51.100.21", "", "", "probably not on one L2 network")]
    [InlineData(Racks, "", NoRoutes, "IP options of DSR")]
    [InlineData(Racks, "", $"{NoRoutes}, {Snat}", "")]
    [InlineData(Racks, "", "values: {directRoutingSkipUnreachable: true, loadBalancer: {mode: snat}}", "")]
    [InlineData(Routed, "", NoRoutes, "do not carry the pod range 10.244.0.0/16")]
    [InlineData(Routed, Vxlan, "", "is not encrypted")]
    [InlineData(Routed, Vxlan, WireGuard, "")]
    [InlineData(Routed, "tunnel: geneve", "values: {encryption: {enabled: true, type: wireguard}, loadBalancer: {mode: dsr}}", "DSR")]
    [InlineData(Routed, $"{Vxlan}, mtu: 9000", WireGuard, "seldom carry more than 1500")]
    [InlineData(Racks, Vxlan, "masquerade: none", "no router knows the pods in the tunnel")]
    [InlineData(PublicLan, "", "", "has a public address, so no router does NAT")]
    [InlineData(PublicLan, "", "masquerade: ebpf", "")]
    [InlineData(Lan, "", "values: {MTU: 9000}", "Cilium's MTU is 9000, but eth0 of cp1 has 1500")]
    [InlineData("10.0.1.11/24|10.0.2.21/24 10.0.2.1", Vxlan, "", "cp1 (10.0.1.11) has no route to w1 (10.0.2.21)")]
    [InlineData("203.0.113.11/31 203.0.113.10|10.0.2.21/24 10.0.2.1", Vxlan, "", "do not know that private address")]
    [InlineData(Lan, DualStack, "", "gives cp1 no IPv6 address")]
    [InlineData(Leases, $"{Vxlan}, mtu: 1300, {DualStack}", "", "leave pods an MTU of 1250")]
    [InlineData(
        Racks,
        Vxlan,
        "values: {extraConfig: {enable-ipv4-masquerade: 'false', enable-bpf-masquerade: 'false'}}",
        "no router knows"
    )]
    [InlineData(Racks, "", $"{NoRoutes}, values: {{extraConfig: {{auto-direct-node-routes: 'true'}}}}", Refuses)]
    [InlineData(Lan, Vxlan, "values: {extraConfig: {underlay-protocol: ipv6}}", "no IPv6 address for its ends")]
    [InlineData(Lan, Vxlan, "values: {ipam: {mode: cluster-pool, operator: {clusterPoolIPv4PodCIDRList: [10.244.0.0/16]}}}", "")]
    public async Task Validate_names_the_one_thing_that_does_not_fit(string links, string network, string cilium, string expected) =>
        AssertOnly(expected, await ValidateAsync(Text(links, network, cilium)));

    /// <summary>With policies, the host firewall would be a second finding.</summary>
    [Fact]
    public async Task Nodes_with_only_IPv6_do_not_fit_pods_with_IPv4() =>
        AssertOnly(
            "gives cp1 no IPv4 address",
            await ValidateAsync(Text("2001:db8::11/64 2001:db8::1|2001:db8::21/64 2001:db8::1") + "\npolicies: {enabled: false}")
        );

    [Fact]
    public async Task The_finding_stands_at_the_key_to_change() =>
        Assert.StartsWith("cluster.yaml:5:", Assert.Single(await ValidateAsync(Text(Routed))), StringComparison.Ordinal);

    [Theory]
    [InlineData("masquerade: ebpf", "IP options of DSR")]
    [InlineData($"masquerade: ebpf, {Snat}", "")]
    public async Task A_private_network_from_patches_carries_direct_routes_but_not_the_replies_to_clients(string cilium, string expected)
    {
        var spec = Text(Routed, cilium: cilium, patches: "all: [{machine: {kubelet: {nodeIP: {validSubnets: [10.7.0.0/24]}}}}]")
            .Replace("{serial: cp1}", $"{{serial: cp1}}, patches: [{Link("10.7.0.11/24")}]")
            .Replace("{serial: w1}", $"{{serial: w1}}, patches: [{Link("10.7.0.21/24")}]");

        AssertOnly(expected, await ValidateAsync(spec));

        static string Link(string address) =>
            $"{{apiVersion: v1alpha1, kind: LinkConfig, name: eth1, addresses: [{{address: {address}}}]}}";
    }

    [Theory]
    [InlineData("addresses: [10.0.0.11/24]", "addresses: [10.0.0.21/24]", 1500, "")]
    [InlineData("addresses: [10.0.0.11/24]", "addresses: [10.0.1.21/24]", 1500, "correct the private addresses")]
    [InlineData("addresses: [10.0.0.11/32]", "addresses: [10.0.0.21/32]", 1500, "correct the private addresses")]
    [InlineData(
        "addresses: [10.0.0.11/24], routes: [{destination: 10.0.0.0/16, gateway: 10.0.0.1}]",
        "addresses: [10.0.1.21/24], routes: [{destination: 10.0.0.0/16, gateway: 10.0.1.1}]",
        1500,
        ""
    )]
    [InlineData("vlan: {id: 7, addresses: [10.0.0.11/24]}", "vlan: {id: 7, addresses: [10.0.0.21/24]}", 1500, "")]
    [InlineData("vlan: {id: 7, addresses: [10.0.0.11/24]}", "vlan: {id: 8, addresses: [10.0.0.21/24]}", 1500, "(10.0.0.21) on VLAN 8")]
    [InlineData("addresses: [10.0.0.11/24]", "addresses: [10.0.0.21/24]", 9000, "the public link eth0 of cp1 gets the MTU 9000")]
    public async Task A_private_network_beside_public_links_must_join_the_nodes(string first, string second, int mtu, string expected)
    {
        var spec = Text(Routed, $"{Vxlan}, mtu: {mtu}")
            .Replace("{serial: cp1}", $"{{serial: cp1}}, privateInterface: {{name: eth1, {first}}}")
            .Replace("{serial: w1}", $"{{serial: w1}}, privateInterface: {{name: eth1, {second}}}");

        AssertOnly(expected, await ValidateAsync(spec));
    }

    [Fact]
    public async Task The_firewall_opens_to_Ciliums_own_pool_and_a_node_inside_it_is_named()
    {
        var spec = Text(Lan, Vxlan, "values: {ipam: {mode: cluster-pool}}") + "\npolicies: {hostFirewall: true}";
        using var folder = new CommandFolder(spec);

        var rules = (await folder.Run("config", "render", "-n", "cp1")).Out.Split("\n---\n");

        Assert.All(["slipway-kubernetes", "slipway-kubelet", "slipway-dns-udp", "slipway-dns-tcp"], name =>
            Assert.Contains(rules, rule => rule.Contains(name) && rule.Contains("subnet: 10.0.0.0/8"))
        );
        Assert.Contains(await ValidateAsync(spec), finding => finding.Contains("pool 10.0.0.0/8 overlaps 10.0.1.0/24 of cp1"));
    }

    [Theory]
    [InlineData("", 1420)]
    [InlineData(", mtu: 1380", 1380)]
    public async Task KubeSpan_narrows_the_tunnel_and_its_port_is_open(string own, int mtu)
    {
        var patches = "all: [{machine: {network: {kubespan: {enabled: true" + own + "}}}}]";
        using var folder = new CommandFolder(Text(Routed, Vxlan, patches: patches) + "\npolicies: {hostFirewall: true}");

        Assert.Contains($"\nMTU: {mtu}\n", (await folder.Run("cilium", "values")).Out, StringComparison.Ordinal);
        Assert.Contains("51820", (await folder.Run("config", "render", "-n", "cp1")).Out, StringComparison.Ordinal);
        Assert.Contains("51820", (await folder.Run("policy", "render")).Out, StringComparison.Ordinal);
        AssertOnly($"KubeSpan, which has {mtu}", await ValidateAsync(Text(Routed, Vxlan, "values: {MTU: 1500}", patches)));
    }

    [Fact]
    public async Task Ciliums_MTU_follows_a_link_that_a_patch_narrows()
    {
        using var folder = new CommandFolder(
            Text(Lan, patches: "worker: [{apiVersion: v1alpha1, kind: LinkConfig, name: eth0, mtu: 1400}]")
        );

        Assert.Contains("\nMTU: 1400\n", (await folder.Run("cilium", "values")).Out, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData($"{Lan}|10.0.1.12/24 10.0.1.1|10.0.1.13/24 10.0.1.1", Vip, "")]
    [InlineData($"{Lan}|10.0.1.12/24 10.0.1.1|10.0.3.13/24 10.0.3.1", Vip, "10.0.1.10 cannot move between the control planes")]
    [InlineData(
        $"{Lan}|10.0.1.12/24 10.0.1.1|10.0.3.13/24 10.0.3.1",
        "{apiVersion: v1alpha1, kind: HCloudVIPConfig, name: 10.0.1.10, link: eth0, apiToken: t}",
        ""
    )]
    [InlineData("10.0.3.11/24 10.0.3.1|10.0.3.21/24 10.0.3.1", Vip, "is outside the networks of eth0 on cp1")]
    [InlineData(Lan, Vip + ", {cluster: {discovery: {enabled: false}}}", "")]
    [InlineData(Lan, Vip + ", {cluster: {discovery: {registries: {service: {disabled: true}}}}}", "")]
    [InlineData(Lan, "{cluster: {discovery: {enabled: false}}}", "")]
    public async Task A_virtual_IP_needs_one_L2_network_but_no_discovery(string links, string patches, string expected) =>
        AssertOnly(expected, await ValidateAsync(Text(links, Vxlan, patches: $"controlPlane: [{patches}]")));

    [Theory]
    [InlineData(Racks, "", null, true)]
    [InlineData(Racks, Vxlan, null, false)]
    // With DHCP only the machines know the size of their networks.
    [InlineData(Leases, "", 24, true)]
    [InlineData(Leases, "", 16, false)]
    [InlineData(Leases, "", null, false)]
    public void Up_refuses_to_install_a_cluster_whose_pods_would_not_reach_each_other(
        string links,
        string network,
        int? lease,
        bool refuses
    )
    {
        var desired = Desired(Text(links, network));
        var blank = desired.Spec.Nodes.ToDictionary(
            node => node.Name,
            node =>
                Sample.Maintenance(node) with
                {
                    Links = lease is null ? [] : [new LinkObservation("eth0", "", 1500, true, null, 0, [$"{node.Address}/{lease}"])],
                }
        );

        var refusals = ChangeRefusals.Find(desired, Sample.Blank(desired) with { Nodes = blank });

        Assert.Equal(refuses, refusals.Any(refusal => refusal.Hint.Contains(Vxlan, StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData($"{Lan}|10.0.1.12/24 10.0.1.1|10.0.3.13/24 10.0.3.1", "cp3", true)]
    [InlineData($"{Racks}|10.0.1.12/24 10.0.1.1|10.0.3.13/24 10.0.3.1", "cp3", false)]
    [InlineData(Racks, null, false)]
    public void A_running_cluster_is_refused_only_a_node_that_brings_the_problem(string links, string? blank, bool refuses)
    {
        var desired = Desired(Text(links));
        var nodes = desired.Spec.Nodes.ToDictionary(
            node => node.Name,
            node => node.Name == blank ? Sample.Maintenance(node) : Sample.Configured(desired, node)
        );

        var refusals = NetworkRefusals.Find(desired, Sample.Converged(desired) with { Nodes = nodes });

        Assert.Equal(refuses ? [blank!] : [], refusals.SelectMany(refusal => refusal.Nodes));
    }

    private static void AssertOnly(string expected, IReadOnlyList<string> findings)
    {
        Assert.True(findings.Count == (expected.Length == 0 ? 0 : 1), string.Join('\n', findings));
        Assert.All(findings, finding => Assert.Contains(expected, finding, StringComparison.Ordinal));
    }

    private static async Task<IReadOnlyList<string>> ValidateAsync(string spec)
    {
        using var folder = new CommandFolder(spec);
        var run = await folder.Run("validate");
        Assert.True(run.ExitCode == 0, run.Error);
        var warnings = run.Error.Split('\n').Where(line => line.Contains("warning:", StringComparison.Ordinal));

        // Ends of life depend on the day, and say nothing about the network.
        return [.. warnings.Where(line => !line.Contains("no longer gets fixes", StringComparison.Ordinal))];
    }

    private static DesiredState Desired(string text)
    {
        var spec = SpecReader.Read("cluster.yaml", text).Spec!;
        return Sample.Desired(workers: 1) with { Spec = spec };
    }

    /// <param name="links">Of cp1, w1, cp2 and cp3, between bars: a CIDR and its gateway, or a bare address for DHCP.</param>
    private static string Text(string links, string network = "", string cilium = "", string patches = "") =>
        $$"""
            name: lab
            endpoint: https://10.0.1.10:6443
            talos: {version: v1.12.11}
            kubernetes: {version: v1.33.5}
            network: {operatorCIDRs: [192.0.2.0/24], {{(network.Contains("mtu:") ? "" : "mtu: 1500, ")}}{{network}} }
            cilium: {version: 1.18.9, {{cilium}} }
            patches: { {{patches}} }
            nodes: [{{string.Join(", ", links.Split('|').Zip(["cp1", "w1", "cp2", "cp3"], Node))}}]
            """;

    private static string Node(string link, string name)
    {
        var parts = link.Split(' ');
        var gateway = parts is [_, var router] ? $", gateway: '{router}'" : "";
        var role = name == "w1" ? "worker, profile: agave" : "controlplane";
        var own = link.Contains('/') ? $", interface: {{name: eth0, addresses: ['{parts[0]}']{gateway}}}" : "";
        return $"{{name: {name}, address: '{link.Split('/')[0]}', role: {role}, install: {{serial: {name}}}{own}}}";
    }
}
