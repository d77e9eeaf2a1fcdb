using Google.Protobuf.WellKnownTypes;
using Grpc.Core;
using Slipway.Rehearsal.Hardware;
using Slipway.Rehearsal.Nodes;
using Slipway.Rehearsal.Serving;
using Slipway.Talos.Wire.Machine;
using Slipway.Talos.Wire.Storage;

namespace Slipway.Rehearsal.Services;

internal sealed class StorageApi : StorageService.StorageServiceBase
{
    public override Task<DisksResponse> Disks(Empty request, ServerCallContext context)
    {
        var node = NodeCall.Create(context).Node;
        var disks = new Disks();
        disks.Disks_.Add(
            new Disk
            {
                DeviceName = DiskHardware.RootImage.Path,
                Size = (ulong)DiskHardware.RootImage.Size,
                BusPath = "/virtual",
                Subsystem = "/sys/class/block",
                Readonly = true,
            }
        );
        disks.Disks_.AddRange(
            node.Info.Hardware.Disks.Select(disk => new Disk
            {
                DeviceName = disk.Path,
                Model = disk.Model,
                Serial = disk.Serial,
                Wwid = disk.Wwid,
                Size = (ulong)disk.Size,
                Type = disk.IsVirtio ? Disk.Types.DiskType.Hdd : Disk.Types.DiskType.Nvme,
                BusPath = $"/pci0000:c0/{disk.Transport}",
                Subsystem = "/sys/class/block",
                SystemDisk =
                    node.Disk.System is { } system
                    && disk == (node.Has(Misconfiguration.OtherDisk) ? node.Info.Hardware.Disks[^1] : system),
            })
        );
        disks.Disks_.AddRange(
            node.Arrays.Select(array => new Disk
            {
                DeviceName = array.AsDisk.Path,
                Size = (ulong)array.Size,
                BusPath = "/virtual",
                Subsystem = "/sys/class/block",
            })
        );
        return Task.FromResult(new DisksResponse { Messages = { disks } });
    }

    public override Task<BlockDeviceWipeResponse> BlockDeviceWipe(BlockDeviceWipeRequest request, ServerCallContext context)
    {
        var node = NodeCall.Create(context).Node;
        foreach (var device in request.Devices)
        {
            node.WipeDisk(device.Device);
        }

        return Task.FromResult(new BlockDeviceWipeResponse { Messages = { new BlockDeviceWipe() } });
    }
}

internal sealed class RaidApi : MDService.MDServiceBase
{
    public override Task<Empty> Destroy(MDDestroyRequest request, ServerCallContext context)
    {
        var node = NodeCall.Create(context).Node;
        if (!node.Traits.AssemblesArrays)
        {
            throw SimulatedRpcException.NotServed("unknown service machine.MDService");
        }

        node.DestroyArray(request.Device);
        return Task.FromResult(new Empty());
    }
}
