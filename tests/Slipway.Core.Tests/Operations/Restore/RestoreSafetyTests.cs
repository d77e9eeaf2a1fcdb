using System.Security.Cryptography;
using System.Text;
using Slipway.Core.Etcd;
using Slipway.Core.Etcd.Effects;
using Slipway.Core.Failures;
using Slipway.Core.Observing;
using Slipway.Core.Operating;
using Slipway.Core.Running;
using Slipway.Core.Tests.Subsystems.Kubernetes.Etcd;
using Slipway.Rehearsal.Clusters;

namespace Slipway.Core.Tests.Operations.Restore;

public sealed class RestoreSafetyTests : RunningEtcd
{
    private RestoreRecord? LastRestore => new RestoreFile(Fake.Folder).Read(Fake.Time.GetUtcNow());

    [Theory]
    [InlineData(false, "the quorum returns", "etcd has a quorum again")]
    [InlineData(false, "a control plane is discovered", "Talos knows control planes that the spec lacks: cp4")]
    [InlineData(false, "a control plane reboots", "cp2 has rebooted")]
    [InlineData(true, "a member joins", "etcd has members that the spec lacks: w1")]
    [InlineData(true, "snapshots fail", "etcd could not be saved first")]
    [InlineData(true, "a system disk is swapped during the backup", "its system disk is")]
    [InlineData(true, "a machine is swapped during the backup", "another machine responds at 10.0.0.2")]
    [InlineData(true, "a machine is reset during the backup", "its mode is maintenance")]
    public async Task A_change_after_the_approval_stops_the_restore_before_any_wipe(bool hasQuorum, string change, string refusal)
    {
        var changes = new Dictionary<string, Action>
        {
            ["the quorum returns"] = () => Fake.EtcdLeaderFrom = default,
            ["a control plane is discovered"] = () => Cp2.Discovered = ["cp4"],
            ["a control plane reboots"] = () => _ = Cp2.RebootAsync(Cancel),
            ["a member joins"] = () => Fake.Nodes["w1"].StillListed = true,
            ["snapshots fail"] = () => ControlPlanes.ForEach(node => node.Snapshot = []),
            ["a system disk is swapped during the backup"] = DuringBackup(() => Cp2.Disks = [Disk("OTHER") with { IsSystemDisk = true }]),
            ["a machine is swapped during the backup"] = DuringBackup(() => Cp2.Hostname = "other"),
            ["a machine is reset during the backup"] = DuringBackup(() => Cp2.Config = null),
        };
        if (!hasQuorum)
        {
            LoseQuorum();
        }

        var restore = await PlanRestoreAsync();
        changes[change]();

        await AssertFailsAsync(refusal, () => RunAsync(restore));

        Assert.All(ControlPlanes, node => Assert.True(node.EtcdMember));
        Assert.Null(LastRestore);

        Action DuringBackup(Action action) => () => Cp1.OnEtcdRequest = action;
    }

    [Theory]
    [InlineData("cp1")]
    [InlineData("cp2")]
    public async Task No_second_cluster_is_started_when_a_wiped_control_plane_is_a_member_again(string name)
    {
        var restore = await PlanRestoreAsync();
        Fake.OnReboot = node => node.EtcdMember = node.Spec.Name == name;

        await AssertFailsAsync($"{name} still is a member of etcd", () => RunAsync(restore));

        Assert.Equal(0, Cp1.Bootstraps);
        Assert.Equal(RestoreStage.Wiping, LastRestore?.Stage);
    }

    [Fact]
    public async Task A_restore_that_old_members_overwrite_before_its_end_fails_and_can_be_accepted()
    {
        // Every fake member has the ID 1, so the restored cluster looks like the previous one.
        new RestoreFile(Fake.Folder).Write(new(RestoreStage.Finished, default, "cp1", "old.db", "") { PreviousMembers = ["1"] });
        var restore = await PlanRestoreAsync();

        await AssertFailsAsync("old members have returned", () => RunAsync(restore));
        Assert.Equal(RestoreStage.Wiped, LastRestore?.Stage);

        var resumed = await PlanRestoreAsync(new RestoreRequest(File: null, Dead: []) { Resumes = true });
        await RunAsync(resumed);
        Assert.Contains(resumed.Plan.Warnings, warning => warning.Contains("'slipway reboot cp", StringComparison.Ordinal));
        Assert.Equal(RestoreStage.Finished, LastRestore?.Stage);
    }

