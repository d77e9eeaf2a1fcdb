using Slipway.Core.Configs;
using Slipway.Core.Etcd.Effects;
using Slipway.Core.Failures;
using Slipway.Core.Journal;
using Slipway.Core.Leaving;
using Slipway.Core.Leaving.Effects;
using Slipway.Core.Observing;
using Slipway.Core.Planning;
using Slipway.Core.Running;
using Slipway.Core.Spec;
using Slipway.MachineConfig;
using Slipway.Testing.Clusters;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Engine.Guard;

public sealed class DataGuardTests : RunTestBase
{
    [Theory]
    [InlineData("w1")]
    [InlineData("cp3")]
    public async Task A_machine_that_was_swapped_after_the_plan_loses_nothing_although_the_spec_has_no_marks(string name)
    {
        await UpAsync();
        WithoutMarks();
        var leaving = await ApproveAsync(name);
        Fake.Nodes[name].Uuid = "another";

        var error = await Assert.ThrowsAsync<SlipwayException>(() => RunAsync(leaving));

        Assert.Equal((FailureReason.Unsafe, "another"), (error.Reason, error.Found));
        Assert.Equal((0, name == "cp3"), (Fake.Nodes[name].Resets, Fake.Nodes[name].EtcdMember));
    }

    [Fact]
    public async Task An_older_spec_without_marks_restores_nothing_on_the_machine_that_has_replaced_a_node()
    {
        await UpAsync();
        WithoutMarks();
        var path = Path.Combine(Fake.Folder.Path, "etcd.db");
        await SnapshotFile.SaveAsync(Fake.Nodes["cp1"], path, replace: false, Cancel);
        var snapshot = await SnapshotFile.CheckAsync(path, Cancel);
        Fake.Nodes["cp2"].Disks = [Disk("NEW", "META, STATE") with { IsSystemDisk = true }];

        var error = await Assert.ThrowsAsync<SlipwayException>(() => EtcdRestore.PrepareAsync(Look(), snapshot, [], Cancel));

        Assert.Equal((FailureReason.Unsafe, "NEW"), (error.Reason, error.Found));
    }

    [Fact]
    public async Task A_disk_that_the_plan_called_kept_is_not_wiped()
    {
        await UpAsync();
        Fake.Nodes["w1"].Disks = [Disk("Sw1", "META, STATE") with { IsSystemDisk = true }, Disk("L", "")];
        var leaving = await ApproveAsync("w1");
        Fake.Nodes["w1"].Disks = [Fake.Nodes["w1"].Disks![0], Disk("L", "EPHEMERAL")];

        var error = await Assert.ThrowsAsync<SlipwayException>(() => RunAsync(leaving));

        Assert.Contains("(serial L) would lose data that the approved plan does not show", error.Message, StringComparison.Ordinal);
        Assert.Equal(0, Fake.Nodes["w1"].Resets);
    }

    [Fact]
    public async Task A_machine_that_the_plan_did_not_see_is_not_wiped()
    {
        await UpAsync();
        Fake.Nodes["w1"].IsDead = true;
        var leaving = await ApproveAsync("w1");
        Fake.Nodes["w1"].IsDead = false;

        await Assert.ThrowsAsync<SlipwayException>(() => RunAsync(leaving));
        Assert.Equal(0, Fake.Nodes["w1"].Resets);

        await RunAsync(await ApproveAsync("w1"));
        Assert.Equal(1, Fake.Nodes["w1"].Resets);
    }

    [Theory]
    [InlineData("cp3", true, "etcd has members that the spec lacks: cp3")]
    [InlineData("cp2 cp3", true, "etcd has members that the spec lacks: cp2, cp3")]
    [InlineData("cp3", false, "Talos knows control planes that the spec lacks: cp3")]
    [InlineData("cp2 cp3", false, "the etcd of cp1 runs and has no leader, so it has members that the spec lacks")]
    public async Task A_spec_that_lacks_control_planes_restores_nothing(string missing, bool hasQuorum, string found)
    {
        await UpAsync();
        var path = Path.Combine(Fake.Folder.Path, "etcd.db");
        await SnapshotFile.SaveAsync(Fake.Nodes["cp1"], path, replace: false, Cancel);
        var snapshot = await SnapshotFile.CheckAsync(path, Cancel);
        Fake.EtcdLeaderFrom = hasQuorum ? DateTimeOffset.MinValue : DateTimeOffset.MaxValue;
        Fake.Nodes["cp2"].Discovered = ["cp1", "cp2", "cp3"];
        await EtcdRestore.PrepareAsync(Look(), snapshot, [], Cancel);
        ChangeNodes(nodes => nodes.Where(node => !missing.Contains(node.Name, StringComparison.Ordinal)));

        var error = await Assert.ThrowsAsync<SlipwayException>(() => EtcdRestore.PrepareAsync(Look(), snapshot, [], Cancel));

        Assert.Equal((FailureReason.Unsafe, found), (error.Reason, error.Found));
    }

