using Slipway.Integration.Tests.Cli.Commands;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Integration.Tests.Talosctl;

/// <summary>Machine configs, patches and secrets, judged by real talosctl and by Slipway in turn.</summary>
[Trait("Needs", "talosctl")]
public sealed class ConfigFilesTests : IDisposable
{
    /// <summary>Both roles, every client, bonds, VLANs, data disks, the firewall and the filter.</summary>
    private const string Spec = """
        name: prod
        endpoint: https://api.example.org:6443
        talos: {version: v1.12.11}
        kubernetes: {version: v1.33.5}
        network:
          podCIDRs: [10.128.0.0/16, "fd00:10:128::/56"]
          serviceCIDRs: [10.112.0.0/16, "fd00:10:112::/112"]
          operatorCIDRs: [192.0.2.0/24]
          mtu: 9000
        policies: {hostFirewall: true}
        xdp: {mode: enforce, stake: {rpc: "https://rpc.example.org"}}
        profiles:
          agave: {installer: registry.example/filter:v1.12.11}
          agave-xdp: {installer: registry.example/filter:v1.12.11}
          firedancer: {installer: registry.example/filter:v1.12.11}
          rpc: {installer: registry.example/filter:v1.12.11}
          tuned:
            client: agave-xdp
            installer: registry.example/filter:v1.12.11
            bootloader: grub
            cpus: {housekeeping: 0-1, network: 2-3, workload: 4-31, numaNode: 0, governor: performance, wholeCores: true}
            hugepages: {1Gi: 2, 2Mi: 1024}
            nic: {queues: 2, rxRing: 4096, txRing: 1024, features: {rx-gro-hw: false}, napiThreads: true}
            kernelArgs: [iommu.passthrough=1]
            bpfJitHarden: 1
        nodes:
          - {name: cp1, address: 10.0.0.11, role: controlplane, install: {disk: /dev/sda}, interface: {name: enp1s0}}
          - name: cp2
            address: 10.0.0.12
            role: controlplane
            install: {wwid: eui.0025388b710116a1, wipe: true}
            interface: {name: bond0, bond: {members: [{name: enp1s0}, {name: enp2s0}], lacpRate: fast}}
            labels: {example.org/rack: "12"}
            taints: {example.org/reserved: "etcd:NoSchedule"}
          - name: cp3
            address: 10.0.0.13
            role: controlplane
            install: {serial: S3}
            interface:
              name: bond0
              bond: {members: [{mac: "52:54:00:00:00:01"}, {pci: "0000:81:00.1"}], mode: balance-xor, xmitHashPolicy: layer3+4}
              vlan: {id: 100, addresses: [10.0.0.13/24], gateway: 10.0.0.1}
          - {name: plain, address: 10.0.0.20, role: worker, install: {serial: S4}, interface: {name: enp1s0}}
          - {name: agave, address: 10.0.0.21, role: worker, install: {serial: S5}, interface: {name: enp1s0}, profile: agave}
          - {name: xdp, address: 10.0.0.22, role: worker, install: {serial: S6}, interface: {name: enp1s0}, profile: agave-xdp}
          - {name: dancer, address: 10.0.0.23, role: worker, install: {serial: S7}, interface: {name: enp1s0}, profile: firedancer}
          - name: rpc
            address: 10.0.0.24
            role: worker
            profile: rpc
            install: {serial: S8}
            interface: {name: enp1s0, vlan: {id: 100, addresses: [10.0.0.24/24], gateway: 10.0.0.1}}
          - name: tuned
            address: 10.0.0.25
            role: worker
            profile: tuned
            install: {serial: S9}
            disks: {ledger: {serial: L1}, accounts: {wwid: eui.0025388b710116a2, filesystem: ext4}}
            interface: {name: enp1s0, addresses: [10.0.0.25/24], gateway: 10.0.0.1}
        """;

    private readonly CommandFolder _folder = new(Spec);

