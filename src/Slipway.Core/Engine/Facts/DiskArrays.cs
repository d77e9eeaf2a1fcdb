using Slipway.Core.Configs;

namespace Slipway.Core.Observing;

/// <summary>
/// Finds the RAID arrays and LVM volumes that use a machine's disks. Talos automatically activates those of a previous system: arrays from
/// 1.14 on (hack/udevd/90-md-raid-assembly.rules), and LVM once Talos is installed (controllers/storage/lvm_activation.go).
/// </summary>
internal static class DiskArrays
{
    /// <summary>Lists the disks that the spec would write to: the install disk, and the data disks that lack their volume.</summary>
    public static List<DiskObservation> FindTargets(NodeSpec node, NodeObservation seen)
    {
        var install = seen.Mode == NodeMode.Maintenance ? InstallDisk.Find(node.Install, seen.Disks) : null;
        var data =
            from volume in node.Disks
            where !seen.Disks.Any(disk => disk.Holds(volume.Key))
            select InstallDisk.Find(volume.Value, seen.Disks);
        return [.. data.Prepend(install).OfType<DiskObservation>().Where(disk => !disk.IsSystemDisk)];
    }

    /// <summary>
    /// Lists the disks of a blank machine that look like a mirror of its install disk. Before 1.14 Talos shows no other sign of a RAID.
    /// </summary>
    public static IEnumerable<DiskObservation> FindMirrors(NodeSpec node, NodeObservation seen) =>
        seen.Mode == NodeMode.Maintenance
        && InstallDisk.Find(node.Install, seen.Disks) is { Content.Length: > 0, IsSystemDisk: false } install
            ? seen.Disks.Where(disk => disk != install && !disk.IsArray && (disk.Size, disk.Content) == (install.Size, install.Content))
            : [];

    /// <summary>Lists the arrays on these disks, including nested arrays, in the order in which they can be removed.</summary>
    public static List<DiskObservation> FindOn(IEnumerable<DiskObservation> disks, IReadOnlyList<DiskObservation> all)
    {
        var visited = new HashSet<string>(StringComparer.Ordinal);
        var found = new List<DiskObservation>();
        foreach (var disk in disks)
        {
            AddUsers(disk);
        }

        return found;

        void AddUsers(DiskObservation member)
        {
            foreach (var array in all.Where(array => array.Members.Contains(member.Device) && visited.Add(array.Device)))
            {
                AddUsers(array);
                found.Add(array);
            }
        }
    }
}
