using Slipway.Core.Failures;
using Slipway.Core.Planning;
using Slipway.Core.Ports;
using Slipway.Core.Reporting;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Operations.Up;

/// <summary>One dead node stops only the work that needs it, and is not forgotten.</summary>
public sealed class SilentNodesTests : IDisposable
{
    private readonly FakeCluster _world = new();

    public void Dispose() => _world.Dispose();

    [Fact]
    public async Task A_silent_worker_is_waited_for_named_and_left_out()
    {
        _world.Nodes["w2"].IsDead = true;

        var error = await FailAsync();

        Assert.Equal((FailureReason.Unreachable, "w2", PhaseIds.Connect), (error.Reason, error.Node, error.Phase));
        Assert.All(_world.Nodes.Values, node => Assert.Equal(node.IsDead ? 0 : 1, node.Applies));
        Assert.True(_world.CiliumRuns);
        Assert.Contains("unreachable until a control plane runs", error.Hint, StringComparison.Ordinal);
        Assert.Contains(_world.Reporter.Events.OfType<ConditionChanged>(), waiting =>
            waiting is { Phase: PhaseIds.Connect, Reason: "no response from w2; 4 min left" }
        );
    }

    [Fact]
    public async Task A_dead_node_of_a_running_cluster_does_not_count_among_those_that_Cilium_has_to_run_on()
    {
        await _world.UpAsync(TestContext.Current.CancellationToken);
        _world.Nodes["w2"].IsDead = true;
        _world.Beside.Add(new Workload("DaemonSet", "cilium-envoy", Desired: 5, Ready: 4, Current: true));
        _world.Beside.Add(new Workload("Deployment", "hubble-relay", Desired: 1, Ready: 0, Current: true));

        Assert.Equal(FailureReason.Unreachable, (await FailAsync()).Reason);
    }

    [Fact]
    public async Task More_silent_workers_than_are_asked_at_a_time_do_not_take_the_time_of_each()
    {
        _world.Options = _world.Options with { Parallelism = 1 };
        (_world.Nodes["w1"].IsDead, _world.Nodes["w2"].IsDead) = (true, true);

        await FailAsync();

        var connect = Assert.Single(_world.Reporter.Events.OfType<PhaseFinished>(), phase => phase.Phase == PhaseIds.Connect);
        Assert.Equal(304, (int)connect.Elapsed.TotalSeconds);
    }

    [Fact]
    public async Task A_silent_control_plane_stops_the_first_run_before_any_change()
    {
        _world.Nodes["cp2"].IsDead = true;

        var error = await FailAsync();

        Assert.Equal((FailureReason.TimedOut, "cp2"), (error.Reason, error.Node));
        Assert.All(_world.Nodes.Values, node => Assert.Equal(0, node.Applies));
    }

    [Theory]
    [InlineData("w1", "cp3 did not respond and was skipped")]
    [InlineData("w1 cp1", "the changes of cp1 have to wait")]
    public async Task Beside_a_dead_control_plane_workers_change_and_control_planes_do_not(string edited, string said)
    {
        await _world.UpAsync(TestContext.Current.CancellationToken);
        _world.Nodes["cp3"].IsDead = true;
        foreach (var node in edited.Split(' ').Select(name => _world.Nodes[name]))
        {
            const string Line = "    token: secret\n";
            node.Config = new(node.Config!.Reveal().Replace(Line, Line + "    sysctls: {vm.swappiness: '1'}\n", StringComparison.Ordinal));
        }

        var error = await FailAsync();

        Assert.Equal((FailureReason.Unreachable, 2, 1), (error.Reason, _world.Nodes["w1"].Applies, _world.Nodes["cp1"].Applies));
        Assert.StartsWith(said, error.Message, StringComparison.Ordinal);
        Assert.EndsWith("'slipway node remove cp3 --dead'", error.Hint, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_run_for_one_worker_does_not_wait_for_a_dead_control_plane()
    {
        await _world.UpAsync(TestContext.Current.CancellationToken);
        _world.Nodes["cp3"].IsDead = true;
        _world.Desired = _world.Desired with { Scope = new HashSet<string> { "w1" } };

        var report = await _world.UpAsync(TestContext.Current.CancellationToken);

        Assert.True(report.Elapsed < _world.Options.ConnectTimeout);
        Assert.DoesNotContain(report.Nodes, node => node.Name == "cp3");
    }

    [Fact]
    public async Task A_new_cluster_is_not_made_with_two_control_planes()
    {
        var spec = _world.Desired.Spec;
        _world.Desired = _world.Desired with { Spec = spec with { Nodes = [.. spec.Nodes.Where(node => node.Name != "cp3")] } };

        Assert.Equal("2 control planes", (await FailAsync()).Found);
        Assert.All(_world.Nodes.Values, node => Assert.Equal(0, node.Applies));
    }

    private Task<SlipwayException> FailAsync() =>
        Assert.ThrowsAsync<SlipwayException>(() => _world.UpAsync(TestContext.Current.CancellationToken));
}
