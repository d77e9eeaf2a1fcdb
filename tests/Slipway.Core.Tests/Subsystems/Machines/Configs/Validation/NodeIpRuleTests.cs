using Slipway.Testing.Clusters;
using Slipway.Testing.Configs;

namespace Slipway.Core.Tests.Subsystems.Machines.Configs.Validation;

public sealed class NodeIpRuleTests
{
    private const string Storage = "{apiVersion: v1alpha1, kind: LinkConfig, name: eth1, addresses: [{address: 10.10.0.21/24}]}";

    [Theory]
    [InlineData(Storage, "", true)]
    [InlineData(
        "{apiVersion: v1alpha1, kind: VLANConfig, name: v7, vlanID: 7, parent: eth0, addresses: [{address: 10.7.0.2/24}]}",
        "",
        true
    )]
    [InlineData("{apiVersion: v1alpha1, kind: DHCPv4Config, name: eth1}", "", true)]
    [InlineData("{apiVersion: v1alpha1, kind: LinkConfig, name: eth1, addresses: [{address: 10.30.0.21/24}]}", "", false)]
    [InlineData(Storage, "network: {privateCIDRs: [10.20.0.0/24]}", false)]
    [InlineData(Storage + ", {machine: {kubelet: {nodeIP: {validSubnets: [10.10.0.0/24]}}}}", "", false)]
    public void A_second_link_that_can_take_the_node_IP_is_reported(string patches, string clusterKeys, bool isReported)
    {
        foreach (var link in new[] { SingleWorker.StaticInterface, "interface: {name: eth0}" })
        {
            var findings = Validated.Findings(SingleWorker.Write($"{link}, patches: [{patches}]", clusterKeys));

            Assert.Equal(isReported, findings.Exists(finding => finding.Message.Contains("lowest address", StringComparison.Ordinal)));
        }
    }

    [Theory]
    [InlineData("10.20.0.5", "", true)]
    [InlineData("10.20.0.5", "network: {privateCIDRs: [10.20.0.0/24]}", true)]
    [InlineData("10.20.0.50", "", false)]
    public void A_lower_address_in_the_same_network_is_reported(string second, string clusterKeys, bool isReported)
    {
        var link = $"interface: {{name: eth0, addresses: [10.20.0.21/24, {second}/24], gateway: 10.20.0.1}}";

        var findings = Validated.Findings(SingleWorker.Write(link, clusterKeys));

        Assert.Equal(isReported, findings.Exists(finding => finding.Message.Contains($"which is {second}", StringComparison.Ordinal)));
    }
}
