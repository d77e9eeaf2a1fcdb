using Slipway.Rehearsal;
using Slipway.Rehearsal.Nodes;
using Slipway.Tests.Cli.Commands;
using Slipway.Tests.Rehearsal.Nodes;
using Slipway.Tests.Rehearsal.Serving;

namespace Slipway.Tests.Talosctl;

/// <summary>
/// Rehearsed machines in the states of the recorded one. w2 is blank. w1 was installed with a validator's profile and data disks that are
/// too small, and upgraded to an installer with the filter; no CNI runs.
/// </summary>
public sealed class RecordedMachines : IAsyncLifetime
{
    private const string Installer = "registry.example/filter:v1.13.9";

    private RehearsalBench _bench = null!;
    private CommandFolder? _folder;

    internal RehearsedNode Worker => _bench.Node("w1");

    /// <param name="state">A folder of the recordings: <c>maintenance</c> or <c>worker</c>.</param>
    internal Task<string> GetAsync(string state, string type) =>
        new TalosctlProgram(_folder!.Path, _folder.At("talosconfig")).MustAsync(
            state == "worker"
                ? ["get", type, "-o", "json", "-n", $"{Worker.Info.Address}"]
                : ["get", type, "-o", "json", "-n", $"{_bench.Node("w2").Info.Address}", "--insecure"]
        );

    public async ValueTask InitializeAsync()
    {
        _bench = await RehearsalBench.StartAsync("v1.13.9", 1, 2, FaultText.Parse("misconfig:small-data-disks@w1"));
        var profile = $$"""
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
        await _bench.ConfigureAsync("w1", _folder.Read("configs/w1.yaml"));
        var boot = Worker.BootId;
        Worker.UpgradeLegacy(Installer, stage: false, force: false);
        await _bench.Until(() => Worker.BootId != boot && Worker is { Stage: MachineStage.Running, HasNodeStatus: true });
    }

    public async ValueTask DisposeAsync()
    {
        _folder?.Dispose();
        await _bench.DisposeAsync();
    }
}
