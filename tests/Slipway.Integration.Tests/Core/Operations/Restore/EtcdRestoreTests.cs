using Slipway.Core.Etcd;
using Slipway.Core.Etcd.Effects;
using Slipway.Core.Failures;
using Slipway.Core.Journal;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Ports;
using Slipway.Core.Running;
using Slipway.MachineConfig.Diagnostics;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Integration.Tests.Core.Operations.Restore;

public sealed partial class EtcdRestoreTests : RunTestBase
{
    [Fact]
    public async Task Dead_control_planes_that_only_discovery_knows_can_be_named_but_not_living_ones()
    {
        await UpAsync();
        var snapshot = await SnapshotFile.CheckAsync(await SaveAsync(), Cancel);
        var spec = Fake.Desired.Spec;
        Fake.Desired = Fake.Desired with { Spec = spec with { Nodes = [.. spec.Nodes.Where(node => node.Name is not ("cp2" or "cp3"))] } };
        Fake.Nodes["cp1"].Discovered = ["cp1", "cp2", "cp3"];
        Fake.Nodes["cp2"].IsDead = true;
        Assert.Contains("etcd has members that the spec lacks: cp2, cp3", await RefusalAsync("cp2", "cp3"), StringComparison.Ordinal);

        Fake.EtcdLeaderFrom = DateTimeOffset.MaxValue;
        Assert.StartsWith("cp3 is not dead", await RefusalAsync("cp2", "cp3"), StringComparison.Ordinal);

        Fake.Nodes["cp3"].IsDead = true;
        Assert.EndsWith("that the spec lacks: cp3", await RefusalAsync("cp2"), StringComparison.Ordinal);
        await Assert.ThrowsAsync<BadInputException>(() => WithoutAsync("cp2", "cp33"));

        var restore = await WithoutAsync("cp2", "cp3");
        Fake.OnReboot = _ => Fake.EtcdLeaderFrom = DateTimeOffset.MinValue;
        Fake.Nodes["cp2"].EtcdMember = Fake.Nodes["cp3"].EtcdMember = false;
        await RunAsync(restore);

        Assert.Contains(restore.Plan.Warnings, warning => warning.StartsWith("keep cp3 switched off", StringComparison.Ordinal));
        Assert.Contains("cp1 reboots", Fake.Work.Log);

        Task<EtcdRestore> WithoutAsync(params string[] dead) =>
            EtcdRestore.PrepareAsync(Fake.Context(new ReadOnlyJournal("")), snapshot, dead, Cancel);

        async Task<string> RefusalAsync(params string[] dead) =>
            (await Assert.ThrowsAsync<SlipwayException>(() => WithoutAsync(dead))).Message;
    }

