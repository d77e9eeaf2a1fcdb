namespace Slipway.Core.Spec.Drafting;

/// <summary>
/// Chooses the disk that a draft installs to. The smallest disk is only a guess (validators have small system disks and large
/// data disks), which is why the draft lists the others.
/// </summary>
internal static class InstallDiskGuess
{
    /// <summary>Bytes; Talos wants 10 GB and images and logs as much again. Smaller ones are boot media.</summary>
    private const ulong Smallest = 20_000_000_000;

    /// <summary>Null when the node shows no disk that can be written.</summary>
    public static DiskObservation? Choose(IReadOnlyList<DiskObservation> disks)
    {
        // A disk with an ISO is the boot medium, and one on USB may be. Either is taken only if there is no other.
        var candidates = disks
            .Where(disk => disk is { ReadOnly: false, IsArray: false })
            .GroupBy(disk => (HasIso: disk.Content?.Contains("iso9660", StringComparison.Ordinal) == true, disk.IsUsb))
            .MinBy(kind => kind.Key)
            ?.ToList()
            ?? [];
        // Where Talos is on an array, it calls the members system disks too.
        return disks.Where(disk => disk is { ReadOnly: false, IsSystemDisk: true }).MaxBy(disk => disk.IsArray)
            ?? candidates.Where(disk => disk.Size >= Smallest).MinBy(disk => disk.Size)
            ?? candidates.MaxBy(disk => disk.Size);
    }
}
