using System.Globalization;
using System.Text.RegularExpressions;
using Slipway.Core.Configs;
using Slipway.Core.Guard;
using static Slipway.Core.Running.Verdict;

namespace Slipway.Core.Doctor.Checks;

/// <summary>Checks of the disks that the spec and the config name.</summary>
internal static partial class DiskChecks
{
    private const ulong SmallestInstallDisk = 10UL * 1000 * 1000 * 1000;

    public static IReadOnlyList<Check> All { get; } =
    [
        new(
            "disk.install",
            "Talos overwrites this disk, and device names can change between boots",
            subject => [JudgeInstallDisk(subject)],
            CheckStages.BlankMachine | CheckStages.Running
        ),
        new(
            "disk.array",
            "Talos starts the RAID arrays of a previous system, and then cannot write to their disks",
            JudgeArrays,
            CheckStages.BlankMachine
        ),
        new(
            "disk.ephemeral",
            "Talos starts kubelet and etcd only after it found the disk of EPHEMERAL; if the disk is missing, it waits forever "
                + "(siderolabs/talos#9394)",
            JudgeEphemeralDisk,
            CheckStages.BlankMachine,
            endsRun: false
        ),
        new(
            "disk.volume",
            "Talos calls a node ready without its volumes, and a pod that needs one never starts",
            JudgeVolumes,
            // Not checked during a run: formatting can take longer than a failing check is retried, so a run waits for volumes separately.
            CheckStages.LiveNode
        ),
    ];

    /// <summary>Checks that the spec's install disk exists and is usable before the install, and is the system disk afterwards.</summary>
    private static Verdict JudgeInstallDisk(NodeSubject subject)
    {
        if (MemoryBoot.FindSign(subject.Seen) is { } sign)
        {
            var way = subject.ChooseFix(
                MemoryBoot.DescribeWayOn(subject.Seen, subject.Node.Address),
                "let the firmware boot the machine from its disk. If that fails, erase its system disk: choose 'Reset' in the ISO's boot "
                    + "menu, or boot once with the kernel argument talos.experimental.wipe=system. Then install Talos again"
            );
            return Fail("Talos booted from the system disk", $"it {MemoryBoot.State}: {sign}", way);
        }

        var install = subject.Node.Install;
        var wanted = InstallDisk.Describe(install);
        if (install is { Serial: null, Wwid: null, Disk: null } || subject.Seen.Disks.Count == 0)
        {
            return subject.Seen.Disks.Count == 0 ? Unknown("the node reports no disks") : NotApplicable("no spec with a disk");
        }

        if (InstallDisk.Find(install, subject.Seen.Disks) is not { } disk)
        {
            var disks = string.Join(
                ", ",
                subject.Seen.Disks.Select(disk => $"{NameLike(install, disk)} (serial {disk.Serial ?? "none"}, {Gigabytes(disk.Size)})")
            );
            return FailWithStep(wanted, disks, SetInstallDisk(subject, "set one of these disks in the spec"));
        }

        if (subject.Stage == CheckStages.BlankMachine)
        {
            return disk.ReadOnly
                ? Fail("a writable disk", $"{disk.Device} is read-only", "choose another disk")
                : PassIf(
                    disk.Size >= SmallestInstallDisk,
                    "at least 10 GB",
                    $"{disk.Device}, {Gigabytes(disk.Size)}",
                    "choose another disk"
                );
        }

        var expected = $"{wanted} is the system disk";
        if (disk.IsSystemDisk)
        {
            return Pass(expected, disk.Device);
        }

        var system = subject.Seen.Disks.FirstOrDefault(other => other.IsSystemDisk);
        var found = system is null ? "no system disk" : $"{system.Device} (serial {system.Serial ?? "none"})";
        var step = SetInstallDisk(
            subject,
            "Talos is installed on another disk: correct the spec. An ISO halts while a disk has Talos: to move it, erase that disk first"
        );
        return FailWithStep(expected, found, step);
    }

