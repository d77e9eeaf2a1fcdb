using System.Text.RegularExpressions;
using Slipway.Core.Guard;
using Slipway.Core.Observing;
using Slipway.Core.Refusals;
using Slipway.Core.Spec;
using Slipway.MachineConfig.Versions;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Engine.Guard;

/// <summary>A machine has LVM on a RAID array over sda and sdb, an array of Talos' own on sdc, and a free sdd.</summary>
public sealed class ArrayRulesTests
{
    private static readonly DiskObservation[] s_disks =
    [
        Disk("sda"),
        Disk("sdb"),
        Disk("sdc"),
        Disk("sdd"),
        Disk("md0", "sda", "sdb"),
        Disk("md1", "sdc") with
        {
            Symlinks = ["/dev/disk/by-id/md-name-talos:boot"],
        },
        Disk("dm-0", "md0") with
        {
            Symlinks = ["/dev/disk/by-id/dm-name-ubuntu--vg-root--lv", "/dev/disk/by-id/dm-uuid-LVM-abc"],
        },
    ];

    [Theory]
    [InlineData("/dev/md0", "the install disk is the RAID array /dev/md0")]
    [InlineData("/dev/dm-0", "the install disk is the device-mapper volume /dev/dm-0")]
    [InlineData("/dev/md1", null)]
    [InlineData("/dev/sdd", null)]
    public void Talos_is_installed_on_no_array_but_its_own(string install, string? message) =>
        Assert.Equal(message, Find(install, "1.14.0")?.Message.Split(',')[0]);

    [Fact]
    public void A_stack_is_removed_from_the_top_and_other_arrays_are_left() =>
        Assert.Equal(
            ["vg ubuntu-vg", "md /dev/md0", "disk sda"],
            Regex.Matches(Find("/dev/sda", "1.14.0")!.Hint, "wipe (.*?) --insecure").Select(command => command.Groups[1].Value)
        );

    [Fact]
    public void An_older_Talos_is_not_sent_to_commands_that_it_lacks() =>
        Assert.EndsWith("rescue system", Find("/dev/sda", "1.13.9")!.Hint, StringComparison.Ordinal);

    private static ChangeRefusal? Find(string install, string talos) =>
        ArrayRules.Find(
            Sample.Desired(1, 0).Spec.Nodes[0] with
            {
                Install = new InstallSpec { Disk = install },
            },
            new NodeObservation
            {
                Name = "cp1",
                Mode = NodeMode.Maintenance,
                Talos = ReleaseVersion.Parse(talos),
                Disks = s_disks,
            }
        );

    private static DiskObservation Disk(string name, params string[] members) =>
        new($"/dev/{name}", null, null, null, 1UL << 40, false, false) { Members = [.. members.Select(member => $"/dev/{member}")] };
}
