using Slipway.Core.Ports;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Versions;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Subsystems.Machines.Configs;

/// <summary>Talos 1.14 reboots for no config: what is read at boot alone waits for a reboot that we have to ask for.</summary>
public sealed class StagedConfigTests : IDisposable
{
    private const string File = "    files: [{path: /var/a, content: b, op: create, permissions: 0o600}]\n";

    private readonly FakeCluster _world = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _world.Dispose();

    [Fact]
    public async Task A_file_is_staged_and_the_drained_node_rebooted()
    {
        await WantFileAsync();

        await _world.UpAsync(Cancel);

        Assert.Equal(ApplyMode.Staged, _world.Nodes["w1"].Modes[^1]);
        Assert.Equal(["w1 cordoned", "w1 reboots", "w1 uncordoned"], _world.Work.Log);
        Assert.Empty((await _world.UpAsync(Cancel)).Done);
    }

    [Fact]
    public async Task A_config_that_is_staged_already_is_put_in_force()
    {
        await WantFileAsync();
        _world.Nodes["w1"].Staged = _world.Desired.Configs["w1"];

        await _world.UpAsync(Cancel);

        Assert.Contains("w1 reboots", _world.Work.Log);
        Assert.Equal(_world.Desired.Configs["w1"].Reveal(), _world.Nodes["w1"].Config!.Reveal());
    }

    private async Task WantFileAsync()
    {
        await _world.UpAsync(Cancel);
        _world.Work.Log.Clear();
        _world.Nodes["w1"].Talos = new ReleaseVersion(1, 14, 0);
        var configs = _world.Desired.Configs.ToDictionary();
        configs["w1"] = new Sensitive(
            configs["w1"].Reveal().Replace("    token: secret\n", "    token: secret\n" + File, StringComparison.Ordinal)
        );
        _world.Desired = _world.Desired with
        {
            Configs = configs,
            Spec = _world.Desired.Spec with { Talos = new ReleaseVersion(1, 14, 0) },
        };
    }
}
