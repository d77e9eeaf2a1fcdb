using System.Globalization;
using Slipway.Core.Doctor;
using Slipway.Rehearsal.Nodes;

namespace Slipway.Rehearsal.Files;

/// <summary>Simulates /proc: the kernel's parameters and status.</summary>
internal static class ProcFiles
{
    /// <summary>Linux defaults, unless Talos or a config overrides them.</summary>
    private static readonly Dictionary<string, string> s_defaults = new()
    {
        ["/proc/sys/fs/file-max"] = "9223372036854775807",
        ["/proc/sys/fs/nr_open"] = "1048576",
        ["/proc/sys/kernel/io_uring_disabled"] = "0",
        ["/proc/sys/net/core/bpf_jit_enable"] = "1",
        ["/proc/sys/net/core/netdev_max_backlog"] = "1000",
        ["/proc/sys/net/core/rmem_default"] = "212992",
        ["/proc/sys/net/core/rmem_max"] = "212992",
        ["/proc/sys/net/core/wmem_default"] = "212992",
        ["/proc/sys/net/core/wmem_max"] = "212992",
        ["/proc/sys/vm/max_map_count"] = "65530",
        ["/proc/sys/vm/swappiness"] = "60",
    };

    public static string? Default(string sysctl) => s_defaults.GetValueOrDefault(KernelPath.Combine("/proc/sys", sysctl));

    public static void Add(RehearsedNode node, IDictionary<string, string> files)
    {
        foreach (var (path, value) in s_defaults)
        {
            files[path] = value + "\n";
        }

        foreach (
            var (key, value) in TalosKernel.Sysctls(node.Traits.Version).Concat(node.Active?.Sysctls ?? new Dictionary<string, string>())
        )
        {
            files[KernelPath.Combine("/proc/sys", key)] = value + "\n";
        }

        var kernel = Kernel(node);
        files["/proc/sys/kernel/osrelease"] = kernel + "\n";
        files["/proc/sys/kernel/random/boot_id"] = node.BootId + "\n";
        files["/proc/cmdline"] = NodeFiles.Cmdline(node) + "\n";
        files["/proc/uptime"] = string.Create(
            CultureInfo.InvariantCulture,
            $"{(node.Simulation.Clock.GetUtcNow() - node.BootedAt).TotalSeconds:F2} 0.00\n"
        );
        files["/proc/version"] = $"Linux version {kernel} (gcc 14.2.0) #1 SMP PREEMPT_DYNAMIC\n";
        files["/proc/meminfo"] = string.Create(
            CultureInfo.InvariantCulture,
            $"MemTotal:       {node.Info.Hardware.MemoryMiB * 1024L * 95 / 96} kB\nMemFree:        "
                + $"{node.Info.Hardware.MemoryMiB * 1024L * 94 / 96} kB\n"
        );
        files["/proc/mounts"] = Mounts(node);
    }

    /// <summary>
    /// Returns the kernel release of the node's Talos version. Some Talos minor versions move to a newer long-term kernel.
    /// </summary>
    public static string Kernel(RehearsedNode node) =>
        node.Traits.Version.Minor switch
        {
            >= 15 => "7.3.0-talos",
            >= 12 => "6.18.45-talos",
            _ => "6.12.57-talos",
        };

    private static string Mounts(RehearsedNode node)
    {
        var disk = node.Disk.System is { } system
            ? $"{system.Path}p3 /system/state xfs rw,nosuid,nodev,noexec,relatime 0 0\n{system.Path}p4 /var xfs "
                + "rw,nosuid,nodev,relatime 0 0\n"
            : "";
        return $"""
                proc /proc proc rw,nosuid,nodev,noexec,relatime 0 0
                sysfs /sys sysfs rw,nosuid,nodev,noexec,relatime 0 0
                none /sys/fs/bpf bpf rw,nosuid,nodev,noexec,relatime,mode=700 0 0
                cgroup2 /sys/fs/cgroup cgroup2 rw,nosuid,nodev,noexec,relatime,nsdelegate 0 0
                hugetlbfs /dev/hugepages hugetlbfs rw,nosuid,nodev,relatime,pagesize=2M 0 0
                {disk}
                """.TrimEnd('\n') + "\n";
    }
}
