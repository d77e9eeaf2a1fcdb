using System.ComponentModel;
using System.Globalization;

namespace Slipway.Core.Layouts;

/// <summary>
/// All that follows from a node's profile, from the one declaration in cluster.yaml and from nothing else: so the kernel, the
/// kubelet, the NIC and the XDP agent cannot be told different things.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record NodeLayout
{
    /// <summary>For a node without a profile, or whose profile says nothing of these things.</summary>
    public static NodeLayout None { get; } = new();

    /// <summary>Words of the kernel's command line, in the order in which they are to stand.</summary>
    public IReadOnlyList<string> KernelArguments { get; init; } = [];

    /// <summary>Paths under /sys with dots (Talos' form; slashes where a name has dots) and what is written there.</summary>
    public IReadOnlyDictionary<string, string> Sysfs { get; init; } = new Dictionary<string, string>();

    /// <summary>CPUs that kubelet keeps from pods that get CPUs of their own; null when the profile divides none.</summary>
    public CpuSet? ReservedCpus { get; init; }

    /// <summary>Where the XDP agent and its packet threads run; null when the profile divides no CPUs.</summary>
    public CpuSet? AgentCpus { get; init; }

    /// <summary>kubelet's topologyManagerPolicy; null when the profile divides no CPUs.</summary>
    public string? TopologyPolicy { get; init; }

    public static NodeLayout Create(NodeSpec node)
    {
        if (node.Layout is not { } profile)
        {
            return None with { KernelArguments = node.KernelArgs, Sysfs = SysfsSettings.Create(node) };
        }

        var cpus = profile.Cpus;
        return new NodeLayout
        {
            KernelArguments = [.. ListArguments(profile).Union(node.KernelArgs)],
            Sysfs = SysfsSettings.Create(node),
            // Network CPUs are reserved too: a pod with exclusive CPUs must not get one that handles interrupts.
            ReservedCpus = cpus?.Housekeeping.Union(cpus.Network),
            AgentCpus = cpus?.Network,
            TopologyPolicy = cpus switch
            {
                null => null,
                { NumaNode: null } => "best-effort",
                _ => "single-numa-node",
            },
        };
    }

    /// <summary>The kernel arguments of a profile (Linux: Documentation/admin-guide/kernel-parameters.txt).</summary>
    private static IReadOnlyList<string> ListArguments(ProfileSpec profile) =>
        [.. profile.Cpus is { } cpus ? CpuArguments(cpus) : [], .. HugePageArguments(profile.HugePages), .. profile.KernelArgs];

    private static IEnumerable<string> CpuArguments(CpuLayoutSpec cpus)
    {
        if (cpus.Isolation != CpuIsolation.None)
        {
            yield return $"isolcpus=managed_irq,{(cpus.Isolation == CpuIsolation.Full ? "domain," : "")}{cpus.Workload}";
        }

        // The network CPUs belong in it: an interrupt cannot be moved later to a CPU that its default mask has not.
        yield return $"irqaffinity={cpus.Housekeeping.Union(cpus.Network)}";
        if (cpus.Tickless)
        {
            yield return $"nohz_full={cpus.Workload}";
            yield return $"rcu_nocbs={cpus.Workload}";
        }

        if (cpus.Governor is { } governor)
        {
            yield return $"cpufreq.default_governor={governor}";
        }

        if (cpus.FrequencyDriver is { } driver)
        {
            yield return $"{driver.Vendor}_pstate={driver.Mode}";
        }

        if (cpus.ShallowIdle)
        {
            yield return "processor.max_cstate=1";
            yield return "intel_idle.max_cstate=0";
        }
    }

    /// <summary>
    /// One size only, the larger: what puts a command line together for Talos gathers arguments of one name in one place
    /// (siderolabs/go-procfs, Cmdline.Append), and of two pairs <c>hugepagesz= hugepages=</c> the kernel would then read both
    /// counts for the second size. The smaller size is set through /sys (<see cref="SysfsSettings"/>).
    /// </summary>
    private static IEnumerable<string> HugePageArguments(HugePagesSpec pages) =>
        pages switch
        {
            { Gigantic: > 0 } => ["hugepagesz=1G", string.Create(CultureInfo.InvariantCulture, $"hugepages={pages.Gigantic}")],
            { Huge: > 0 } => ["hugepagesz=2M", string.Create(CultureInfo.InvariantCulture, $"hugepages={pages.Huge}")],
            _ => [],
        };
}
