using Slipway.Core.Failures;
using Slipway.Core.Journal;
using Slipway.Core.Operating;
using Slipway.Core.Planning;
using Slipway.Core.Ports;
using Slipway.Core.Reboots.Effects;
using Slipway.Core.Running;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Operations.Up;

public sealed class SwappedNodeRunTests : RunTestBase
{
    [Fact]
    public async Task A_node_of_the_cluster_that_the_spec_lacks_is_not_rebooted_in_the_place_of_another()
    {
        await UpAsync();
        var spec = Fake.Desired.Spec;
        var node = spec.Workers.First() with { Identity = new() };
        Fake.Desired = Fake.Desired with { Spec = spec with { Nodes = [.. spec.ControlPlanes, node] } };
        Fake.Nodes["w1"].Hostname = "w2";

        var reboot = await Assert.ThrowsAsync<SlipwayException>(() => NodeReboots.PrepareAsync(Look(), [node], Cancel));
        var rollback = await Assert.ThrowsAsync<SlipwayException>(() => NodeReboots.PrepareOtherEntryAsync(Look(), node, Cancel));

        Assert.All([reboot, rollback], error => Assert.Equal((FailureReason.WrongNode, "w2"), (error.Reason, error.Found)));

        // The machine has joined by a name of its own.
        Fake.RegisteredAs["w1"] = null;
        Assert.Single((await NodeReboots.PrepareAsync(Look(), [node], Cancel)).Plan.Actions);

        RunContext Look() => Fake.Context(new ReadOnlyJournal(Fake.Folder.Path));
    }

    [Fact]
    public async Task No_service_is_restarted_on_a_machine_that_is_another_or_does_not_say_who_it_is()
    {
        await UpAsync();
        Fake.Work.Log.Clear();
        Fake.Nodes["w2"].Uuid = "swapped";

        var error = await Assert.ThrowsAsync<SlipwayException>(RestartAsync);

        Assert.Equal((FailureReason.WrongNode, "w2"), (error.Reason, error.Node));
        Assert.Empty(Fake.Work.Log);

        Fake.Nodes["w2"].IsSlow = true;
        Assert.NotNull((await RestartAsync())[1].Problem);
        Assert.Equal(["w1: Restart kubelet"], Fake.Work.Log);

        Task<IReadOnlyList<ServiceAnswer>> RestartAsync() =>
            ServiceOrder.RunAsync(Fake.Operations(), [.. Fake.Desired.Spec.Workers], ServiceCommand.Restart, "kubelet", Cancel);
    }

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

        Assert.Equal((FailureReason.MaintenanceMode, "w1", PhaseIds.InstallWorkers), (error.Reason, error.Node, error.Phase));
        Assert.Contains("blank again", error.Found, StringComparison.Ordinal);
        Assert.Contains("disk full", error.Hint, StringComparison.Ordinal);
        // The control planes install for 90 s, and the worker then gets 30 s to leave maintenance mode.
        Assert.Equal(121, (int)(Fake.Time.GetUtcNow() - started).TotalSeconds);
    }

    [Fact]
    public async Task A_machine_that_was_swapped_under_the_run_is_no_success()
    {
        Fake.OnUpgrade = () => Fake.Nodes["w1"].Uuid = "swapped";

        var error = await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        Assert.Equal((FailureReason.WrongNode, "w1", PhaseIds.Verify), (error.Reason, error.Node, error.Phase));
    }
}
