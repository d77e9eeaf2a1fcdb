using Slipway.Core.Draining;
using Slipway.Core.Failures;
using Slipway.Core.Observing;
using Slipway.Core.Running;
using Slipway.Core.Spec;
using Slipway.Core.Validators;
using Slipway.MachineConfig.Versions;
using Slipway.Rehearsal;
using Slipway.Rehearsal.Kubernetes.Containers;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Subsystems.Validators.Rollout;

/// <summary>A node with a validator goes down only when the validator says that it is idle.</summary>
public sealed class ValidatorGateTests : IAsyncLifetime
{
    private readonly FakeCluster _world = new(controlPlanes: 1, workers: 2);

    public async ValueTask InitializeAsync()
    {
        await UpAsync();
        foreach (var node in _world.Nodes.Values)
        {
            node.Boot = new BootObservation { Cmdline = "pti=on slab_nomerge", Uki = true };
        }

        var spec = _world.Desired.Spec;
        _world.Desired = _world.Desired with
        {
            Spec = spec with
            {
                Talos = new ReleaseVersion(1, 14, 0),
                Nodes = [.. spec.Nodes.Select(node => node.Name == "w1" ? node with { Profile = "agave" } : node)],
            },
        };
    }

    public ValueTask DisposeAsync()
    {
        _world.Dispose();
        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task It_waits_for_the_gap_in_the_leader_schedule()
    {
        Run(Misconfiguration.ValidatorLeads);
        var (started, down) = (_world.Time.GetUtcNow(), default(DateTimeOffset));
        _world.OnReboot = node => down = node.Spec.Name == "w1" ? _world.Time.GetUtcNow() : down;

        await UpAsync();

        // It leads for the last time half an hour after the epoch's beginning, which is when it is first asked.
        Assert.Equal((30 * 60) + 194, (int)(down - started).TotalSeconds);
    }

    [Fact]
    public async Task One_that_runs_and_does_not_answer_is_left_alone_unless_the_operator_says_so()
    {
        Run(Misconfiguration.ValidatorSilent);

        var error = await Assert.ThrowsAsync<SlipwayException>(UpAsync);
        Assert.Equal((FailureReason.Unsafe, "w1"), (error.Reason, error.Node));
        Assert.Contains("--skip-restart-window", error.Hint, StringComparison.Ordinal);
        Assert.Empty(_world.Nodes["w1"].UpgradedTo);
        Assert.False(_world.Work.IsOurs("w1"));

        _world.Options = _world.Options with { Drain = new DrainOptions { RestartWindow = new RestartWindowOptions { Skip = true } } };
        await UpAsync();
        Assert.Single(_world.Nodes["w1"].UpgradedTo);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Firedancer_is_refused_at_once_unless_it_has_the_RPC_of_Agave(bool isFrankendancer)
    {
        var spec = _world.Desired.Spec;
        NodeSpec[] nodes = [.. spec.Nodes.Select(node => node.Name == "w1" ? node with { Profile = "firedancer" } : node)];
        _world.Desired = _world.Desired with { Spec = spec with { Nodes = nodes } };
        Run(Misconfiguration.ValidatorLeads, isFrankendancer ? null : Misconfiguration.FiredancerRpc);

        var error = (SlipwayException?)await Record.ExceptionAsync(UpAsync);

        Assert.Equal(isFrankendancer ? null : "its RPC lacks getLeaderSchedule and getVoteAccounts", error?.Found);
        Assert.Equal(isFrankendancer ? 1 : 0, _world.Nodes["w1"].UpgradedTo.Count);
    }

    [Fact]
    public async Task Where_none_runs_nobody_waits()
    {
        Run();
        var started = _world.Time.GetUtcNow();

        await UpAsync();

        // The reboots alone take this long. A wait for leader slots would add 30 minutes.
        Assert.Equal(271, (int)(_world.Time.GetUtcNow() - started).TotalSeconds);
    }

    private void Run(params Misconfiguration?[] faults)
    {
        var validators = new Lazy<SimulatedValidators>(() => new SimulatedValidators(_world.Time, (fault, _) => faults.Contains(fault)));
        _world.OnExec = (node, words) => node == "w1" ? validators.Value.Run(node, words) : null;
    }

    private Task<RunReport> UpAsync() => _world.UpAsync(TestContext.Current.CancellationToken);
}
