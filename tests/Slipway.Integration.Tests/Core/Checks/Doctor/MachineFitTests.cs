using Slipway.Core.Configs.Final;
using Slipway.Core.Doctor;
using Slipway.Core.Policies;
using Slipway.Core.Spec;
using Slipway.MachineConfig;
using Slipway.Testing.Clusters;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Integration.Tests.Core.Checks.Doctor;

/// <summary>A machine can run the image and the profile that the spec gives it.</summary>
public sealed class MachineFitTests
{
    private const string Own = "registry.example/installer:v1.13.9";
    private const string Plain = "ghcr.io/siderolabs/installer:v1.13.9";

    private const string StateKey = "{apiVersion: v1alpha1, kind: VolumeConfig, name: STATE, encryption: {provider: luks2, keys: ";
    private const string TpmKey = StateKey + "[{slot: 0, tpm: {checkSecurebootStatusOnEnroll: true}}]}}";

    [Theory]
    [InlineData("ice", "agave", null, CheckOutcome.Fail)]
    [InlineData("ice", null, null, CheckOutcome.Warn)]
    [InlineData("ice", "agave", Own, CheckOutcome.Fail)]
    [InlineData("qede", null, null, CheckOutcome.Fail)]
    [InlineData("r8169", "agave", null, CheckOutcome.Warn)]
    [InlineData("mlx5_core", "agave", null, CheckOutcome.Pass)]
    public void Missing_firmware_stops_only_an_install_that_is_known_to_need_it(
        string driver,
        string? profile,
        string? installer,
        CheckOutcome outcome
    )
    {
        var subject = Blank(Subjects.Worker(profile, links: Subjects.Nic("eth0", null, 1500, driver: driver)), installer);

        Assert.Equal(outcome, subject.Line("link.firmware", "eth0").Outcome);
    }

    [Fact]
    public void A_running_node_without_the_firmware_is_warned_and_its_XDP_does_not_pass()
    {
        var subject = Subjects.Worker("agave-xdp", links: Subjects.Nic("eth0", null, 1500, driver: "ice"));

        Assert.All(["link.firmware", "link.xdp"], check => Assert.Equal(CheckOutcome.Warn, subject.Line(check, "eth0").Outcome));
    }

    [Theory]
    [InlineData(true, true, Plain, "", CheckOutcome.Fail)]
    [InlineData(true, false, Own, "", CheckOutcome.Fail)]
    [InlineData(true, true, Own, TpmKey, CheckOutcome.Pass)]
    [InlineData(false, true, null, "", CheckOutcome.Warn)]
    [InlineData(false, true, null, TpmKey, CheckOutcome.Fail)]
    [InlineData(null, false, null, "", CheckOutcome.Unknown)]
    public void Secure_Boot_is_compared_with_installer_and_config(
        bool? isOn,
        bool isAsked,
        string? installer,
        string config,
        CheckOutcome outcome
    )
    {
        var subject = Blank(Subjects.Worker(), installer);
        subject = subject with
        {
            Node = subject.Node with { SecureBoot = isAsked },
            Seen = subject.Seen with { SecureBoot = isOn },
            EncryptionNeedsSecureBoot = DiskKeyRules.NeedsSecureBoot(config),
        };

        Assert.Equal(outcome, subject.Line("boot.secure").Outcome);
    }

    [Theory]
    [InlineData("other", CheckOutcome.Fail)]
    [InlineData(ValidatorNodes.LabelValue, CheckOutcome.Warn)]
    public void A_weak_CPU_stops_the_run_that_brings_the_profile_and_no_later_repair(string role, CheckOutcome outcome)
    {
        var config = $"{{version: v1alpha1, machine: {{nodeLabels: {{{ValidatorNodes.LabelKey}: {role}}}}}}}";
        var subject = WithCpu(Subjects.Worker());
        subject = subject with { Stage = CheckStages.BeforeChange, Seen = subject.Seen with { Config = new Sensitive(config) } };

        Assert.Equal(outcome, subject.Line("hardware.cpu", "sha_ni").Outcome);
    }

    [Theory]
    [InlineData("2-26", CheckOutcome.Warn)]
    [InlineData("2-27", CheckOutcome.Pass)]
    public void The_doctor_counts_the_threads_of_the_validator(string workload, CheckOutcome outcome)
    {
        var subject = WithCpu(Subjects.Worker()) with { Node = SpecReader.Read("cluster.yaml", Spec("", "", workload)).Spec!.Nodes[1] };

        Assert.Equal(outcome, subject.Line("hardware.cpu", "threads").Outcome);
    }

