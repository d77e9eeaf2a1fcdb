using Slipway.Core.Installers;
using Slipway.Rehearsal.Hardware;
using Slipway.Rehearsal.Resources;

namespace Slipway.Rehearsal.Nodes;

/// <content>Partitions and RAID arrays left by a previous operating system, and the hardware's requirements for the image.</content>
internal sealed partial class RehearsedNode
{
    /// <summary>The assembled RAID arrays. Older Talos versions assemble none, and may have overwritten a member disk.</summary>
    public IEnumerable<RaidArray> Arrays =>
        Info.Hardware.Arrays.Where(array =>
            Traits.AssemblesArrays
            && !array.Members.Any(member => member == _disk.System?.Device || Volumes.ListUserLabels(member).Count > 0)
        );

    /// <summary>Returns the device path of a user volume's partition.</summary>
    public string GetPartitionPath(VolumePartition volume)
    {
        var disk = Info.Hardware.Disks.First(disk => disk.Device == volume.Device);
        return $"/dev/{disk.Partition(ListPartitionLabels(disk).IndexOf(volume.Label) + 1)}";
    }

    /// <summary>Lists the labels of a disk's GPT partitions in order. The partitions of another system have empty labels.</summary>
    public List<string> ListPartitionLabels(DiskHardware disk)
    {
        var first = disk == _disk.System ? SystemPartitions : Enumerable.Repeat("", disk.OldPartitions);
        return [.. first, .. Volumes.ListUserLabels(disk.Device)];
    }

    public void DestroyArray(string path)
    {
        lock (_simulation.Gate)
        {
            var array = Arrays.FirstOrDefault(array => array.AsDisk.Path == path)
                ?? throw new SimulatedRpcException(RefusalCode.NotFound, $"md array \"{path}\" not found");
            ChangeDisks(Info.Hardware with { Arrays = [.. Info.Hardware.Arrays.Except([array])] });
        }
    }

    /// <summary>
    /// Wipes the data of a previous operating system from a disk. Rejects the same requests as Talos (internal/app/storaged/server.go).
    /// </summary>
    public void WipeDisk(string device)
    {
        lock (_simulation.Gate)
        {
            var disk = Info.Hardware.Disks.FirstOrDefault(disk => disk.Device == device)
                ?? throw new SimulatedRpcException(RefusalCode.NotFound, $"blockdevice \"{device}\" not found");
            if (_disk.System == disk)
            {
                throw SimulatedRpcException.NotNow($"blockdevice \"{device}\" is in use by the system");
            }

            if (FindArrayOn(disk) is { } user)
            {
                throw SimulatedRpcException.NotNow($"blockdevice \"{device}\" is in use by disk \"{user.Device}\"");
            }

            var wiped = disk with { HasMbrPartition = false, OldPartitions = 0, OldSignature = "" };
            ChangeDisks(
                Info.Hardware with
                {
                    Disks = [.. Info.Hardware.Disks.Select(other => other == disk ? wiped : other)],
                    Arrays = [.. Info.Hardware.Arrays.Where(array => !array.Members.Contains(device))],
                }
            );
        }
    }

    private void ChangeDisks(NodeHardware hardware)
    {
        Info = Info with { Hardware = hardware };
        Changed(ResourceTypes.Disk);
        Changed(ResourceTypes.BlockDevice);
        Changed(ResourceTypes.DiscoveredVolume);
    }

    private RaidArray? FindArrayOn(DiskHardware disk) => Arrays.FirstOrDefault(array => array.Members.Contains(disk.Device));

    private bool TakesVolume(DiskHardware disk) =>
        disk == _disk.System || (disk is { OldPartitions: 0, OldSignature: "" } && FindArrayOn(disk) is null);

    /// <summary>
    /// Returns why the installed system cannot boot or be reached, or null if it can. The boot medium is assumed to work on the machine.
    /// </summary>
    private string? FindBootProblem() =>
        Booted.Image switch
        {
            { } image when Info.Hardware.SecureBoot && NodeImage.IsUnsigned(image) => "Secure Boot refuses the unsigned system",
            not null when LacksNicFirmware && !IsNicInSafeMode => "the NICs have no link without their firmware",
            _ => null,
        };
}
