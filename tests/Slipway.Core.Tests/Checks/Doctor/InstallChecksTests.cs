using Slipway.Core.Doctor;
using Slipway.Core.Installers;
using Slipway.Core.Observing;
using Slipway.Core.Spec;
using Slipway.MachineConfig.Versions;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Checks.Doctor;

/// <summary>Tests the checks that stop an install, and thus also the wipe before a reinstall.</summary>
public sealed class InstallChecksTests
{
    /// <summary>The keys are the ID of a check and a part of its expected report.</summary>
    private static readonly Dictionary<string, Func<NodeSubject, NodeSubject>> s_faults = new()
    {
        ["node.identity: found UUID"] = OnMachine(seen => seen with { Uuid = "00000000-0000-0000-0000-000000000999" }),
        ["talos.version: a supported version"] = WithTalos("1.99.0"),
        ["talos.version: an image of a supported version"] = WithTalos("1.5.0"),
        ["talos.version: expected 1.13"] = WithTalos("1.12.6"),
        ["disk.install: set one of these disks"] = OnDisk(disk => disk with { Serial = "other" }),
        ["disk.install: is read-only"] = OnDisk(disk => disk with { ReadOnly = true }),
        ["disk.install: at least 10 GB"] = OnDisk(disk => disk with { Size = 9_999_999_999 }),
        ["disk.array: md0"] = OnMachine(seen =>
            seen with
            {
                Disks = [.. seen.Disks, seen.Disks[0] with { Device = "/dev/md0", Serial = null, Members = ["/dev/sda"] }],
            }
        ),
        ["link.there: correct interface.name"] = OnNode(node => node with { Interface = new() { Name = "eth9" } }),
        ["link.there: correct privateInterface.name"] = OnNode(node => node with { PrivateInterface = new() { Name = "eth9" } }),
        ["link.there: a NIC with eth9"] = OnNode(node =>
            node with
            {
                Interface = new()
                {
                    Name = "bond0",
                    Bond = new() { Members = [new("eth0", null, null), new("eth9", null, null)] },
                },
            }
        ),
        ["boot.secure: found unsigned.tar"] = subject =>
            subject with
            {
                Node = subject.Node with
                {
                    InstallerImage = $"factory.talos.dev/metal-installer-secureboot/{Schematic.Empty.Id}:v1.13.9",
                    InstallerArchive = "unsigned.tar",
                },
                Seen = subject.Seen with { SecureBoot = true },
            },
        ["boot.nic-names: without net.ifnames=0"] = subject =>
            subject with
            {
                Spec = subject.Spec! with { Talos = ReleaseVersion.Parse("1.11.5") },
                Seen = subject.Seen with
                {
                    BootMedium = new() { Cmdline = "net.ifnames=0", Uki = true },
                },
            },
        ["link.firmware: no XDP"] = subject =>
            subject with
            {
                Spec = subject.Spec! with { Cilium = subject.Spec.Cilium with { Acceleration = AccelerationProfile.Native } },
                Node = subject.Node with { Profile = null },
                Seen = subject.Seen with { Links = [Subjects.Nic("eth0", address: null, mtu: 1500, driver: "ice")] },
            },
        ["hardware.cpu: not supported by old"] = subject =>
            subject with
            {
                Detail = subject.Detail with { Processor = new(64, "old", []) },
            },
        ["memory.hugepages: less than 64 GiB"] = OnNode(node =>
            node with
            {
                Layout = new()
                {
                    Name = "large",
                    HugePages = new() { Gigantic = 63, Huge = 512 },
                },
            }
        ),
    };

    public static TheoryData<string> Faults => [.. s_faults.Keys];

    [Fact]
    public void A_suitable_machine_fails_no_check() =>
        Assert.DoesNotContain(NodeChecks.Run(CreateBlank()), line => line.Outcome == CheckOutcome.Fail);

    [Theory]
    [MemberData(nameof(Faults))]
    public void An_unsuitable_machine_fails_the_check_for_its_fault(string key)
    {
        var parts = key.Split(": ");

        var lines = s_faults[key](CreateBlank()).Lines(check: parts[0]);

        Assert.Contains(lines, line => line.Outcome == CheckOutcome.Fail && line.ToString().Contains(parts[1], StringComparison.Ordinal));
    }

    [Fact]
    public void The_checks_for_unusable_machines_run_before_the_install_and_stop_it()
    {
        HashSet<string> required =
        [
            "boot.archive",
            "boot.nic-names",
            "boot.secure",
            "cpu.count",
            "cpu.layout",
            "disk.array",
            "disk.install",
            "hardware.cpu",
            "hardware.numa",
            "link.ethtool",
            "link.firmware",
            "link.there",
            "link.xdp",
            "memory.hugepages",
            "node.identity",
            "talos.extension",
            "talos.version",
        ];

        Assert.Superset(
            required,
            NodeChecks.At(CheckStages.BlankMachine).Where(check => check.EndsRun).Select(check => check.Id).ToHashSet()
        );
    }

    private static NodeSubject CreateBlank()
    {
        var worker = Subjects.Worker();
        return worker with
        {
            Stage = CheckStages.BlankMachine,
            Node = worker.Node with { Interface = new() { Name = "eth0" } },
            Seen = Sample.Maintenance(worker.Node) with { Links = worker.Seen.Links },
            Detail = worker.Detail with { MemoryMib = 64 * 1024 },
        };
    }

    private static Func<NodeSubject, NodeSubject> OnNode(Func<NodeSpec, NodeSpec> change) =>
        subject => subject with { Node = change(subject.Node) };

    private static Func<NodeSubject, NodeSubject> OnMachine(Func<NodeObservation, NodeObservation> change) =>
        subject => subject with { Seen = change(subject.Seen) };

    private static Func<NodeSubject, NodeSubject> OnDisk(Func<DiskObservation, DiskObservation> change) =>
        OnMachine(seen => seen with { Disks = [change(seen.Disks[0])] });

    private static Func<NodeSubject, NodeSubject> WithTalos(string version) =>
        OnMachine(seen => seen with { Talos = ReleaseVersion.Parse(version) });
}
