using System.ComponentModel;
using Slipway.Core.Configs;
using Slipway.MachineConfig.Yaml;

namespace Slipway.Core.Leaving;

/// <summary>The effect of a wipe, an install or a config change on one disk.</summary>
/// <param name="Size">Bytes.</param>
/// <param name="Lost">The data that is deleted; null for a disk that is kept as it is.</param>
/// <param name="Volume">The volume that the spec puts on the disk; null for none.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record PlannedDisk(string Device, string? Serial, ulong Size, string? Lost, string? Volume)
{
    /// <summary>The partitions that a config may place on a disk other than the system disk.</summary>
    private static readonly string[] s_data = ["EPHEMERAL", "ETCD", "CRI", "KUBELET", "LOG"];

    /// <summary>Labels that Talos gives to the partitions of its own disk (Talos: pkg/machinery/constants).</summary>
    private static readonly string[] s_talos = ["EFI", "BIOS", "BOOT", "META", "STATE", "IMAGECACHE", .. s_data];

    /// <summary>
    /// Describes the disk's file systems and partitions, except those of Talos itself; null if the node did not report them.
    /// </summary>
    internal string? Holds { get; init; }

    /// <summary>The disk's WWID, which identifies a disk without a serial number; null if the node did not report it.</summary>
    internal string? Wwid { get; init; }

    /// <summary>True for the disk that the spec installs Talos on.</summary>
    internal bool GetsTalos { get; init; }

    /// <summary>
    /// Lists every disk of a node for a wipe. The system disk loses its config and data; validator data is on other disks.
    /// </summary>
    public static IReadOnlyList<PlannedDisk> Find(NodeSpec node, NodeObservation seen) =>
        ForWipe(node, seen, "machine config (STATE), and data of pods and etcd (EPHEMERAL)", wipesState: true);

    /// <param name="lost">Describes the data that is lost on the system disk.</param>
    internal static IReadOnlyList<PlannedDisk> ForWipe(NodeSpec node, NodeObservation seen, string lost, bool wipesState = false)
    {
        var system = seen.Disks.FirstOrDefault(disk => disk.IsSystemDisk) ?? InstallDisk.Find(node.Install, seen.Disks);
        var volumes = ConfigVolume.Read(seen.ActiveConfig).Union(ConfigVolume.Read(seen.Config)).ToList();
        // A node that keeps STATE reboots with its config.
        var atBoot = wipesState ? null : PendingVolumes.FindDisksAtBoot(node, seen);
        return Create(node, seen, disk => string.Join("; ", Losses(disk).Distinct()) is { Length: > 0 } all ? all : null);

        IEnumerable<string> Losses(DiskObservation disk)
        {
            var data = s_data.Intersect(Labels(disk.Content)).ToList();
            if (disk == system || data.Count > 0)
            {
                yield return disk == system ? lost : $"data of pods and etcd ({string.Join(", ", data)})";
            }

            if (atBoot?.FirstOrDefault(planned => planned.Device == disk.Device)?.Lost is { } formatted)
            {
                yield return formatted;
            }

            foreach (var volume in volumes)
            {
                var name = ConfigVolume.Describe(volume.Label);
                if (volume.Type == "directory" && disk == (FindHolder(seen, "EPHEMERAL") ?? system))
                {
                    yield return $"{name}, a directory on EPHEMERAL";
                }
                else if (wipesState && volume.IsLockedToState && MayHold(disk, volume))
                {
                    var doubt = Labels(disk.Content).Contains(volume.Label) ? "" : ", if it is on this disk,";
                    yield return $"{name}{doubt} can never be read again: all its encryption keys have lockToState";
                }
            }
        }

        // A volume that takes a whole disk has no label, so any LUKS disk or disk of unknown content may hold it.
        bool MayHold(DiskObservation disk, ConfigVolume volume) =>
            FindHolder(seen, volume.Label) is not null
                ? Labels(disk.Content).Contains(volume.Label)
                : disk.Content is null || (volume.Type == "disk" && disk.Content == "luks");
    }

    /// <summary>
    /// Lists the effect of applying a config on each disk. The installer overwrites its disk regardless of content (Talos:
    /// cmd/installer/pkg/install/install.go, always called with force), and does not run if Talos is already installed. A data disk is
    /// formatted only if no partition has its volume's label (controllers/block/internal/volumes).
    /// </summary>
    /// <param name="volumes">The result of <see cref="PendingVolumes"/>.</param>
    internal static IReadOnlyList<PlannedDisk> ForConfig(NodeSpec node, NodeObservation seen, IReadOnlyList<ConfigVolume> volumes)
    {
        var install = seen.Mode == NodeMode.Configured ? null : InstallDisk.Find(node.Install, seen.Disks);
        var patched = FindPatched(node, seen, volumes).ToList();
        var named = volumes.Where(volume => FindHolder(seen, volume.Label) is null).Except(patched).ToList();
        var arrays = DiskArrays.FindOn(DiskArrays.FindTargets(node, seen), seen.Disks);
        return Create(node, seen, disk => FindLoss(disk) is { } loss ? $"{loss}; {Describe(disk)}" : null);

        string? FindLoss(DiskObservation disk)
        {
            if (disk == install && !disk.IsSystemDisk)
            {
                return "overwritten with Talos";
            }

            if (arrays.Contains(disk))
            {
                return "an array that you must remove first";
            }

            // A staged config, or the config of a rollback, may select another disk than the spec.
            if (named.Find(volume => InstallDisk.Find(volume.Disk ?? node.Disks[volume.Name], seen.Disks) == disk) is { } created)
            {
                return $"formatted as {node.Disks[created.Name].Filesystem} for the volume {created.Name}";
            }

            var candidates = patched.Where(volume => volume.MaySelect(disk)).Select(volume => ConfigVolume.Describe(volume.Label)).ToList();
            return candidates.Count > 0 && disk is { IsSystemDisk: false, Content: null or "" }
                ? $"may be formatted for {string.Join(" or ", candidates)} of a patch"
                : null;
        }

        static string Describe(DiskObservation disk) =>
            disk.Content switch
            {
                null => "its content is unknown",
                // Not "empty": Talos has no prober for some file systems, such as NTFS on a disk without partitions.
                "" => "Talos recognises nothing on it",
                var content => $"it holds {Excerpt.Clean(content, 200)}",
            };
    }

    /// <summary>
    /// Returns the new volumes that config patches define. A patch has its own disk selector, which may match any disk with free space.
    /// </summary>
    internal static IEnumerable<ConfigVolume> FindPatched(NodeSpec node, NodeObservation seen, IEnumerable<ConfigVolume> volumes)
    {
        return volumes.Where(volume => FindHolder(seen, volume.Label) is null && (!IsInSpec(volume) || HasOwnSelector(volume)));

        bool IsInSpec(ConfigVolume volume) => node.Disks.Keys.Any(name => volume.Label == $"u-{name}");

        static bool HasOwnSelector(ConfigVolume volume) => volume is { Selector: not null, Disk: null };
    }

    internal static string[] Labels(string? content) => content?.Split(", ", StringSplitOptions.RemoveEmptyEntries) ?? [];

    /// <summary>
    /// True if both describe the same disk. Device names can change at boot, so they are compared only for disks without a serial number.
    /// </summary>
    internal bool IsSame(PlannedDisk other) =>
        Serial == other.Serial && Size == other.Size && (Serial is not null || Device == other.Device);

    internal static DiskObservation? FindHolder(NodeObservation seen, string label) =>
        seen.Disks.FirstOrDefault(disk => Labels(disk.Content).Contains(label));

    /// <param name="findLoss">Describes the data that a disk loses; returns null for a disk that is kept.</param>
    private static List<PlannedDisk> Create(NodeSpec node, NodeObservation seen, Func<DiskObservation, string?> findLoss)
    {
        var volumes = node.Disks.ToLookup(volume => InstallDisk.Find(volume.Value, seen.Disks), volume => volume.Key);
        var planned = new List<PlannedDisk>();
        foreach (var disk in seen.Disks.Where(disk => !disk.ReadOnly))
        {
            var volume = volumes[disk].FirstOrDefault();
            var getsTalos = disk == InstallDisk.Find(node.Install, seen.Disks);
            var isUsedDirectly = disk.IsSystemDisk || getsTalos || volume is not null;
            if (disk.IsOpenVolume && !isUsedDirectly)
            {
                // An open encrypted volume is kept or lost with its underlying disk, which is listed.
                continue;
            }

            var serial = string.IsNullOrEmpty(disk.Serial) ? null : disk.Serial;
            var holds = disk.Content is null ? null : string.Join(", ", Labels(disk.Content).Except(s_talos));
            planned.Add(
                new(disk.Device, serial, disk.Size, findLoss(disk), volume)
                {
                    Holds = holds,
                    GetsTalos = getsTalos,
                    Wwid = disk.Wwid,
                }
            );
        }

        return planned;
    }
}

/// <summary>The identity of a machine at planning time. Values that it did not report are null.</summary>
/// <param name="SystemDisk">Serial number or device of the disk that a node runs from.</param>
internal sealed record PlannedMachine(string? Uuid, string? Serial, string? SystemDisk, string? EtcdMemberId, string? BootId)
{
    /// <summary>Returns null for a machine that did not respond.</summary>
    public static PlannedMachine? From(NodeObservation? seen)
    {
        if (seen is null or { Mode: NodeMode.Unreachable } or { Uuid: null, Disks.Count: 0 })
        {
            return null;
        }

        var systemDisk = seen.Mode == NodeMode.Configured ? seen.Disks.FirstOrDefault(disk => disk.IsSystemDisk) : null;
        var diskId = string.IsNullOrEmpty(systemDisk?.Serial) ? systemDisk?.Device : systemDisk.Serial;
        return new(seen.Uuid, seen.Serial, diskId, seen.EtcdMemberId, seen.BootId);
    }
}
