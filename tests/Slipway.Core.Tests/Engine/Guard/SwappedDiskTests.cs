using Slipway.Core.Etcd.Effects;
using Slipway.Core.Failures;
using Slipway.Core.Journal;
using Slipway.Core.Observing;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Operating;
using Slipway.Core.Reboots.Effects;
using Slipway.Core.Running;
using Slipway.Core.Spec;
using Slipway.Core.Tests.Subsystems.Machines.Upgrades;
using Slipway.MachineConfig;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Engine.Guard;

public sealed class SwappedDiskTests : FourWorkers
{
    private const string UnapprovedLoss = "(serial NEW) would lose data that the approved plan does not show";

    private NodeSpec Node => World.Desired.Spec.Nodes.First(node => node.Name == "w1");

    [Theory]
    [InlineData("NEW")]
    [InlineData("OLD")] // A rollback sends a config that differs from the spec.
    public async Task A_config_that_selects_a_blank_disk_for_an_existing_volume_lists_that_disk(string specSerial)
    {
        SetLedger(running: "OLD", wanted: "NEW", spec: specSerial);

        Assert.Equal(["NEW"], await ListFormattedAsync(UpOperation.Create()));
    }

    [Fact]
    public async Task A_reboot_into_a_staged_config_lists_the_disk()
    {
        SetLedger(running: "OLD", wanted: "NEW", spec: "NEW");
        W1.Staged = CreateConfig(Node, "NEW");

        Assert.Equal(["NEW"], await ListFormattedAsync(RebootOperation.Create([Node])));
    }

    [Fact]
    public async Task An_upgrade_lists_the_disk_only_if_it_lacks_the_volume()
    {
        SetLedger(running: "NEW", wanted: "NEW", spec: "NEW");
        Want(node => node, "w1");
        Assert.Equal(["NEW"], await ListFormattedAsync(UpOperation.Create()));

        SetContent("u-ledger");
        Assert.Empty(await ListFormattedAsync(UpOperation.Create()));
    }

    [Theory]
    [InlineData("config")]
    [InlineData("upgrade")]
    [InlineData("reboot")]
    public async Task A_disk_that_was_swapped_after_the_approval_is_not_formatted(string change)
    {
        SetLedger(running: change == "config" ? "OLD" : "NEW", wanted: "NEW", spec: "NEW");
        SetContent("u-ledger");
        Want(node => node, change == "upgrade" ? ["w1"] : []);
        var reboots = change == "reboot" ? await NodeReboots.PrepareAsync(Look, [Node], Cancel) : null;
        World.Approved = reboots?.Plan ?? (await ClusterStatus.GatherAsync(Look, Cancel)).Pending;
        var config = W1.Config;
        SetContent("");

        var error = await Assert.ThrowsAsync<SlipwayException>(() => reboots is null ? UpAsync() : RunAsync(reboots));

        Assert.Contains(UnapprovedLoss, error.Message, StringComparison.Ordinal);
        Assert.Same(config, W1.Config);
        Assert.Empty(Rebooted);
    }

    [Fact]
    public async Task A_disk_that_was_swapped_after_the_config_was_staged_stops_the_reboot()
    {
        SetLedger(running: "NEW", wanted: "NEW", spec: "NEW");
        SetContent("u-ledger");
        // Removing an environment variable requires a reboot.
        W1.Config = new(W1.Config!.Reveal().Replace("machine:\n", "machine:\n    env: {A: b}\n", StringComparison.Ordinal));
        W1.OnStaged = () => SetContent("");

        var error = await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        Assert.Contains(UnapprovedLoss, error.Message, StringComparison.Ordinal);
        Assert.Empty(Rebooted);
    }