    [Theory]
    [InlineData("w1")]
    [InlineData("cp2")]
    public async Task A_spec_that_lacks_a_control_plane_wipes_no_node(string name)
    {
        await UpAsync();
        ChangeNodes(nodes => nodes.Where(node => node.Name != "cp3"));

        var error = await Assert.ThrowsAsync<SlipwayException>(async () => await RunAsync(await ApproveAsync(name)));

        Assert.Equal("etcd has members that the spec lacks: cp3", error.Found);
        Assert.Empty(Fake.Work.Cordons);
    }

    [Theory]
    [InlineData("u-ledger", "holds u-ledger, which the install would destroy")]
    [InlineData("EFI, r-osd", "holds r-osd")]
    [InlineData("xfs", "holds a single file system (xfs), possibly a data volume")]
    [InlineData("ext4", "holds a single file system (ext4)")]
    [InlineData("luks", "holds a single file system (luks)")]
    [InlineData(null, "so it may hold data")]
    public async Task Talos_is_not_installed_over_a_volume_or_a_disk_that_it_has_not_examined(string? content, string message)
    {
        Fake.Nodes["w1"].Disks = [Disk("Sw1", content), Disk("L", "")];

        var error = await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        Assert.Equal((FailureReason.Unsafe, PhaseIds.Preflight), (error.Reason, error.Phase));
        Assert.Contains(message, error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", "vfat, ext4", false)]
    [InlineData("vfat, ext4", "vfat, ext4", true)]
    public async Task An_install_overwrites_only_what_its_plan_showed(string planned, string found, bool installs)
    {
        Fake.Nodes["w1"].Disks = [Disk("Sw1", planned)];
        var look = Look();
        await UpPhases.Gatherer(look).ObserveAllAsync(Cancel);
        Fake.Approved = Planner.Plan(Fake.Desired, look.Facts.Snapshot());
        Fake.Nodes["w1"].Disks = [Disk("Sw1", found)];

        var error = await Record.ExceptionAsync(UpAsync);

        Assert.Equal(installs ? 1 : 0, Fake.Nodes["w1"].Applies);
        Assert.True(installs || error!.Message.Contains("the approved plan does not show", StringComparison.Ordinal));
    }

    [Fact]
    public void A_plan_names_the_disks_that_are_overwritten_formatted_and_kept()
    {
        var disks = new Dictionary<string, DataDiskSpec>
        {
            ["ledger"] = new() { Serial = "L" },
            ["accounts"] = new() { Serial = "A" },
        };
        ChangeNodes(nodes => nodes.Where(node => node.Name == "w1").Select(node => node with { Disks = disks }));
        var node = Fake.Desired.Spec.Nodes[0];
        var running = Sample.Configured(Fake.Desired, node);
        var volumes = disks.Keys.Select(name => $"---\napiVersion: v1alpha1\nkind: UserVolumeConfig\nname: {name}\n");
        Fake.Desired = Fake.Desired with
        {
            Configs = new Dictionary<string, Sensitive> { ["w1"] = new(Sample.Config(node) + string.Concat(volumes)) },
        };
        const string Formatted = "formatted as xfs for the volume accounts; Talos recognises nothing on it";

        Assert.Equal(["overwritten with Talos; it holds ext4", null, Formatted], Losses(Sample.Maintenance(node)));
        Assert.Equal([null, null, Formatted], Losses(running));
        disks.Remove("accounts");
        Assert.Equal([null, null, "may be formatted for the volume accounts of a patch; Talos recognises nothing on it"], Losses(running));

        IEnumerable<string?> Losses(NodeObservation seen)
        {
            var nodes = new Dictionary<string, NodeObservation>
            {
                ["w1"] = seen with { Disks = [Disk("Sw1", "ext4"), Disk("L", "u-ledger"), Disk("A", "")] },
            };
            var action = Assert.Single(ConfigPlanner.Workers(Fake.Desired, Sample.Blank(Fake.Desired) with { Nodes = nodes }));
            return action.Disks!.Select(disk => disk.Lost);
        }
    }

    private static DiskObservation Disk(string serial, string? content) =>
        new($"/dev/{serial}", serial, null, null, 500_000_000_000, false, false) { Content = content };

    private void WithoutMarks() => ChangeNodes(nodes => nodes.Select(node => node with { Identity = new NodeIdentity() }));

    private void ChangeNodes(Func<IEnumerable<NodeSpec>, IEnumerable<NodeSpec>> change) =>
        Fake.Desired = Fake.Desired with { Spec = Fake.Desired.Spec with { Nodes = [.. change(Fake.Desired.Spec.Nodes)] } };

    private RunContext Look() => Fake.Context(new ReadOnlyJournal(""));

    private async Task<LeavingRun> ApproveAsync(string name)
    {
        var leaving = new LeavingRun([new Departure(Fake.Desired.Spec.Nodes.First(node => node.Name == name))], GoesOn: false);
        Fake.Approved = (await leaving.PlanAsync(Look(), Fake.Desired, Cancel)).Plan;
        return leaving;
    }

    private async Task RunAsync(LeavingRun leaving)
    {
        using var journal = FileJournal.Start(Fake.Folder, Fake.Time);
        await new Runner(Fake.Context(journal), leaving.CreatePhases(Fake.Desired.Spec, Fake.Desired.Spec)).RunAsync(Cancel);
    }
}
