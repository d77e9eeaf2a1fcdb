using Slipway.Core.Cilium;
using Slipway.Core.Etcd.Effects;
using Slipway.Core.Failures;
using Slipway.Core.Journal;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Planning;
using Slipway.Core.Ports;
using Slipway.Core.Reporting;
using Slipway.Core.Running;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Operations.Up;

/// <summary>A first run is interrupted before the Kubernetes API answers, and the second one is held to its plan.</summary>
public sealed class ResumedDayZeroTests : RunTestBase
{
    [Theory]
    [InlineData(PhaseIds.Install)]
    [InlineData(PhaseIds.ControlPlane)]
    public async Task The_plan_names_what_is_still_to_come_and_the_run_needs_no_other(string phase)
    {
        using var stop = new CancellationTokenSource();
        Fake.Reporter.OnEvent = happened =>
        {
            if (happened is PhaseStarted started && started.Phase == phase)
            {
                stop.Cancel();
            }
        };
        await Assert.ThrowsAsync<SlipwayException>(() => Fake.UpAsync(stop.Token));

        Fake.Approved = await PlanAsync();
        await UpAsync();

        Assert.Contains(Fake.Approved.Actions, action => action.Target == CiliumPlanner.Target);
        Assert.Equal(Fake.Desired.Policies.Count, Fake.Approved.Actions.Count(action => action.Phase == PhaseIds.Policies));
        Assert.True(Fake.CiliumRuns);
        Assert.False(new BootstrapFile(Fake.Folder).Read()!.AwaitsCilium);
    }

    [Fact]
    public async Task Behind_the_silent_API_of_a_finished_cluster_nothing_is_planned()
    {
        await UpAsync();

        var plan = await PlanAsync();

        Assert.Empty(plan.Actions);
        Assert.NotEmpty(plan.Unknown);
    }

    /// <summary>While the Kubernetes API does not answer.</summary>
    private async Task<Plan> PlanAsync()
    {
        var run = Fake.Context(new ReadOnlyJournal(""));
        var silent = new RunContext
        {
            Desired = run.Desired,
            Ports = run.Ports with { Clusters = Stub.Create<IClusterConnector>(SilentApi) },
            Options = run.Options,
            Folder = run.Folder,
            Journal = run.Journal,
        };
        return (await ClusterStatus.GatherAsync(silent, Cancel)).Pending;
    }

    private static ICluster SilentApi() =>
        Stub.Create<ICluster>(
            (method, _) => method.Name == $"get_{nameof(ICluster.EndpointFailure)}" ? null : Task.FromResult<string?>("connection refused")
        );
}
