using Slipway.Rehearsal.Hardware;
using Slipway.Rehearsal.Nodes;

namespace Slipway.Rehearsal.Resources;

/// <content>Hardware resources.</content>
internal static partial class ResourceRendering
{
    private static IEnumerable<ResourceBody> SystemInformations(RehearsedNode node)
    {
        var hardware = node.Info.Hardware;
        yield return new(
            "systeminformation",
            $"""
            manufacturer: {hardware.Manufacturer}
            productName: {hardware.Product}
            version: "1.0A"
            serialnumber: {OrEmpty(hardware.Serial)}
            uuid: {hardware.Uuid}
            wakeUpType: Power Switch
            skuNumber: ""

            """
        );
    }

    /// <summary>
    /// Renders the processor. Counts are capped at 255, because Talos reads only the one-byte SMBIOS fields
    /// (adapters/hardware/processor.go).
    /// </summary>
    private static IEnumerable<ResourceBody> Processors(RehearsedNode node)
    {
        var hardware = node.Info.Hardware;
        yield return new(
            "CPU-0",
            $"""
            socket: CPU
            manufacturer: Advanced Micro Devices, Inc.
            productName: {hardware.Processor}
            maxSpeedMhz: 4300
            bootSpeedMhz: 3850
            status: 65
            coreCount: {Math.Min(hardware.Cores, byte.MaxValue)}
            coreEnabled: {Math.Min(hardware.Cores, byte.MaxValue)}
            threadCount: {Math.Min(hardware.Threads, byte.MaxValue)}

            """
        );
    }

    private static IEnumerable<ResourceBody> MemoryModules(RehearsedNode node) =>
        Enumerable
            .Range(0, 12)
            .Select(slot => new ResourceBody(
                $"DIMM-{(char)('A' + slot)}1",
                $"sizeMiB: {node.Info.Hardware.MemoryMiB / 12}\ndeviceLocator: DIMM{(char)('A' + slot)}1\nbankLocator: "
                    + $"P0_Node0_Channel{slot}_Dimm0\nspeed: 4800\nmanufacturer: Samsung\n"
            ));

    private static IEnumerable<ResourceBody> Disks(RehearsedNode node) =>
        node
            .Info.Hardware.Disks.Select((disk, index) => new ResourceBody(disk.Device, DiskSpec(disk, index)))
            .Concat(node.Arrays.Select(ArrayDisk))
            .Prepend(RootImage());

    private static ResourceBody ArrayDisk(RaidArray array) =>
        new(
            array.Device,
            $"""
            dev_path: {array.AsDisk.Path}
            size: {array.Size}
            pretty_size: {PrettySize(array.Size)}
            readonly: false
            cdrom: false
            bus_path: /virtual
            sub_system: /sys/class/block
            secondary_disks: [{string.Join(", ", array.Members)}]

            """
        );

    private static ResourceBody RootImage() =>
        new(
            DiskHardware.RootImage.Device,
            $"""
            dev_path: {DiskHardware.RootImage.Path}
            size: {DiskHardware.RootImage.Size}
            pretty_size: {PrettySize(DiskHardware.RootImage.Size)}
            io_size: 512
            sector_size: 512
            readonly: true
            cdrom: false
            bus_path: /virtual
            sub_system: /sys/class/block
            symlinks:
                - /dev/disk/by-loop-ref/\x2frootfs.sqsh

            """
        );

    private static string DiskSpec(DiskHardware disk, int index) =>
        $"""
            dev_path: {disk.Path}
            size: {disk.Size}
            pretty_size: {PrettySize(disk.Size)}
            io_size: 512
            sector_size: 512
            readonly: false
            cdrom: false
            model: {OrEmpty(disk.Model)}
            serial: {OrEmpty(disk.Serial)}
            wwid: {OrEmpty(disk.Wwid)}
            bus_path: /pci0000:c0/0000:c{index + 1}:00.0/{disk.Transport}
            sub_system: /sys/class/block
            transport: {disk.Transport}
            symlinks:
                - {string.Join("\n    - ", disk.Symlinks)}

            """;

    /// <summary>Quotes an empty text, which YAML would read as null.</summary>
    private static string OrEmpty(string text) => text.Length > 0 ? text : Quote(text);

    private static IEnumerable<ResourceBody> SystemDisks(RehearsedNode node) =>
        node.Disk.System is { } disk ? [new("system-disk", $"diskID: {disk.Device}\ndevPath: {disk.Path}\n")] : [];

    private static IEnumerable<ResourceBody> PciDevices(RehearsedNode node) =>
        node.Info.Hardware.Links.Select(link => new ResourceBody(
            link.PciAddress,
            $"class: Network controller\nsubclass: Ethernet controller\nvendor: Mellanox Technologies\nproduct: MT2894 Family "
                + "[ConnectX-6 Lx]\nclass_id: \"0x02\"\nsubclass_id: \"0x00\"\nvendor_id: \"0x15b3\"\nproduct_id: "
                + $"\"0x101f\"\ndriver: {link.Driver}\n"
        ));
}