    private static NextStep SetInstallDisk(NodeSubject subject, string text) =>
        NextStep.Do(new ManualStep.EditSpec(subject.Node.Name, "install", Value: null), text);

    private static IEnumerable<Verdict> JudgeArrays(NodeSubject subject) =>
        ArrayRules.Find(subject.Node, subject.Seen) is { } refusal ? [Fail(refusal.Expected, refusal.Found, refusal.Hint)] : [];

    /// <summary>Returns the disk's symlink in the directory that the spec uses, or else its device path.</summary>
    private static string NameLike(InstallSpec install, DiskObservation disk) =>
        disk.Symlinks.FirstOrDefault(link => Folder(link) == Folder(install.Disk ?? "")) ?? disk.Device;

    private static string Folder(string path) => path[..(path.LastIndexOf('/') + 1)];

    private static string Gigabytes(ulong bytes) => string.Create(CultureInfo.InvariantCulture, $"{bytes / 1e9:0.#} GB");

    /// <summary>Checks that a disk matches the config's selector for the EPHEMERAL volume, if there is a selector.</summary>
    private static IEnumerable<Verdict> JudgeEphemeralDisk(NodeSubject subject)
    {
        if (subject.Intent.EphemeralDisk is { } match && subject.Seen.Disks is { Count: > 0 } disks)
        {
            yield return PassIf(
                disks.Any(disk => MayMatch(match, disk)),
                match,
                string.Join(", ", disks.Select(disk => $"{disk.Device} (serial {disk.Serial ?? "none"})")),
                "correct 'match' in the VolumeConfig of EPHEMERAL",
                otherwise: Outcome.Warning
            );
        }
    }

    /// <summary>
    /// True if the disk may match the CEL expression. Only comparisons of known disk properties are evaluated; other terms are assumed to
    /// be true.
    /// </summary>
    private static bool MayMatch(string expression, DiskObservation disk) =>
        Choice().IsMatch(expression)
        || (
            Symlink().Matches(expression).All(term => disk.Symlinks.Contains(term.Groups[1].Value))
            && Equality()
                .Matches(expression)
                .All(term =>
                    term.Groups["value"].Value
                    == term.Groups["field"].Value switch
                    {
                        "serial" => disk.Serial ?? "",
                        "wwid" => disk.Wwid ?? "",
                        "model" => disk.Model ?? "",
                        _ => disk.Device,
                    }
                )
        );

    [GeneratedRegex("""["']([^"'\\]*)["']\s+in\s+disk\.symlinks""", RegexOptions.CultureInvariant)]
    private static partial Regex Symlink();

    /// <summary>
    /// Matches the CEL operators (or, conditional, negation) that let an expression be true although one of its comparisons is false.
    /// </summary>
    [GeneratedRegex(@"\|\||\?|!\s*\(", RegexOptions.CultureInvariant)]
    private static partial Regex Choice();

    [GeneratedRegex(
        """disk\.(?<field>serial|wwid|model|dev_path)\s*==\s*(?<quote>["'])(?<value>[^"'\\]*)\k<quote>""",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture
    )]
    private static partial Regex Equality();

    /// <summary>Checks that the user volumes in the node's config are mounted.</summary>
    private static IEnumerable<Verdict> JudgeVolumes(NodeSubject subject)
    {
        var volumes = subject.Detail.Volumes;

        // Without the role os:admin, the volumes can be read but the config cannot.
        var names = UserVolumes.Names(subject.Seen).Union(volumes?.Select(volume => volume.Name) ?? []).ToList();
        if (names.Count == 0)
        {
            yield return NotApplicable("the config has no user volumes");
        }

        foreach (var name in names)
        {
            var problem = volumes is null ? null : UserVolumes.FindProblem(name, volumes);
            yield return volumes is null
                ? Unknown("the node does not report its volumes", name)
                : PassIf(
                    problem is null,
                    "mounted",
                    problem ?? $"mounted at /var/mnt/{name}",
                    $"check the disk and 'talosctl -n {subject.Node.Address} get volumestatus'; a volume waits while another one fails",
                    name
                );
        }
    }
}
