namespace Slipway.Rehearsal.Hardware;

/// <summary>
/// A hardware variant: one way in which a rented machine differs from the default simulated machine. Variants can be combined.
/// </summary>
/// <param name="Name">A key of <see cref="All"/>.</param>
/// <param name="Node">The machine's name; null for all machines.</param>
internal sealed record MachineKind(string Name, string? Node = null)
{
    public static IReadOnlyDictionary<string, Func<NodeHardware, NodeHardware>> All { get; } =
        new Dictionary<string, Func<NodeHardware, NodeHardware>>
        {
            ["raid"] = WithMirroredLinux,
            ["data-raid"] = WithStripedDataDisks,
            ["lvm"] = WithLvmDataDisks,
            ["ice"] = machine => WithDriver(machine, "ice"),
            ["bnx2x"] = machine => WithDriver(machine, "bnx2x"),
            ["bnxt"] = machine => WithDriver(machine, "bnxt_en"),
            ["ixgbe"] = machine => WithDriver(machine, "ixgbe"),
            ["cpus192"] = machine => machine with { Processor = "AMD EPYC 9654 96-Core Processor", Cores = 96, Threads = 192 },
            ["numa4"] = machine => machine with { NumaNodes = 4 },
            ["secure-boot"] = machine => machine with { SecureBoot = true },
            ["no-iommu"] = machine => machine with { HasIommu = false },
            ["usb"] = machine =>
                machine with
                {
                    Disks = [.. machine.Disks, new("sda", "", "", "Flash Drive", 30_765_219_840) { OldSignature = "iso9660" }],
                },
            ["nocloud"] = machine => machine with { Medium = new("nocloud", new() { Extensions = ["siderolabs/qemu-guest-agent"] }) },
            ["eth0"] = machine => machine with { Medium = new("metal", new() { KernelArguments = ["net.ifnames=0"] }) },
            ["hosted"] = WithHostersNetwork,
            ["qemu"] = AsTalosctlMakesIt,
        };

    /// <summary>Applies the variants that target a machine to its hardware.</summary>
    public static NodeHardware Apply(IEnumerable<MachineKind> kinds, string node, NodeHardware hardware) =>
        kinds
            .Where(kind => (kind.Node ?? node) == node)
            .DistinctBy(kind => kind.Name)
            // Apply "qemu" last, because it replaces the disks that other variants rely on.
            .OrderBy(kind => kind.Name == "qemu")
            .Aggregate(hardware, (machine, kind) => All[kind.Name](machine));

    /// <summary>
    /// Returns a machine like those of 'talosctl cluster create qemu', in the size that './run real' uses. The board and disk have no
    /// serial number, and the NIC has one queue and reports no speed (Talos: pkg/provision/providers/qemu/launch.go).
    /// </summary>
    public static NodeHardware AsTalosctlMakesIt(NodeHardware machine) =>
        machine with
        {
            Serial = "",
            Product = "Standard PC (Q35 + ICH9, 2009)",
            Processor = "pc-q35",
            Cores = 2,
            Threads = 2,
            NumaNodes = 1,
            MemoryMiB = 3072,
            HasIommu = false,
            HasCpufreq = false,
            FirmwareArguments = ["console=ttyS0"],
            Arrays = [],
            Disks = [new("vda", "", "", "", 20L << 30)],
            Links = [new("enp0s2", machine.Links[0].Mac, "0000:00:02.0", SpeedMbit: 0) { Driver = "virtio_net" }],
        };

    /// <summary>
    /// Adds a hosting provider's network: a bond with a public address behind a router, and a private VLAN that all machines share.
    /// </summary>
    private static NodeHardware WithHostersNetwork(NodeHardware machine)
    {
        var host = 11 + (Convert.ToInt32(machine.Links[0].Mac[^2..], 16) % 240);
        return machine with
        {
            Hosted =
            [
                new("bond0")
                {
                    Members = [.. machine.Links.Select(link => link.Name)],
                    Addresses = [$"203.0.113.{host}/32"],
                    Routes = [("198.51.100.1/32", null), ("", "198.51.100.1")],
                },
                new("bond0.4000") { Mtu = 1400, Addresses = [$"10.7.0.{host}/24"] },
            ],
        };
    }

    /// <summary>
    /// Adds a hosting provider's Linux install: a boot loader on each of two disks, with swap, /boot and / mirrored across them.
    /// </summary>
    private static NodeHardware WithMirroredLinux(NodeHardware machine)
    {
        var first = machine.Disks[0] with { OldPartitions = 4 };
        var second = first with { Device = "nvme3n1", Serial = $"{first.Serial}B", Wwid = $"{first.Wwid[..^1]}3" };
        string[] members = [first.Device, second.Device];
        return machine with
        {
            Disks = [first, .. machine.Disks.Skip(1), second],
            Arrays =
            [
                .. machine.Arrays,
                new("md125", 32L << 30, "swap", members),
                new("md126", 1L << 30, "ext3", members),
                new("md127", first.Size - (34L << 30), "ext4", members),
            ],
        };
    }

    /// <summary>Adds a RAID array on the data disks. Its members are whole disks, on which Talos detects no signature.</summary>
    private static NodeHardware WithStripedDataDisks(NodeHardware machine)
    {
        var one = machine.Disks[1];
        var other = machine.Disks[2];
        return machine with { Arrays = [.. machine.Arrays, new("md124", one.Size + other.Size, "xfs", [one.Device, other.Device])] };
    }

    /// <summary>
    /// Marks the data disks as LVM physical volumes. A blank machine activates no volume group, so only the signatures are visible.
    /// </summary>
    private static NodeHardware WithLvmDataDisks(NodeHardware machine) =>
        machine with
        {
            Disks = [.. machine.Disks.Select((disk, index) => index is 1 or 2 ? disk with { OldSignature = "lvm2-pv" } : disk)],
        };

    private static NodeHardware WithDriver(NodeHardware machine, string driver) =>
        machine with
        {
            Links = [.. machine.Links.Select(link => link with { Driver = driver })],
        };
}
