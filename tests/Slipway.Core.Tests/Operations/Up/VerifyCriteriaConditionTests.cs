using Slipway.Core.Reporting;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Operations.Up;

public sealed class VerifyCriteriaConditionTests : RunTestBase
{
    /// <summary>The fake cluster's agents know neither 'cilium-dbg status' nor 'hubble'.</summary>
    [Fact]
    public async Task Cilium_is_not_called_checked_when_it_did_not_answer()
    {
        await UpAsync();

        var (_, _, state, reason) = Fake
            .Reporter.Events.OfType<ConditionChanged>()
            .Last(told => told is (_, "Cilium and Hubble are checked by the criteria of 'slipway verify'", _, _));
        Assert.Equal((ConditionState.Skipped, "unknown"), (state, reason));
        var warning = Assert.Single(Fake.Reporter.Events.OfType<Notice>(), notice =>
            notice.IsWarning && notice.Message.StartsWith("could not check Cilium and Hubble", StringComparison.Ordinal)
        );
        Assert.Contains("'cilium-dbg status -o json' failed on cp1, cp2, cp3, w1, w2 (exit", warning.Message, StringComparison.Ordinal);
    }
}
