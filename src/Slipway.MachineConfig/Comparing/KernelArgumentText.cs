using System.Collections.Frozen;

namespace Slipway.MachineConfig.Comparing;

/// <summary>
/// Redacts kernel and module arguments. The name is shown, but the value only for known harmless arguments and for plain values such as
/// numbers.
/// </summary>
public static class KernelArgumentText
{
    private static readonly FrozenSet<string> s_harmless = FrozenSet.Create(
        StringComparer.Ordinal,
        "isolcpus",
        "nohz_full",
        "rcu_nocbs",
        "irqaffinity",
        "console",
        "earlycon",
        "cpufreq.default_governor",
        "intel_pstate",
        "amd_pstate",
        "intel_iommu",
        "amd_iommu",
        "iommu",
        "mitigations",
        "hugepages",
        "hugepagesz",
        "default_hugepagesz",
        "transparent_hugepage",
        "clocksource",
        "tsc",
        "idle",
        "numa_balancing",
        "pcie_aspm",
        "pci",
        "lockdown",
        "lsm",
        "security",
        "talos.platform",
        "talos.network.interface.ignore",
        "net.ifnames",
        "pti",
        "spectre_v2",
        "l1tf",
        "mds",
        "ima_template",
        "ima_appraise",
        "ima_hash",
        "root",
        "rootfstype",
        "panic",
        "vga",
        "video"
    );

    /// <param name="argument">One argument, such as <c>isolcpus=6-31</c>.</param>
    public static string Mask(string argument)
    {
        var separator = argument.IndexOf('=', StringComparison.Ordinal);
        var name = separator > 0 ? argument[..separator] : argument;
        var value = separator > 0 ? argument[(separator + 1)..] : "";
        if (value.Length == 0)
        {
            return HarmlessText.IsFlag(name) ? argument : Sensitive.Mask;
        }

        return s_harmless.Contains(name) || (!HarmlessFields.SoundsSecret(name) && HarmlessText.IsPlain(value))
            ? SecretText.Mask(argument)
            : $"{name}={Sensitive.Mask}";
    }
}
