using System.Globalization;
using Slipway.Core.Doctor;
using Slipway.Core.Spec;
using Slipway.Rehearsal.Hardware;
using Slipway.Rehearsal.Nodes;
using Slipway.Rehearsal.Resources;

namespace Slipway.Rehearsal.Files;

/// <summary>Simulates /sys: the machine's devices, with the settings from its image and config.</summary>
internal static class SysFiles
{
    public static void AddFirmware(RehearsedNode node, IDictionary<string, string> files)
    {
        files["/sys/firmware/dmi/tables/DMI"] = WriteSmbiosTable(node.Info.Hardware);
        if (node.DefaultEntry is { } entry)
        {
            // An EFI variable has four bytes of attributes, followed by null-terminated UTF-16 text.
            var value = string.Concat(entry.Select(letter => $"{letter}\0"));
            files["/sys/firmware/efi/efivars/LoaderEntryDefault-4a67b082-0a4c-41cf-b6c7-440b29bb8c4f"] = $"\u0007\0\0\0{value}\0\0";
        }
    }

    /// <summary>Adds the files outside /sys/firmware.</summary>
    public static void AddDevices(RehearsedNode node, IDictionary<string, string> files)
    {
        files["/sys/kernel/btf/vmlinux"] = "\n";
        files["/sys/kernel/security/lockdown"] = Lockdown(node) + "\n";
        Processors(node, files);
        NumaNodes(node.Info.Hardware, files);
        Hugepages(node, files);
        foreach (var link in node.Info.Hardware.Links)
        {
            Link(node, link, files);
        }

        foreach (var (key, value) in node.Active?.Sysfs ?? new Dictionary<string, string>())
        {
            files[KernelPath.Combine("/sys", key)] = value + "\n";
        }

        foreach (var link in node.Info.Hardware.Links)
        {
            OverwriteXps(node, link, files);
        }
    }

    /// <summary>Writes the SMBIOS structures for OEM strings (type 11) and for the end of the table (type 127).</summary>
    private static string WriteSmbiosTable(NodeHardware hardware)
    {
        const string OemHeader = "\u000b\u0005\0\u000e\u0001";
        const string End = "\u007f\u0004\0\u007f\0\0";
        var arguments = string.Join(' ', hardware.FirmwareArguments);
        return arguments.Length == 0 ? End : $"{OemHeader}io.systemd.stub.kernel-cmdline-extra={arguments}\0\0{End}";
    }

    /// <summary>
    /// Overwrites the NIC's transmit packet steering (XPS) masks, as mlx5 does whenever the queue count changes
    /// (mlx5e_set_default_xps_cpumasks). On a real node this is a race, because Talos applies channels and /sys settings in no fixed order.
    /// On a single-queue NIC the mask is unreadable, which Talos returns as an empty file (pkg/chunker/stream).
    /// </summary>
    private static void OverwriteXps(RehearsedNode node, LinkHardware link, IDictionary<string, string> files)
    {
        var queues = NodeLinks.Queues(node, link.Name);
        for (var queue = 0; queues != NodeLinks.DefaultQueues && queue < queues; queue++)
        {
            var cpus = new CpuSet(Enumerable.Range(0, NodeLinks.MaxQueues).Where(cpu => cpu % queues == queue));
            files[string.Create(CultureInfo.InvariantCulture, $"/sys/class/net/{link.Name}/queues/tx-{queue}/xps_cpus")] =
                link.IsVirtio || node.Has(Misconfiguration.SingleQueue) ? "" : cpus.ToMask() + "\n";
        }
    }

    private static void Processors(RehearsedNode node, IDictionary<string, string> files)
    {
        var threads = node.Info.Hardware.Threads;
        var all = string.Create(CultureInfo.InvariantCulture, $"0-{threads - 1}\n");
        files["/sys/devices/system/cpu/online"] = all;
        files["/sys/devices/system/cpu/present"] = all;
        files["/sys/devices/system/cpu/possible"] = all;
        files["/sys/devices/system/cpu/isolated"] = IsolatedBy(Argument(node, "isolcpus")) + "\n";
        files["/sys/devices/virtual/workqueue/cpumask"] = (threads < 4 ? $"{(1 << threads) - 1}" : new string('f', threads / 4)) + "\n";
        var governor = Argument(node, "cpufreq.default_governor") ?? "schedutil";
        for (var cpu = 0; cpu < threads; cpu++)
        {
            files[string.Create(CultureInfo.InvariantCulture, $"/sys/devices/system/cpu/cpu{cpu}/topology/core_id")] = "0\n";
            if (node.Info.Hardware.HasCpufreq)
            {
                files[string.Create(CultureInfo.InvariantCulture, $"/sys/devices/system/cpu/cpufreq/policy{cpu}/scaling_governor")] =
                    governor + "\n";
            }
        }
    }

