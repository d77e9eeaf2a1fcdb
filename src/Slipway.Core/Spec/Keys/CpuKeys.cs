using Slipway.Core.Spec.Formats;
using Slipway.Core.Spec.Shapes;
using static Slipway.Core.Spec.Shapes.KeyTypes;

namespace Slipway.Core.Spec.Keys;

internal static class CpuKeys
{
    public static Mapping<CpuLayoutSpec> All { get; } =
        new Mapping<CpuLayoutSpec>()
            .Required(
                "housekeeping",
                Cpus(),
                "CPUs for the kernel, kubelet and pods without exclusive CPUs. Should include CPU 0.",
                (layout, cpus) => layout with { Housekeeping = cpus }
            )
            .Key(
                "network",
                Cpus(),
                "CPUs for the NIC's interrupts, packet processing and the XDP agent; the default is the housekeeping CPUs.",
                (layout, cpus) => layout with { Network = cpus }
            )
            .Required(
                "workload",
                Cpus(),
                "CPUs for pods with exclusive CPUs. The validator gets all but two: other pods, such as Cilium's, need one core.",
                (layout, cpus) => layout with { Workload = cpus }
            )
            .Key(
                "numaNode",
                Integer(0, 63),
                "NUMA node of the NIC and the network and workload CPUs. Pods then get CPUs and memory of only one NUMA node.",
                (layout, node) => layout with { NumaNode = node }
            )
            .Key(
                "isolation",
                Choice(("none", CpuIsolation.None), ("interrupts", CpuIsolation.Interrupts), ("full", CpuIsolation.Full)),
                "none; interrupts (isolcpus=managed_irq on the workload CPUs); full (also without scheduler balancing: only "
                    + "for clients that pin all threads, such as Firedancer).",
                layout => layout.Isolation,
                (layout, isolation) => layout with { Isolation = isolation }
            )
            .Key(
                "tickless",
                Flag,
                "nohz_full and rcu_nocbs on the workload CPUs. Needs an installer with a custom kernel; Talos' own is built without them.",
                layout => layout.Tickless,
                (layout, tickless) => layout with { Tickless = tickless }
            )
            .Key(
                "governor",
                Choice("performance", "schedutil", "powersave"),
                "CPU frequency governor; Talos' default is schedutil.",
                (layout, governor) => layout with { Governor = governor }
            )
            .Key(
                "frequencyDriver",
                Choice(
                    Driver("amd", "active"),
                    Driver("amd", "guided"),
                    Driver("amd", "passive"),
                    Driver("intel", "active"),
                    Driver("intel", "passive")
                ),
                "Mode of amd_pstate or intel_pstate.",
                (layout, driver) => layout with { FrequencyDriver = driver }
            )
            .Key(
                "shallowIdle",
                Flag,
                "Keep idle CPUs in C1: they wake up faster, but use more power.",
                layout => layout.ShallowIdle,
                (layout, shallow) => layout with { ShallowIdle = shallow }
            )
            .Key(
                "wholeCores",
                Flag,
                "Give pods only whole cores (both threads); their CPU requests must be multiples of that.",
                layout => layout.WholeCores,
                (layout, whole) => layout with { WholeCores = whole }
            );

    private static KeyType<CpuSet> Cpus() => Text(LayoutFormats.Cpus, CpuSet.Parse, anyScalar: true);

    private static (string Word, FrequencyDriver Driver) Driver(string vendor, string mode) =>
        ($"{vendor}-{mode}", new FrequencyDriver(vendor, mode));
}
