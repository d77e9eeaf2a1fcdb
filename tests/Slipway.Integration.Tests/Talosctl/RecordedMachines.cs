using Slipway.Integration.Tests.Rehearsal.Nodes;
using Slipway.Integration.Tests.Rehearsal.Serving;
using Slipway.Rehearsal;
using Slipway.Rehearsal.Nodes;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Integration.Tests.Talosctl;

/// <summary>
/// Rehearsed machines in the states of the recorded one. w2 is blank. w1 was installed with a validator's profile and data disks that are
/// too small, and upgraded to an installer with the filter; no CNI runs there. cp1 is one of three control planes, is ready, and has
/// a patch with their virtual IP.
/// </summary>
public sealed class RecordedMachines : IAsyncLifetime
{
    private const string Installer = "registry.example/filter:v1.13.9";

    private RehearsalBench _bench = null!;
    private CommandFolder? _folder;

    internal RehearsedNode Worker => _bench.Node("w1");

    internal string VirtualIp => _bench.Host.Endpoint.Host;

    /// <param name="state">A folder of the recordings: <c>maintenance</c>, <c>worker</c> or <c>controlplane</c>.</param>
    internal Task<string> GetAsync(string state, string type) =>
        new TalosctlProgram(_folder!.Path, _folder.At("talosconfig")).MustAsync(
            state == "maintenance"
                ? ["get", type, "-o", "json", "-n", $"{_bench.Node("w2").Info.Address}", "--insecure"]
                : ["get", type, "-o", "json", "-n", $"{_bench.Node(state == "worker" ? "w1" : "cp1").Info.Address}"]
        );

    public async ValueTask InitializeAsync()
    {
        _bench = await RehearsalBench.StartAsync("v1.13.9", 3, 2, FaultText.Parse("misconfig:small-data-disks@w1"));
        var profile = $$"""
            patches:
              controlPlane: [{apiVersion: v1alpha1, kind: Layer2VIPConfig, name: {{VirtualIp}}, link: enp1s0f0np0}]
            xdp: {mode: observe, stake: {rpc: "http://127.0.0.1:8899"} }
            profiles:
              agave: {installer: "{{Installer}}", cpus: {housekeeping: "0", network: "1", workload: 2-3}, nic: {queues: 1} }

            """;
        _folder = new CommandFolder(profile + _bench.Host.ClusterYaml(), ConfigText.Secrets);
        foreach (
            var command in (string[][])
                [
                    ["config", "render", "--show-secrets", "--output-dir", "configs"],
                    ["talosconfig"],
                ]
        )
        {
            var run = await _folder.Run(command);
            Assert.True(run.ExitCode == 0, run.Error);
        }

        await _bench.ConfigureAsync("cp1", _folder.Read("configs/cp1.yaml"));
        _bench.Node("cp1").Bootstrap();
        await _bench.Until(() => _bench.Node("cp1").StaticPodsUp);
        string[] others = ["cp2", "cp3", "w1"];
        await Task.WhenAll(others.Select(name => _bench.ConfigureAsync(name, _folder.Read($"configs/{name}.yaml"))));
        var boot = Worker.BootId;
        Worker.UpgradeLegacy(Installer, stage: false, force: false);
        await _bench.Until(() => Worker.BootId != boot && Worker is { Stage: MachineStage.Running, HasNodeStatus: true });
        lock (Worker.Simulation.Gate)
        {
            _bench.Node("cp1").SetKubernetesReady(true);
        }
    }

    public async ValueTask DisposeAsync()
    {
        _folder?.Dispose();
        await _bench.DisposeAsync();
    }
}
