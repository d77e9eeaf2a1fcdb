using Slipway.Core.Configs;

namespace Slipway.Core.Spec.Drafting;

/// <summary>Chooses the disks for a validator's volumes.</summary>
internal static class DraftDataDisks
{
    private const ulong MinBytes = 250_000_000_000;

    /// <summary>The volumes in order of priority: the first gets the largest disk.</summary>
    private static readonly string[] s_volumes = ["ledger", "accounts", "snapshots"];

    /// <summary>Gives each volume the disk that already holds it, or else an empty disk. Talos does not overwrite other data.</summary>
    public static OrderedDictionary<string, DiskObservation> Assign(NodeObservation seen, HardwareIdentifiers marks)
    {
        var candidates = FindCandidates(seen, marks);
        var assigned = new OrderedDictionary<string, DiskObservation>();
        foreach (var volume in s_volumes)
        {
            var holder = seen.Disks.FirstOrDefault(other => other.Holds(volume));
            if (holder is not null && !seen.IsBlank)
            {
                // Skip this volume: on a running node, an existing volume with this name belongs to another workload.
                continue;
            }

            var disk = holder ?? candidates.Find(other => IsEmpty(other, seen));
            if (disk is not null && candidates.Remove(disk))
            {
                assigned.Add(volume, disk);
            }
        }

        return assigned;
    }

    /// <summary>
    /// Chooses disks on a replacement machine for the volumes whose configured disks are missing. Skips a volume if no suitable disk is
    /// left.
    /// </summary>
    public static IEnumerable<(string Volume, DiskObservation Disk)> Reassign(
        NodeSpec node,
        NodeObservation seen,
        HardwareIdentifiers marks
    )
    {
        var named = node.Disks.ToDictionary(volume => volume.Key, volume => InstallDisk.Find(volume.Value, seen.Disks));
        var candidates = FindCandidates(seen, marks).FindAll(disk => !named.ContainsValue(disk));
        foreach (var volume in s_volumes.Intersect(named.Keys).Union(named.Keys).Where(volume => named[volume] is null))
        {
            var disk = candidates.Find(other => other.Holds(volume)) ?? candidates.Find(other => IsEmpty(other, seen));
            if (disk is not null)
            {
                candidates.Remove(disk);
                yield return (volume, disk);
            }
        }
    }

    /// <summary>
    /// Finds the disks that would be suitable after a wipe. Returns none for a running node, which may be using the data.
    /// </summary>
    public static List<DiskObservation> FindUsed(NodeObservation seen, HardwareIdentifiers marks) =>
        seen.IsBlank ? [.. FindCandidates(seen, marks).Where(disk => !IsEmpty(disk, seen)).Take(s_volumes.Length)] : [];

    private static List<DiskObservation> FindCandidates(NodeObservation seen, HardwareIdentifiers marks)
    {
        var system = InstallDiskGuess.Choose(seen.Disks);
        return
        [
            .. seen
                .Disks.Where(disk => disk is { IsSystemDisk: false, ReadOnly: false, IsUsb: false, IsArray: false, Size: >= MinBytes })
                .Where(disk => disk != system && marks.Find(disk) is not null)
                .OrderByDescending(disk => disk.Size),
        ];
    }

    private static bool IsEmpty(DiskObservation disk, NodeObservation seen) =>
        string.IsNullOrEmpty(disk.Content) && DiskArrays.FindOn([disk], seen.Disks).Count == 0;
}