    [Theory]
    [Trait("Needs", "git")]
    [InlineData("etcd.db", "")]
    [InlineData("etcd [1]*.db ", "")]
    [InlineData("etcd.db", "*\n!*.db\n")]
    public async Task Git_does_not_see_a_snapshot(string name, string ignored)
    {
        await UpAsync();
        var folder = Directory.CreateDirectory(Path.Combine(Fake.Folder.Path, "repository")).FullName;
        await Extension.OtherProgram.RunAsync("git", "init", "-q", folder);
        await File.WriteAllTextAsync(Path.Combine(folder, ".gitignore"), ignored, Cancel);

        await SnapshotFile.SaveAsync(Fake.Nodes["cp1"], Path.Combine(folder, name), replace: false, Cancel);

        Assert.True(File.Exists(Path.Combine(folder, name)));
        Assert.DoesNotContain(
            "etcd",
            await Extension.OtherProgram.RunAsync("git", "-C", folder, "status", "--porcelain"),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Blank_nodes_do_not_keep_etcd_from_its_snapshot()
    {
        await UpAsync();
        var path = Path.Combine(Fake.Folder.Path, "etcd.db");
        await SnapshotFile.SaveAsync(Fake.Nodes["cp1"], path, replace: false, Cancel);
        foreach (var node in Fake.Nodes.Values)
        {
            // As an interrupted restore leaves them.
            node.EtcdMember = false;
        }

        Fake.Desired = Fake.Desired with
        {
            Spec = Fake.Desired.Spec with
            {
                Nodes =
                [
                    .. Fake.Desired.Spec.Nodes.Select(node =>
                        node.Name is "w2" or "cp3" ? node with { MaintenanceFingerprint = null } : node
                    ),
                ],
            },
        };
        Fake.Nodes["w2"].Config = null;
        Fake.Nodes["cp3"].Config = null;

        var restore = await PrepareAsync(path);
        Fake.Desired = restore.Desired;
        using var journal = FileJournal.Start(Fake.Folder, Fake.Time);
        var report = await new Runner(Fake.Context(journal), restore.Phases).RunAsync(Cancel);

        Assert.Contains(restore.Plan.Warnings, warning => warning.StartsWith("w2 is in maintenance mode", StringComparison.Ordinal));
        Assert.Equal(
            ["cp1", "cp2", "etcd", "release/cilium", "w1"],
            report.Done.Select(action => action.Target).Order(StringComparer.Ordinal)
        );
    }

    [Fact]
    public async Task Two_restores_of_the_same_time_do_not_delete_each_others_etcd()
    {
        await UpAsync();
        var path = await SaveAsync();
        Fake.OnLeaseRead = () => throw new SlipwayException(FailureReason.Unreachable, "connection refused");
        var (first, second) = (await PrepareAsync(path), await PrepareAsync(path));
        await RunAsync(first);
        Fake.Work.Log.Clear();

        var error = await Assert.ThrowsAsync<SlipwayException>(() => RunAsync(second));

        Assert.Equal(FailureReason.Unsafe, error.Reason);
        Assert.Contains("etcd has changed since the plan was made", error.Message, StringComparison.Ordinal);
        Assert.DoesNotContain(Fake.Work.Log, line => line.EndsWith(" reboots", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_restore_goes_on_when_its_data_have_another_holder_of_the_lease()
    {
        await UpAsync();
        var restore = await PrepareAsync(await SaveAsync());
        Fake.OnReboot = _ => Fake.Lease = new SharedLease("bob@laptop", "1");
        Fake.OnLeaseRead = () =>
            _ = Fake.Nodes["cp1"].EtcdMember ? Fake.Lease : throw new SlipwayException(FailureReason.Unreachable, "connection refused");

        await RunAsync(restore);

        Assert.Null(Fake.Lease.Holder);
    }

    [Fact]
    public async Task Control_planes_that_are_lost_for_good_are_done_without_and_only_those()
    {
        await UpAsync();
        var path = await SaveAsync();
        Fake.Nodes["cp2"].IsDead = Fake.Nodes["cp3"].IsDead = true;

        var warned = await PrepareAsync(path);
        Assert.Contains(warned.Plan.Warnings, warning =>
            warning.EndsWith("if it is gone for good, add --dead cp2", StringComparison.Ordinal)
        );
        var refused = await Assert.ThrowsAsync<SlipwayException>(() => PrepareAsync(path, "cp1", "cp2"));
        Assert.Equal("cp1", refused.Node);
        var restore = await PrepareAsync(path, "cp2", "cp3");
        await RunAsync(restore);

        Assert.Contains(restore.Plan.Warnings, warning => warning.StartsWith("keep cp2 switched off", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_snapshot_of_another_cluster_is_refused_and_the_age_of_the_data_is_not_that_of_the_copy()
    {
        await UpAsync();
        var path = Path.Combine(Fake.Folder.Path, "etcd.db");
        await RealSnapshot.WriteAsync(path, Cancel);

        var refused = await Assert.ThrowsAsync<SlipwayException>(() => PrepareAsync(path));
        Assert.EndsWith("is a snapshot of another cluster", refused.Message, StringComparison.Ordinal);
        Fake.Desired = Fake.Desired with { Kubernetes = Fake.Desired.Kubernetes with { Ca = RealSnapshot.Ca } };
        var plan = (await PrepareAsync(path)).Plan;

        Assert.Contains(plan.Actions, action => action.Summary.EndsWith("with the data of 2026-11-01 08:12Z", StringComparison.Ordinal));
        Assert.DoesNotContain(plan.Warnings, warning => warning.Contains("which cluster", StringComparison.Ordinal));
        Assert.Contains((await PrepareAsync(await SaveAsync())).Plan.Warnings, warning =>
            warning.Contains("does not name its cluster", StringComparison.Ordinal)
        );
    }

    [Fact]
    public async Task A_member_without_a_snapshot_and_lost_answers_do_not_keep_etcd_from_its_snapshot()
    {
        await UpAsync();
        var path = await SaveAsync();
        Fake.Nodes["cp1"].Snapshot = [];
        Fake.Nodes["cp2"].RepliesToLose = Fake.Nodes["w1"].RepliesToLose = 1;

        await RunAsync(await PrepareAsync(path));

        Assert.All(Fake.Nodes.Values.Where(node => node.Spec.Name.StartsWith("cp", StringComparison.Ordinal)), node =>
            Assert.True(node.EtcdMember)
        );
        Assert.Equal(3, Fake.Work.Log.Count(line => line.EndsWith(" reboots", StringComparison.Ordinal)));
        Assert.Single(Directory.GetFiles(Fake.Folder.Path, "etcd-*.db", SearchOption.AllDirectories));
    }

    [Fact]
    public async Task The_Ready_of_the_snapshot_does_not_stand_for_a_kubelet_that_stays_silent()
    {
        await UpAsync();
        var restore = await PrepareAsync(await SaveAsync());
        Fake.Nodes["w2"].SilentUntil = DateTimeOffset.MaxValue;

        var error = await Assert.ThrowsAsync<SlipwayException>(() => RunAsync(restore));

        Assert.Equal((FailureReason.TimedOut, "w2", "none since the restore from w2"), (error.Reason, error.Node, error.Found));
        Assert.EndsWith("'slipway etcd restore --resume'", error.Hint, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_restore_that_failed_after_etcd_started_is_finished_without_a_second_wipe(bool resumes)
    {
        await UpAsync();
        var file = await SnapshotFile.CheckAsync(await SaveAsync(), Cancel);
        Fake.Nodes["w2"].SilentUntil = DateTimeOffset.MaxValue;
        await Assert.ThrowsAsync<SlipwayException>(async () => await RunAsync(await PrepareAsync(file.Path)));
        Fake.Nodes["w2"].SilentUntil = DateTimeOffset.MinValue;
        var status = await ClusterStatus.GatherAsync(Fake.Context(new ReadOnlyJournal("")), Cancel);

        var request = new RestoreRequest(resumes ? null : file, []) { Resumes = resumes };
        var rest = await EtcdRestore.PrepareAsync(Fake.Context(new ReadOnlyJournal("")), request, Cancel);
        await RunAsync(rest);

        Assert.Equal(AdvisedCommand.ResumeRestore([]), status.Findings[0].Step!.Command);
        Assert.Equal(["w1", "w2", "release/cilium"], rest.Plan.Actions.Select(action => action.Target));
        Assert.Contains((await PrepareAsync(file.Path)).Plan.Actions, action => action.Target == "cp1");
    }

    [Fact]
    public async Task A_restore_ends_only_when_the_control_planes_have_booted()
    {
        await UpAsync();
        var restore = await PrepareAsync(await SaveAsync());
        Fake.OnReboot = _ => Fake.Nodes["cp3"].BootsUntil = Fake.Time.GetUtcNow().AddMinutes(6);

        await RunAsync(restore);

        Assert.True(Fake.Time.GetUtcNow() >= Fake.Nodes["cp3"].BootsUntil);
    }

    [Fact]
    public async Task Cilium_is_restarted_on_the_living_nodes_one_at_a_time()
    {
        await UpAsync();
        var path = await SaveAsync();
        Fake.Nodes["cp3"].IsDead = true;
        var restore = await PrepareAsync(path, "cp3");
        OrderedDictionary<string, DateTimeOffset> ready = [];
        Fake.Agent = pod => pod with { Started = ready.TryGetValue(pod.Name, out var at) && Fake.Time.GetUtcNow() >= at ? "new" : "old" };
        Fake.OnDeleted = pod =>
        {
            Assert.All(ready.Values, at => Assert.True(Fake.Time.GetUtcNow() >= at));
            ready[pod.Name] = Fake.Time.GetUtcNow().AddSeconds(12);
        };

        await RunAsync(restore);

        Assert.Equal(["cilium-cp1", "cilium-cp2", "cilium-w1", "cilium-w2"], ready.Keys);
        Assert.StartsWith("restart Cilium", restore.Plan.Actions[^1].Summary, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_operator_on_a_dead_node_is_deleted_until_one_runs_on_a_living_node()
    {
        await UpAsync();
        var path = await SaveAsync();
        Fake.Nodes["cp2"].IsDead = Fake.Nodes["cp3"].IsDead = true;
        var restore = await PrepareAsync(path, "cp2", "cp3");
        var scheduled = new Queue<string>(["cp2", "cp3", "cp1"]);
        HashSet<string> restarted = [];
        Fake.Agent = pod => pod with { Started = restarted.Contains(pod.Name) ? "new" : "old" };
        Fake.OnDeleted = pod =>
        {
            restarted.Add(pod.Name);
            if (Fake.PodsBeside.RemoveAll(other => other.Name == pod.Name) > 0)
            {
                Schedule();
            }
        };
        Schedule();

        await RunAsync(restore);

        Assert.Equal("cp1", Assert.Single(Fake.PodsBeside).Node);

        void Schedule() =>
            Fake.PodsBeside.Add(new("kube-system", $"cilium-operator-{scheduled.Count}", scheduled.Dequeue(), "", Ready: true));
    }

    [Fact]
    public async Task A_copy_of_a_real_database_gets_the_checksum_of_its_snapshot_and_a_part_of_one_is_refused()
    {
        await UpAsync();
        var (whole, copy) = (Path.Combine(Fake.Folder.Path, "etcd.db"), Path.Combine(Fake.Folder.Path, "db"));
        await RealSnapshot.WriteAsync(whole, Cancel);
        var bytes = await File.ReadAllBytesAsync(whole, Cancel);
        await File.WriteAllBytesAsync(copy, bytes[..^(32 + 4096)], Cancel);
        await Assert.ThrowsAsync<SlipwayException>(() => SnapshotFile.CheckAsync(copy, mayBeCopy: true, Cancel));
        await File.WriteAllBytesAsync(copy, bytes[..^32], Cancel);
        Fake.Desired = Fake.Desired with { Kubernetes = Fake.Desired.Kubernetes with { Ca = RealSnapshot.Ca } };

        var file = await SnapshotFile.CheckAsync(copy, mayBeCopy: true, Cancel);
        await RunAsync(await EtcdRestore.PrepareAsync(Fake.Context(new ReadOnlyJournal("")), file, [], Cancel));

        Assert.Equal(bytes, Fake.Nodes["cp1"].Snapshot);
    }

    [Fact]
    public async Task The_backup_of_a_run_does_not_come_from_an_old_member()
    {
        await UpAsync();
        var path = await SaveAsync();
        Fake.Nodes["cp1"].HasOldEtcd = true;
        Fake.Nodes["cp1"].Snapshot = global::Slipway.Rehearsal.Clusters.EtcdSnapshot.Write([2]);

        await RunAsync(await PrepareAsync(path));

        var backup = Directory.GetFiles(Fake.Folder.Path, "etcd-*.db", SearchOption.AllDirectories).Single();
        Assert.Equal(Fake.Nodes["cp2"].Snapshot, await File.ReadAllBytesAsync(backup, Cancel));
    }

    [Fact]
    public async Task Only_a_restore_that_can_load_its_snapshot_or_has_loaded_it_is_continued()
    {
        await UpAsync();
        var file = await SnapshotFile.CheckAsync(await SaveAsync(), Cancel);
        var records = new RestoreFile(Fake.Folder);
        var record = new RestoreRecord(RestoreStage.Wiping, Fake.Time.GetUtcNow(), "cp1", "saved.db", file.Sha256) { Dead = ["cp3"] };
        Fake.Nodes["cp3"].IsDead = true;

        records.Write(record);
        var notLoaded = await Assert.ThrowsAsync<SlipwayException>(ResumeAsync);
        Assert.EndsWith("did not load its snapshot", notLoaded.Message, StringComparison.Ordinal);

        records.Write(record with { Stage = RestoreStage.Wiped, Started = record.Started.AddDays(-14) });
        Assert.Contains((await PrepareAsync(file.Path, "cp3")).Plan.Actions, action => action.Target == "etcd");
        Assert.Equal(["cp3"], (await ResumeAsync()).Dead);

        records.Write(record with { Started = record.Started.AddDays(-14), Earlier = record with { Stage = RestoreStage.Finished } });
        Assert.True((await ResumeAsync()).WasFinished);

        Fake.EtcdLeaderFrom = DateTimeOffset.MaxValue;
        records.Write(record with { Sha256 = "other" });
        var changed = await Assert.ThrowsAsync<SlipwayException>(ResumeAsync);
        Assert.EndsWith("is missing or has changed", changed.Message, StringComparison.Ordinal);

        Task<EtcdRestore> ResumeAsync() =>
            EtcdRestore.PrepareAsync(Fake.Context(new ReadOnlyJournal("")), new RestoreRequest(null, []) { Resumes = true }, Cancel);
    }

    private async Task<string> SaveAsync()
    {
        var path = Path.Combine(Fake.Folder.Path, "saved.db");
        await SnapshotFile.SaveAsync(Fake.Nodes["cp1"], path, replace: false, Cancel);
        return path;
    }

    private async Task<EtcdRestore> PrepareAsync(string path, params string[] dead) =>
        await EtcdRestore.PrepareAsync(Fake.Context(new ReadOnlyJournal("")), await SnapshotFile.CheckAsync(path, Cancel), dead, Cancel);

    private Task RunAsync(EtcdRestore restore) => RunUntilCancelledAsync(restore, Cancel);

    private async Task RunUntilCancelledAsync(EtcdRestore restore, CancellationToken cancellationToken)
    {
        Fake.Desired = restore.Desired;
        using var journal = FileJournal.Start(Fake.Folder, Fake.Time);
        await new Runner(Fake.Context(journal), restore.Phases).RunAsync(cancellationToken);
    }
}
