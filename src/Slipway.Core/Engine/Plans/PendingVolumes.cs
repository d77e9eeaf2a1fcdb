using Slipway.Core.Leaving;

namespace Slipway.Core.Configs;

/// <summary>
/// Finds the volumes that Talos will create. Talos looks for a partition with the volume's label, and formats a disk if there is none,
/// even if the volume has been in the config for years (Talos: controllers/block/internal/volumes/locate.go).
/// </summary>
internal static class PendingVolumes
{
    public static IReadOnlyList<ConfigVolume> ForInstall(NodeSpec node, Sensitive? config) =>
        [.. ConfigVolume.OnDisks(config).UnionBy(node.Disks.Keys.Select(ConfigVolume.CreateUserVolume), volume => volume.Label)];

    /// <summary>Returns the volumes that are new to a running node, and those that none of its disks holds.</summary>
    public static IReadOnlyList<ConfigVolume> ForChange(NodeObservation seen, Sensitive? config, bool reboots)
    {
        var active = ConfigVolume.OnDisks(seen.RunningConfig).ToList();
        var wanted = ConfigVolume.OnDisks(config).ToList();
        if (!reboots && active.ToHashSet().SetEquals(wanted))
        {
            return [];
        }

        // Include missing volumes even if their config is unchanged. A failed volume may have blocked their creation, and Talos creates
        // them as soon as this change fixes that volume.
        return wanted.FindAll(volume => IsNew(volume) || IsMissing(volume));

        bool IsNew(ConfigVolume volume) => active.TrueForAll(other => other.Label != volume.Label);

        bool IsMissing(ConfigVolume volume) =>
            PlannedDisk.FindHolder(seen, volume.Label) is null && (!active.Contains(volume) || IsAbsenceVisible(volume, seen));
    }

    /// <summary>Returns the node's disks if a boot with its saved config formats any of them, and null otherwise.</summary>
    public static IReadOnlyList<PlannedDisk>? FindDisksAtBoot(NodeSpec node, NodeObservation? seen)
    {
        if (seen is not { Mode: NodeMode.Configured } || ForChange(seen, seen.Config, reboots: true) is not { Count: > 0 } volumes)
        {
            return null;
        }

        var disks = PlannedDisk.ForConfig(node, seen, volumes);
        return disks.Any(disk => disk.Lost is not null) ? disks : null;
    }

    /// <summary>
    /// True if the disks show reliably that the volume is absent. A volume of type <c>disk</c> has no label, so the only evidence is that
    /// the disk it selects is blank.
    /// </summary>
    private static bool IsAbsenceVisible(ConfigVolume volume, NodeObservation seen)
    {
        var candidates = seen.Disks.Where(disk => !disk.ReadOnly && !disk.IsOpenVolume && volume.MaySelect(disk)).ToList();
        return volume.Type == "disk"
            ? volume.Disk is not null && candidates.Exists(disk => disk.Content == "")
            : candidates.Count > 0 && candidates.TrueForAll(disk => disk.Content is not null);
    }
}