    [Theory]
    [InlineData(true, "the cluster has cp3 at 10.0.0.99")]
    [InlineData(false, "the etcd member cp3 is at https://10.0.0.99:2380")]
    public async Task An_older_spec_cannot_restore_while_the_successor_of_a_control_plane_is_a_member(bool isOff, string refusal)
    {
        ControlPlanes.ForEach(node => node.PeerUrls = [$"https://{node.Spec.Address}:2380"]);
        Cp3.PeerUrls = ["https://10.0.0.99:2380"];
        Cp3.StillListed = true;
        Cp3.EtcdMember = false;
        Cp3.IsDead = isOff;

        await AssertFailsAsync(refusal, () => PlanRestoreAsync(isOff ? ["cp3"] : []));
    }

    [Fact]
    public async Task A_restore_is_not_finished_while_etcd_lists_no_members()
    {
        new RestoreFile(Fake.Folder).Write(new(RestoreStage.Wiped, Fake.Time.GetUtcNow(), "cp1", SnapshotPath, ""));
        ControlPlanes.ForEach(node => node.ListsMembers = false);
        var finish = FinishRestorePhase.For(await ObserveAsync(CreateContext()), acceptsOldData: false);

        await AssertFailsAsync("unknown whether it still has the restored data", () => finish.ApplyAsync([], Cancel));

        Assert.Equal(RestoreStage.Wiped, LastRestore?.Stage);
    }

    [Fact]
    public async Task A_resumed_restore_wipes_nothing_and_starts_no_cluster_beside_a_new_member()
    {
        var snapshot = await SnapshotFile.CheckAsync(SnapshotPath, Cancel);
        new RestoreFile(Fake.Folder).Write(new(RestoreStage.Wiped, Fake.Time.GetUtcNow(), "cp3", SnapshotPath, snapshot.Sha256));
        foreach (var node in ControlPlanes)
        {
            node.EtcdMember = false;
            node.OnEtcdRequest = () => throw new SlipwayException(FailureReason.NotYet, "etcd is starting");
        }

        var restore = await PlanRestoreAsync();
        Cp2.EtcdMember = true;

        await AssertFailsAsync("cp2 still is a member of etcd", () => RunAsync(restore));

        Assert.Empty(Fake.Work.Log);
        Assert.Equal(0, Cp3.Bootstraps);
    }

    [Fact]
    public async Task The_snapshot_is_not_loaded_until_every_control_plane_has_rebooted()
    {
        Fake.Options = Fake.Options with { InstallTimeout = TimeSpan.FromMinutes(2) };
        Cp2.HidesMemberId = true;
        Cp2.IgnoresDataWipe = true;
        var restore = await PlanRestoreAsync();

        await AssertFailsAsync("the node is back without etcd's data", () => RunAsync(restore));

        Assert.Equal(0, Cp1.Bootstraps);
    }

    [Fact]
    public async Task The_previous_members_and_the_dead_nodes_are_recorded_before_the_first_wipe()
    {
        Cp1.Snapshot = DatabaseWithMember(0xb2);
        await File.WriteAllBytesAsync(SnapshotPath, DatabaseWithMember(0xc2), Cancel);
        new RestoreFile(Fake.Folder).Write(new(RestoreStage.Finished, default, "cp3", "old.db", "") { PreviousMembers = ["a2"] });
        Cp3.IsDead = true;
        RestoreRecord? recorded = null;
        Fake.OnReboot = _ => recorded ??= LastRestore;

        await RunAsync(await PlanRestoreAsync("cp3"));

        Assert.NotNull(recorded);
        Assert.Equal(["a2", "b2", "c2"], recorded.PreviousMembers);
        Assert.Equal(["cp3"], recorded.Dead);
        Assert.Equal("old.db", recorded.Earlier?.Source);
    }

