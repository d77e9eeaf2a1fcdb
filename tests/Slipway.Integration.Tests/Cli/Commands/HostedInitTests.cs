using Slipway.Core.Cilium;
using Slipway.Core.Fit;
using Slipway.Core.Spec;
using Slipway.MachineConfig.Versions;
using Slipway.Rehearsal;
using Slipway.Rehearsal.Hardware;
using Slipway.Testing.Configs;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Integration.Tests.Cli.Commands;

/// <summary>What init drafts from machines that have a hoster's network.</summary>
public sealed class HostedInitTests
{
    private const string First = "enp1s0f0np0";
    private const string Second = "enp1s0f1np1";

    [Fact]
    public async Task Static_addresses_gateways_a_bond_and_a_private_VLAN_are_drafted_as_they_are()
    {
        var spec = await DraftAsync(index =>
            [
                new("bond0")
                {
                    Members = [First, Second],
                    Addresses = [$"203.0.113.1{index}/32", $"2001:db8:{index + 1}::2/64"],
                    Routes = [("198.51.100.1/32", null), ("", "198.51.100.1"), ("", "fe80::1")],
                    DnsServers = ["198.51.100.53"],
                    NtpServers = ["198.51.100.123"],
                },
                new("bond0.4000")
                {
                    Mtu = 1400,
                    Addresses = [$"10.7.0.1{index}/24"],
                    Routes = [("10.8.0.0/16", "10.7.0.1")],
                },
            ]
        );

        var network = spec.NetworkOf(spec.Nodes[1]);
        Assert.Equal(
            [
                "bond0 Bond 1500 203.0.113.11/32 2001:db8:2::2/64 198.51.100.1/32> 0.0.0.0/0>198.51.100.1 ::/0>fe80::1",
                "bond0.4000 Vlan 1400 10.7.0.11/24 10.8.0.0/16>10.7.0.1",
            ],
            NetworkText.Describe(network)
        );
        Assert.Equal([First, Second], network.Links[0].Lower);
        Assert.Equal("bond0.4000", network.ClusterLink!.Name);
        // The VLAN is one L2 network, and the public links are not.
        Assert.Equal((TunnelProtocol.None, MasqueradeProfile.Ebpf), (spec.Network.Tunnel, spec.Cilium.Masquerade));
        Assert.Empty(NetworkFit.Check(spec, "cluster.yaml"));
        // The DNS and NTP servers of the boot medium are kept.
        Assert.Equal(2, spec.Nodes[1].Patches.Count);
    }

    [Fact]
    public async Task Leases_stay_leases_and_the_public_link_is_the_interface_whichever_link_was_reached()
    {
        var spec = await DraftAsync(index =>
            [
                new(First) { IsLeased = true, Addresses = [$"10.7.0.1{index}/24"] },
                new(Second)
                {
                    IsLeased = true,
                    Addresses = [$"203.0.113.1{index}/24"],
                    Routes = [("", "203.0.113.1")],
                    DnsServers = ["203.0.113.2"],
                },
            ]
        );

        Assert.Equal(["10.7.0.0/24"], spec.Network.PrivateCidrs);
        Assert.All(spec.Nodes, node => Assert.Equal((Second, First), (node.Interface!.Name, node.PrivateInterface!.Name)));
        Assert.All(spec.Nodes.SelectMany(node => node.Interfaces), link => Assert.Empty(link.Addresses));
        Assert.All(spec.Nodes, node => Assert.Empty(node.Patches));
    }

    [Fact]
    public async Task Second_networks_that_do_not_reach_each_other_are_not_used()
    {
        var spec = await DraftAsync(index =>
            [
                new(First) { Addresses = [$"203.0.113.1{index}/29"], Routes = [("198.51.100.1/32", null), ("", "198.51.100.1")] },
                new(Second)
                {
                    IsLeased = true,
                    Addresses = [$"10.{index + 1}.0.5/24"],
                    DnsServers = ["198.51.100.53"],
                },
            ]
        );

        Assert.All(spec.Nodes, node => Assert.Null(node.PrivateInterface));
        Assert.Equal("198.51.100.1", spec.Nodes[0].Interface!.Gateway);
        Assert.Equal(["203.0.113.8/29"], spec.Network.PrivateCidrs);
        // The DNS server of the unused lease is kept.
        Assert.Single(spec.Nodes[0].Patches);
    }

    [Theory]
    [InlineData("203.0.113", true)]
    [InlineData("10.7.0", false)]
    public async Task A_tunnel_across_public_addresses_is_encrypted(string network, bool isEncrypted)
    {
        var spec = await DraftAsync(index =>
            [
                new(First)
                {
                    Addresses = [$"{network}.1{index}/32"],
                    Routes = [($"{network}.1/32", null), ("", $"{network}.1")],
                    DnsServers = ["198.51.100.53"],
                },
            ]
        );

        Assert.Equal(TunnelProtocol.Vxlan, spec.Network.Tunnel);
        Assert.Equal(isEncrypted, $"{CiliumValues.For(spec)["encryption"]?["type"]}" == "wireguard");
        Assert.Empty(NetworkFit.Check(spec, "cluster.yaml"));
    }

    private static async Task<ClusterSpec> DraftAsync(Func<int, IReadOnlyList<HostedLink>> hosted)
    {
        using var clock = VirtualClock.Leaping();
        var options = new RehearsalOptions
        {
            ControlPlanes = 1,
            Workers = 1,
            Talos = new ReleaseVersion(1, 13, 9),
            Kubernetes = new ReleaseVersion(1, 33, 5),
            Time = clock,
            Hosted = hosted,
        };
        await using var host = await RehearsalHost.StartAsync(options, TestContext.Current.CancellationToken);
        var nodes = string.Join(',', host.Nodes.Select(machine => machine.Address));
        var draft = await CliRun.StartAsync("init", "--offline", "--nodes", nodes);
        Assert.True(draft.ExitCode == 0, draft.Error);

        using var folder = new CommandFolder(draft.Out);
        var validation = await folder.Run("validate");
        Assert.True(validation.ExitCode == 0, validation.Error + draft.Out);
        return SpecReader.Read("cluster.yaml", draft.Out).Spec!;
    }
}
