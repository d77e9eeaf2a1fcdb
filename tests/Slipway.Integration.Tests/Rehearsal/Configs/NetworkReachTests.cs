using System.Net;
using Slipway.MachineConfig.Versions;
using Slipway.MachineConfig.Yaml;
using Slipway.Rehearsal.Configs;
using Slipway.Rehearsal.Hardware;

namespace Slipway.Integration.Tests.Rehearsal.Configs;

/// <summary>enp1s0f0np0 has the cable.</summary>
public sealed class NetworkReachTests
{
    [Theory]
    [InlineData("", false, false)]
    [InlineData("LinkConfig, name: enp1s0f0np0, mtu: 9000", false, true)]
    [InlineData("LinkConfig, name: enp1s0f1np1, mtu: 9000", false, true)]
    [InlineData("LinkConfig, name: enp1s0f0np0, addresses: [{address: 10.0.0.1/24}]", false, false)]
    [InlineData("DHCPv4Config, name: enp1s0f0np0", false, false)]
    [InlineData("DHCPv4Config, name: enp1s0f1np1", false, true)]
    [InlineData("DHCPv4Config, name: eth9", false, true)]
    [InlineData("EthernetConfig, name: enp1s0f0np0, rings: {rx: 4096}", false, false)]
    [InlineData("VLANConfig, name: enp1s0f0np0.7, parent: enp1s0f0np0, vlanID: 7, addresses: [{address: 10.0.0.1/24}]", false, false)]
    public void From_1_12_on_one_document_about_a_link_ends_DHCP_on_all_of_them(string document, bool before, bool since)
    {
        var documents = document.Length > 0 ? $"---\n{{apiVersion: v1alpha1, kind: {document}}}\n" : "";

        Assert.Equal((before, since), (IsCutOff("v1.11.3", "", documents), IsCutOff("v1.12.6", "", documents)));
    }

    [Theory]
    [InlineData("{interface: enp1s0f0np0, mtu: 9000}", true)]
    [InlineData("{interface: enp1s0f1np1, mtu: 9000}", false)]
    [InlineData("{interface: enp1s0f0np0, mtu: 9000, dhcp: true}", false)]
    [InlineData("{interface: enp1s0f0np0, addresses: [10.0.0.1/24]}", false)]
    [InlineData("{interface: enp1s0f0np0, vlans: [{vlanId: 7, dhcp: true}]}", false)]
    [InlineData("{deviceSelector: {driver: mlx5_core}, dhcp: true}", false)]
    public void The_old_list_of_interfaces_ends_DHCP_on_the_one_that_it_names(string item, bool cutOff) =>
        Assert.Equal(cutOff, IsCutOff("v1.11.3", $"  network: {{interfaces: [{item}]}}", ""));

    [Theory]
    [InlineData("[10250, 49000-50001]", "10.0.0.0/8", false)]
    [InlineData("[50001]", "10.0.0.0/8", true)]
    [InlineData("[50000]", null, true)]
    public void A_firewall_has_to_let_somebody_in_to_the_Talos_API(string ports, string? subnet, bool cutOff)
    {
        var rule =
            $"{{apiVersion: v1alpha1, kind: NetworkRuleConfig, name: a, portSelector: {{ports: {ports}, protocol: tcp}}, ingress: "
            + $"[{(subnet is null ? "" : $"{{subnet: {subnet}}}")}]}}";
        var block = "{apiVersion: v1alpha1, kind: NetworkDefaultActionConfig, ingress: block}";

        Assert.Equal(cutOff, IsCutOff("v1.13.9", "", $"---\n{block}\n---\n{rule}\n"));
    }

    [Theory]
    // Without a default action, rules for one port intersect. Under block, they add up.
    [InlineData(false, "10.1.0.1", 80, "tcp", true)]
    [InlineData(false, "10.2.0.1", 80, "tcp", false)]
    [InlineData(true, "10.2.0.1", 80, "tcp", true)]
    [InlineData(false, "192.0.2.1", 81, "tcp", true)]
    [InlineData(true, "192.0.2.1", 81, "tcp", false)]
    // A rule without an IPv6 source drops all IPv6 packets.
    [InlineData(false, "2001:db8::1", 80, "tcp", false)]
    [InlineData(false, "192.0.2.1", 80, "udp", true)]
    [InlineData(false, "192.0.2.1", 53, "udp", false)]
    [InlineData(true, "10.2.0.1", 53, "udp", true)]
    // An exception also applies to the rule's other subnets.
    [InlineData(false, "10.9.0.1", 53, "udp", false)]
    [InlineData(true, "10.9.0.1", 53, "udp", false)]
    public void The_default_action_decides_what_a_rule_means(bool blocks, string source, int port, string protocol, bool admits)
    {
        var text =
            "version: v1alpha1\n"
            + (blocks ? "---\n{apiVersion: v1alpha1, kind: NetworkDefaultActionConfig, ingress: block}\n" : "")
            + Rule("wide", "[80], protocol: tcp", "{subnet: 10.0.0.0/8}")
            + Rule("narrow", "[79-80], protocol: tcp", "{subnet: 10.1.0.0/16}")
            + Rule("dns", "[53], protocol: udp", "{subnet: 10.0.0.0/8, except: 10.9.0.0/16}, {subnet: 10.9.0.0/24}");
        var config = NodeConfig.Parse(text, YamlText.Load("config", text, []));

        Assert.Equal(admits, NodeFirewall.Admits(config, IPAddress.Parse(source), port, protocol));
    }

    [Fact]
    public void Overlapping_ports_in_one_rule_are_refused()
    {
        var text = "version: v1alpha1\n" + Rule("a", "[9000, 8000-9000], protocol: tcp", "{subnet: 10.0.0.0/8}");

        var reading = ConfigReader.Read(text, ReleaseVersion.Parse("v1.13.9"), NodeHardware.Create(0), installed: true);

        Assert.Contains("invalid port range: 9000-9000, overlaps with 8000-9000", reading.Errors);
    }

    private static string Rule(string name, string ports, string sources) =>
        $"---\n{{apiVersion: v1alpha1, kind: NetworkRuleConfig, name: {name}, portSelector: {{ports: {ports}}}, ingress: [{sources}]}}\n";

    private static bool IsCutOff(string talos, string machine, string documents)
    {
        var version = ReleaseVersion.Parse(talos);
        var text = $"version: v1alpha1\nmachine:\n  type: worker\n{machine}\n{documents}";
        var roots = YamlText.Load("config", text, []);
        return NetworkReach.IsCutOff(NodeConfig.Parse(text, roots), version, NodeHardware.Create(0));
    }
}
