using Slipway.Core.Doctor;
using Slipway.Core.Observing;
using Slipway.Core.Spec;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Checks.Doctor;

public sealed class NodeChecksTests
{
    [Fact]
    public void Every_check_has_an_id_of_its_own_a_reason_and_something_to_say_about_any_running_node()
    {
        Assert.Equal(NodeChecks.All.Count, NodeChecks.All.Select(check => check.Id).Distinct().Count());
        Assert.All(NodeChecks.All, check => Assert.False(string.IsNullOrWhiteSpace(check.Why)));
        var subject = Subjects.Worker(profile: null);
        Assert.Equal(
            NodeChecks.At(CheckStages.LiveNode).Select(check => check.Id),
            NodeChecks.Run(subject).Select(line => line.Check).Distinct()
        );
    }

    [Fact]
    public void Whoever_may_not_read_files_is_told_so_and_is_told_of_no_failure()
    {
        const string problem = "reading files needs the role os:admin";
        var subject = Subjects.Worker();
        foreach (var path in NodeChecks.At(CheckStages.LiveNode).SelectMany(check => check.Files(subject)))
        {
            subject = subject.WithFile(path, FileContent.Unreadable(problem));
        }

        var of = NodeChecks.At(CheckStages.LiveNode).Where(check => check.Files(subject).Any()).Select(check => check.Id).ToHashSet();
        var lines = NodeChecks.Run(subject).Where(line => of.Contains(line.Check)).ToList();
        Assert.Contains(lines, line => line.Reason?.Contains(problem, StringComparison.Ordinal) == true);
        Assert.DoesNotContain(lines, line => line.Outcome == CheckOutcome.Fail);
    }

    [Theory]
    [InlineData("""{"ageSeconds":4,"hasNode":true}""", CheckOutcome.Pass, "this node is in the stake table")]
    [InlineData(
        """{"ageSeconds":4,"hasNode":false}""",
        CheckOutcome.Warn,
        "this node is not in the stake table, so staked senders have no priority"
    )]
    [InlineData("""{"hasNode":false}""", CheckOutcome.Warn, "the stake source has not responded yet, so staked senders have no priority")]
    public void A_stake_source_that_gives_no_priority_is_a_warning(string stake, CheckOutcome outcome, string got)
    {
        var line = WithAgent($"\"stake\":{stake}").Line("xdp.extension", "stake");

        Assert.Equal((outcome, got), (line.Outcome, line.Got));
    }

    [Theory]
    [InlineData("null", true)]
    [InlineData("""{"seconds":5}""", false)]
    public void An_agent_that_enforces_the_old_limits_is_a_warning(string observation, bool isOld)
    {
        var subject = WithAgent("\"mode\":\"Enforce\",\"counters\":[{\"packets\":1}],\"observation\":" + observation);

        Assert.Equal(isOld, NodeChecks.Run(subject).Any(line => line.Got?.StartsWith("an older agent", StringComparison.Ordinal) == true));
    }

    [Fact]
    public void An_extension_that_is_older_than_this_slipways_is_a_warning()
    {
        var line = WithAgent("\"mode\":\"Enforce\"").Line("xdp.extension", "release");

        Assert.Equal((CheckOutcome.Warn, "0.1.0"), (line.Outcome, line.Got));
    }

    [Fact]
    public void A_blind_filter_is_a_failure()
    {
        var subject = WithAgent(""" "observation":{"seconds":60,"counters":[{"reason":"NotIp","packets":600000}]}""");

        Assert.Equal(CheckOutcome.Fail, subject.Line("xdp.extension", "packets").Outcome);
    }

    [Fact]
    public void An_interrupt_that_cannot_move_is_a_warning() =>
        Assert.Equal(CheckOutcome.Warn, WithAgent("\"problems\":[\"affinity: no space\"]").Line("xdp.extension", "interrupts").Outcome);

    [Theory]
    [InlineData(true, CheckOutcome.Warn)]
    [InlineData(false, CheckOutcome.Fail)]
    public void A_waiting_extension_stops_a_new_machine_but_not_the_return_of_a_wiped_one(bool isWiped, CheckOutcome outcome)
    {
        var subject = Subjects.Worker();
        var seen = subject.Seen with
        {
            Config = null,
            Boot = new() { Extensions = [new("lldpd", "1.0.0")] },
            Disks = [new("/dev/sda", "A", null, null, 1UL << 40, IsSystemDisk: isWiped, ReadOnly: false)],
        };

        Assert.Equal(
            outcome,
            (subject with { Seen = seen, Stage = CheckStages.BlankMachine }).Line("talos.extension", "ext-lldpd").Outcome
        );
    }

