using Slipway.Cli.Output.Views;
using Slipway.Core.Configs;
using Slipway.Core.Guard;
using Slipway.Core.Leaving;
using Slipway.Core.Observing;
using Slipway.Core.Planning;
using Slipway.Core.Spec;
using Slipway.MachineConfig;
using Slipway.Testing.Clusters;

namespace Slipway.Integration.Tests.Core.Engine.Plans;

public sealed class PlannedDiskTests
{
    private const string Locked = "{slot: 0, nodeID: {}, lockToState: true}";
    private const string Unreadable = " can never be read again: all its encryption keys have lockToState";

    private static readonly DesiredState s_desired = Sample.Desired();
    private static readonly NodeSpec s_node = s_desired.Spec.Workers.First();
    private static readonly DiskObservation s_system = Disk("Sw1", "EFI, META, STATE") with { IsSystemDisk = true };

    [Theory]
    [InlineData("User", "", Locked, "u-data", "the volume data" + Unreadable)]
    [InlineData("Raw", "", Locked, "r-data", "the raw volume data" + Unreadable)]
    [InlineData("User", "volumeType: disk", Locked, "luks", "the volume data, if it is on this disk," + Unreadable)]
    [InlineData("User", "", Locked, null, "the volume data, if it is on this disk," + Unreadable)]
    [InlineData("User", "", Locked + ", {slot: 1, tpm: {}}", "u-data", null)]
    [InlineData("User", "", "", "u-data", null)]
    public void A_wipe_of_STATE_loses_a_volume_whose_keys_are_all_locked_to_it(
        string kind,
        string type,
        string keys,
        string? content,
        string? lost
    )
    {
        var seen = Running(Volume(kind, $"{type}\nencryption: {{keys: [{keys}]}}"), Disk("D", content), Disk("O", "u-other"));

        Assert.Equal([lost, null], PlannedDisk.Find(s_node, seen).Skip(1).Select(disk => disk.Lost));
        Assert.Equal(["EPHEMERAL", null, null], PlannedDisk.ForWipe(s_node, seen, "EPHEMERAL").Select(disk => disk.Lost));
    }

    [Theory]
    [InlineData("", 0)]
    [InlineData("EPHEMERAL", 1)]
    public void A_directory_volume_is_lost_with_EPHEMERAL(string content, int index)
    {
        var seen = Running(Volume("User", "volumeType: directory"), Disk("D", content));

        Assert.All([PlannedDisk.Find(s_node, seen), PlannedDisk.ForWipe(s_node, seen, "data")], disks =>
            Assert.Same(
                disks[index],
                Assert.Single(disks, disk =>
                    $"{disk.Lost}".EndsWith("; the volume data, a directory on EPHEMERAL", StringComparison.Ordinal)
                )
            )
        );
    }

    [Theory]
    [InlineData("Raw", "the raw volume data")]
    [InlineData("Swap", "the swap volume data")]
    public void A_raw_or_swap_volume_takes_disk_space(string kind, string name)
    {
        var running = Running("", Disk("D", ""));

        Assert.All([running, running with { Mode = NodeMode.Maintenance }], seen =>
        {
            var action = PlanFor(seen, Volume(kind, ""));
            Assert.Contains($"{name} takes space on a disk that its diskSelector matches", action.Consequences);
            Assert.Equal($"may be formatted for {name} of a patch; Talos recognises nothing on it", action.Disks![1].Lost);
        });
    }

    [Theory]
    [InlineData("dm-uuid-CRYPT-LUKS2-0a-luks2-u-data", false)]
    [InlineData("dm-name-luks2-u-data", false)]
    [InlineData("dm-uuid-LVM-abc", true)]
    public void An_open_encrypted_volume_is_no_disk(string link, bool isListed)
    {
        var mapped = Disk("dm-0", null) with { Serial = null, Members = ["/dev/D"], Symlinks = [$"/dev/disk/by-id/{link}"] };
        var seen = Running("", Disk("D", "u-data"), mapped);

        Assert.All([PlannedDisk.Find(s_node, seen), PlannedDisk.ForConfig(s_node, seen, [ConfigVolume.CreateUserVolume("new")])], disks =>
            Assert.Equal(isListed ? ["/dev/Sw1", "/dev/D", "/dev/dm-0"] : ["/dev/Sw1", "/dev/D"], disks.Select(disk => disk.Device))
        );
    }

    [Fact]
    public void A_new_directory_volume_formats_no_disk() =>
        Assert.Null(PlanFor(Running("", Disk("D", "")), Volume("User", "volumeType: directory")).Disks);

    [Fact]
    public void A_disk_that_has_Talos_already_is_not_overwritten()
    {
        var action = PlanFor(Sample.Maintenance(s_node) with { Disks = [s_system] }, "");

        Assert.Contains("no installer runs", action.Consequences[0], StringComparison.Ordinal);
        Assert.Null(Assert.Single(action.Disks!).Lost);
        Assert.Equal("1 machine will be installed", PlanView.Totals(new Plan([action], [])));
    }

    [Fact]
    public void An_install_is_refused_while_another_disk_has_Talos()
    {
        var seen = Sample.Maintenance(s_node) with { Disks = [s_system, Disk("N", "")] };

        var refusal = DataLossRules.FindForInstall(s_node with { Install = new InstallSpec { Serial = "N" } }, seen);

        Assert.StartsWith("Talos is installed on /dev/Sw1 (serial Sw1) already", refusal?.Message, StringComparison.Ordinal);
        Assert.Null(DataLossRules.FindForInstall(s_node, seen));
    }

    private static DiskObservation Disk(string serial, string? content) =>
        new($"/dev/{serial}", serial, null, null, 500_000_000_000, false, false) { Content = content };

    private static string Volume(string kind, string fields) =>
        $"---\napiVersion: v1alpha1\nkind: {kind}VolumeConfig\nname: data\n{fields}\n";

    private static NodeObservation Running(string volume, params DiskObservation[] disks) =>
        Sample.Configured(s_desired, s_node) with
        {
            Config = new(Sample.Config(s_node) + volume),
            Disks = [s_system, .. disks],
        };

    private static PlannedAction PlanFor(NodeObservation seen, string volume)
    {
        var desired = s_desired with
        {
            Configs = new Dictionary<string, Sensitive> { [s_node.Name] = new(Sample.Config(s_node) + volume) },
        };
        var nodes = new Dictionary<string, NodeObservation> { [s_node.Name] = seen };
        return Assert.Single(ConfigPlanner.Workers(desired, Sample.Blank(desired) with { Nodes = nodes }));
    }
}
