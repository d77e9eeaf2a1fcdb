using Slipway.Core.Configs;
using Slipway.Core.Planning;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Versions;
using Slipway.Testing.Configs;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Integration.Tests.Core.Subsystems.Machines.Configs;

/// <summary>Which addresses kubelet and etcd use between the test of a new network and the reboot.</summary>
public sealed class NetworkFirstTests
{
    private const string Vlan = "privateInterface: {name: eth0, vlan: {id: 4000, addresses: [10.0.0.11/24]}}";

    [Theory]
    [InlineData("v1.11.6", "")]
    [InlineData("v1.12.11", "")]
    [InlineData("v1.14.0", "")]
    [InlineData("v1.12.11", "privateCIDRs: [10.0.0.0/24, 203.0.113.0/24]")]
    public async Task A_link_with_a_lower_address_moves_neither_of_them_and_the_reboot_is_still_owed(string version, string before)
    {
        using var folder = new CommandFolder(Spec(before, ""));
        var live = await RenderAsync();
        await File.WriteAllTextAsync(
            folder.At("cluster.yaml"),
            Spec("privateCIDRs: [203.0.113.0/24]", Vlan),
            TestContext.Current.CancellationToken
        );
        var (wanted, talos) = (await RenderAsync(), ReleaseVersion.Parse(version));

        var first = NetworkFirst.Select(live, wanted, talos)!.Reveal();

        var network = NetworkText.Read(first);
        Assert.Contains(network.Links, link => link.Name == "eth0.4000");
        Assert.Equal("203.0.113.11 203.0.113.11", string.Join(' ', network.KubeletAddresses.Concat(network.EtcdAddresses)));
        Assert.Equal(ActionCost.Reboot, ApplyCost.Estimate(ConfigDiff.Between(first, wanted), talos));

        string Spec(string keys, string link) =>
            $$"""
                name: lab
                endpoint: https://203.0.113.11:6443
                talos: {version: {{version}}}
                kubernetes: {version: v1.33.5}
                network:
                  operatorCIDRs: [192.0.2.0/24]
                  {{keys}}
                nodes:
                  - name: cp1
                    address: 203.0.113.11
                    role: controlplane
                    install: {serial: S1}
                    interface: {name: eth0, addresses: [203.0.113.11/31], gateway: 203.0.113.10}
                    {{link}}
                """;

        async Task<string> RenderAsync()
        {
            var run = await folder.Run("config", "render", "--show-secrets", "--node", "cp1");
            Assert.True(run.ExitCode == 0, run.Error);
            return run.Out;
        }
    }
}
