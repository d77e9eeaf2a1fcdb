using Slipway.Rehearsal.Hardware;
using Slipway.Rehearsal.Nodes;

namespace Slipway.Rehearsal.Resources;

internal static partial class ResourceRendering
{
    private static IEnumerable<ResourceBody> DiscoveredVolumes(RehearsedNode node) =>
        node
            .Info.Hardware.Disks.SelectMany(
                (disk, number) =>
                {
                    var labels = node.ListPartitionLabels(disk);
                    return labels
                        .Select(
                            (label, index) =>
                                new ResourceBody(
                                    disk.Partition(index + 1),
                                    $"dev_path: /dev/{disk.Partition(index + 1)}\ntype: partition\nparent: {disk.Device}\nname: "
                                        + $"{Quote(FilesystemOf(label))}\npartition_label: {Quote(label)}\n"
                                )
                        )
                        .Prepend(
                            DiscoveredDisk(disk, $"nvme-subsystem/nvme-subsys{number}", labels.Count > 0 ? "gpt" : disk.OldSignature, "")
                        );
                }
            )
            .Concat(node.Arrays.Select(array => DiscoveredDisk(array.AsDisk, "block", array.Filesystem, "")))
            .Prepend(
                DiscoveredDisk(
                    DiskHardware.RootImage,
                    "block",
                    "squashfs",
                    $"block_size: 131072\nfilesystem_block_size: 131072\nprobed_size: {DiskHardware.RootImage.Size}\n"
                )
            );

    /// <summary>
    /// Renders the disks and partitions that the kernel lists. These include an unnamed MBR partition, which is not among Talos' discovered
    /// volumes.
    /// </summary>
    private static IEnumerable<ResourceBody> BlockDevices(RehearsedNode node) =>
        node.Info.Hardware.Disks.SelectMany(disk =>
            node.ListPartitionLabels(disk)
                .Select(label => $"partitionName: {label}\n")
                .DefaultIfEmpty(disk.HasMbrPartition ? "" : null)
                .OfType<string>()
                .Select(
                    (name, index) =>
                        new ResourceBody(
                            disk.Partition(index + 1),
                            $"type: partition\n{name}partitionNumber: {index + 1}\ngeneration: 1\nparent: {disk.Device}\n"
                        )
                )
                .Prepend(new ResourceBody(disk.Device, "type: disk\ngeneration: 1\n"))
        );

    private static string FilesystemOf(string label) =>
        label switch
        {
            "EFI" => "vfat",
            "" => "",
            _ => "xfs",
        };

    private static ResourceBody DiscoveredDisk(DiskHardware disk, string bus, string content, string more) =>
        new(
            disk.Device,
            $"""
            dev_path: {disk.Path}
            type: disk
            device_path: /sys/devices/virtual/{bus}/{disk.Device}
            offset: 0
            size: {disk.Size}
            pretty_size: {PrettySize(disk.Size)}
            sector_size: 512
            io_size: 512
            name: {Quote(content)}
            {more}
            """
        );

    private static IEnumerable<ResourceBody> VolumeStatuses(RehearsedNode node) =>
        [
            .. SystemPartitions(node),
            .. SystemFolders(node),
            .. UserVolumes(node).Select(volume => new ResourceBody(volume.Id, volume.Status) { Labels = ["talos.dev/user-volume"] }),
        ];

    private static IEnumerable<ResourceBody> MountStatuses(RehearsedNode node) =>
        UserVolumes(node)
            .Where(volume => volume.Partition is not null)
            .Select(volume => new ResourceBody(
                volume.Id,
                $"spec:\n  volumeID: {volume.Id}\n  parentID: /var/mnt\nsource: {volume.Partition}\ntarget: /var/mnt/{volume.Id[2..]}\n"
                    + "filesystem: xfs\nreadOnly: false\nprojectQuotaSupport: false\n"
            ));

    /// <summary>
    /// Lists the user volumes. Talos provisions them in name order, and the volumes after a failed one keep waiting
    /// (controllers/block/volume_manager.go).
    /// </summary>
    private static IEnumerable<(string Id, string Status, string? Partition)> UserVolumes(RehearsedNode node)
    {
        var isBlocked = false;
        foreach (
            var (name, disk) in (node.Active?.UserVolumes(node.Info.Hardware) ?? []).OrderBy(pair => pair.Name, StringComparer.Ordinal)
        )
        {
            var id = $"u-{name}";
            var mount =
                "mountSpec:\n  fileMode: 493\n  parentId: /var/mnt\n  projectQuotaSupport: false\n"
                + $"  selinuxLabel: system_u:object_r:ephemeral_t:s0\n  targetPath: {name}\n";
            var partition = node.Volumes.Find(id);
            var problem =
                partition is null ? NoDisk(node, name, disk)
                : node.Has(Misconfiguration.VolumeFails) ? "error formatting XFS: exit status 1"
                : null;
            if (problem is null)
            {
                var path = node.GetPartitionPath(partition!);
                yield return (id, Located(path) + mount, path);
                continue;
            }

            var phase = isBlocked || !node.Disk.IsInstalled ? "phase: waiting\n" : $"phase: failed\nerrorMessage: '{problem}'\n";
            yield return (id, $"type: partition\n{phase}{mount}", null);
            isBlocked = true;
        }
    }

    /// <summary>Returns Talos' error message for a volume without a usable disk (controllers/block/internal/volumes/locate.go).</summary>
    private static string NoDisk(RehearsedNode node, string volume, DiskHardware? usable) =>
        usable is null && node.Active!.SelectedDisk(volume, node.Info.Hardware) is null
            ? "no disks matched selector for volume"
            : "no disks matched for volume (1 matched selector): 1 have not enough space, 0 have wrong format, 0 have other issues";

    private static string Located(string path) => $"type: partition\nphase: ready\nlocation: {path}\n";
}