    [Fact]
    public async Task A_disk_that_was_swapped_after_the_approval_stops_the_reboot_that_drops_a_kept_network()
    {
        SetLedger(running: "NEW", wanted: "NEW", spec: "NEW");
        SetContent("u-ledger");
        W1.NetworkKey = "# Written by Slipway before a wipe; 'slipway up' deletes it.\n# holds 192.0.2.5/24 on eth0";
        World.Approved = (await ClusterStatus.GatherAsync(Look, Cancel)).Pending;
        SetContent("");

        var error = await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        Assert.Contains(UnapprovedLoss, error.Message, StringComparison.Ordinal);
        Assert.NotNull(W1.NetworkKey);
        Assert.Empty(Rebooted);
    }

    [Fact]
    public async Task A_disk_that_was_swapped_after_the_approval_stops_an_etcd_restore()
    {
        var cp1 = World.Nodes["cp1"];
        var systemDisk = Disk("Scp1", "META, STATE") with { IsSystemDisk = true };
        cp1.Config = CreateConfig(cp1.Spec, "NEW");
        cp1.Disks = [systemDisk, Disk("NEW", "u-ledger")];
        var path = Path.Combine(World.Folder.Path, "etcd.db");
        await SnapshotFile.SaveAsync(cp1, path, replace: false, Cancel);
        var snapshot = await SnapshotFile.CheckAsync(path, Cancel);
        var restore = await EtcdRestore.PrepareAsync(Look, snapshot, [], Cancel);
        cp1.Disks = [systemDisk, Disk("NEW", "")];
        using var journal = FileJournal.Start(World.Folder, World.Time);
        var runner = new Runner(World.Context(journal), restore.Phases);

        var error = await Assert.ThrowsAsync<SlipwayException>(() => runner.RunAsync(Cancel));

        Assert.Contains(UnapprovedLoss, error.Message, StringComparison.Ordinal);
        Assert.Empty(Rebooted);
    }

    [Fact]
    public async Task Status_asks_for_the_new_disk_and_then_for_up()
    {
        W1.Volumes = () => [new("ledger", "failed", "no disks matched", false)];
        SetLedger(running: "OLD", wanted: "OLD", spec: "OLD");
        Assert.Equal(new ManualStep.EditSpec("w1", "disks.ledger", null), (await FindStepAsync()).Manual);

        SetLedger(running: "OLD", wanted: "NEW", spec: "NEW");
        Assert.Equal(NextStep.Run(AdvisedCommand.Up), await FindStepAsync());

        async Task<NextStep> FindStepAsync() => (await ClusterStatus.JudgeAsync(Look, checkups: true, Cancel)).Findings[0].Step!;
    }

    private async Task<IEnumerable<string?>> ListFormattedAsync(Operation operation)
    {
        var proposal = await World.Operations().PlanAsync(operation, Cancel);
        return proposal
            .Plan.Actions.SelectMany(action => action.Disks ?? [])
            .Where(disk => disk.Lost is not null)
            .Select(disk => disk.Serial);
    }

    private void SetLedger(string running, string wanted, string spec)
    {
        var disks = new Dictionary<string, DataDiskSpec> { ["ledger"] = new() { Serial = spec } };
        var nodes = World.Desired.Spec.Nodes.Select(node => node.Name == "w1" ? node with { Disks = disks } : node);
        World.Desired = World.Desired with
        {
            Spec = World.Desired.Spec with { Nodes = [.. nodes] },
            Configs = new Dictionary<string, Sensitive>(World.Desired.Configs) { ["w1"] = CreateConfig(Node, wanted) },
        };
        W1.Config = CreateConfig(Node, running);
        SetContent("");
    }

    private void SetContent(string content) =>
        W1.Disks = [Disk("Sw1", "META, STATE") with { IsSystemDisk = true }, Disk("NEW", content), Disk("SPARE", "")];

    private static Sensitive CreateConfig(NodeSpec node, string serial) =>
        new(
            $"{Sample.Config(node)}---\napiVersion: v1alpha1\nkind: UserVolumeConfig\nname: ledger\n"
                + $"provisioning:\n  diskSelector:\n    match: disk.serial == \"{serial}\" && !system_disk\n"
        );

    private static DiskObservation Disk(string serial, string content) =>
        new($"/dev/{serial}", serial, null, null, 500_000_000_000, false, false) { Content = content };
}
