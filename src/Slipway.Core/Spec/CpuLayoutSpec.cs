using System.ComponentModel;

namespace Slipway.Core.Spec;

/// <summary>Assigns a node's CPUs to roles. The sets do not overlap, except that the network CPUs may be the housekeeping CPUs.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record CpuLayoutSpec
{
    /// <summary>The CPUs for kernel threads, the kubelet, the container runtime and all pods without exclusive CPUs.</summary>
    public required CpuSet Housekeeping { get; init; }

    /// <summary>The CPUs for NIC interrupts, packet processing and the XDP agent. Defaults to the housekeeping CPUs.</summary>
    public CpuSet Network
    {
        get => field ?? Housekeeping;
        init;
    }

    /// <summary>
    /// The CPUs that Guaranteed pods can use exclusively. The validator gets most of them, and leaves the rest to other pods.
    /// </summary>
    public required CpuSet Workload { get; init; }

    /// <summary>The number of additional workload CPUs that the validator leaves to other pods, such as Jupiter's.</summary>
    internal int ForOtherPods { get; init; }

    /// <summary>All CPUs that the layout mentions.</summary>
    public CpuSet All => Housekeeping.Union(Network).Union(Workload);

    /// <summary>The NUMA node that NIC, network and workload CPUs belong to; null when it does not matter.</summary>
    public int? NumaNode { get; init; }

    public CpuIsolation Isolation { get; init; } = CpuIsolation.None;

    /// <summary>
    /// True to set nohz_full and rcu_nocbs for the workload CPUs. Requires a custom kernel, because Talos' kernel is built without both.
    /// </summary>
    public bool Tickless { get; init; }

    /// <summary>cpufreq's governor; null leaves the kernel's default (schedutil).</summary>
    public string? Governor { get; init; }

    /// <summary>The mode of amd_pstate or intel_pstate; null keeps the kernel's default.</summary>
    public FrequencyDriver? FrequencyDriver { get; init; }

    /// <summary>True keeps idle CPUs in C1, from where they wake within a microsecond or so.</summary>
    public bool ShallowIdle { get; init; }

    /// <summary>True gives pods whole cores only, never one of two siblings (kubelet: full-pcpus-only).</summary>
    public bool WholeCores { get; init; }
}

/// <summary>How strictly the kernel keeps its own work off the workload CPUs.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum CpuIsolation
{
    None,

    /// <summary>
    /// Managed interrupts avoid the workload CPUs, but the scheduler still balances load across them (isolcpus=managed_irq).
    /// </summary>
    Interrupts,

    /// <summary>
    /// The scheduler also stops balancing load across the workload CPUs (isolcpus=managed_irq,domain). All unpinned threads then stay on
    /// one CPU, so use this only for programs that pin every thread, such as Firedancer.
    /// </summary>
    Full,
}

/// <param name="Vendor">amd or intel.</param>
/// <param name="Mode">active, guided or passive.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record FrequencyDriver(string Vendor, string Mode);
