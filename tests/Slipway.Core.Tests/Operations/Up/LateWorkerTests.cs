using Slipway.Core.Failures;
using Slipway.Core.Journal;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Planning;
using Slipway.Core.Refusals.Effects;
using Slipway.Core.Reporting;
using Slipway.Core.Spec;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Operations.Up;

/// <summary>Workers that respond only after the etcd bootstrap, as they do behind a virtual IP without discovery.</summary>
public sealed class LateWorkerTests : RunTestBase
{
    [Fact]
    public async Task A_run_that_was_interrupted_before_the_bootstrap_resumes_without_skipping_the_workers()
    {
        await InterruptBeforeBootstrapAsync();

        var report = await UpAsync();

        Assert.Equal(Fake.Nodes.Count, report.Nodes.Count(node => node.State == "running, ready"));
        Assert.Equal(1, Fake.Nodes.Values.Sum(node => node.Bootstraps));
    }

    [Fact]
    public async Task A_config_change_for_an_unreachable_worker_needs_a_new_plan_before_Cilium_is_installed()
    {
        await InterruptBeforeBootstrapAsync();
        var configs = Fake.Desired.Configs.ToDictionary();
        configs["w1"] = new(
            configs["w1"].Reveal() + "\n---\n{apiVersion: v1alpha1, kind: TimeSyncConfig, ntp: {servers: [ntp.example]}}\n"
        );
        Fake.Desired = Fake.Desired with { Configs = configs };
        Fake.Approved = (await JudgeAsync()).Pending;

        var error = await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        Assert.Equal(FailureReason.NotApproved, error.Reason);
        Assert.StartsWith("w1:", error.Message, StringComparison.Ordinal);
        Assert.False(Fake.CiliumRuns);
    }

    [Fact]
    public async Task A_worker_that_returns_without_a_config_needs_a_new_plan()
    {
        await InterruptBeforeBootstrapAsync(PhaseIds.Workers);
        Fake.Nodes["w1"].IsDead = true;
        Fake.Approved = (await JudgeAsync()).Pending;

        var error = await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        Assert.StartsWith("w1: not in the approved plan: install", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_resumed_run_finishes_without_a_dead_worker_as_its_dry_run_predicts()
    {
        await InterruptBeforeBootstrapAsync();
        Fake.Reporter.OnEvent += _ => Fake.Nodes["w1"].IsDead = true;
        Fake.RegisteredAs["w1"] = null;
        await Task.Delay(TimeSpan.FromMinutes(5), Fake.Time, Cancel);
        var dryRun = Fake.Context(new ReadOnlyJournal(""));
        var status = await ClusterStatus.GatherAsync(dryRun, Cancel);
        var predicted = RefusedPlan.FindEnding(dryRun, status.Pending);

        var error = await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        Assert.Equal(predicted?.Reason, error.Reason);
        Assert.Matches("would skip w1.*after the etcd bootstrap", predicted?.Message);
        Assert.StartsWith("w1 did not respond and was skipped", error.Message, StringComparison.Ordinal);
        Assert.True(Fake.CiliumRuns);
    }

    [Fact]
    public async Task A_worker_that_dies_during_its_install_is_skipped_by_the_next_run_as_the_hint_says()
    {
        Fake.OnApply = node => node.IsDead = node.Spec.Name == "w1";

        var first = await Assert.ThrowsAsync<SlipwayException>(UpAsync);
        var second = await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        Assert.Contains("the next 'slipway up' finishes the cluster without it", first.Hint, StringComparison.Ordinal);
        Assert.Equal(FailureReason.Unreachable, second.Reason);
        Assert.True(Fake.CiliumRuns);
    }

    [Fact]
    public async Task A_worker_that_runs_from_memory_stops_a_resumed_run_before_Cilium_is_installed()
    {
        await InterruptBeforeBootstrapAsync();
        var node = Fake.Nodes["w1"];
        node.Boot = new() { Cmdline = "initrd=initramfs-amd64.xz" };
        node.Disks = [new("/dev/sda", node.Spec.Install.Serial, null, null, 1UL << 40, IsSystemDisk: true, ReadOnly: false)];

        var error = await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        Assert.Equal(PhaseIds.InstallWorkers, error.Phase);
        Assert.Contains("runs from memory", error.Message, StringComparison.Ordinal);
    }

    private async Task InterruptBeforeBootstrapAsync(string phase = PhaseIds.Install)
    {
        using var stop = new CancellationTokenSource();
        Fake.OnApply = node => node.IsDead = node.Spec.Role == NodeRole.Worker;
        Fake.Reporter.OnEvent = happened =>
        {
            if (happened is PhaseStarted started && started.Phase == phase)
            {
                stop.Cancel();
            }
        };
        await Assert.ThrowsAsync<SlipwayException>(() => Fake.UpAsync(stop.Token));

        Fake.OnApply = null;
        Fake.Reporter.OnEvent = happened =>
        {
            if (happened is PhaseFinished { Phase: PhaseIds.Bootstrap })
            {
                Fake.Nodes.Values.ToList().ForEach(node => node.IsDead = false);
            }
        };
    }
}