    [Theory]
    [InlineData("healthy", "etcd has a quorum, so its own data need no restore")]
    [InlineData("split", "there are two etcd clusters")]
    [InlineData("empty", "no database on the control planes that respond")]
    [InlineData("outdated", "only data from before the last restore")]
    public async Task A_restore_without_a_file_requires_a_lost_quorum_and_a_survivor(string etcd, string refusal)
    {
        new RestoreFile(Fake.Folder).Write(new(RestoreStage.Finished, default, "cp3", "old.db", "") { PreviousMembers = ["old"] });
        switch (etcd)
        {
            case "split":
                Cp1.HasOldEtcd = true;
                Cp1.StillListed = true;
                break;
            case "empty":
                ControlPlanes.ForEach(node => node.EtcdMember = false);
                break;
            case "outdated":
                ControlPlanes.ForEach(node => node.HasOldEtcd = true);
                break;
        }

        await AssertFailsAsync(refusal, () => PlanRestoreAsync(new RestoreRequest(File: null, Dead: [])));
    }

    [Fact]
    public async Task Nothing_is_wiped_when_every_survivor_sends_damaged_pages_with_a_correct_checksum()
    {
        LoseQuorum();
        var database = Cp1.Snapshot[..^32];
        Array.Clear(database, 3 * BoltFile.Page, BoltFile.Page);
        ControlPlanes.ForEach(node => node.Snapshot = WithChecksum(database));
        var restore = await PlanRestoreAsync(new RestoreRequest(File: null, Dead: []));

        await AssertFailsAsync("no database that could be read", () => RunAsync(restore));

        Assert.Empty(Fake.Work.Log);
    }

    [Fact]
    public async Task The_data_that_a_successful_restore_saved_is_not_used_by_a_later_one()
    {
        LoseQuorum();
        Fake.OnReboot = _ => Fake.EtcdLeaderFrom = default;

        await RunAsync(await PlanRestoreAsync(new RestoreRequest(File: null, Dead: [])));

        Assert.Null(await RestoreSource.FindUnfinishedAsync(Fake.Folder, Cancel));
    }

    [Fact]
    public async Task A_member_outside_the_spec_cannot_be_declared_dead_while_etcd_has_a_leader()
    {
        var spec = Fake.Desired.Spec;
        Fake.Desired = Fake.Desired with { Spec = spec with { Nodes = [.. spec.Nodes.Where(node => node.Name != "cp3")] } };
        ControlPlanes.ForEach(node => node.ListsMembers = false);
        Cp1.Discovered = ["cp3"];
        Cp3.IsDead = true;

        await AssertFailsAsync("that the spec lacks: cp3", () => PlanRestoreAsync("cp3"));
    }

    [Fact]
    public async Task A_control_plane_of_another_name_is_neither_wiped_nor_accepted_as_dead()
    {
        Cp2.Hostname = "other";

        await AssertFailsAsync("another machine responds", () => PlanRestoreAsync());
        await AssertFailsAsync("cp2 is not dead", () => PlanRestoreAsync("cp2"));
    }

    [Fact]
    public async Task A_restore_requires_the_secrets_file() => await AssertFailsAsync("secrets.yaml does not exist", ProposeAsync);

    [Fact]
    public async Task Blank_control_planes_are_installed_only_with_a_confirmed_fingerprint()
    {
        ResetControlPlanes();
        ControlPlanes.ForEach(node => node.Fingerprint = "other");

        await AssertFailsAsync("no control plane is left", () => PlanRestoreAsync());
    }

