using Slipway.Core.Doctor;
using Slipway.Core.Spec;
using Slipway.MachineConfig.Versions;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Checks.Doctor.Checks;

public sealed class KernelChecksTests
{
    [Theory]
    [InlineData(CheckStages.BlankMachine, 500, CheckOutcome.Pass)]
    [InlineData(CheckStages.BlankMachine, 512, CheckOutcome.Fail)]
    [InlineData(CheckStages.BeforeChange, 600, CheckOutcome.Fail)]
    [InlineData(CheckStages.LiveNode, 600, CheckOutcome.Fail)]
    public void Huge_pages_that_take_all_memory_are_told_before_the_machine_boots_with_them(
        CheckStages moment,
        int gigantic,
        CheckOutcome outcome
    )
    {
        var subject = Subjects.Worker() with { Stage = moment, Detail = NodeDetail.Nothing with { MemoryMib = 512 * 1024 } };
        subject = subject with
        {
            Node = subject.Node with
            {
                Layout = new ProfileSpec
                {
                    Name = "fd",
                    HugePages = new HugePagesSpec { Gigantic = gigantic },
                },
            },
        };

        Assert.Equal(outcome, subject.Line("memory.hugepages", "total").Outcome);
    }

    [Theory]
    [InlineData("4096 87380 16777216", "4096\t87380\t16777216", CheckOutcome.Pass)]
    [InlineData("1", "0", CheckOutcome.Fail)]
    public void A_sysctl_of_several_numbers_is_compared_number_by_number(string wanted, string found, CheckOutcome outcome)
    {
        var subject = Subjects
            .Worker()
            .Intending($"machine: {{sysctls: {{net.ipv4.tcp_rmem: \"{wanted}\"}}}}")
            .WithFile("/proc/sys/net/ipv4/tcp_rmem", FileContent.FromText(found + "\n"));

        Assert.Equal(outcome, subject.Line("kernel.sysctl", "net.ipv4.tcp_rmem").Outcome);
    }

    [Theory]
    [InlineData("ff", "00000000,000000ff", CheckOutcome.Pass)]
    [InlineData("performance", "performance", CheckOutcome.Pass)]
    [InlineData("never", "always madvise [never]", CheckOutcome.Pass)]
    [InlineData("f0", "0000000f", CheckOutcome.Fail)]
    public void A_setting_under_sys_may_come_back_spelt_otherwise(string wanted, string found, CheckOutcome outcome)
    {
        var subject = Subjects
            .Worker()
            .Intending($"machine: {{sysfs: {{a.b: \"{wanted}\"}}}}")
            .WithFile("/sys/a/b", FileContent.FromText(found));

        Assert.Equal(outcome, subject.Line("kernel.sysfs", "a.b").Outcome);
    }

    [Fact]
    public void An_argument_that_should_be_gone_is_masked()
    {
        var subject = Subjects.Worker() with { Intent = NodeIntent.Nothing with { KernelArguments = ["-own.token"] } };

        var line = subject.WithFile("/proc/cmdline", FileContent.FromText("own.token=Hunter2")).Line("kernel.cmdline", "own.token");

        Assert.Equal("own.token=***", line.Got);
    }