    private static string Lockdown(RehearsedNode node) =>
        (node.Info.Hardware.SecureBoot, node.Traits.Version.IsAtLeast(1, 14)) switch
        {
            (false, _) => "[none] integrity confidentiality",
            (true, true) => "none [integrity] confidentiality",
            (true, false) => "none integrity [confidentiality]",
        };

    private static void NumaNodes(NodeHardware hardware, IDictionary<string, string> files)
    {
        files["/sys/devices/system/node/online"] = $"{new CpuSet(Enumerable.Range(0, hardware.NumaNodes))}\n";
        foreach (
            var cpus in Enumerable.Range(0, hardware.Threads).GroupBy(cpu => cpu % hardware.Cores * hardware.NumaNodes / hardware.Cores)
        )
        {
            files[$"/sys/devices/system/node/node{cpus.Key}/cpulist"] = $"{new CpuSet(cpus)}\n";
            foreach (var cpu in cpus)
            {
                files[$"/sys/devices/system/node/node{cpus.Key}/cpu{cpu}/topology/core_id"] = "0\n";
            }
        }
    }

    private static void Hugepages(RehearsedNode node, IDictionary<string, string> files)
    {
        var pages = HugePagesOf(node);
        files["/sys/kernel/mm/hugepages/hugepages-2048kB/nr_hugepages"] = $"{pages.Huge}\n";
        files["/sys/kernel/mm/hugepages/hugepages-1048576kB/nr_hugepages"] = $"{pages.Gigantic}\n";
    }

    /// <summary>Returns the huge pages that the kernel command line reserves.</summary>
    public static HugePagesSpec HugePagesOf(RehearsedNode node)
    {
        var counts = new Dictionary<string, int> { ["2M"] = 0, ["1G"] = 0 };
        var size = Argument(node, "default_hugepagesz") ?? "2M";
        foreach (var argument in NodeFiles.Cmdline(node).Split(' '))
        {
            if (argument.StartsWith("hugepagesz=", StringComparison.Ordinal))
            {
                size = argument["hugepagesz=".Length..];
            }
            else if (argument.StartsWith("hugepages=", StringComparison.Ordinal))
            {
                counts[size] = int.TryParse(argument["hugepages=".Length..], CultureInfo.InvariantCulture, out var count) ? count : 0;
            }
        }

        return new HugePagesSpec { Huge = counts["2M"], Gigantic = counts["1G"] };
    }

    private static void Link(RehearsedNode node, LinkHardware link, IDictionary<string, string> files)
    {
        var root = $"/sys/class/net/{link.Name}";
        files[$"{root}/address"] = link.Mac + "\n";
        files[$"{root}/mtu"] = string.Create(CultureInfo.InvariantCulture, $"{NodeLinks.Mtu(node, link.Name)}\n");
        files[$"{root}/threaded"] = "0\n";
        files[$"{root}/gro_flush_timeout"] = "0\n";
        files[$"{root}/napi_defer_hard_irqs"] = "0\n";
        if (!link.IsVirtio)
        {
            files[$"{root}/device/numa_node"] = $"{node.Info.Hardware.NumaNodes - 1}\n";
            files[$"{root}/device/sriov_totalvfs"] = "8\n";
            files[$"{root}/device/sriov_numvfs"] = "0\n";
        }

        if (node.Info.Hardware.HasIommu && Argument(node, "amd_iommu") != "off" && Argument(node, "iommu") != "off")
        {
            files[$"{root}/device/iommu_group/type"] = "DMA-FQ\n";
        }

        for (var queue = 0; queue < NodeLinks.Queues(node, link.Name); queue++)
        {
            files[string.Create(CultureInfo.InvariantCulture, $"{root}/queues/rx-{queue}/rps_cpus")] = "0\n";
            files[string.Create(CultureInfo.InvariantCulture, $"{root}/queues/tx-{queue}/xps_cpus")] = "0\n";
        }
    }

    private static string? Argument(RehearsedNode node, string name) =>
        NodeFiles
            .Cmdline(node)
            .Split(' ')
            .LastOrDefault(argument => argument.StartsWith(name + "=", StringComparison.Ordinal))
            ?[(name.Length + 1)..];

    /// <summary>Extracts the CPU list from the isolcpus argument, without the leading flags that /sys does not show.</summary>
    private static string IsolatedBy(string? argument) =>
        string.Join(',', (argument ?? "").Split(',').Where(part => part.Length > 0 && char.IsAsciiDigit(part[0])));
}
