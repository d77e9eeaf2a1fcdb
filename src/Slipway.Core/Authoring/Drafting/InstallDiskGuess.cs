namespace Slipway.Core.Spec.Drafting;

/// <summary>
/// Chooses the disk that a draft installs to. The smallest disk is only a guess (validators have small system disks and large
/// data disks), which is why the draft lists the others.
/// </summary>
internal static class InstallDiskGuess
{
    /// <summary>Minimum size in bytes: 10 GB for Talos and 10 GB for images and logs. Smaller disks are assumed to be boot media.</summary>
    private const ulong Smallest = 20_000_000_000;

    /// <summary>Returns the install disk; null if the node has no writable disk.</summary>
    public static DiskObservation? Choose(IReadOnlyList<DiskObservation> disks)
    {
        // A disk with an ISO is the boot medium, and a USB disk may be. Use them only if there is no other disk.
        var candidates = disks
            .Where(disk => disk is { ReadOnly: false, IsArray: false })
            .GroupBy(disk => (HasIso: disk.Content?.Contains("iso9660", StringComparison.Ordinal) == true, disk.IsUsb))
            .MinBy(kind => kind.Key)
            ?.ToList()
            ?? [];
        // If Talos is installed on a RAID array, it also reports the members as system disks. Prefer the array.
        return disks.Where(disk => disk is { ReadOnly: false, IsSystemDisk: true }).MaxBy(disk => disk.IsArray)
            ?? candidates.Where(disk => disk.Size >= Smallest).MinBy(disk => disk.Size)
            ?? candidates.MaxBy(disk => disk.Size);
    }
}
