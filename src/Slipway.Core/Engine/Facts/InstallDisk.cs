using System.ComponentModel;

namespace Slipway.Core.Configs;

/// <summary>Finds the disk that a spec selects among a node's disks.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class InstallDisk
{
    /// <summary>Returns the matching disk; null if none or several match.</summary>
    public static DiskObservation? Find(DiskMark mark, IReadOnlyList<DiskObservation> disks)
    {
        var matches = disks.Where(disk => Matches(mark, disk)).Take(2).ToList();
        return matches.Count == 1 ? matches[0] : null;
    }

    public static string Describe(DiskMark mark) =>
        mark switch
        {
            { Serial: { } serial } => $"serial {serial}",
            { Wwid: { } wwid } => $"WWID {wwid}",
            { Path: { } path } => path,
            _ => "no disk",
        };

    private static bool Matches(DiskMark mark, DiskObservation disk) =>
        mark switch
        {
            { Serial: { } serial } => serial == disk.Serial,
            { Wwid: { } wwid } => wwid == disk.Wwid,
            _ => mark.Path == disk.Device || disk.Symlinks.Contains(mark.Path),
        };
}
