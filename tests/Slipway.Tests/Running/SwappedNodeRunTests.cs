using Slipway.Core.Failures;
using Slipway.Core.Planning;

namespace Slipway.Tests.Running;

public sealed class SwappedNodeRunTests : RunTests
{
    [Fact]
    public async Task Nothing_is_sent_to_a_machine_with_another_UUID()
    {
        Fake.Nodes["w1"].Uuid = "11111111-2222-3333-4444-555555555555";

        var error = await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        Assert.Equal((FailureReason.WrongNode, "w1", PhaseIds.Connect), (error.Reason, error.Node, error.Phase));
        Assert.Equal("11111111-2222-3333-4444-555555555555", error.Found);
        Assert.All(Fake.Nodes.Values, node => Assert.Equal(0, node.Applies));
    }

    [Fact]
    public async Task A_machine_that_was_swapped_after_it_was_identified_gets_nothing()
    {
        Fake.OnApply = _ => Fake.Nodes["cp2"].Uuid = "swapped";

        var error = await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        Assert.Equal((FailureReason.WrongNode, "cp2", PhaseIds.ControlPlanes), (error.Reason, error.Node, error.Phase));
        Assert.Equal(0, Fake.Nodes["cp2"].Applies);
    }

    [Fact]
    public async Task A_node_that_comes_back_blank_is_not_waited_for_until_the_install_times_out()
    {
        Fake.Nodes["w1"].StaysBlank = true;
        var started = Fake.Time.GetUtcNow();

        var error = await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        Assert.Equal((FailureReason.MaintenanceMode, "w1", PhaseIds.Install), (error.Reason, error.Node, error.Phase));
        Assert.Contains("blank again", error.Found, StringComparison.Ordinal);
        Assert.Contains("disk full", error.Hint, StringComparison.Ordinal);
        Assert.InRange(Fake.Time.GetUtcNow() - started, TimeSpan.Zero, TimeSpan.FromMinutes(3));
    }

    [Fact]
    public async Task A_machine_that_was_swapped_under_the_run_is_no_success()
    {
        Fake.OnUpgrade = () => Fake.Nodes["w1"].Uuid = "swapped";

        var error = await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        Assert.Equal((FailureReason.WrongNode, "w1", PhaseIds.Verify), (error.Reason, error.Node, error.Phase));
    }
}
