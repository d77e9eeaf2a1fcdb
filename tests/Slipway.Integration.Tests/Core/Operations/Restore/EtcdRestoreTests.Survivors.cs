using Slipway.Core.Etcd;
using Slipway.Core.Etcd.Effects;
using Slipway.Core.Failures;
using Slipway.Core.Journal;

namespace Slipway.Integration.Tests.Core.Operations.Restore;

/// <content>Finding, saving and restoring the data of the surviving members after etcd has lost its quorum.</content>
public sealed partial class EtcdRestoreTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Without_a_quorum_the_data_of_all_are_saved_and_the_newest_are_restored(bool crashes)
    {
        await LoseQuorumAsync();
        if (crashes)
        {
            CrashWithNewestData();
        }

        var newest = Fake.Nodes["cp2"].Snapshot;

        await RunAsync(await FromSurvivorsAsync());

        Assert.Equal(newest, Fake.Nodes["cp1"].Snapshot);
        Assert.Equal(2, Directory.GetFiles(Fake.Folder.Path, "etcd-of-cp?.db", SearchOption.AllDirectories).Length);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_restore_that_was_cut_off_after_the_wipe_goes_on_with_what_it_had_saved(bool crashes)
    {
        await LoseQuorumAsync();
        if (crashes)
        {
            CrashWithNewestData();
        }

        var (newest, recovers, spec) = (Fake.Nodes["cp2"].Snapshot, Fake.OnReboot, Fake.Desired);
        var restore = await FromSurvivorsAsync();
        using var interruption = CancellationTokenSource.CreateLinkedTokenSource(Cancel);
        var wipes = 0;
        Fake.OnReboot = _ =>
        {
            if (Interlocked.Increment(ref wipes) == 2)
            {
                interruption.Cancel();
            }
        };
        var error = await Assert.ThrowsAsync<SlipwayException>(() => RunUntilCancelledAsync(restore, interruption.Token));
        Assert.Equal(FailureReason.Interrupted, error.Reason);
        (Fake.OnReboot, Fake.Desired) = (recovers, spec);

        await RunAsync(await FromSurvivorsAsync());

        Assert.Equal(newest, Fake.Nodes["cp1"].Snapshot);
    }

    [Fact]
    public async Task A_damaged_database_is_kept_and_the_sound_one_is_restored_although_it_is_older()
    {
        await LoseQuorumAsync();
        var (sound, damaged) = (
            Fake.Nodes["cp1"].Snapshot,
            global::Slipway.Rehearsal.Clusters.EtcdSnapshot.Write([2], "", Fake.Time.GetUtcNow())
        );
        // The root of its tree.
        Array.Clear(damaged, 3 * 4096, 4096);
        (Fake.Nodes["cp2"].Snapshot, Fake.Nodes["cp2"].EtcdMember) = (damaged, false);
        Fake.Nodes["cp2"].Folders["/var/lib/etcd/member/snap"] = ["db"];

        await RunAsync(await FromSurvivorsAsync());

        Assert.Equal(sound, Fake.Nodes["cp1"].Snapshot);
        var kept = Directory.GetFiles(Fake.Folder.Path, "etcd-of-cp2.db", SearchOption.AllDirectories).Single();
        Assert.Equal(damaged[..^32], await File.ReadAllBytesAsync(kept, Cancel));
    }

    [Fact]
    public async Task Nothing_is_wiped_while_the_data_of_a_survivor_cannot_be_saved()
    {
        await LoseQuorumAsync();
        var path = await SaveAsync();
        Fake.Nodes["cp2"].Snapshot = [];
        var restore = await PrepareAsync(path, "cp3");

        var error = await Assert.ThrowsAsync<SlipwayException>(() => RunAsync(restore));

        Assert.Contains(restore.Plan.Warnings, warning =>
            warning.EndsWith("run 'slipway etcd restore --dead cp3'", StringComparison.Ordinal)
        );
        Assert.EndsWith("add --dead cp2", error.Hint, StringComparison.Ordinal);
        Assert.DoesNotContain(Fake.Work.Log, line => line.EndsWith(" reboots", StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_database_of_a_survivor_that_rebooted_without_a_quorum_is_copied_and_restored()
    {
        await LoseQuorumAsync();
        CrashWithNewestData();
        Fake.Nodes["cp2"].OnEtcdRequest = TimeOut;
        var newest = Fake.Nodes["cp2"].Snapshot;

        await RunAsync(await FromSurvivorsAsync());

        Assert.Equal(newest, Fake.Nodes["cp1"].Snapshot);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_unlisted_member_that_times_out_is_stale_unless_it_has_joined_meanwhile(bool joins)
    {
        await UpAsync();
        var node = Fake.Nodes["cp3"];
        node.EtcdMember = false;
        node.Folders[EtcdSurvey.DatabaseFolder] = [EtcdSurvey.DatabaseFile];
        node.OnEtcdRequest = () =>
        {
            node.EtcdMember = joins;
            TimeOut();
        };

        var health = await EtcdSurvey.AskAsync(Fake, [.. Fake.Desired.Spec.ControlPlanes], Cancel);

        Assert.NotEqual(joins, health.StaleMembers.Contains("cp3"));
    }

    [Fact]
    public async Task The_data_of_an_old_member_is_saved_but_not_restored()
    {
        await LoseQuorumAsync();
        Fake.Nodes["cp2"].HasOldEtcd = true;
        new RestoreFile(Fake.Folder).Write(new(RestoreStage.Finished, default, "cp3", "etcd.db", "") { PreviousMembers = ["old"] });
        var current = Fake.Nodes["cp1"].Snapshot;

        await RunAsync(await FromSurvivorsAsync());

        Assert.Equal(current, Fake.Nodes["cp1"].Snapshot);
        Assert.Single(Directory.GetFiles(Fake.Folder.Path, "etcd-of-cp2.db", SearchOption.AllDirectories));
    }

    private static void TimeOut() => throw new SlipwayException(FailureReason.TimedOut, "no answer in time") { IsLate = true };

    /// <summary>cp3 is dead, and cp2 has applied more of the log than cp1.</summary>
    private async Task LoseQuorumAsync()
    {
        await UpAsync();
        (Fake.Nodes["cp3"].IsDead, Fake.EtcdLeaderFrom) = (true, DateTimeOffset.MaxValue);
        Fake.Nodes["cp1"].RaftIndex--;
        Fake.Nodes["cp2"].Snapshot = global::Slipway.Rehearsal.Clusters.EtcdSnapshot.Write([2]);
        Fake.OnReboot = _ => Fake.EtcdLeaderFrom = DateTimeOffset.MinValue;
    }

    /// <summary>etcd on cp2 gives no snapshot, and only the time in its database tells that it is the newest.</summary>
    private void CrashWithNewestData()
    {
        Fake.Nodes["cp2"].Snapshot = global::Slipway.Rehearsal.Clusters.EtcdSnapshot.Write([2], "", Fake.Time.GetUtcNow());
        Fake.Nodes["cp2"].EtcdMember = false;
        Fake.Nodes["cp2"].Folders["/var/lib/etcd/member/snap"] = ["db"];
    }

    private Task<EtcdRestore> FromSurvivorsAsync() =>
        EtcdRestore.PrepareAsync(Fake.Context(new ReadOnlyJournal("")), new RestoreRequest(null, ["cp3"]), Cancel);
}
