using Slipway.MachineConfig.Comparing;

namespace Slipway.Core.Installers;

/// <summary>
/// Selects the kernel arguments that a machine needs before it can receive its installer archive. Any argument that is not listed here may
/// be needed to boot or to reach the network, so the first installer includes it.
/// </summary>
internal static class FirstBootArguments
{
    private static readonly string[] s_deferrableNames =
    [
        // Memory
        "hugepages",
        "hugepagesz",
        "default_hugepagesz",
        "hugepage_alloc_threads",
        "hugetlb_cma",
        "hugetlb_free_vmemmap",
        "transparent_hugepage",
        "transparent_hugepage_shmem",
        "thp_anon",
        "numa",
        "numa_balancing",
        "init_on_alloc",
        "init_on_free",
        "slab_nomerge",
        "swapaccount",
        // CPUs, power management and clocks
        "nosmt",
        "isolcpus",
        "nohz",
        "nohz_full",
        "rcu_nocbs",
        "rcu_nocb_poll",
        "irqaffinity",
        "idle",
        "amd_pstate",
        "amd_prefcore",
        "intel_pstate",
        "tsc",
        "clocksource",
        "skew_tick",
        "split_lock_detect",
        "mce",
        // Scheduler
        "preempt",
        "threadirqs",
        "noautogroup",
        "schedstats",
        "psi",
        // Mitigations
        "mitigations",
        "pti",
        "nopti",
        "nospectre_v1",
        "nospectre_v2",
        "spectre_v2",
        "spectre_v2_user",
        "spectre_bhi",
        "spec_store_bypass_disable",
        "nospec_store_bypass_disable",
        "spec_rstack_overflow",
        "retbleed",
        "l1tf",
        "mds",
        "tsx",
        "tsx_async_abort",
        "mmio_stale_data",
        "srbds",
        "gather_data_sampling",
        "reg_file_data_sampling",
        "nokaslr",
        "randomize_kstack_offset",
        // Watchdogs and panics
        "nowatchdog",
        "nmi_watchdog",
        "nosoftlockup",
        "softlockup_panic",
        "watchdog_thresh",
        "panic",
        "crashkernel",
        // Console, logging and auditing
        "console",
        "consoleblank",
        "earlycon",
        "earlyprintk",
        "quiet",
        "debug",
        "loglevel",
        "log_buf_len",
        "audit",
        "audit_backlog_limit",
        "talos.auditd.disabled",
    ];

    /// <summary>Prefixes of the modules and groups whose parameters can all be deferred.</summary>
    private static readonly string[] s_deferrablePrefixes =
    [
        "processor.",
        "intel_idle.",
        "cpuidle.",
        "cpufreq.",
        "amd_pstate.",
        "rcupdate.",
        "rcutree.",
        "workqueue.",
        "zswap.",
        "page_alloc.",
        "kvm.",
        "kvm_amd.",
        "kvm_intel.",
        "printk.",
        "talos.dashboard.",
        "talos.logging.",
        "sysctl.vm.",
        "sysctl.kernel.",
        "iommu.",
    ];

    private static readonly string[] s_iommuNames = ["iommu", "intel_iommu", "amd_iommu"];

    /// <summary>
    /// IOMMU values that can be deferred. Other values disable the IOMMU or work around its defects, which some NICs and disks depend on.
    /// </summary>
    private static readonly string[] s_iommuTuning = ["on", "pt", "nopt", "strict", "fullflush"];

    /// <summary>Lists the kernelArgs of the node and its profile that may be sent to an image factory.</summary>
    public static IReadOnlyList<string> ListPublic(NodeSpec node) =>
        [.. ListAll(node).Where(argument => IsPublic(argument, node) || IsPublic(Normalize(argument), node) || DisablesSmt(argument))];

    /// <summary>
    /// Like <see cref="ListPublic"/>, but without normalizing dashes in names. Needed to recognize installers that an earlier Slipway
    /// release wrote into machine configs.
    /// </summary>
    public static IReadOnlyList<string> ListPublicAsSpelled(NodeSpec node) =>
        [.. ListAll(node).Where(argument => IsPublic(argument, node))];

    /// <summary>True if the argument is known to affect neither the boot, nor the network, nor the kubelet's checkpoints.</summary>
    public static bool CanWaitForArchive(string argument, ClusterSpec spec, NodeSpec node)
    {
        if (DisablesSmt(argument) && MayPinCpus(spec, node))
        {
            return false;
        }

        var parts = Normalize(argument).Split('=', 2);
        var name = parts[0];
        if (s_iommuNames.Contains(name))
        {
            return parts[^1].Split(',').All(s_iommuTuning.Contains);
        }

        return s_deferrableNames.Contains(name) || s_deferrablePrefixes.Any(prefix => name.StartsWith(prefix, StringComparison.Ordinal));
    }

    /// <summary>True if the argument takes the second thread of each core offline (Linux: admin-guide/kernel-parameters.txt).</summary>
    private static bool DisablesSmt(string argument) =>
        argument is "nosmt" or "nosmt=force" or "l1tf=full" or "l1tf=full,force" || argument.EndsWith(",nosmt", StringComparison.Ordinal);

    /// <summary>
    /// True if the kubelet may use the static CPU manager policy, which a CPU layout, config patch or base config can set. The kubelet then
    /// records the CPUs at its first start, and exits if they later differ (Kubernetes: cpumanager/policy_static.go).
    /// </summary>
    private static bool MayPinCpus(ClusterSpec spec, NodeSpec node) =>
        node.Layout?.Cpus is not null || spec.AllPatches.Any() || (spec.Configs.ControlPlane ?? spec.Configs.Worker) is not null;

    private static IEnumerable<string> ListAll(NodeSpec node) => (node.Layout?.KernelArgs ?? []).Union(node.KernelArgs);

    /// <summary>Replaces dashes in the argument's name with underscores, because the kernel treats them alike.</summary>
    private static string Normalize(string argument)
    {
        var name = argument.Split('=')[0];
        return name.Replace('-', '_') + argument[name.Length..];
    }

    /// <summary>
    /// True if the argument may be sent to an image factory. Possible secrets stay in the locally built archive, and so do a node's
    /// addresses if its machine config sets them.
    /// </summary>
    private static bool IsPublic(string argument, NodeSpec node) =>
        argument.Split('=')[0] switch
        {
            "ip" => node.Interface is null,
            "bond" or "vlan" or "module_blacklist" or "modprobe.blacklist" or "net.naming_scheme" => true,
            _ => KernelArgumentText.Mask(argument) == argument,
        };
}
