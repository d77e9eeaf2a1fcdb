using Slipway.Core.Configs;
using Slipway.Core.Observing;
using Slipway.Core.Spec;

namespace Slipway.Core.Leaving;

/// <summary>The effect of a machine's wipe on one disk.</summary>
/// <param name="Size">Bytes.</param>
/// <param name="Lost">The data that is deleted; null for a disk that is kept as it is.</param>
/// <param name="Volume">The volume that the spec puts on the disk; null for none.</param>
public sealed record PlannedDisk(string Device, string? Serial, ulong Size, string? Lost, string? Volume)
{
    /// <summary>Partitions that a config may put on another disk than Talos' own.</summary>
    private static readonly string[] s_data = ["EPHEMERAL", "ETCD", "CRI", "KUBELET", "LOG"];

    /// <summary>Every disk of a node. Talos' own disk loses its config and data; ledgers, accounts and snapshots lie on others.</summary>
    public static IReadOnlyList<PlannedDisk> Find(NodeSpec node, NodeObservation seen)
    {
        var system = seen.Disks.FirstOrDefault(disk => disk.IsSystemDisk) ?? InstallDisk.Find(node.Install, seen.Disks);
        var volumes = node.Disks.ToLookup(volume => InstallDisk.Find(volume.Value, seen.Disks), volume => volume.Key);
        return
        [
            .. seen
                .Disks.Where(disk => !disk.ReadOnly)
                .Select(disk => new PlannedDisk(
                    disk.Device,
                    disk.Serial is { Length: > 0 } serial ? serial : null,
                    disk.Size,
                    disk == system ? "machine config (STATE), and data of pods and etcd (EPHEMERAL)"
                        : s_data.Intersect(disk.Content?.Split(", ") ?? []).ToList() is { Count: > 0 } labels
                            ? $"data of pods and etcd ({string.Join(", ", labels)})"
                        : null,
                    volumes[disk].FirstOrDefault()
                )),
        ];
    }
}
