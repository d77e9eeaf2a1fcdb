using Slipway.Core.Reporting;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Checks.Doctor;

/// <summary>What was not seen is not called well.</summary>
public sealed class ClockComparisonTests : IDisposable
{
    private readonly FakeCluster _world = new(controlPlanes: 1, workers: 1);

    public void Dispose() => _world.Dispose();

    [Fact]
    public async Task A_clock_that_was_not_looked_at_is_named()
    {
        _world.Nodes["w1"].ClockAhead = null;

        await _world.UpAsync(TestContext.Current.CancellationToken);

        var line = Assert.Single(_world.Reporter.Events.OfType<Notice>().Select(notice => notice.Message), text =>
            text.Contains("clock", StringComparison.Ordinal)
        );
        Assert.StartsWith("w1: could not check its clock", line, StringComparison.Ordinal);
    }
}