    [Theory]
    [InlineData("00000000,00000004", CheckOutcome.Warn)]
    [InlineData("00000001,00000004", CheckOutcome.Pass)]
    public void A_single_queue_needs_RPS_on_several_CPUs_even_when_it_was_asked_for(string mask, CheckOutcome outcome)
    {
        const string Queues = "/sys/class/net/eth0/queues";
        var detail = NodeDetail.Nothing with { Folders = new Dictionary<string, IReadOnlyList<string>> { [Queues] = ["rx-0"] } };
        var subject = (Subjects.Worker() with { Detail = detail })
            .Intending("{apiVersion: v1alpha1, kind: EthernetConfig, name: eth0, channels: {combined: 1}}")
            .WithFile($"{Queues}/rx-0/rps_cpus", FileContent.FromText(mask));

        Assert.Equal(outcome, subject.Line("link.queues", "eth0").Outcome);
    }

    [Theory]
    [InlineData($"secureBoot: true, installer: \"{Plain}\"", "", "2-27", "this installer is not signed")]
    [InlineData("", TpmKey, "2-27", "this key needs Secure Boot")]
    [InlineData("", StateKey + "[{slot: 0, tpm: {}}]}}", "2-27", "this key needs Secure Boot")]
    [InlineData("", StateKey + "[{slot: 0, tpm: null, nodeID: {}}]}}", "2-27", null)]
    [InlineData("", "", "2-27, forOtherPods: 4", "lower cpus.forOtherPods")]
    [InlineData("", "", "2-13", "gets only 10 of the CPUs of w1")]
    [InlineData("secureBoot: true", TpmKey, "2-27", null)]
    public async Task Validate_warns_of_what_the_spec_alone_shows(string talos, string patch, string workload, string? warning)
    {
        using var folder = new CommandFolder(Spec(talos, patch, workload));

        var run = await folder.Run("validate");

        Assert.True(run.ExitCode == 0, run.Error);
        // Versions get their warnings by the date.
        var warnings = run
            .Error.Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Where(line => !line.Contains(".version: ", StringComparison.Ordinal))
            .ToList();
        Assert.Equal(warning is null ? 0 : 1, warnings.Count);
        Assert.All(warnings, line => Assert.Contains(warning!, line, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("00000000-0000-0000-0000-3cecef123456", true)]
    [InlineData("00000000-0000-0000-0001-3cecef123456", true)]
    [InlineData("00000000-0000-0000-0011-3cecef123456", false)]
    public async Task Validate_warns_of_a_UUID_from_which_Talos_makes_no_disk_key(string uuid, bool warns)
    {
        const string Patch = "{machine: {systemDiskEncryption: {state: {provider: luks2, keys: [{slot: 0, nodeID: {}}]}}}}";
        using var folder = new CommandFolder(
            Spec("", Patch, "2-27").Replace("name: cp1,", $"name: cp1, identity: {{uuid: {uuid}}},", StringComparison.Ordinal)
        );

        var run = await folder.Run("validate");

        Assert.True(run.ExitCode == 0, run.Error);
        Assert.Equal(warns, run.Error.Contains("no key from the UUID of cp1", StringComparison.Ordinal));
    }

    private static string Spec(string talos, string patch, string workload) =>
        $$"""
            name: lab
            endpoint: https://10.0.0.11:6443
            talos: {version: v1.13.9, {{talos}} }
            kubernetes: {version: v1.34.1}
            cilium: {version: 1.19.6}
            network: {operatorCIDRs: [192.0.2.0/24], mtu: 1500}
            policies: {gossip: 8000-8030}
            patches: {all: [{{patch}}]}
            profiles:
              agave: {cpus: {housekeeping: 0-1, workload: {{workload}} } }
            nodes:
            - {name: cp1, address: 10.0.0.11, role: controlplane, install: {serial: A} }
            - {name: w1, address: 10.0.0.21, role: worker, install: {serial: B}, profile: agave,
               disks: {ledger: {serial: C}, accounts: {serial: D} } }
            validators:
            - {name: main, image: "registry.example/agave:v4.5.0", cluster: mainnet, nodes: [w1],
               arguments: [--no-snapshot-fetch, "--public-tpu-address=203.0.113.21:8003"]}
            """;

    private static NodeSubject WithCpu(NodeSubject subject) =>
        subject with
        {
            Detail = subject.Detail with { Processor = new(64, "Xeon", ["avx2"]) },
        };

    private static NodeSubject Blank(NodeSubject subject, string? installer) =>
        subject with
        {
            Stage = CheckStages.BlankMachine,
            Spec = subject.Spec! with { InstallerImage = installer },
            Seen = subject.Seen with { Disks = [] },
        };
}
