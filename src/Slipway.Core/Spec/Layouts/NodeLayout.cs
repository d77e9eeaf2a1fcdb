using System.ComponentModel;
using System.Globalization;

namespace Slipway.Core.Layouts;

/// <summary>
/// The settings derived from a node's profile. They all come from one declaration in cluster.yaml, so the kernel, the kubelet, the NIC and
/// the XDP agent cannot get conflicting values.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record NodeLayout
{
    /// <summary>The empty layout, for a node without a profile or whose profile has none of these settings.</summary>
    public static NodeLayout None { get; } = new();

    /// <summary>The kernel arguments, in command-line order.</summary>
    public IReadOnlyList<string> KernelArguments { get; init; } = [];

    /// <summary>Values to write under /sys, by path. Paths use Talos' dotted form, or slashes if a name contains dots.</summary>
    public IReadOnlyDictionary<string, string> Sysfs { get; init; } = new Dictionary<string, string>();

    /// <summary>The kubelet's reserved CPUs, which it never assigns to pods exclusively; null if the profile has no CPU layout.</summary>
    public CpuSet? ReservedCpus { get; init; }

    /// <summary>The CPUs for the XDP agent and its packet threads; null if the profile has no CPU layout.</summary>
    public CpuSet? AgentCpus { get; init; }

    /// <summary>The kubelet's topologyManagerPolicy; null if the profile has no CPU layout.</summary>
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

        // The mask includes the network CPUs, because an interrupt cannot be moved later to a CPU outside its default mask.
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
    /// Returns the arguments for only the larger page size in use. Talos groups arguments with the same name (siderolabs/go-procfs,
    /// Cmdline.Append), so with two <c>hugepagesz= hugepages=</c> pairs the kernel would apply both counts to the second size. The smaller
    /// size is set through /sys (<see cref="SysfsSettings"/>).
    /// </summary>
    private static IEnumerable<string> HugePageArguments(HugePagesSpec pages) =>
        pages switch
        {
            { Gigantic: > 0 } => ["hugepagesz=1G", string.Create(CultureInfo.InvariantCulture, $"hugepages={pages.Gigantic}")],
            { Huge: > 0 } => ["hugepagesz=2M", string.Create(CultureInfo.InvariantCulture, $"hugepages={pages.Huge}")],
            _ => [],
        };
}
