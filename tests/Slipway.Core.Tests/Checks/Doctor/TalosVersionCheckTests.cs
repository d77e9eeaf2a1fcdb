using Slipway.Core.Doctor;
using Slipway.MachineConfig.Versions;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Checks.Doctor;

public sealed class TalosVersionCheckTests
{
    [Theory]
    [InlineData("1.12.6", false, "boot the machine from an image")]
    [InlineData("1.12.6", true, "the entry 'Reset' in the boot menu")]
    [InlineData("1.9.5", true, "the entry 'Reset' in the boot menu")]
    public void A_blank_machine_with_Talos_on_a_disk_is_not_sent_to_an_ISO_that_halts(string talos, bool isInstalled, string advice)
    {
        var subject = Subjects.Worker();
        var seen = Sample.Maintenance(subject.Node) with
        {
            Talos = ReleaseVersion.Parse(talos),
            Disks = isInstalled ? subject.Seen.Disks : [],
        };

        var line = (subject with { Stage = CheckStages.BlankMachine, Seen = seen }).Line("talos.version");

        Assert.Contains(advice, line.Fix, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("1.14.0", "1.31.14")]
    [InlineData("1.12.6", "1.36.4")]
    public void A_boot_image_that_does_not_support_the_Kubernetes_version_must_be_replaced(string booted, string kubernetes)
    {
        var worker = Subjects.Worker();
        var subject = worker with
        {
            Stage = CheckStages.BlankMachine,
            Seen = Sample.Maintenance(worker.Node) with { Talos = ReleaseVersion.Parse(booted), Disks = [] },
            Spec = worker.Spec! with { Kubernetes = ReleaseVersion.Parse(kubernetes) },
        };

        var line = subject.Line("talos.version");

        Assert.Equal(CheckOutcome.Fail, line.Outcome);
        Assert.EndsWith("boot the machine from an image of Talos 1.13", line.Fix, StringComparison.Ordinal);
    }

    [Fact]
    public void A_running_node_that_is_newer_than_known_is_a_warning()
    {
        var subject = Subjects.Worker();

        var line = (subject with { Seen = subject.Seen with { Talos = new ReleaseVersion(1, 99, 0) } }).Line("talos.version");

        Assert.Equal((CheckOutcome.Warn, "update Slipway: this Talos is newer than it knows"), (line.Outcome, line.Fix));
    }

    [Fact]
    public void A_kernel_that_is_reported_to_fail_with_the_Cilium_of_the_spec_is_a_warning()
    {
        var subject = Subjects.Worker().WithFile("/proc/sys/kernel/osrelease", FileContent.FromText("7.2.1-talos"));
        var spec = subject.Spec! with { Cilium = subject.Spec.Cilium with { Version = new ReleaseVersion(1, 19, 6) } };

        Assert.Contains("cilium/cilium#48016", (subject with { Spec = spec }).Line("kernel.version").Fix, StringComparison.Ordinal);
    }

    [Fact]
    public void A_running_node_of_an_unsupported_version_is_to_be_upgraded()
    {
        var subject = Subjects.Worker();

        var line = (subject with { Seen = subject.Seen with { Talos = new ReleaseVersion(1, 9, 5) } }).Line("talos.version");

        Assert.Contains("talosctl upgrade", line.Fix, StringComparison.Ordinal);
    }
}
