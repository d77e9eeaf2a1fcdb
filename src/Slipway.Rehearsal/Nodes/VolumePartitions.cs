using System.Globalization;
using Slipway.MachineConfig.Schema;
using Slipway.Rehearsal.Configs;
using Slipway.Rehearsal.Hardware;
using YamlDotNet.RepresentationModel;

namespace Slipway.Rehearsal.Nodes;

/// <param name="Size">Bytes.</param>
internal sealed record VolumePartition(string Device, string Label, long Size);

/// <summary>
/// Allocates disk space to EPHEMERAL and to user volumes (Talos: controllers/block/internal/volumes). A partition keeps its disk and its
/// size until it is wiped, because Talos locates a volume by its label alone.
/// </summary>
internal sealed class VolumePartitions
{
    public const string Ephemeral = "EPHEMERAL";

    /// <summary>The bytes that the boot loader, META and STATE occupy on the system disk.</summary>
    public const long ReservedBytes = 2204L << 20;

    private const long DefaultMinBytes = 100L << 20;

    /// <summary>An immutable list that is replaced on each change, so that API calls can read it without a lock.</summary>
    private IReadOnlyList<VolumePartition> _partitions = [];

    public IEnumerable<VolumePartition> UserVolumes => _partitions.Where(partition => partition.Label != Ephemeral);

    public VolumePartition? Find(string label) => _partitions.FirstOrDefault(partition => partition.Label == label);

    public IReadOnlyList<string> ListUserLabels(string device) =>
        [.. UserVolumes.Where(partition => partition.Device == device).Select(partition => partition.Label)];

    public void Wipe(Func<VolumePartition, bool> isWiped) => _partitions = [.. _partitions.Where(partition => !isWiped(partition))];

    /// <summary>Creates the missing partitions in Talos' order: EPHEMERAL, then volumes that do not grow, smallest first.</summary>
    /// <param name="disks">The disks that hold no data of another operating system.</param>
    public void Provision(NodeConfig config, IReadOnlyList<DiskHardware> disks, DiskHardware systemDisk)
    {
        var ephemeral = config.DocumentsOf("VolumeConfig").FirstOrDefault(volume => volume.TextAt("name") == Ephemeral);
        Allocate(Ephemeral, ephemeral.At("provisioning"), disks, systemDisk);

        var volumes = config
            .DocumentsOf("UserVolumeConfig")
            .Where(volume => volume.TextAt("volumeType") != "directory")
            .OrderBy(volume => volume.FlagAt("provisioning", "grow"))
            .ThenBy(volume => ParseBytes(volume.TextAt("provisioning", "maxSize")) ?? decimal.MaxValue)
            .ThenBy(volume => volume.TextAt("name"), StringComparer.Ordinal);
        foreach (var volume in volumes)
        {
            // A volume of the type "disk" needs a whole disk.
            var usable = volume.TextAt("volumeType") == "disk" ? disks.Where(disk => GetFreeBytes(disk, systemDisk) == disk.Size) : disks;
            Allocate($"u-{volume.TextAt("name")}", volume.At("provisioning"), usable, systemDisk);
        }
    }

    private void Allocate(string label, YamlNode? provisioning, IEnumerable<DiskHardware> disks, DiskHardware systemDisk)
    {
        var selector = provisioning.TextAt("diskSelector", "match") ?? "system_disk";
        var minBytes = ParseBytes(provisioning.TextAt("minSize")) ?? DefaultMinBytes;
        var target = disks.FirstOrDefault(disk =>
            InstallTargets.SelectsForVolume(selector, disk, disk.Device == systemDisk.Device) && GetFreeBytes(disk, systemDisk) >= minBytes
        );
        if (target is not null && Find(label) is null)
        {
            var size = ResolveSize(provisioning.TextAt("maxSize") ?? "", GetFreeBytes(target, systemDisk));
            _partitions = [.. _partitions, new(target.Device, label, size)];
        }
    }

    private long GetFreeBytes(DiskHardware disk, DiskHardware systemDisk)
    {
        var reserved = disk.Device == systemDisk.Device ? ReservedBytes : 0;
        return disk.Size - reserved - _partitions.Where(partition => partition.Device == disk.Device).Sum(partition => partition.Size);
    }

    /// <summary>
    /// Converts a maxSize to bytes. A maxSize is a size or a percentage of the free space; with a minus sign, it is the space to leave
    /// free.
    /// </summary>
    private static long ResolveSize(string maxSize, long freeBytes)
    {
        var amount = maxSize.TrimStart('-');
        var bytes =
            amount.EndsWith('%') && int.TryParse(amount.TrimEnd('%'), CultureInfo.InvariantCulture, out var percent)
                ? freeBytes / 100m * percent
                : ParseBytes(amount);
        var size = (long)Math.Min(bytes ?? freeBytes, freeBytes);
        return maxSize.StartsWith('-') ? freeBytes - size : size;
    }

    private static decimal? ParseBytes(string? text) => ByteSize.TryParse(text ?? "", out var bytes) && bytes > 0 ? bytes : null;
}
