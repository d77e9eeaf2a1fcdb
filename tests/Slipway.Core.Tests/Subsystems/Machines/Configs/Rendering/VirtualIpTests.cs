using Slipway.Core.Cilium;
using Slipway.Core.Configs.Rendering;
using Slipway.Core.Fit;
using Slipway.Core.Preparing;
using Slipway.Core.Spec;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Documents;
using Slipway.Testing.Configs;
using Slipway.Testing.Credentials;

namespace Slipway.Core.Tests.Subsystems.Machines.Configs.Rendering;

public sealed class VirtualIpTests
{
    private const string Public = "{name: eth0, addresses: [203.0.113.11/24], gateway: 203.0.113.1}";
    private const string Bond = "name: bond0, bond: {members: [{name: eth0}, {name: eth1}]}";
    private const string Old = "{machine: {network: {interfaces: [{interface: eth0, vip: {ip: 10.0.0.10}}]}}}";

    [Theory]
    [InlineData("{name: eth0}", "", "eth0")]
    [InlineData($"{{{Bond}, addresses: [10.0.0.11/24]}}", "", "bond0")]
    [InlineData($"{{{Bond}, vlan: {{id: 7}}}}", "", "bond0.7")]
    [InlineData("{name: eth0, addresses: [10.0.0.11/24], vlan: {id: 7}}", "", "eth0")]
    [InlineData(Public + ", privateInterface: {name: eth1, addresses: [10.0.0.11/24]}", "", "eth1")]
    [InlineData(Public + ", privateInterface: {name: eth0, vlan: {id: 9, addresses: [10.0.0.11/24]}}", "", "eth0.9")]
    [InlineData("{name: eth0}, privateInterface: {name: eth1}", "10.0.0.0/24", "eth1")]
    [InlineData("{name: eth0}, privateInterface: {name: eth1}", "10.7.0.0/24", "eth0")]
    public void Every_Talos_gets_it_on_the_link_of_its_network(string links, string privateRange, string link)
    {
        foreach (var talos in (string[])["v1.10.9", "v1.11.5", "v1.12.11", "v1.13.9", "v1.14.0"])
        {
            var spec = Read(Spec(talos, links, privateRange));

            var config = Render(spec, spec.Nodes[0]);

            Assert.Equal([link], Holders(NodeNetworkReader.Read(MachineConfigText.ParseOrThrow("config", config), "10.0.0.11")));
            Assert.Equal([link], Holders(spec.NetworkOf(spec.Nodes[0])));
            Assert.Equal(spec.Talos.IsAtLeast(1, 12), config.Contains("Layer2VIPConfig", StringComparison.Ordinal));
            Assert.Empty(NodeNetworkReader.ReadVirtualIps(Render(spec, spec.Nodes[1])));
        }
    }

    [Theory]
    [InlineData("v1.10.9", Old)]
    [InlineData("v1.13.9", "{machine: {network: {interfaces: [{deviceSelector: {driver: ice}, vip: {ip: 10.0.0.10}}]}}}")]
    [InlineData("v1.13.9", "{apiVersion: v1alpha1, kind: Layer2VIPConfig, name: 10.0.0.10, link: eth1}")]
    [InlineData("v1.14.0", "{apiVersion: v1alpha1, kind: HCloudVIPConfig, name: 10.0.0.10, link: eth0, apiToken: none}")]
    public void The_key_changes_nothing_beside_a_patch_for_the_same_address(string talos, string patch)
    {
        // The firewall learns a patch's address from the final networks, which a single rendering lacks.
        var spec = Read(Spec(talos, "{name: eth0}")) with { Policies = new() { HostFirewall = false } };
        var without = spec with { Network = spec.Network with { VirtualIp = null } };

        Assert.Equal(Render(without, spec.Nodes[0], patch), Render(spec, spec.Nodes[0], patch));
    }

    [Fact]
    public void A_patch_that_replaces_it_keeps_a_new_cluster_from_being_installed()
    {
        var patch = Old.Replace("10.0.0.10", "10.0.0.9", StringComparison.Ordinal);
        var spec = Read($"{Spec("v1.11.5", "{name: eth0}")}\npatches: {{controlPlane: [{patch}]}}");

        spec = new DesiredStateBuilder(spec, new SpecFolder("cluster.yaml", "/")).ReadNetworks([]);

        Assert.Contains(
            "a patch deletes or replaces it",
            Assert.Single(NetworkFit.CheckNewCluster(spec, "f")).Message,
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData("virtualIP: 10.0.0.10", "virtualIP: 10.0.0.21", "is the address of w1")]
    [InlineData("virtualIP: 10.0.0.10", "virtualIP: 10.0.0.1", "is a gateway")]
    [InlineData("virtualIP: 10.0.0.10", "virtualIP: 10.0.0.255", "is reserved in the network 10.0.0.0/24")]
    [InlineData("virtualIP: 10.0.0.10", "virtualIP: 0.0.0.0", "is not a host address")]
    [InlineData("virtualIP: 10.0.0.10", "virtualIP: 10.244.0.9", "is in the pod range")]
    [InlineData("virtualIP: 10.0.0.10", "virtualIP: 10.0.0.10/24", "is not an IP address")]
    [InlineData(", interface: {name: eth0, addresses: [10.0.0.11/24], gateway: 10.0.0.1}", "", "cp1 has no link for the virtual IP")]
    public void A_virtual_IP_that_cannot_work_is_an_error(string old, string wrong, string message)
    {
        var text = Spec("v1.13.9", "{name: eth0, addresses: [10.0.0.11/24], gateway: 10.0.0.1}");

        var findings = SpecReader.Read("cluster.yaml", text.Replace(old, wrong, StringComparison.Ordinal)).Findings;

        Assert.Contains(message, Assert.Single(findings, found => found.Severity == Severity.Error).Message, StringComparison.Ordinal);
    }

    private static IEnumerable<string> Holders(NodeNetwork network) =>
        network.Links.Where(link => link.VirtualIps.Any(address => $"{address}" == "10.0.0.10")).Select(link => link.Name);

    private static string Spec(string talos, string links, string privateRange = "") =>
        $$"""
            name: lab
            endpoint: https://10.0.0.10:6443
            talos: {version: {{talos}} }
            kubernetes: {version: v1.33.5}
            network: {virtualIP: 10.0.0.10, privateCIDRs: [{{privateRange}}]}
            nodes:
              - {name: cp1, address: 10.0.0.11, role: controlplane, install: {serial: A}, interface: {{links}} }
              - name: w1
                address: 10.0.0.21
                role: worker
                install: {serial: B}
                interface: {name: eth0}
                {{(links.Contains("private", StringComparison.Ordinal) ? "privateInterface: {name: eth1, addresses: [10.0.0.21/24]}" : "")}}
            """;

    private static ClusterSpec Read(string text)
    {
        var result = SpecReader.Read("cluster.yaml", text);
        Assert.True(result.Spec is not null, string.Join('\n', result.Findings));
        return result.Spec;
    }

    private static string Render(ClusterSpec spec, NodeSpec node, params string[] patches) =>
        new Rendered(
            NodeRenderer.Render(
                new RenderRequest
                {
                    Spec = spec,
                    Node = node,
                    Secrets = TestSecrets.Bundle,
                    CiliumValues = CiliumValues.For(spec),
                    Patches = [.. patches.Select(patch => new PatchSource("patch", patch))],
                }
            )
        ).Text;
}