    private static NodeSubject WithAgent(string fields)
    {
        var subject = Subjects.Worker();
        subject = subject with
        {
            Spec = subject.Spec! with { Xdp = new XdpSpec { Mode = FilterMode.Enforce } },
            Detail = subject.Detail with
            {
                Extensions = [new("slipway-xdp", "0.1.0")],
                Services = [new("ext-slipway-xdp", "Running", null, "")],
            },
        };

        return subject.WithFile(
            "/run/slipway/xdp/status.json",
            FileContent.FromText($$"""{"schema":1,"config":{"missing":false},{{fields}}}""")
        );
    }

    [Theory]
    [InlineData("disk.dev_path == '/dev/nvme9n1'", CheckOutcome.Warn)]
    [InlineData("disk.transport == 'nvme' && disk.serial == 'NONE'", CheckOutcome.Warn)]
    [InlineData("disk.dev_path == '/dev/nvme9n1' || system_disk", CheckOutcome.Pass)]
    [InlineData("!system_disk && disk.size > 100u * GB", CheckOutcome.Pass)]
    [InlineData("disk.dev_path == '/dev/nvme0n1'", CheckOutcome.Pass)]
    public void A_blank_machine_without_the_disk_of_EPHEMERAL_is_warned_of(string match, CheckOutcome outcome)
    {
        var subject = Subjects
            .Worker()
            .Intending(
                $"{{apiVersion: v1alpha1, kind: VolumeConfig, name: EPHEMERAL, provisioning: {{diskSelector: {{match: \"{match}\"}}}}}}"
            );
        subject = subject with
        {
            Stage = CheckStages.BlankMachine,
            Seen = subject.Seen with
            {
                Disks = [new DiskObservation("/dev/nvme0n1", "S4EV", null, "PM9A3", 1_000_000_000_000, false, false)],
            },
        };

        Assert.Equal(outcome, subject.Line("disk.ephemeral").Outcome);
    }

    [Fact]
    public void A_node_without_a_spec_is_judged_by_its_own_config()
    {
        var subject = Subjects.Worker(profile: null) with { Spec = null };
        subject = (subject with { Node = subject.Node with { Install = new InstallSpec(), Identity = new NodeIdentity() } }).Intending(
            "{apiVersion: v1alpha1, kind: LinkConfig, name: eth0, mtu: 1400}"
        );

        Assert.Equal(CheckOutcome.Fail, subject.Line("link.mtu", "eth0").Outcome);
        Assert.Equal(CheckOutcome.NotApplicable, subject.Line("disk.install").Outcome);
        Assert.Equal(CheckOutcome.NotApplicable, subject.Line("node.config").Outcome);
        Assert.Equal(CheckOutcome.Pass, subject.Line("talos.version").Outcome);
    }

    [Fact]
    public void A_node_without_a_spec_is_a_validators_by_its_label_and_filtered_by_the_service_that_it_configures()
    {
        var subject = (Subjects.Worker(profile: null) with { Spec = null }).Intending(
            """
            machine: {nodeLabels: {slipway/role: validator}}
            ---
            {apiVersion: v1alpha1, kind: ExtensionServiceConfig, name: slipway-xdp}
            """
        );

        Assert.Equal((true, true), (subject.IsValidator, subject.WantsFilter));
        Assert.Equal(CheckOutcome.Fail, subject.Line("xdp.extension").Outcome);
        Assert.Equal(
            (false, false),
            (subject.Intending("machine: {type: worker}").IsValidator, subject.Intending("machine: {type: worker}").WantsFilter)
        );
    }

    [Fact]
    public void A_disk_that_is_read_only_or_too_small_cannot_be_installed_on()
    {
        var subject = Subjects.Worker() with { Stage = CheckStages.BlankMachine };
        var serial = subject.Node.Install.Serial;

        Assert.Equal(CheckOutcome.Fail, WithDisk(true, 500_000_000_000).Line("disk.install").Outcome);
        Assert.Equal(CheckOutcome.Fail, WithDisk(false, 8_000_000_000).Line("disk.install").Outcome);
        Assert.Equal(CheckOutcome.Pass, WithDisk(false, 500_000_000_000).Line("disk.install").Outcome);

        NodeSubject WithDisk(bool readOnly, ulong size) =>
            subject with
            {
                Seen = subject.Seen with { Disks = [new DiskObservation("/dev/sda", serial, null, null, size, false, readOnly)] },
            };
    }
}