    [Fact]
    public void An_XPS_mask_of_a_patch_that_the_driver_replaced_is_a_warning_without_advice_to_reboot()
    {
        var line = Subjects
            .Worker()
            .Intending("machine: {sysfs: {class.net.eth0.queues.tx-0.xps_cpus: \"3\"}}")
            .WithFile("/sys/class/net/eth0/queues/tx-0/xps_cpus", FileContent.FromText("55"))
            .Line("kernel.sysfs", "class.net.eth0.queues.tx-0.xps_cpus");

        Assert.Equal(CheckOutcome.Warn, line.Outcome);
        Assert.DoesNotContain("reboot", line.Fix, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("55", CheckOutcome.Pass)]
    [InlineData("00", CheckOutcome.Warn)]
    public void Without_a_spec_the_drivers_XPS_mask_on_a_validator_is_no_fault(string mask, CheckOutcome outcome)
    {
        var subject = (Subjects.Worker(profile: null) with { Spec = null })
            .Intending("machine: {nodeLabels: {slipway/role: validator}, sysfs: {class.net.eth0.queues.tx-0.xps_cpus: '3'}}")
            .WithFile("/sys/class/net/eth0/queues/tx-0/xps_cpus", FileContent.FromText(mask));

        Assert.Equal(outcome, subject.Line("kernel.sysfs", "class.net.eth0.queues.tx-0.xps_cpus").Outcome);
    }

    [Fact]
    public void A_feature_that_the_kernel_does_not_have_is_as_good_as_one_that_is_switched_off()
    {
        var subject = Subjects
            .Worker()
            .Intending("machine: {sysctls: {kernel.numa_balancing: \"0\"}}")
            .WithFile("/proc/sys/kernel/numa_balancing", FileContent.Absent);

        Assert.Equal(CheckOutcome.Pass, subject.Line("kernel.sysctl", "kernel.numa_balancing").Outcome);
    }

    [Fact]
    public void Arguments_that_did_not_arrive_are_named_with_the_way_that_the_node_boots()
    {
        var subject = Subjects
            .Worker()
            .Intending("machine: {install: {extraKernelArgs: [isolcpus=2-7, hugepages=4, -quiet]}}")
            .WithFile("/proc/cmdline", FileContent.FromText("pti=on slab_nomerge isolcpus=2-3 quiet"));
        subject = subject with { Detail = subject.Detail with { Security = new SecurityObservation(false, true) } };

        Assert.Equal(
            ("isolcpus=2-7", "isolcpus=2-3"),
            (subject.Line("kernel.cmdline", "isolcpus").Expected, subject.Line("kernel.cmdline", "isolcpus").Got)
        );
        Assert.Equal("missing", subject.Line("kernel.cmdline", "hugepages").Got);
        Assert.Equal(CheckOutcome.Fail, subject.Line("kernel.cmdline", "quiet").Outcome);
        Assert.Contains("UKI", subject.Line("kernel.cmdline", "isolcpus").Fix, StringComparison.Ordinal);
    }

    [Fact]
    public void Huge_pages_are_counted_by_the_size_that_stands_before_them()
    {
        var subject = Subjects
            .Worker()
            .Intending("machine: {install: {extraKernelArgs: [hugepagesz=1G, hugepages=28, hugepagesz=2M, hugepages=512]}}")
            .WithFile("/sys/kernel/mm/hugepages/hugepages-1048576kB/nr_hugepages", FileContent.FromText("28"))
            .WithFile("/sys/kernel/mm/hugepages/hugepages-2048kB/nr_hugepages", FileContent.FromText("500"));

        Assert.Equal(CheckOutcome.Pass, subject.Line("memory.hugepages", "1G").Outcome);
        Assert.Equal(
            ("512", "500", CheckOutcome.Fail),
            (
                subject.Line("memory.hugepages", "2M").Expected,
                subject.Line("memory.hugepages", "2M").Got,
                subject.Line("memory.hugepages", "2M").Outcome
            )
        );
    }

    [Theory]
    [InlineData(CheckStages.BlankMachine, "1.12.1", CheckOutcome.Fail)]
    [InlineData(CheckStages.BlankMachine, "1.14.0", CheckOutcome.Warn)]
    [InlineData(CheckStages.BlankMachine, "1.13.1", CheckOutcome.Pass)]
    [InlineData(CheckStages.BeforeChange, "1.12.1", CheckOutcome.Pass)]
    [InlineData(CheckStages.LiveNode, "1.13.1", CheckOutcome.Warn)]
    [InlineData(CheckStages.LiveNode, "1.13.9", CheckOutcome.Pass)]
    [InlineData(CheckStages.Always, "1.9.4", CheckOutcome.Fail)]
    public void A_blank_machine_must_know_the_dialect_of_its_config(CheckStages moment, string talos, CheckOutcome outcome)
    {
        var subject = Subjects.Worker();
        subject = subject with { Stage = moment, Seen = subject.Seen with { Talos = ReleaseVersion.Parse(talos) } };

        Assert.Equal(outcome, subject.Line("talos.version").Outcome);
    }
}
