using Slipway.Core.Observing;
using Slipway.Core.Refusals;
using Slipway.Core.Spec;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Checks.Refusals;

public sealed class DataDiskRefusalsTests
{
    private static readonly DiskObservation System = new("/dev/sda", "Sw1", null, null, 480_000_000_000, false, false) { Content = "" };

    private static readonly DiskObservation Data = new("/dev/nvme0n1", "D1", "eui.1", null, 3_840_000_000_000, false, false);

    [Theory]
    [InlineData("D2", null, "no data disk with serial D2 for the volume ledger: the machine has no such disk, or several")]
    [InlineData("Sw1", null, "no data disk with serial Sw1 for the volume ledger: /dev/sda is the disk of Talos")]
    [InlineData("D1", "eui.1", "no data disk with WWID eui.1 for the volume accounts: /dev/nvme0n1 is also the disk of the volume ledger")]
    public void A_disk_that_cannot_hold_the_volume_is_refused(string serial, string? wwid, string message)
    {
        var refusal = Assert.Single(Find(serial, wwid, [System, Data]));

        Assert.Equal((message, "w1"), (refusal.Message, Assert.Single(refusal.Nodes)));
        Assert.Equal("/dev/nvme0n1 (serial D1, WWID eui.1, 3840 GB)", refusal.Found);
    }

    [Theory]
    [InlineData("Sw1", "NEW", 0)]
    [InlineData("NEW", "Sw1", 0)]
    [InlineData("NEW", "NEW", 1)]
    public void A_running_node_gets_no_config_that_newly_names_an_install_disk_which_it_lacks(string has, string configured, int refusals)
    {
        var desired = Sample.Desired();
        var running = Sample.Converged(desired);
        var nodes = running.Nodes.ToDictionary();
        nodes["w1"] = nodes["w1"] with
        {
            Disks = [System with { Serial = has, IsSystemDisk = true }],
            Config = new($"machine: {{install: {{diskSelector: {{serial: {configured}}}}}}}"),
        };

        var found = DataDiskRefusals.Find(desired, running with { Nodes = nodes }).ToList();

        Assert.Equal(refusals, found.Count);
        Assert.All(found, refusal => Assert.StartsWith("the machine has no install disk with serial Sw1", refusal.Message));
    }

    [Fact]
    public void A_disk_that_is_there_is_fine_and_two_with_one_serial_are_none()
    {
        Assert.Empty(Find("D1", null, [System, Data]));
        Assert.Single(Find("D1", null, [System, Data, Data with { Device = "/dev/nvme1n1" }]));
        Assert.Single(Find("D1", null, [System, Data with { ReadOnly = true }]));
    }

    [Theory]
    [InlineData("xfs", false, "is not empty, it holds xfs")]
    [InlineData("", true, "is the disk of Talos")]
    public void A_disk_that_is_in_use_gets_no_volume(string content, bool isSystemDisk, string problem)
    {
        var used = Data with { Content = content, IsSystemDisk = isSystemDisk };

        Assert.Contains(Find("D1", null, [System, used]), refusal => refusal.Message.EndsWith(problem, StringComparison.Ordinal));
    }

    [Fact]
    public void A_volume_is_not_moved_while_another_disk_holds_it_because_Talos_would_stay_there()
    {
        var former = Data with { Device = "/dev/nvme1n1", Serial = "D0", Content = "u-ledger" };

        var refusal = Assert.Single(Find("D1", null, [System, Data with { Content = "" }, former]));

        Assert.EndsWith("/dev/nvme1n1 (serial D0) holds it, and Talos would go on using that", refusal.Message, StringComparison.Ordinal);
        Assert.Matches("'talosctl -n [0-9.]+ wipe disk nvme1n1'", refusal.Hint);
        Assert.Empty(Find("D0", null, [System, Data, former]));
        Assert.Empty(Find("D1", null, [System, Data, former with { Content = "u-accounts" }]));
    }

    [Theory]
    [InlineData("ledger", "", "the disk for the volume ledger is too small: /dev/nvme0n1 has 8.6 GB, and the volume's minSize is 1000 GB")]
    [InlineData("own", "", "the disk for the volume own is too small: /dev/sda has 480 GB, and the volume's minSize is 1000 GB")]
    [InlineData("ledger", "u-ledger", null)]
    public void A_disk_below_minSize_is_refused_unless_the_volume_is_on_it_already(string volume, string content, string? message)
    {
        var desired = Desired("D1", null);
        var configs = desired.Configs.ToDictionary();
        var document = $"apiVersion: v1alpha1\nkind: UserVolumeConfig\nname: {volume}\nprovisioning:\n  minSize: 1TB\n";
        configs["w1"] = new Slipway.MachineConfig.Sensitive($"{configs["w1"].Reveal()}---\n{document}");
        var blank = Sample.Blank(desired);
        var nodes = blank.Nodes.ToDictionary();
        nodes["w1"] = nodes["w1"] with { Disks = [System, Data with { Size = 8_589_934_592, Content = content }] };

        var refusals = ChangeRefusals.Find(desired with { Configs = configs }, blank with { Nodes = nodes });

        Assert.Equal(message, refusals.SingleOrDefault()?.Message);
    }

    [Fact]
    public void A_disk_that_dies_later_does_not_stop_a_run()
    {
        var desired = Desired("D1", null);
        Assert.Empty(ChangeRefusals.Find(desired, Sample.Converged(desired)));
    }

    private static IReadOnlyList<ChangeRefusal> Find(string serial, string? wwid, IReadOnlyList<DiskObservation> disks)
    {
        var desired = Desired(serial, wwid);
        var blank = Sample.Blank(desired);
        var nodes = blank.Nodes.ToDictionary();
        nodes["w1"] = nodes["w1"] with { Disks = disks };
        return ChangeRefusals.Find(desired, blank with { Nodes = nodes });
    }

    private static Core.Planning.DesiredState Desired(string serial, string? wwid)
    {
        var desired = Sample.Desired();
        var disks = new Dictionary<string, DataDiskSpec> { ["ledger"] = new() { Serial = serial } };
        if (wwid is not null)
        {
            disks["accounts"] = new DataDiskSpec { Wwid = wwid };
        }

        return desired with
        {
            Spec = desired.Spec with
            {
                Nodes = [.. desired.Spec.Nodes.Select(node => node.Name == "w1" ? node with { Disks = disks } : node)],
            },
        };
    }
}
