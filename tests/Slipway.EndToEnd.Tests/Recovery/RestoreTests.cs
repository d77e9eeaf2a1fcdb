using Slipway.EndToEnd.Tests.Kills;
using Slipway.EndToEnd.Tests.NodeLifecycle;
using Slipway.Rehearsal;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.EndToEnd.Tests.Recovery;

/// <summary>etcd starts from a snapshot although control planes are missing.</summary>
public sealed class RestoreTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    [Trait("Needs", "clang")]
    public async Task Two_of_three_control_planes_are_lost_for_good_and_the_program_says_the_way_out()
    {
        await using var lab = await SpareMachine.StartAsync(controlPlanes: 3, workers: 1, Cancel);
        await SwitchOffTwoAsync(lab);

        var status = await lab.SlipwayAsync("etcd", "status");
        Assert.Contains("slipway etcd restore --dead cp2 --dead cp3", status.Out.ReplaceLineEndings(" "), StringComparison.Ordinal);
        // Killed before etcd is started, and again after that.
        await lab.RunAsync(CrashPoint.Parse("intended:2"), "etcd", "restore", "--dead", "cp2", "--dead", "cp3", "--yes");
        await lab.PassAsync(TimeSpan.FromMinutes(1), Cancel);
        Assert.Contains("slipway etcd restore --resume", (await lab.SlipwayAsync("status")).Out, StringComparison.Ordinal);
        await lab.RunAsync(CrashPoint.Parse("effected:1"), "etcd", "restore", "--resume", "--yes");
        Ended(await lab.SlipwayAsync("etcd", "restore", "--resume", "--yes"));
        Assert.Equal(1, lab.Count(LedgerKind.Reset));

        var spare = lab.Host.Nodes[^1];
        var trusted = $"cp2={spare.MaintenanceFingerprint}";
        Ended(await lab.SlipwayAsync("node", "remove", "cp2", "cp3", "--dead", "--dry-run"));
        Ended(await lab.SlipwayAsync("node", "replace", "cp2", "--with", $"{spare.Address}", "--trust-fingerprint", trusted, "--yes"));
        Ended(await lab.SlipwayAsync("node", "remove", "cp3", "--dead", "--yes", "--progress", "plain"));

        var plan = await lab.PlanAsync();
        Assert.True(plan.ExitCode == 0, $"{plan.Out}\n{plan.Error}");
        Assert.Equal(1, lab.Count(LedgerKind.EtcdRecovered));
    }

    [Fact]
    public async Task Old_members_that_return_are_wiped_after_a_first_restore_and_reported_after_a_second()
    {
        await using var lab = await Lab.StartAsync(controlPlanes: 3, workers: 0, Cancel);
        var dayZero = await lab.UpAsync();
        Assert.DoesNotContain("etcd restore", dayZero.Out + dayZero.Error, StringComparison.Ordinal);
        await RestoreAndReturnAsync();

        Assert.Equal(4, (await lab.SlipwayAsync("etcd", "status")).ExitCode);
        var snapshot = await lab.SlipwayAsync("etcd", "snapshot", "etcd.db");
        Assert.Equal(4, snapshot.ExitCode);
        Assert.Contains("from cp1", snapshot.Out, StringComparison.Ordinal);
        Assert.Equal(7, (await lab.SlipwayAsync("etcd", "snapshot", "old.db", "--node", "cp2")).ExitCode);
        Assert.Equal(7, (await lab.SlipwayAsync("etcd", "restore", "--resume", "--yes")).ExitCode);
        var refused = await lab.UpAsync();
        Assert.Equal(7, refused.ExitCode);
        Assert.Contains("slipway node reset cp2", refused.Error, StringComparison.Ordinal);
        Ended(await lab.SlipwayAsync("node", "reset", "cp2", "--yes"));
        var tooEarly = await ReprovisionAsync(1);
        Assert.Equal(7, tooEarly.ExitCode);
        Assert.Contains("slipway node reset cp3", tooEarly.Error, StringComparison.Ordinal);
        Ended(await lab.SlipwayAsync("node", "reset", "cp3", "--yes"));
        Ended(await ReprovisionAsync(1));
        Ended(await ReprovisionAsync(2));

        Assert.Contains("same cluster ID", await RestoreAndReturnAsync(), StringComparison.Ordinal);
        var undone = await lab.SlipwayAsync("etcd", "status");
        Assert.Equal(4, undone.ExitCode);
        Assert.Contains("old members have returned", undone.Out, StringComparison.Ordinal);
        Ended(await lab.SlipwayAsync("etcd", "restore", "--resume", "--yes"));
        Ended(await lab.SlipwayAsync("status", "--detailed-exitcode"));

        Task<SlipwayProcess> ReprovisionAsync(int index)
        {
            var name = $"cp{index + 1}";
            var fingerprint = lab.Host.Nodes[index].MaintenanceFingerprint;
            return lab.SlipwayAsync("reprovision", name, "--trust-fingerprint", $"{name}={fingerprint}", "--yes");
        }

        async Task<string> RestoreAndReturnAsync()
        {
            await SwitchOffTwoAsync(lab);
            var restore = await lab.SlipwayAsync("etcd", "restore", "--dead", "cp2", "--dead", "cp3", "--yes");
            Ended(restore);
            lab.Host.Machines[1].PowerOn();
            lab.Host.Machines[2].PowerOn();
            await lab.PassAsync(TimeSpan.FromMinutes(5), Cancel);
            return restore.Out + restore.Error;
        }
    }

    [Fact]
    public async Task A_blank_control_plane_joins_after_the_restore()
    {
        await using var lab = await StartAsync();
        await lab.WipeAsync(2, Cancel);

        Ended(await lab.SlipwayAsync("etcd", "restore", "etcd.db", "--yes", "--progress", "plain"));
        Ended(
            await lab.SlipwayAsync("reprovision", "cp3", "--trust-fingerprint", $"cp3={lab.Host.Nodes[2].MaintenanceFingerprint}", "--yes")
        );

        var plan = await lab.PlanAsync();
        Assert.True(plan.ExitCode == 0, $"{plan.Out}\n{plan.Error}");
    }

    [Fact]
    public async Task The_only_control_plane_is_installed_by_the_restore_beside_a_pending_upgrade()
    {
        await using var lab = await Lab.StartAsync(controlPlanes: 1, workers: 1, Cancel);
        Ended(await lab.UpAsync());
        Ended(await lab.SlipwayAsync("etcd", "snapshot", "etcd.db"));
        await lab.ChangeSpecAsync(spec => spec.Replace("v1.13.9", "v1.13.10", StringComparison.Ordinal), Cancel);
        await lab.WipeAsync(0, Cancel);

        var status = await lab.SlipwayAsync("status");
        var unconfirmed = await lab.SlipwayAsync("etcd", "restore", "etcd.db", "--yes");
        Ended(
            await lab.SlipwayAsync(
                "etcd",
                "restore",
                "etcd.db",
                "--trust-fingerprint",
                $"cp1={lab.Host.Nodes[0].MaintenanceFingerprint}",
                "--yes"
            )
        );

        Assert.Contains("'slipway etcd restore SNAPSHOT --trust-fingerprint cp1=FINGERPRINT'", status.Out, StringComparison.Ordinal);
        Assert.Equal(7, unconfirmed.ExitCode);
        Assert.Equal((1, 1), (lab.Count(LedgerKind.EtcdBootstrapped), lab.Count(LedgerKind.EtcdRecovered)));
        Assert.Contains("2 nodes will be upgraded", (await lab.PlanAsync()).Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_member_whose_etcd_crashes_gives_a_copy_of_its_database()
    {
        var crash = new Fault
        {
            Kind = FaultKind.Misconfiguration,
            Misconfiguration = Misconfiguration.EtcdExits,
            Phase = "crash",
        };
        await using var lab = await Lab.StartAsync(controlPlanes: 1, workers: 0, [crash], Cancel);
        Ended(await lab.UpAsync());
        lab.Host.BeginPhase("crash");
        await lab.PassAsync(TimeSpan.FromMinutes(1), Cancel);

        var snapshot = await lab.SlipwayAsync("etcd", "snapshot", "etcd.db");

        Ended(snapshot);
        Assert.Contains("has no known leader", snapshot.Error, StringComparison.Ordinal);
        Ended(await lab.SlipwayAsync("etcd", "restore", "etcd.db", "--dry-run"));
    }

    private static async Task<Lab> StartAsync()
    {
        var lab = await Lab.StartAsync(controlPlanes: 3, workers: 1, Cancel);
        Ended(await lab.UpAsync());
        Ended(await lab.SlipwayAsync("etcd", "snapshot", "etcd.db"));
        return lab;
    }

    private static Task SwitchOffTwoAsync(Lab lab)
    {
        lab.Host.Machines[1].Shutdown();
        lab.Host.Machines[2].Shutdown();
        return lab.PassAsync(TimeSpan.FromMinutes(2), Cancel);
    }

    private static void Ended(SlipwayProcess process) => Assert.True(process.ExitCode == 0, $"{process.Out}\n{process.Error}");
}
