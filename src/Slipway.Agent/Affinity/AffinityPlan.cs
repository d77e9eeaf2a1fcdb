using System.Globalization;
using Slipway.Agent.Configuration;

namespace Slipway.Agent.Affinity;

/// <summary>
/// Converts the configured CPU lists into sysfs and procfs writes for each interface (kernel: Documentation/networking/scaling.rst,
/// core-api/irq/irq-affinity.rst).
/// </summary>
internal static class AffinityPlan
{
    public static IReadOnlyList<SysfsWrite> Create(AffinityConfig wishes, IEnumerable<string> interfaces, SystemFolders folders)
    {
        var settings = new List<SysfsWrite>();
        foreach (var name in interfaces)
        {
            var nic = Path.Combine(folders.Sys, "class/net", name);
            settings.AddRange(Irqs(wishes, nic, folders));
            settings.AddRange(
                Queues(nic, "rx-")
                    .Where(_ => wishes.Rps.Count > 0)
                    .Select(queue => new SysfsWrite(Path.Combine(queue, "rps_cpus"), new CpuSet(wishes.Rps).ToMask()))
            );
            settings.AddRange(Xps(wishes, nic));
            if (wishes.ThreadedNapi is { } threaded && File.Exists(Path.Combine(nic, "threaded")))
            {
                settings.Add(new SysfsWrite(Path.Combine(nic, "threaded"), threaded ? "1" : "0"));
            }
        }

        return settings;
    }

    private static IEnumerable<SysfsWrite> Irqs(AffinityConfig wishes, string nic, SystemFolders folders)
    {
        if (wishes.Irq.Count == 0)
        {
            yield break;
        }

        // A virtio NIC's interrupts belong to its PCI function, one directory up. Both symlinks in the path are relative, so each is
        // resolved separately.
        var device = Resolve(Path.Combine(Resolve(nic), "device"));
        var numbers = new[] { Path.Combine(device, "msi_irqs"), Path.Combine(device, "../msi_irqs") }
            .Where(Directory.Exists)
            .Take(1)
            .SelectMany(Directory.EnumerateFileSystemEntries)
            .Select(entry =>
                int.TryParse(Path.GetFileName(entry), NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : -1
            )
            .Where(number => number >= 0)
            .Order();
        foreach (var (index, number) in numbers.Index())
        {
            yield return new SysfsWrite(
                Path.Combine(folders.Proc, "irq", number.ToString(CultureInfo.InvariantCulture), "smp_affinity_list"),
                wishes.Irq[index % wishes.Irq.Count].ToString(CultureInfo.InvariantCulture)
            );
        }
    }

    /// <summary>
    /// Assigns CPUs to TX queues round-robin. With more CPUs than queues, CPUs share a queue; with fewer, a CPU is assigned to several
    /// queues.
    /// </summary>
    private static IEnumerable<SysfsWrite> Xps(AffinityConfig wishes, string nic)
    {
        // The kernel has no XPS setting for an interface with a single TX queue (net/core/net-sysfs.c).
        var queues = wishes.Xps.Count > 0 && Queues(nic, "tx-") is { Count: > 1 } several ? several : [];
        for (var i = 0; i < queues.Count; i++)
        {
            List<int> cpus =
                queues.Count >= wishes.Xps.Count
                    ? [wishes.Xps[i % wishes.Xps.Count]]
                    : [.. wishes.Xps.Where((_, index) => index % queues.Count == i)];
            yield return new SysfsWrite(Path.Combine(queues[i], "xps_cpus"), new CpuSet(cpus).ToMask());
        }
    }

    private static IReadOnlyList<string> Queues(string nic, string prefix)
    {
        var folder = Path.Combine(nic, "queues");
        return Directory.Exists(folder)
            ?
            [
                .. Directory
                    .EnumerateDirectories(folder, prefix + "*")
                    .OrderBy(path => path.Length)
                    .ThenBy(path => path, StringComparer.Ordinal),
            ]
            : [];
    }

    private static string Resolve(string link) =>
        Directory.Exists(link) ? Directory.ResolveLinkTarget(link, returnFinalTarget: true)?.FullName ?? link : link;
}

/// <summary>A file below /sys or /proc and its new value.</summary>
internal sealed record SysfsWrite(string Path, string Value);

/// <summary>Mount points of sysfs and procfs; tests use folders of their own.</summary>
internal sealed record SystemFolders(string Sys, string Proc)
{
    public static SystemFolders Real { get; } = new("/sys", "/proc");
}
