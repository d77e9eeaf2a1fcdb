using Slipway.Core.Doctor;

namespace Slipway.Integration.Tests.Core.Checks.Doctor;

/// <summary>A line that fails here also fails 'up'.</summary>
public sealed class ProfiledMachinesTests(ProfiledMachines machines) : IClassFixture<ProfiledMachines>
{
    [Fact]
    public void The_XPS_masks_that_a_driver_sets_with_its_queues_are_no_fault()
    {
        var lines = machines.Lines("w1", "kernel.sysfs");

        Assert.All(lines, line => Assert.Equal(CheckOutcome.Pass, line.Outcome));
        Assert.Single(lines, line => line.Got!.EndsWith("888888 (the driver's own mask)", StringComparison.Ordinal));
    }

    [Fact]
    public void Offloads_by_the_names_of_ethtool_reach_the_NIC_and_so_do_its_queues()
    {
        var lines = machines.Lines("w2", "link.ethtool").ToDictionary(line => line.Subject!.Split(' ', 2)[1]);

        Assert.DoesNotContain(lines.Values, line => line.Outcome is not (CheckOutcome.Pass or CheckOutcome.NotApplicable));
        Assert.Equal(
            ("4", "off", "on", "off", "on"),
            (
                lines["channel combined"].Got,
                lines["rx-gro"].Got,
                lines["rx-lro"].Got,
                lines["tx-tcp6-segmentation"].Got,
                lines["tx-checksum-ip-generic"].Got
            )
        );
    }

    [Fact]
    public void An_offload_that_the_kernel_lacks_keeps_the_queues_from_being_set_and_doctor_names_the_right_one()
    {
        var lines = machines.Lines("w5", "link.ethtool");

        Assert.Equal([(CheckOutcome.Fail, "32"), (CheckOutcome.Fail, "no such feature")], lines.Select(line => (line.Outcome, line.Got!)));
        Assert.Contains("did you mean 'rx-gro'?", lines[1].Fix, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("w3", "own", "driver-frags")]
    [InlineData("w4", "follow", "tcx")]
    public void The_filter_takes_the_slot_beside_Agave_and_waits_at_tc_for_Firedancer(string node, string slot, string attach)
    {
        Assert.Equal((slot, attach), (machines.Guarded(node).Slot, machines.Guarded(node).Attach));
        Assert.Equal(CheckOutcome.Pass, Assert.Single(machines.Lines(node, "xdp.extension"), line => line.Subject == "agent").Outcome);
    }

    [Fact]
    public void A_file_of_the_kernel_that_gives_no_bytes_was_not_read()
    {
        var mask = Assert.Single(machines.Lines("w6", "kernel.sysfs"), line =>
            line.Subject == "class.net.enp1s0f0np0.queues.tx-0.xps_cpus"
        );

        Assert.Equal(CheckOutcome.Unknown, mask.Outcome);
    }
}
