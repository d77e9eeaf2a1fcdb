using System.Globalization;
using Slipway.Core.Doctor;
using Slipway.Core.Installers;
using Slipway.Core.Observing;

namespace Slipway.Rehearsal.Hardware;

/// <summary>The hardware of a rehearsed machine. The same index always gives the same machine.</summary>
internal sealed record NodeHardware
{
    /// <summary>SMBIOS system UUID, lower case.</summary>
    public required string Uuid { get; init; }

    /// <summary>SMBIOS system serial number.</summary>
    public required string Serial { get; init; }

    public string Manufacturer { get; init; } = NodeObservation.RehearsalManufacturer;

    public string Product { get; init; } = "AS-1115CS-TNR";

    public string Processor { get; init; } = "AMD EPYC 9374F 32-Core Processor";

    public int Cores { get; init; } = 32;

    public int Threads { get; init; } = 64;

    public int MemoryMiB { get; init; } = 786_432;

    /// <summary>True for a machine that boots with BIOS, and therefore with GRUB.</summary>
    public bool Bios { get; init; }

    /// <summary>True if Secure Boot is enabled, so the firmware boots only signed images.</summary>
    public bool SecureBoot { get; init; }

    /// <summary>The Image Factory image that the blank machine boots; null for the default Talos image.</summary>
    public FactoryMedium? Medium { get; init; }

    /// <summary>Kernel arguments from an SMBIOS OEM string, which every boot appends to those of its image.</summary>
    public IReadOnlyList<string> FirmwareArguments { get; init; } = [];

    public bool HasIommu { get; init; } = true;

    /// <summary>False for a virtual machine, whose CPUs have no governor.</summary>
    public bool HasCpufreq { get; init; } = true;

    /// <summary>
    /// The number of NUMA nodes. The cores are divided evenly among them, and the NICs are attached to the last NUMA node.
    /// </summary>
    public int NumaNodes { get; init; } = 1;

    /// <summary>The extension that the NICs' driver needs; null for none.</summary>
    public string? NicFirmware => NicDriver.Find(Links[0].Driver)?.Extensions is [.., var name] ? name.Split('/')[^1] : null;

    public IReadOnlyList<RaidArray> Arrays { get; init; } = [];

    /// <summary>The machine's disks; the first is the system disk.</summary>
    public required IReadOnlyList<DiskHardware> Disks { get; init; }

    public required IReadOnlyList<LinkHardware> Links { get; init; }

    /// <summary>The MTU of links for which the config sets none.</summary>
    public int DefaultMtu { get; init; } = 1500;

    /// <summary>The network of the blank machine; empty if it has only its loopback address.</summary>
    public IReadOnlyList<HostedLink> Hosted { get; init; } = [];

    public static NodeHardware Create(int index)
    {
        var number = index.ToString("D4", CultureInfo.InvariantCulture);
        return new NodeHardware
        {
            Uuid = string.Create(CultureInfo.InvariantCulture, $"5117a900-0000-4000-8000-{index:x12}"),
            Serial = "SLW" + number,
            Disks =
            [
                new("nvme0n1", "S64GNE0R" + number, Wwid(index, 0), "SAMSUNG MZQL2960HCJR-00A07", 960_197_124_096),
                new("nvme1n1", "7170A0B1" + number, Wwid(index, 1), "KIOXIA KCD8XPUG3T84", 3_840_755_982_336),
                new("nvme2n1", "7170A0B2" + number, Wwid(index, 2), "KIOXIA KCD8XPUG3T84", 3_840_755_982_336),
            ],
            Links = [new("enp1s0f0np0", Mac(index, 0), "0000:01:00.0", 25_000), new("enp1s0f1np1", Mac(index, 1), "0000:01:00.1", 25_000)],
        };
    }

    /// <summary>Names the NICs as udev does: eth0, eth1 and so on with net.ifnames=0, and by their bus position without it.</summary>
    public NodeHardware RenameNics(bool useKernelNames)
    {
        // Keep the names if a NIC is always called ethN, as a user's spec may require. Such a NIC has no predictable name.
        if (Links.Any(nic => (nic.AlternativeName ?? nic.Name).StartsWith("eth", StringComparison.Ordinal)))
        {
            return this;
        }

        var renamed = Links.Select(Rename).ToList();
        var names = Links.Zip(renamed).ToDictionary(pair => pair.First.Name, pair => pair.Second.Name);
        return this with
        {
            Links = renamed,
            Hosted = [.. Hosted.Select(link => link with { Name = NewName(link.Name), Members = [.. link.Members.Select(NewName)] })],
        };

        string NewName(string name) => names.GetValueOrDefault(name, name);

        LinkHardware Rename(LinkHardware nic, int index)
        {
            var predictable = nic.AlternativeName ?? nic.Name;
            return nic with { Name = useKernelNames ? $"eth{index}" : predictable, AlternativeName = useKernelNames ? predictable : null };
        }
    }

