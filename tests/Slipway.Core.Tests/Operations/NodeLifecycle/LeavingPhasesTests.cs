using Slipway.Core.Failures;
using Slipway.Core.Journal;
using Slipway.Core.Leaving;
using Slipway.Core.Leaving.Effects;
using Slipway.Core.Running;
using Slipway.MachineConfig;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Operations.NodeLifecycle;

public sealed class LeavingPhasesTests : IDisposable
{
    private readonly FakeCluster _world = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _world.Dispose();

    [Theory]
    [InlineData("w1")]
    [InlineData("cp2")]
    public async Task A_node_that_would_refuse_its_next_config_is_neither_drained_nor_wiped(string name)
    {
        await _world.UpAsync(Cancel);
        _world.Desired = _world.Desired with
        {
            Configs = _world.Desired.Configs.ToDictionary(pair => pair.Key, pair => new Sensitive(pair.Value.Reveal() + "debug: true\n")),
        };
        _world.Nodes[name].ConfigProblem = "no such module";
        var spec = _world.Desired.Spec;
        var leaving = new LeavingRun([new Departure(spec.Nodes.First(node => node.Name == name)) { Returns = true }], GoesOn: true);
        using var journal = FileJournal.Start(_world.Folder, _world.Time);

        var error = await Assert.ThrowsAsync<SlipwayException>(() =>
            new Runner(_world.Context(journal), leaving.CreatePhases(spec, spec)).RunAsync(Cancel)
        );

        Assert.Equal((FailureReason.Preflight, name, "look"), (error.Reason, error.Node, error.Phase));
        Assert.Empty(_world.Work.Cordons);
    }
}
