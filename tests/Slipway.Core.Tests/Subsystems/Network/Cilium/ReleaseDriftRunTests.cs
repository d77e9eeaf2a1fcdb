using Slipway.Core.Observing;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Subsystems.Network.Cilium;

public sealed class ReleaseDriftRunTests : RunTestBase
{
    [Fact]
    public async Task Objects_that_cannot_be_compared_are_unknown_and_stop_no_run()
    {
        await UpAsync();
        Fake.Release = Fake.Release! with { Manifest = new("a: [") };

        var report = await UpAsync();

        Assert.Contains(report.Warnings, warning => warning.Contains("helm get manifest", StringComparison.Ordinal));
        Assert.Equal(UnknownParts.CiliumObjects, Assert.Single((await JudgeAsync()).Pending.Unknown).Target);
    }
}
