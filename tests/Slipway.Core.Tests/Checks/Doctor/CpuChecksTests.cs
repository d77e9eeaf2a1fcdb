using Slipway.Core.Doctor;
using Slipway.Core.Spec;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Checks.Doctor;

public sealed class CpuChecksTests
{
    [Theory]
    [InlineData(16, CheckOutcome.Pass)]
    [InlineData(8, CheckOutcome.Fail)]
    [InlineData(null, CheckOutcome.NotApplicable)]
    public void A_blank_machine_has_every_CPU_of_its_profile(int? threads, CheckOutcome outcome)
    {
        var subject = Subjects.Worker();
        subject = subject with
        {
            Stage = CheckStages.BlankMachine,
            Node = subject.Node with
            {
                Layout = new ProfileSpec
                {
                    Name = "p",
                    Cpus = new CpuLayoutSpec
                    {
                        Housekeeping = CpuSet.Parse("0-3"),
                        Network = CpuSet.Parse("0-3"),
                        Workload = CpuSet.Parse("4-15"),
                    },
                },
            },
            Seen = subject.Seen with { Threads = threads },
        };

        Assert.Equal(outcome, subject.Line("cpu.count").Outcome);
    }

    [Fact]
    public void A_run_asks_a_node_for_nothing_more_where_no_profile_divides_its_CPUs()
    {
        var blank = NodeChecks.At(CheckStages.BlankMachine).ToList();

        Assert.NotEmpty(blank);
        foreach (var moment in (CheckStages[])[CheckStages.BlankMachine, CheckStages.BeforeChange, CheckStages.AfterInstall])
        {
            // Without a layout there is nothing to ask for: a run of many nodes is not slowed down by it.
            var subject = Subjects.Worker() with { Stage = moment };
            Assert.All(NodeChecks.At(moment), check => Assert.Empty(check.Files(subject).Concat(check.Folders(subject))));
        }
    }

    [Theory]
    [InlineData("0-63", "8-15", "1", CheckOutcome.Pass, CheckOutcome.Pass, CheckOutcome.Pass)]
    [InlineData("0-11", "", "0", CheckOutcome.Fail, CheckOutcome.Fail, CheckOutcome.Fail)]
    public void The_cpus_of_a_layout_must_be_there_isolated_and_near_the_nic(
        string online,
        string isolated,
        string numa,
        CheckOutcome there,
        CheckOutcome alone,
        CheckOutcome near
    )
    {
        var layout = new ProfileSpec
        {
            Name = "validator",
            Client = ValidatorClient.Firedancer,
            Cpus = new CpuLayoutSpec
            {
                Housekeeping = CpuSet.Parse("0-3"),
                Network = CpuSet.Parse("4-7"),
                Workload = CpuSet.Parse("8-15"),
                Isolation = CpuIsolation.Full,
                NumaNode = 1,
            },
        };
        var subject = Subjects
            .Worker()
            .WithFile("/sys/devices/system/cpu/online", FileContent.FromText(online))
            .WithFile("/sys/devices/system/cpu/isolated", FileContent.FromText(isolated))
            .WithFile("/sys/devices/system/node/online", FileContent.FromText("0-1"))
            .WithFile("/sys/class/net/eth0/device/numa_node", FileContent.FromText(numa));
        subject = subject with { Node = subject.Node with { Layout = layout } };

        Assert.Equal((there, alone), (subject.Line("cpu.layout", "online").Outcome, subject.Line("cpu.layout", "isolated").Outcome));
        Assert.Equal(near, subject.Line("hardware.numa", "eth0").Outcome);
    }

    [Theory]
    [InlineData(null, CheckOutcome.Pass, "powersave on 1 of 2, schedutil on 1 of 2", "powersave on 1 of 2, schedutil on 1 of 2")]
    [InlineData("agave", CheckOutcome.Warn, "powersave on 1 of 2, performance on 1 of 2", "schedutil on 1 of 2")]
    public void A_governor_for_one_CPU_is_expected_of_that_one_alone(string? profile, CheckOutcome outcome, string expected, string got)
    {
        const string folder = "/sys/devices/system/cpu/cpufreq";
        var argument = profile is null ? ", install: {extraKernelArgs: [cpufreq.default_governor=schedutil]}" : "";
        var subject = Subjects
            .Worker(profile)
            .Intending($"machine: {{sysfs: {{devices.system.cpu.cpufreq.policy0.scaling_governor: powersave}}{argument}}}")
            .WithFile($"{folder}/policy0/scaling_governor", FileContent.FromText("powersave\n"))
            .WithFile($"{folder}/policy1/scaling_governor", FileContent.FromText("schedutil\n"));
        subject = subject with
        {
            Detail = subject.Detail with { Folders = new Dictionary<string, IReadOnlyList<string>> { [folder] = ["policy0", "policy1"] } },
        };

        var line = subject.Line("cpu.governor");

        Assert.Equal((outcome, expected, got), (line.Outcome, line.Expected, line.Got));
    }

    [Theory]
    [InlineData(null, 64, 2)]
    [InlineData("0-3", 64, 4)]
    [InlineData("0-3", 1024, 4)]
    public void A_few_CPUs_tell_the_governor_of_all(string? housekeeping, int cpus, int asked)
    {
        const string folder = "/sys/devices/system/cpu/cpufreq";
        var subject = Subjects.Worker();
        var names = Enumerable.Range(0, cpus).Select(cpu => $"policy{cpu}").Order(StringComparer.Ordinal).ToList();
        subject = subject with
        {
            Node = subject.Node with
            {
                Layout = housekeeping is null
                    ? null
                    : new ProfileSpec
                    {
                        Name = "p",
                        Client = ValidatorClient.Agave,
                        Cpus = new CpuLayoutSpec { Housekeeping = CpuSet.Parse(housekeeping), Workload = CpuSet.Parse($"4-{cpus - 1}") },
                    },
            },
            Detail = subject.Detail with { Folders = new Dictionary<string, IReadOnlyList<string>> { [folder] = names } },
        };
        var files = NodeChecks
            .At(CheckStages.LiveNode)
            .SelectMany(check => check.Files(subject))
            .Where(file => file.StartsWith(folder, StringComparison.Ordinal))
            .ToList();
        subject = files.Aggregate(subject, (some, file) => some.WithFile(file, FileContent.FromText("performance\n")));

        var line = subject.Line("cpu.governor");

        Assert.Equal(asked, files.Count);
        Assert.Equal((CheckOutcome.Pass, $"performance on all {asked} checked (of {cpus} CPUs)"), (line.Outcome, line.Got));
    }
}
