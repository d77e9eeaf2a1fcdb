using System.Globalization;

namespace Slipway.Core.Layouts;

/// <summary>
/// Derives a node's settings under /sys: workqueue masks, packet steering (Linux: Documentation/networking/scaling.rst), threaded NAPI and
/// the smaller huge pages. The XDP agent sets the interrupt affinities instead, because a machine config cannot write to /proc/irq.
/// </summary>
internal static class SysfsSettings
{
    public static IReadOnlyDictionary<string, string> Create(NodeSpec node)
    {
        var settings = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var link in node.Interfaces.Where(link => link.RpsCpus is not null))
        {
            foreach (var nic in link.Nics)
            {
                settings[RpsKey(nic)] = (node.Layout?.Cpus?.Network ?? link.RpsCpus!).ToMask();
            }
        }

        if (node.Layout is not { } profile)
        {
            return settings;
        }

        if (profile.Cpus is { } cpus)
        {
            settings["devices.virtual.workqueue.cpumask"] = cpus.Housekeeping.ToMask();
        }

        if (profile.HugePages is { Gigantic: > 0, Huge: > 0 } pages)
        {
            settings["kernel.mm.hugepages.hugepages-2048kB.nr_hugepages"] = pages.Huge.ToString(CultureInfo.InvariantCulture);
        }

        foreach (var nic in node.Interface?.Nics ?? [])
        {
            foreach (var (key, value) in OfNic(profile, nic))
            {
                settings[key] = value;
            }
        }

        return settings;
    }

    private static IEnumerable<(string Key, string Value)> OfNic(ProfileSpec profile, string name)
    {
        if (profile.Nic is not { } nic)
        {
            yield break;
        }

        if (nic.NapiThreads)
        {
            yield return (Key(name, "threaded"), "1");
        }

        if (profile.Client == ValidatorClient.Firedancer)
        {
            // Firedancer polls its sockets, so interrupts only slow it down (Firedancer: configure stage sysfs-poll).
            yield return (Key(name, "napi_defer_hard_irqs"), "2");
            yield return (Key(name, "gro_flush_timeout"), "200000");
        }

        foreach (var setting in profile.Cpus is null ? [] : Steering(name, nic.Queues, profile.Cpus))
        {
            yield return setting;
        }
    }

    private static IEnumerable<(string Key, string Value)> Steering(string link, int? queues, CpuLayoutSpec cpus)
    {
        if (queues == 1)
        {
            // A single queue interrupts only one CPU, so RPS spreads its packets after XDP. With only one TX queue, the kernel rejects
            // xps_cpus (net/core/net-sysfs.c, xps_cpus_store).
            yield return (RpsKey(link), cpus.Network.ToMask());
            yield break;
        }

        // Each CPU sends through one queue, and the CPUs are spread evenly across the queues.
        var all = cpus.All.Cpus;
        for (var queue = 0; queue < queues; queue++)
        {
            var senders = new CpuSet(all.Where((_, index) => index % queues == queue));
            yield return (Key(link, "queues", string.Create(CultureInfo.InvariantCulture, $"tx-{queue}"), "xps_cpus"), senders.ToMask());
        }
    }

    internal static string RpsKey(string link) => Key(link, "queues", "rx-0", "rps_cpus");

    /// <summary>
    /// Builds the sysfs key of a link's setting. Talos turns dots into slashes unless the first separator is a slash, so a link name with a
    /// dot needs slashes (Talos: pkg/machinery/kernel/kernel.go, Path).
    /// </summary>
    private static string Key(string link, params IEnumerable<string> below)
    {
        string[] parts = ["class", "net", link, .. below];
        return string.Join(link.Contains('.', StringComparison.Ordinal) ? '/' : '.', parts);
    }
}
