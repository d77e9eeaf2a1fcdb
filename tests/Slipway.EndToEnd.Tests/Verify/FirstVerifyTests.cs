using System.Text.Json.Nodes;
using Slipway.EndToEnd.Tests.Kills;
using Slipway.Rehearsal.Kubernetes.Json;
using Slipway.Testing.Credentials;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.EndToEnd.Tests.Verify;

/// <summary>On a healthy cluster, <c>verify</c> passes at the first try.</summary>
public sealed class FirstVerifyTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("slipway-verify-");

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task It_finds_its_own_connection_in_audit_mode_directly_after_a_wipe()
    {
        await using var lab = await Lab.StartAsync(controlPlanes: 1, workers: 1, Cancel);
        var early = await lab.SlipwayAsync("verify", "--brief");
        Assert.Equal(5, early.ExitCode);
        Assert.Contains("the machines are blank; run 'slipway up'", early.Out, StringComparison.Ordinal);
        var up = await lab.UpAsync();
        Assert.True(up.ExitCode == 0, up.Error + up.Out);
        Assert.Matches("met: network policies are loaded on .* in audit mode", up.Error);
        Assert.DoesNotContain("policies are in force", up.Error, StringComparison.Ordinal);
        await RunAsync("reprovision", "w1", "--yes");

        var report = JsonNode.Parse(await RunAsync("verify", "-o", "json"));

        var proofs = report.Items("lines").Single(line => line.Text("id") == "hubble.export").Items("proofs").ToList();
        Assert.Equal(["w1", "cp1"], proofs.Select(proof => $"{proof["nodes"]![0]}"));
        Assert.Matches("^slipway-probe-.* TCP 9: would be dropped$", proofs[0].Text("value"));
        Assert.True(proofs[1].Flag("configured"));

        string[] delete = ["--kubeconfig", ".slipway/rehearsal/kubeconfig", "-n", "kube-system", "delete", "deployment", "hubble-relay"];
        Assert.Equal(0, (await SlipwayProcess.RunAsync(new() { Program = Tools.Kubectl, Folder = lab.Folder }, delete)).ExitCode);
        var broken = await lab.SlipwayAsync("verify", "--brief", "--passive");
        Assert.Matches(@"(?s)[?✗]  Hubble shows flows.*hubble-relay\s+missing\s+fix: run 'slipway up'", broken.Out);

        async Task<string> RunAsync(params string[] command)
        {
            var run = await lab.SlipwayAsync(command);
            Assert.True(run.ExitCode == 0, run.Error + run.Out);
            return run.Out;
        }
    }

    [Fact]
    public async Task It_passes_with_a_private_network_on_a_bond_under_Cilium_1_20()
    {
        const string Spec = """
            name: hosted
            endpoint: https://203.0.113.11:6443
            talos: {version: v1.13.9}
            kubernetes: {version: v1.36.4}
            cilium: {version: v1.20.1, masquerade: ebpf}
            network: {operatorCIDRs: [192.0.2.0/24]}
            policies: {audit: false, gossip: 8000-8030}
            nodes:
              - name: cp1
                address: 203.0.113.11
                role: controlplane
                install: {serial: A1}
                interface: {name: eth0, addresses: [203.0.113.11/31], gateway: 203.0.113.10}
                privateInterface: {name: eth0, vlan: {id: 4000, addresses: [10.0.0.11/24]}}
              - name: w1
                address: 198.51.100.21
                role: worker
                profile: agave
                install: {serial: A2}
                interface:
                  name: bond0
                  bond: {members: [{name: eth0}, {name: eth1}]}
                  addresses: [198.51.100.21/31]
                  gateway: 198.51.100.20
                privateInterface: {name: bond0, vlan: {id: 4000, addresses: [10.0.0.21/24]}}
            """;
        await File.WriteAllTextAsync(Path.Combine(_folder.FullName, "cluster.yaml"), Spec, Cancel);

        var run = await SlipwayProcess.InMemoryAsync(
            _folder.FullName,
            "rehearse",
            "-f",
            "cluster.yaml",
            "--verify",
            "--secrets",
            SharedSecrets.File
        );

        Assert.True(run.ExitCode == 0, run.Error + run.Out);
        Assert.Contains("✓  Network policies are enforced", run.Out, StringComparison.Ordinal);
    }
}