    [Fact]
    public async Task Blank_control_planes_do_not_get_secrets_that_the_workers_reject()
    {
        ResetControlPlanes();
        Fake.Nodes["w2"].IsDead = true;
        var foreign = new NodeObservation
        {
            Name = "w1",
            Mode = NodeMode.Unreachable,
            Failure = new(FailureReason.Rejected, "unknown authority") { IsOfOtherCluster = true },
        };
        var plain = CreateContext();
        var run = new RunContext
        {
            Desired = plain.Desired,
            Ports = plain.Ports,
            Options = plain.Options,
            Folder = plain.Folder,
            Journal = plain.Journal,
            AwayNodes = new Dictionary<string, NodeObservation> { ["w1"] = foreign },
        };
        var snapshot = await SnapshotFile.CheckAsync(SnapshotPath, Cancel);

        await AssertFailsAsync("does not match the cluster of w1", () => EtcdRestore.PrepareAsync(run, snapshot, [], Cancel));
    }

    [Fact]
    public async Task An_install_that_up_would_refuse_is_refused_in_the_plan_of_a_restore()
    {
        ResetControlPlanes();
        Cp2.Disks = [Disk("Scp2") with { Content = "u-ledger" }];

        var proposal = await ProposeAsync();

        Assert.Contains("u-ledger", proposal.Refusal?.Message, StringComparison.Ordinal);
        Assert.NotNull(proposal.Preview);
    }

    [Fact]
    public async Task A_restore_forbids_a_bootstrap_and_runs_the_preflight_before_it_installs_control_planes()
    {
        ResetControlPlanes();
        var restore = await PlanRestoreAsync();
        Cp3.ConfigProblem = "unknown key";

        await AssertFailsAsync("unknown key", () => RunAsync(restore));

        Assert.True(new BootstrapFile(Fake.Folder).Read()?.Confirmed);
        Assert.All(ControlPlanes, node => Assert.Equal(0, node.Applies));
    }

    [Fact]
    public async Task The_plan_shows_the_loss_of_data_and_warns_that_etcd_is_healthy()
    {
        var plan = (await PlanRestoreAsync()).Plan;

        Assert.NotNull(plan.Actions.Single(action => action.Target == "etcd").Loss);
        Assert.Contains(plan.Actions.Single(action => action.Target == "cp1").Disks!, disk => disk.Lost is not null);
        Assert.Contains(plan.Warnings, warning => warning.StartsWith("etcd has a quorum", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_second_restore_avoids_the_node_of_the_first_or_warns_of_the_same_cluster_ID()
    {
        LoseQuorum();
        new RestoreFile(Fake.Folder).Write(new(RestoreStage.Finished, default, "cp1", "old.db", "") { Dead = ["cp3"] });
        var avoiding = (await PlanRestoreAsync()).Plan;
        Cp2.IsDead = true;
        Cp3.IsDead = true;
        var repeating = (await PlanRestoreAsync("cp2", "cp3")).Plan;

        Assert.Contains(avoiding.Actions, action => action.Summary.StartsWith("start etcd on cp2", StringComparison.Ordinal));
        Assert.Contains(avoiding.Warnings, warning => warning.StartsWith("the last restore left out cp3", StringComparison.Ordinal));
        Assert.Contains(repeating.Warnings, warning => warning.Contains("the same cluster ID", StringComparison.Ordinal));
    }

    private async Task<Proposal> ProposeAsync() =>
        await RestoreOperation.Create(await SnapshotFile.CheckAsync(SnapshotPath, Cancel), [])(CreateContext(), Cancel);

    private void ResetControlPlanes()
    {
        File.WriteAllText(Fake.Desired.SecretsPath, Fake.Desired.SecretsYaml.Reveal());
        foreach (var node in ControlPlanes)
        {
            node.Config = null;
            node.EtcdMember = false;
        }
    }

    private static DiskObservation Disk(string serial) => new("/dev/sda", serial, null, "disk", 500_000_000_000, false, false);

    private static byte[] DatabaseWithMember(int id)
    {
        var member = Encoding.UTF8.GetBytes($$"""{"id":{{id}},"peerURLs":["https://10.0.0.2:2380"]}""");
        return WithChecksum(BoltFile.Write(([.. "members"u8], [([1], member)])));
    }

    private static byte[] WithChecksum(byte[] database) => [.. database, .. SHA256.HashData(database)];
}
