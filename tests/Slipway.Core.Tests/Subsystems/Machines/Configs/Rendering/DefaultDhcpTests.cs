using Slipway.Core.Configs.Rendering;
using Slipway.Core.Spec;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Diagnostics;
using Slipway.Testing.Configs;

namespace Slipway.Core.Tests.Subsystems.Machines.Configs.Rendering;

/// <summary>Patches that end the DHCP which Talos runs by default.</summary>
public sealed class DefaultDhcpTests
{
    private const string Dhcp6 = "{apiVersion: v1alpha1, kind: DHCPv6Config, name: eth1}";

    [Theory]
    [InlineData(Dhcp6, "10.0.0.21", Severity.Error)]
    [InlineData(Dhcp6, "fd00::21", null)]
    [InlineData(Dhcp6, "w1.example.org", null)]
    [InlineData(Dhcp6 + "\n---\n{apiVersion: v1alpha1, kind: DHCPv4Config, name: eth0}", "10.0.0.21", null)]
    public void DHCPv6_alone_cuts_off_a_node_that_is_reached_by_IPv4(string patch, string address, Severity? expected) =>
        Assert.Equal(expected, Judge("1.13.9", patch, address));

    [Theory]
    [InlineData("{deviceSelector: {physical: true}, mtu: 9000}", Severity.Error)]
    [InlineData("{deviceSelector: {physical: true}, mtu: 9000, dhcp: true}", null)]
    [InlineData("{deviceSelector: {physical: true}, addresses: [10.0.0.21/24]}", null)]
    [InlineData("{deviceSelector: {physical: true, driver: ixgbe}, mtu: 9000}", Severity.Warning)]
    [InlineData("{interface: eth0, mtu: 9000}", Severity.Warning)]
    [InlineData("{interface: eth1, mtu: 9000}, {interface: eth0, dhcp: true}", null)]
    [InlineData("{interface: eth1, addresses: [172.16.0.1/24]}", null)]
    [InlineData("{interface: eth1, dhcp: false}", null)]
    [InlineData("{interface: eth1, ignore: true}", null)]
    public void An_interface_of_the_old_form_needs_DHCP_or_an_address(string items, Severity? expected) =>
        Assert.Equal(expected, Judge("1.11.5", $"machine: {{network: {{interfaces: [{items}]}}}}", "10.0.0.21"));

    private static Severity? Judge(string talos, string patch, string address)
    {
        var request = Rendered.Request(talos, NodeRole.Worker, node => node with { Address = address });
        var finding = NodeRenderer.Check(request with { Patches = [new PatchSource("patch.yaml", patch)] }).SingleOrDefault();
        Assert.True(finding is null || (finding.Line == 1 && finding.Message.EndsWith("unreachable", StringComparison.Ordinal)));
        return finding?.Severity;
    }
}
