using Slipway.Testing.Credentials;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.EndToEnd.Tests.Rehearse;

/// <summary>
/// A spec that was written for real machines is rehearsed as it is: its names, patches and versions, on machines of this process.
/// </summary>
public sealed class OwnSpecTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("slipway-own-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task A_users_own_spec_comes_up_under_its_own_names_and_leaves_nothing_beside_it()
    {
        await WriteAsync("labels.yaml", "machine: {nodeLabels: {rack: r7}}\n");
        await WriteAsync(
            "cluster.yaml",
            """
            name: prod
            endpoint: https://10.0.0.10:6443
            talos: {version: v1.12.11}
            kubernetes: {version: v1.34.1}
            network: {operatorCIDRs: [192.0.2.0/24]}
            patches: {all: [labels.yaml]}
            xdp: {mode: observe}
            nodes:
              - {name: fra-cp-1, address: 10.0.0.11, role: controlplane, install: {disk: /dev/sda}}
              - name: fra-val-1
                address: 10.0.0.21
                role: worker
                profile: agave
                talos: {version: v1.13.9}
                install: {serial: S1}
                interface: {name: eth7, addresses: [10.0.0.21/24], gateway: 10.0.0.1}
            """
        );

        var run = await RehearseAsync();

        Assert.True(run.ExitCode == 0, run.Error);
        Assert.Contains("fra-val-1", run.Out, StringComparison.Ordinal);
        Assert.Contains("v1.12.11", run.Out, StringComparison.Ordinal);
        Assert.Contains("A second run would change nothing.", run.Out, StringComparison.Ordinal);
        Assert.Equal(
            ["cluster.yaml", "labels.yaml"],
            _folder.EnumerateFileSystemInfos().Select(file => file.Name).Order(StringComparer.Ordinal)
        );
    }

    [Fact]
    public async Task The_machines_have_the_installers_NICs_disks_and_leases_that_the_spec_names()
    {
        await WriteAsync(
            "cluster.yaml",
            $$$$"""
            name: prod
            endpoint: https://10.0.0.10:6443
            talos: {version: v1.13.9, installer: 'factory.talos.dev/metal-installer/{{{{new string('a', 64)}}}}:v1.13.9'}
            kubernetes: {version: v1.34.1}
            network: {operatorCIDRs: [192.0.2.0/24], mtu: 1500}
            patches: {all: [{apiVersion: v1alpha1, kind: ExtensionServiceConfig, name: nut-client, environment: [A=b]}]}
            nodes:
              - name: cp1
                address: 10.0.0.11
                maintenanceAddress: 10.0.0.143
                role: controlplane
                install: {serial: S1}
                patches:
                  - machine:
                      network:
                        interfaces:
                          - {interface: eth5, addresses: [10.5.0.11/24]}
                          - {deviceSelector: {hardwareAddr: "02:00:00:00:00:11"}, addresses: [10.0.0.11/24]}
                          - {deviceSelector: {driver: igb, pciID: "8086:*"}, vlans: [{vlanId: 6, addresses: [10.6.0.11/24]}]}
                          - interface: bond0
                            bond: {mode: active-backup, deviceSelectors: [{permanentAddr: "0c:42:*"}, {busPath: "0000:81:00.1"}]}
                            addresses: [10.7.0.11/24]
              - name: w2
                address: 10.0.0.22
                role: worker
                install: {serial: S3}
                patches:
                  - {apiVersion: v1alpha1, kind: LinkAliasConfig, name: lan, selector: {match: 'glob("02:*", mac(link.permanent_addr))'}}
                  - machine: {network: {interfaces: [{interface: lan, addresses: [10.0.0.22/24]}]}}
              - name: w1
                address: 10.0.0.21
                role: worker
                install: {serial: S2}
                talos: {installer: 'registry.example/installer:v1.13.9-xdp0.3.1-dd576108'}
                patches:
                  - {apiVersion: v1alpha1, kind: LinkAliasConfig, name: lan, selector: {match: 'glob("02:*", mac(link.permanent_addr))'}}
                  - {apiVersion: v1alpha1, kind: LinkConfig, name: lan, addresses: [{address: 10.0.0.21/24}]}
                  - {apiVersion: v1alpha1, kind: BridgeConfig, name: br0, links: [eno2], addresses: [{address: 10.5.0.21/24}]}
                  - apiVersion: v1alpha1
                    kind: UserVolumeConfig
                    name: data
                    provisioning: {diskSelector: {match: 'disk.serial == "X1"'}, minSize: 10GB}
            """
        );

        var run = await RehearseAsync();

        Assert.True(run.ExitCode == 0, run.Error);
        // The leases are .1 to .3.
        Assert.Matches(@"cp1 +127\S+\.4 ", run.Out);
    }

    [Fact]
    public async Task Blank_machines_get_the_images_of_a_spec_in_any_directory()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        var lab = Path.Combine(_folder.FullName, "lab");
        using var rehearsal = SlipwayProcess.Launch(
            new(),
            ["rehearse", "--blank", "--control-planes", "1", "--workers", "0", "--dir", lab]
        );
        try
        {
            await rehearsal.StandardError.ReadLineAsync(cancellationToken).AsTask().WaitAsync(SlipwayProcess.Patience, cancellationToken);
            var spec = await File.ReadAllTextAsync(Path.Combine(lab, "cluster.yaml"), cancellationToken);
            const string Role = "role: controlplane";
            await WriteAsync("cluster.yaml", spec.Replace(Role, $"{Role}\n  talos: {{kernelArgs: [nosmt]}}", StringComparison.Ordinal));
            SharedSecrets.CopyTo(_folder.FullName);

            var up = await SlipwayProcess.InMemoryAsync(_folder.FullName, "up", "--yes");
            var plan = await SlipwayProcess.InMemoryAsync(_folder.FullName, "plan", "--detailed-exitcode");

            Assert.True(up.ExitCode == 0, up.Error);
            Assert.True(plan.ExitCode == 0, plan.Out);
        }
        finally
        {
            rehearsal.Kill(entireProcessTree: true);
            await rehearsal.WaitForExitAsync(CancellationToken.None);
        }
    }

    [Fact]
    public async Task A_mistake_in_a_patch_is_told_before_anything_is_started()
    {
        await WriteAsync("bad.yaml", "machine:\n  kubelet: [not, a, map]\n");
        await WriteAsync(
            "cluster.yaml",
            """
            name: prod
            endpoint: https://10.0.0.10:6443
            talos: {version: v1.13.9}
            kubernetes: {version: v1.34.1}
            patches: {all: [bad.yaml]}
            nodes: [{name: cp1, address: 10.0.0.11, role: controlplane, install: {disk: /dev/sda}}]
            """
        );

        var run = await RehearseAsync();

        Assert.Equal(3, run.ExitCode);
        Assert.Contains("bad.yaml:2:", run.Error, StringComparison.Ordinal);
    }

    private Task WriteAsync(string name, string text) =>
        File.WriteAllTextAsync(Path.Combine(_folder.FullName, name), text, TestContext.Current.CancellationToken);

    private Task<SlipwayProcess> RehearseAsync() =>
        SlipwayProcess.InMemoryAsync(_folder.FullName, "rehearse", "-f", "cluster.yaml", "--progress", "plain");
}
