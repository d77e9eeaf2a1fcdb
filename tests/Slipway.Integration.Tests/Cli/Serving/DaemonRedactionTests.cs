using Microsoft.Extensions.Time.Testing;
using Slipway.Cli.Output;
using Slipway.Cli.Serving;
using Slipway.Core.Daemon;
using Slipway.Core.Daemon.Effects;
using Slipway.Core.Failures;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Planning;
using Slipway.Core.Reporting;
using Slipway.Core.Spec;
using Slipway.Integration.Tests.Cli.Commands;
using Slipway.MachineConfig;
using Slipway.Testing.Clusters;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Integration.Tests.Cli.Serving;

/// <summary>
/// The daemon's log, page and records show no secret. They hide fingerprints too, which an operator must read from the machine's console.
/// </summary>
public sealed class DaemonRedactionTests : DaemonTestBase
{
    private const string Secret = "hunter-22";
    private const string Fingerprint = "8Hwfuh3T0qSr5kWBEcjzEYDsvrRoFSQTSCjSCoJgw2A=";
    private const string Leak = $"saw {Secret} {Fingerprint}";
    private const string Masked = "saw *** (hidden)";

    private static readonly ClusterStatus s_status = new()
    {
        Cluster = Secret,
        Nodes = [],
        Etcd = [],
        ApiReady = true,
        Release = null,
        PoliciesPresent = 0,
        PoliciesWanted = 0,
        Gaps = new(),
        Bootstrapped = true,
        Pending = new([], [])
        {
            Warnings = [Leak],
            ConditionWarnings = [new(Leak)],
            Unknown = [new("w1", Leak)],
            Problems = [new(PhaseIds.Verify, "ready", null, Leak)],
        },
    };

    private readonly Redactor _redactor = new();

    public DaemonRedactionTests() => _redactor.Register(new Sensitive(Secret));

    [Fact]
    public async Task A_check_masks_its_drifts_and_its_failure()
    {
        var time = new FakeTimeProvider();
        var cluster = Stub.Create<IWatchedCluster>(
            (method, _) => method.Name == nameof(IWatchedCluster.CheckAsync) ? Task.FromResult(s_status) : null
        );
        var schedule = new CheckSchedule(TimeSpan.FromMinutes(1), time);
        using var watcher = new DriftWatcher(cluster, schedule, new DriftMetrics(), _redactor, time, new RecordedLog<DriftWatcher>());

        await watcher.CheckAsync(Cancel);

        var problem = Assert.Single(watcher.Latest!.Drifts, drift => drift.Kind == Drift.Problem);
        Assert.Equal(Sensitive.Mask, problem.Target);
        Assert.Contains(Masked, problem.Text, StringComparison.Ordinal);
        Assert.Contains(Masked, watcher.Problem, StringComparison.Ordinal);
    }

    [Fact]
    public void The_status_page_masks_its_title_and_its_text()
    {
        var now = DateTimeOffset.UnixEpoch;
        var view = new ClusterView(s_status, now, []) { IsCurrent = false };

        var page = new StatusPage(new(view, Leak, new RepairState()), _redactor, now).Render();

        Assert.Contains(Masked, page, StringComparison.Ordinal);
        Assert.DoesNotContain(Secret, page, StringComparison.Ordinal);
    }

    [Fact]
    public void A_failover_masks_its_log()
    {
        var log = new RecordedLog<ValidatorEventPublisher>();

        new ValidatorEventPublisher(webhook: null, new DriftMetrics().Failovers, _redactor, new CommandPrinter(), log).Warn(Secret);

        Assert.Equal([Sensitive.Mask], log.Lines);
    }

    [Fact]
    public async Task A_broken_watch_masks_its_error()
    {
        var log = new RecordedLog<WatchKeeper>();
        var keeper = new WatchKeeper(_ => { }, new DriftMetrics().BrokenWatches, _redactor, Fake.Time, log);

        keeper.Keep([new("w1", _ => throw new IOException(Secret))]);
        await Task.Delay(TimeSpan.FromSeconds(1), Fake.Time, Cancel);
        keeper.Keep([]);

        Assert.Equal(["could not watch w1, retrying: ***"], log.Lines);
    }

    [Fact]
    public async Task A_failed_repair_is_masked_in_the_record_and_in_the_log()
    {
        await StartAsync(DaemonPolicy.Repair);
        using var bench = new CommandBench();
        bench.Output.Redactor.Register(new Sensitive(Secret));
        var log = new RecordedLog<RepairService>();
        using var leadership = new Leadership([], TimeSpan.FromSeconds(15), Fake.Time);
        using var service = new RepairService(bench.CreateContext("serve"), leadership, () => { }, new DriftMetrics().Repairs, log);
        var runner = Fake.Operations() with { Desired = Spec };
        Edit("w1");
        Fake.OnApply = _ => throw new SlipwayException(FailureReason.Rejected, Leak);
        await CheckAsync();
        await Task.Delay(TimeSpan.FromMinutes(1), Fake.Time, Cancel);
        await CheckAsync();

        await service.Repairer.RepairAsync(runner, Cancel);
        service.Repairer.CountFailedStart(Secret);
        service.Report(new ActionStarted(PlannedAction.Create(Secret, Secret)) { Time = default });
        service.Report(new Notice(IsWarning: true, Secret) { Time = default });

        Assert.Equal(Sensitive.Mask, service.State.LastRuns[0].Message);
        Assert.Contains(Masked, service.State.LastRuns[1].Message, StringComparison.Ordinal);
        Assert.Equal(["repairing: ***: ***", "during a repair: ***"], log.Lines);

        async Task CheckAsync()
        {
            var check = runner.ReadOnlyContext();
            await service.Repairer.ReviewAsync(check, await ClusterStatus.GatherAsync(check, Cancel), leads: true, Cancel);
        }
    }

    [Fact]
    public void A_repair_that_waits_for_an_unknown_node_hides_its_fingerprint()
    {
        var reason = RepairBlocks.FindGap(Fake.Desired, s_status.Pending, Sample.Converged(Fake.Desired));

        Assert.EndsWith("(hidden)", reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_status_hides_fingerprints_while_a_reinstall_waits_for_approval()
    {
        var request = new ReinstallRequest
        {
            Node = "w1",
            Address = "",
            Machine = "",
            Reason = "",
            Plan = [],
            FingerprintHash = "",
            Digest = "",
            Since = Fake.Time.GetUtcNow(),
        };
        await Records.UpdateAsync(record => record with { Reinstalls = [request] }, Cancel);

        var plan = (await s_status.WithDaemonAsync(Fake.Operations().ReadOnlyContext(), Cancel)).Pending;

        Assert.All([plan.Warnings[0], plan.ConditionWarnings[0].Text, plan.Unknown[0].Reason, plan.Problems[0].Found], text =>
            Assert.EndsWith("(hidden)", text, StringComparison.Ordinal)
        );
    }
}