    private TalosctlProgram Talosctl => new(_folder.Path);

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("v1.10.9")]
    [InlineData("v1.11.6")]
    [InlineData("v1.12.11")]
    public async Task Every_rendered_config_passes_the_strict_validation(string talos)
    {
        File.WriteAllText(_folder.At("cluster.yaml"), Spec.Replace("v1.12.11", talos, StringComparison.Ordinal));
        await SlipwayAsync("config", "render", "--show-secrets", "--output-dir", "configs");

        var configs = Directory.GetFiles(_folder.At("configs"), "*.yaml");
        Assert.Equal(9, configs.Length);
        foreach (var config in configs)
        {
            Assert.Contains(
                "is valid",
                await Talosctl.MustAsync("validate", "--strict", "--mode", "metal", "-c", config),
                StringComparison.Ordinal
            );
        }

        Assert.All(["NetworkRuleConfig", "ExtensionServiceConfig", "UserVolumeConfig", "EthernetConfig"], kind =>
            Assert.Contains($"kind: {kind}", _folder.Read("configs/tuned.yaml"), StringComparison.Ordinal)
        );
    }

    [Theory]
    [InlineData("v1.10.9")]
    [InlineData("v1.11.6")]
    [InlineData("v1.12.11")]
    public async Task Second_networks_and_gateways_of_hosters_pass_the_strict_validation(string talos)
    {
        File.WriteAllText(_folder.At("cluster.yaml"), HostedNetworkTests.Hosted.Replace("v1.12.11", talos, StringComparison.Ordinal));
        await SlipwayAsync("config", "render", "--show-secrets", "--output-dir", "configs");

        foreach (var node in (string[])["cp1", "w1", "w2"])
        {
            var said = await Talosctl.MustAsync("validate", "--strict", "--mode", "metal", "-c", $"configs/{node}.yaml");
            Assert.Contains("is valid", said, StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData("{machine: {sysctls: {vm.swappiness: '1', net.core.rmem_max: '4096'}, certSANs: [a.example]}}")]
    [InlineData("{cluster: {network: {podSubnets: [10.9.0.0/16]}}, machine: {install: {wipe: true, extraKernelArgs: [quiet]}}}")]
    [InlineData("{machine: {sysctls: {net.core.rmem_max: {$patch: delete}}, kubelet: {extraConfig: {maxPods: 50}}}}")]
    [InlineData("{apiVersion: v1alpha1, kind: EthernetConfig, name: enp1s0, rings: {rx: 512}, features: {rx-gro: false}}")]
    [InlineData("{apiVersion: v1alpha1, kind: UserVolumeConfig, name: ledger, $patch: delete}")]
    [InlineData(
        "{apiVersion: v1alpha1, kind: KmsgLogConfig, name: remote, url: 'tcp://192.0.2.1:514'}\n---\n{machine: {time: {servers: [a]}}}"
    )]
    public async Task A_patch_gives_the_same_config_in_both_programs(string patch)
    {
        await WritePatchAsync(patch);

        await Talosctl.MustAsync("machineconfig", "patch", "configs/tuned.yaml", "-p", "@patch.yaml", "-o", "theirs.yaml");
        File.WriteAllText(_folder.At("ours.yaml"), await SlipwayAsync("config", "patch", "configs/tuned.yaml", "-p", "@patch.yaml"));

        // An empty patch brings a config into talosctl's order and style.
        var ours = await Talosctl.MustAsync("machineconfig", "patch", "ours.yaml", "-p", "{machine: {}}");
        Assert.Equal(_folder.Read("theirs.yaml").Trim(), ours.Trim());
        Assert.Equal(2, (await _folder.Run("config", "diff", "configs/tuned.yaml", "theirs.yaml")).ExitCode);
    }

    [Theory]
    [InlineData("{machine: {sysctl: {vm.swappiness: '1'}}}")]
    [InlineData("{machine: {sysctls: {not.there: {$patch: delete}}}}")]
    [InlineData("[{op: add, path: /machine/certSANs, value: [a.example]}]")]
    public async Task A_patch_is_refused_by_both_programs(string patch)
    {
        await WritePatchAsync(patch);

        Assert.Equal(1, (await Talosctl.RunAsync("machineconfig", "patch", "configs/tuned.yaml", "-p", "@patch.yaml")).Exit);
        var ours = await _folder.Run("config", "patch", "configs/tuned.yaml", "-p", "@patch.yaml", "--talos-version", "1.12");
        Assert.Equal(Slipway.Cli.ExitCodes.BadInput, ours.ExitCode);
    }

    [Fact]
    public async Task Secrets_and_configs_go_to_talosctl_and_come_back_unchanged()
    {
        await Talosctl.MustAsync("gen", "config", "prod", "https://api.example.org:6443", "--with-secrets", "secrets.yaml");
        await SlipwayAsync("config", "validate", "controlplane.yaml", "--talos-version", "1.12");
        await SlipwayAsync("config", "validate", "worker.yaml", "--talos-version", "1.12");
        await SlipwayAsync("secrets", "generate", "--from-controlplane-config", "controlplane.yaml", "--output-file", "back.yaml");
        Assert.Equal(Secrets("secrets.yaml"), Secrets("back.yaml"));

        await SlipwayAsync("config", "render", "--show-secrets", "--output-dir", "configs");
        await Talosctl.MustAsync("gen", "secrets", "--from-controlplane-config", "configs/cp1.yaml", "-o", "theirs.yaml");
        Assert.Equal(Secrets("secrets.yaml"), Secrets("theirs.yaml"));

        // The programs differ in which values they quote.
        string Secrets(string file) => _folder.Read(file).Replace("\"", "", StringComparison.Ordinal);
    }

    private async Task WritePatchAsync(string patch)
    {
        await SlipwayAsync("config", "render", "--node", "tuned", "--show-secrets", "--output-dir", "configs");
        File.WriteAllText(_folder.At("patch.yaml"), patch);
    }

    private async Task<string> SlipwayAsync(params string[] args)
    {
        var run = await _folder.Run(args);
        Assert.True(run.ExitCode == 0, run.Out + run.Error);
        return run.Out;
    }
}