    /// <summary>Returns the same machine with a different UUID, as after a board replacement.</summary>
    public NodeHardware Swapped() => this with { Uuid = "0bad0bad" + Uuid[8..] };

    private static string Wwid(int index, int disk) => string.Create(CultureInfo.InvariantCulture, $"eui.00253844{index:x4}{disk:x4}");

    private static string Mac(int index, int port) =>
        string.Create(CultureInfo.InvariantCulture, $"52:54:{port:x2}:{index >> 16 & 0xff:x2}:{index >> 8 & 0xff:x2}:{index & 0xff:x2}");
}

/// <param name="Device">Name without <c>/dev/</c>.</param>
/// <param name="Size">Bytes.</param>
internal sealed record DiskHardware(string Device, string Serial, string Wwid, string Model, long Size)
{
    /// <summary>The read-only loop device of Talos' root file system. Every node lists it among its disks.</summary>
    public static DiskHardware RootImage { get; } = new("loop0", "", "", "", 89_358_336);

    /// <summary>True if another system left an MBR partition, which remains until Talos formats the disk.</summary>
    public bool HasMbrPartition { get; init; }

    /// <summary>The number of GPT partitions that another system left.</summary>
    public int OldPartitions { get; init; }

    /// <summary>The signature that another system left on the whole disk, as Talos names it.</summary>
    public string OldSignature { get; init; } = "";

    public string Path => "/dev/" + Device;

    public bool IsVirtio => Device.StartsWith("vd", StringComparison.Ordinal);

    public string Transport =>
        Device[..2] switch
        {
            "vd" => "virtio",
            "sd" => "usb",
            _ => "nvme",
        };

    /// <summary>Further symlinks, by which a config names the disk.</summary>
    public IReadOnlyList<string> Aliases { get; init; } = [];

    /// <summary>The disk's udev symlinks.</summary>
    public IReadOnlyList<string> Symlinks =>
        IsVirtio
            ? ["/dev/disk/by-path/pci-0000:00:07.0", .. Aliases]
            : [$"/dev/disk/by-id/nvme-{Wwid}", $"/dev/disk/by-id/nvme-{Model.Replace(' ', '_')}_{Serial}", .. Aliases];

    /// <summary>The kernel's name of a partition, without <c>/dev/</c>.</summary>
    public string Partition(int number) => IsVirtio ? $"{Device}{number}" : $"{Device}p{number}";
}

/// <summary>A boot medium from an image factory.</summary>
internal sealed record FactoryMedium(string Platform, Schematic Schematic);

/// <summary>A software RAID array that another system left. Devices are named without <c>/dev/</c>.</summary>
internal sealed record RaidArray(string Device, long Size, string Filesystem, IReadOnlyList<string> Members)
{
    public DiskHardware AsDisk => new(Device, "", "", "", Size);
}

/// <param name="Mac">Permanent address, lower case.</param>
/// <param name="SpeedMbit">The negotiated speed; 0 for a NIC that reports none.</param>
internal sealed record LinkHardware(string Name, string Mac, string PciAddress, int SpeedMbit)
{
    /// <summary>The predictable name of a NIC that is called ethN. A config may use it (Talos: hack/udevd/99-default.link).</summary>
    public string? AlternativeName { get; init; }

    public string Driver { get; init; } = "mlx5_core";

    public string PciId { get; init; } = "15B3:101F";

    /// <summary>QEMU's NIC, with one queue and no SR-IOV.</summary>
    public bool IsVirtio => Driver == "virtio_net";

    /// <summary>The number of transmit queues, which the NIC's regular channels share with an XDP program.</summary>
    public int TxQueues { get; init; } = 128;
}

/// <summary>Addresses and routes on one link. The node only reports them: no packet uses them.</summary>
/// <param name="Name">A NIC, a bond, or PARENT.ID for a VLAN.</param>
internal sealed record HostedLink(string Name)
{
    /// <summary>The addresses, with their prefix length.</summary>
    public IReadOnlyList<string> Addresses { get; init; } = [];

    /// <summary>The routes on this link. An empty destination means the default route.</summary>
    public IReadOnlyList<(string Destination, string? Gateway)> Routes { get; init; } = [];

    /// <summary>True if the addresses and routes come from DHCP; false if they come from the platform or the config.</summary>
    public bool IsLeased { get; init; }

    public int? Mtu { get; init; }

    /// <summary>The DNS servers from the DHCP lease, or from the boot medium's <c>ip=</c> argument if the link has no lease.</summary>
    public IReadOnlyList<string> DnsServers { get; init; } = [];

    /// <inheritdoc cref="DnsServers"/>
    public IReadOnlyList<string> NtpServers { get; init; } = [];

    /// <summary>The NICs of a bond.</summary>
    public IReadOnlyList<string> Members { get; init; } = [];

    public string? BondMode { get; init; }

    /// <summary>The parent link and ID of a VLAN; null if the link's name implies them.</summary>
    public (string Parent, string? Id)? Vlan { get; init; }
}
