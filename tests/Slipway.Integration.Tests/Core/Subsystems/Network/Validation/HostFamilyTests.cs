using System.Text.Json.Nodes;
using Slipway.Core.Fit;
using Slipway.Core.Refusals;
using Slipway.Testing.Clusters;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Integration.Tests.Core.Subsystems.Network.Validation;

/// <summary>Cilium's host firewall drops the address family that the pods lack.</summary>
public sealed class HostFamilyTests
{
    private const string Ipv4 = "podCIDRs: [10.244.0.0/16]";

    private const string Ipv6 = "podCIDRs: ['fd00:10:244::/48'], serviceCIDRs: ['fd00:10:96::/112']";

    private const string Both = "podCIDRs: [10.244.0.0/16, 'fd00:10:244::/48'], serviceCIDRs: [10.96.0.0/12, 'fd00:10:96::/112']";

    [Theory]
    [InlineData("2001:db8::11", Ipv4, "", 3, "error: .*reaches cp1 at 2001:db8::11.*drops all of a node's IPv6")]
    [InlineData("10.0.0.11", Ipv4, "", 0, "warning: .*cp1 has the address 2001:db8::11.*drops all of a node's IPv6")]
    [InlineData("2001:db8::11", Ipv6, "", 3, "error: .*API is at 10.0.0.11.*drops all of a node's IPv4")]
    [InlineData("2001:db8::11", Both, "", 0, @"\A\z")]
    [InlineData("2001:db8::11", Ipv4, "enabled: false", 0, @"\A\z")]
    public async Task Validate_refuses_a_needed_family_and_warns_about_another(
        string address,
        string ranges,
        string policies,
        int code,
        string said
    )
    {
        using var folder = new CommandFolder(
            $$"""
            name: lab
            endpoint: https://10.0.0.11:6443
            talos: {version: v1.13.9}
            kubernetes: {version: v1.36.4}
            cilium: {version: v1.20.1, masquerade: ebpf}
            network: {operatorCIDRs: [192.0.2.0/24], mtu: 1500, {{ranges}} }
            policies: { {{policies}} }
            allowSchedulingOnControlPlanes: true
            nodes:
              - name: cp1
                address: "{{address}}"
                role: controlplane
                install: {serial: A1}
                interface: {name: eth0, addresses: [10.0.0.11/24, "2001:db8::11/64"], gateway: 10.0.0.1, gateway6: "fe80::1"}
            """
        );

        var run = await folder.Run("validate");

        Assert.True(run.ExitCode == code, run.Error);
        Assert.Matches(said, run.Error);
        Assert.Equal(0, (await folder.Run("config", "render")).ExitCode);
        var simulation = await folder.Run("policy", "simulate", "--from", "2001:db8:f::5", "--to", "cp1", "--port", "50000", "-o", "json");
        Assert.Equal(said.EndsWith("IPv6", StringComparison.Ordinal), simulation.Out.Contains("the pods lack", StringComparison.Ordinal));
    }

    [Fact]
    public void Up_does_not_switch_such_a_firewall_on_and_goes_on_where_it_runs_already()
    {
        var sample = Sample.Desired();
        var open = sample with { Spec = sample.Spec with { Endpoint = new("https://[2001:db8::1]:6443") }, CiliumValues = [] };
        var closed = open with { CiliumValues = Firewall() };
        var changed = closed with { CiliumValues = Firewall() };
        changed.CiliumValues["MTU"] = 1400;

        Assert.Contains("IPv6", Assert.Single(PodNetworkRefusals.Find(closed, Sample.Converged(open))).Message, StringComparison.Ordinal);
        Assert.Single(PodNetworkRefusals.Find(closed, Sample.Blank(closed)));
        Assert.Empty(PodNetworkRefusals.Find(changed, Sample.Converged(closed)));
    }

    [Theory]
    [InlineData("2001:db8::11/64", 1)]
    [InlineData("fe80::11/64", 0)]
    public void The_plan_warns_about_an_address_that_a_router_gave(string address, int warnings)
    {
        var desired = Sample.Desired() with { CiliumValues = Firewall() };
        var observed = Sample.Blank(desired);
        var nodes = observed.Nodes.ToDictionary(
            node => node.Key,
            node => node.Value with { Links = [new("eth0", "", 1500, true, null, 0, [address])] }
        );

        Assert.Equal(warnings, HostFamilyFit.WarnAboutLeases(desired, observed with { Nodes = nodes }).Count());
    }

    private static JsonObject Firewall() => new() { ["hostFirewall"] = new JsonObject { ["enabled"] = true } };
}
