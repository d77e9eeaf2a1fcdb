using System.Globalization;
using Slipway.Core.Configs;

namespace Slipway.Core.Doctor.Checks.Disks;

/// <summary>The disk that the spec names: there and usable before the install, the system's own after it.</summary>
internal sealed class InstallDiskCheck : NodeCheck
{
    private const ulong Least = 10UL * 1000 * 1000 * 1000;

    public override string Id => "disk.install";

    public override string Why => "Talos overwrites this disk, and device names can change between boots";

    public override CheckStages Stages => CheckStages.BlankMachine | CheckStages.Running;

    public override IEnumerable<CheckLine> Evaluate(NodeSubject subject)
    {
        var install = subject.Node.Install;
        var wanted = InstallDisk.Describe(install);
        if (install is { Serial: null, Wwid: null, Disk: null } || subject.Seen.Disks.Count == 0)
        {
            yield return subject.Seen.Disks.Count == 0 ? Unknown("the node reports no disks") : NotApplicable("no spec with a disk");
        }
        else if (InstallDisk.Find(install, subject.Seen.Disks) is not { } disk)
        {
            var disks = string.Join(
                ", ",
                subject.Seen.Disks.Select(disk => $"{disk.Device} (serial {disk.Serial ?? "none"}, {Gigabytes(disk.Size)})")
            );
            yield return Fail(wanted, disks, "set one of these disks in the spec");
        }
        else if (subject.Stage == CheckStages.BlankMachine)
        {
            yield return disk.ReadOnly
                ? Fail("a writable disk", $"{disk.Device} is read-only", "choose another disk")
                : Result(disk.Size >= Least, "at least 10 GB", $"{disk.Device}, {Gigabytes(disk.Size)}", "choose another disk");
        }
        else
        {
            var system = subject.Seen.Disks.FirstOrDefault(other => other.IsSystemDisk);
            yield return Result(
                disk.IsSystemDisk,
                $"{wanted} is the system disk",
                disk.IsSystemDisk ? disk.Device
                    : system is null ? "no system disk"
                    : $"{system.Device} (serial {system.Serial ?? "none"})",
                "Talos is installed on another disk: correct the spec, or reinstall the machine"
            );
        }
    }

    private static string Gigabytes(ulong bytes) => string.Create(CultureInfo.InvariantCulture, $"{bytes / 1e9:0.#} GB");
}
