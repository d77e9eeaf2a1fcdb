using Slipway.Core.Failures;
using Slipway.MachineConfig;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Subsystems.Machines.Configs;

public sealed class ConfigDryRunTests : IDisposable
{
    private readonly FakeCluster _world = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _world.Dispose();

    [Fact]
    public async Task All_refusals_are_told_at_once_and_no_node_is_changed()
    {
        _world.Nodes["cp2"].ConfigProblem = "the disk /dev/sdx does not exist";
        _world.Nodes["w1"].ConfigProblem = "no such module";

        var error = await Assert.ThrowsAsync<SlipwayException>(() => _world.UpAsync(Cancel));

        Assert.Equal((FailureReason.Preflight, "cp2"), (error.Reason, error.Node));
        Assert.Contains("cp2: the disk /dev/sdx does not exist; w1: no such module", error.Message, StringComparison.Ordinal);
        Assert.All(_world.Nodes.Values, node => Assert.Equal(0, node.Applies));
        Assert.False(File.Exists(_world.Desired.SecretsPath));
    }

    [Fact]
    public async Task A_reason_that_several_nodes_give_is_told_once()
    {
        _world.Nodes["cp1"].ConfigProblem = _world.Nodes["cp3"].ConfigProblem = _world.Nodes["w2"].ConfigProblem = "no such module";

        var error = await Assert.ThrowsAsync<SlipwayException>(() => _world.UpAsync(Cancel));

        Assert.Equal("3 nodes reject their machine config: cp1, cp3, w2: no such module", error.Message);
    }

    [Fact]
    public async Task A_machine_that_must_not_have_the_config_ends_the_run_before_any_node_is_changed()
    {
        _world.Nodes["cp3"].IsImpostor = true;

        var error = await Assert.ThrowsAsync<SlipwayException>(() => _world.UpAsync(Cancel));

        Assert.Equal((FailureReason.Unsafe, "cp3"), (error.Reason, error.Node));
        Assert.All(_world.Nodes.Values, node => Assert.Equal(0, node.Applies));
    }

    [Fact]
    public async Task A_node_that_needs_no_config_is_not_asked()
    {
        await _world.UpAsync(Cancel);
        _world.Nodes["cp2"].ConfigProblem = "not this one";

        Assert.Empty((await _world.UpAsync(Cancel)).Done);
    }

    [Fact]
    public async Task A_node_whose_config_in_force_is_not_the_saved_one_is_not_asked()
    {
        await _world.UpAsync(Cancel);
        var node = _world.Nodes["w1"];
        (node.Staged, node.ConfigProblem) = (node.Config, "Talos would have ended a trial by now");
        node.Config = new Sensitive(node.Config!.Reveal() + "debug: true\n");

        Assert.Equal("w1", Assert.Single((await _world.UpAsync(Cancel)).Done).Target);
    }
}
