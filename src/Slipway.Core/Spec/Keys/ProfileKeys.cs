using Slipway.Core.Spec.Formats;
using Slipway.Core.Spec.Shapes;
using static Slipway.Core.Spec.Shapes.KeyTypes;

namespace Slipway.Core.Spec.Keys;

internal static class ProfileKeys
{
    public static Mapping<ProfileSpec> All { get; } =
        new Mapping<ProfileSpec>()
            .Key(
                "client",
                Choice([.. ValidatorClients.Names.Select(name => (name, ValidatorClients.Named(name)))]),
                "The Solana client that these nodes are tuned for. It determines the sysctls, resource limits and seccomp profile. If the "
                    + "profile is named after a client, that client is the default. Otherwise, the default is none.",
                (profile, client) => profile with { Client = client }
            )
            .Key(
                "installer",
                Text(MiscFormats.Image),
                "Installer image for these nodes, which must contain their kernel arguments and extensions. The default is "
                    + "talos.installer if it is set, and otherwise the standard image or one from the image factory.",
                (profile, image) => profile with { InstallerImage = image }
            )
            .Key(
                "installerArchive",
                Text(MiscFormats.Path),
                "Archive (.tar) of an installer image for these nodes. Slipway sends it through the Talos API, so no registry is needed. "
                    + "Requires Talos 1.13 or later.",
                (profile, path) => profile with { InstallerArchive = path }
            )
            .Key(
                "extensions",
                List(Text(LayoutFormats.Extension)),
                "System extensions for these nodes, in addition to talos.extensions.",
                (profile, extensions) => profile with { Extensions = extensions }
            )
            .Key(
                "bootloader",
                Choice(("uki", BootLoader.Uki), ("grub", BootLoader.Grub)),
                "Boot loader, which determines where kernel arguments are stored. Use uki for UEFI machines. Use grub for BIOS machines, "
                    + "and for nodes that were installed before Talos 1.10. Kernel arguments are stored in the installer image, except "
                    + "with grub on Talos 1.11 or earlier, where they are stored in the machine config.",
                profile => profile.BootLoader,
                (profile, bootLoader) => profile with { BootLoader = bootLoader }
            )
            .Key(
                "cpus",
                CpuKeys.All,
                "CPU layout. Slipway derives kernel arguments, the kubelet's reserved CPUs, packet steering and the XDP agent's CPUs from "
                    + "it.",
                (profile, cpus) => profile with { Cpus = cpus }
            )
            .Key("hugepages", HugePages(), "Huge pages reserved at boot.", (profile, pages) => profile with { HugePages = pages })
            .Key("nic", Nic(), "Settings for the node's main NIC. Each node with this profile must have an 'interface'.", (profile, nic) =>
                profile with
                {
                    Nic = nic,
                }
            )
            .Key(
                "kernelArgs",
                List(Text(LayoutFormats.KernelArgument)),
                "Kernel arguments, in addition to those derived from the CPU layout.",
                profile => profile.KernelArgs,
                (profile, arguments) => profile with { KernelArgs = arguments }
            )
            .Key(
                "bpfJitHarden",
                Integer(0, 2),
                "The sysctl net.core.bpf_jit_harden. Talos sets it to 2, which hardens all BPF programs and slows down XDP. The value 1 "
                    + "hardens only the programs of unprivileged users, who cannot load BPF programs on Talos anyway.",
                (profile, level) => profile with { BpfJitHarden = level }
            )
            .Key(
                "xdpSlot",
                Choice(XdpSlots.Own, XdpSlots.Follow, XdpSlots.Tcx),
                "How the XDP filter uses the NIC's only XDP slot. With own, the filter occupies the slot. With follow, the validator's XDP "
                    + "program occupies the slot, and the filter runs before that program. Agave's --xdp-zero-copy requires follow. With "
                    + "tcx, the filter runs at the tc hook, for drivers without XDP support. The default is follow for firedancer, and own "
                    + "for other clients.",
                (profile, slot) => profile with { XdpSlot = slot }
            );

    private static Mapping<HugePagesSpec> HugePages() =>
        new Mapping<HugePagesSpec>()
            .Key(
                "1Gi",
                Integer(0, 4096),
                "Number of 1 GiB pages.",
                pages => pages.Gigantic,
                (pages, count) => pages with { Gigantic = count }
            )
            .Key(
                "2Mi",
                Integer(0, 2_097_152),
                "Number of 2 MiB pages.",
                pages => pages.Huge,
                (pages, count) => pages with { Huge = count }
            );

    private static Mapping<NicLayoutSpec> Nic() =>
        new Mapping<NicLayoutSpec>()
            .Key("queues", Integer(1, 256), "Number of combined RX/TX queues. Use 1 for a single-queue NIC.", (nic, count) =>
                nic with
                {
                    Queues = count,
                }
            )
            .Key("rxRing", Integer(64, 32768), "Number of descriptors in each RX ring.", (nic, count) => nic with { RxRing = count })
            .Key("txRing", Integer(64, 32768), "Number of descriptors in each TX ring.", (nic, count) => nic with { TxRing = count })
            .Key(
                "features",
                Map(LayoutFormats.Feature, Flag),
                "Offloads to turn on (true) or off (false). Use the kernel's name, such as rx-gro, or an ethtool name, such as "
                    + "generic-receive-offload or gro.",
                nic => nic.Features,
                (nic, features) => nic with { Features = features }
            )
            .Key(
                "napiThreads",
                Flag,
                "Process packets in kernel threads (threaded NAPI) instead of softirqs. Slipway does not pin these threads to CPUs.",
                nic => nic.NapiThreads,
                (nic, threads) => nic with { NapiThreads = threads }
            );
}

internal static class CpuKeys
{
    public static Mapping<CpuLayoutSpec> All { get; } =
        new Mapping<CpuLayoutSpec>()
            .Required(
                "housekeeping",
                Cpus(),
                "CPUs for the kernel, the kubelet and pods without exclusive CPUs. They should include CPU 0.",
                (layout, cpus) => layout with { Housekeeping = cpus }
            )
            .Key(
                "network",
                Cpus(),
                "CPUs for the NIC's interrupts, packet processing and the XDP agent. The default is the housekeeping CPUs.",
                (layout, cpus) => layout with { Network = cpus }
            )
            .Required(
                "workload",
                Cpus(),
                "CPUs that pods can use exclusively. The validator gets all but two of them, or all but one if there are fewer than "
                    + "four. The rest leave room for the CPU requests of other pods, such as Cilium's, which the scheduler counts against "
                    + "these CPUs. With wholeCores, the validator's share is rounded down to an even number.",
                (layout, cpus) => layout with { Workload = cpus }
            )
            .Key(
                "forOtherPods",
                Integer(0, 4096),
                "Number of additional workload CPUs that the validator leaves for other pods on its node, such as Jupiter's. Changing "
                    + "this value restarts the validator.",
                layout => layout.ForOtherPods,
                (layout, count) => layout with { ForOtherPods = count }
            )
            .Key(
                "numaNode",
                Integer(0, 63),
                "NUMA node that the NIC, the network CPUs and the workload CPUs belong to, which 'slipway doctor' checks. Setting "
                    + "this key changes the kubelet's topology manager policy from best-effort to single-numa-node, so a pod's exclusive "
                    + "CPUs must all be on one NUMA node. It does not restrict where the pod's memory is allocated.",
                (layout, node) => layout with { NumaNode = node }
            )
            .Key(
                "isolation",
                Choice(("none", CpuIsolation.None), ("interrupts", CpuIsolation.Interrupts), ("full", CpuIsolation.Full)),
                "Isolation of the workload CPUs. With interrupts, the kernel keeps managed interrupts off them (isolcpus=managed_irq). "
                    + "With full, the scheduler also stops balancing load across them. Use full only for clients that pin all their "
                    + "threads, such as Firedancer.",
                layout => layout.Isolation,
                (layout, isolation) => layout with { Isolation = isolation }
            )
            .Key(
                "tickless",
                Flag,
                "Set nohz_full and rcu_nocbs for the workload CPUs. Requires an installer with a custom kernel, because Talos' kernel is "
                    + "built without these features.",
                layout => layout.Tickless,
                (layout, tickless) => layout with { Tickless = tickless }
            )
            .Key(
                "governor",
                Choice("performance", "schedutil", "powersave"),
                "CPU frequency governor. Talos' default is schedutil.",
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
                "CPU frequency driver (amd_pstate or intel_pstate) and its mode.",
                (layout, driver) => layout with { FrequencyDriver = driver }
            )
            .Key(
                "shallowIdle",
                Flag,
                "Limit idle CPUs to the C1 state. They wake up faster, but use more power.",
                layout => layout.ShallowIdle,
                (layout, shallow) => layout with { ShallowIdle = shallow }
            )
            .Key(
                "wholeCores",
                Flag,
                "Allocate exclusive CPUs only as whole physical cores (full-pcpus-only). The CPU request of such a pod must be a multiple "
                    + "of the number of threads per core.",
                layout => layout.WholeCores,
                (layout, whole) => layout with { WholeCores = whole }
            );

    public static KeyType<CpuSet> Cpus() => Text(LayoutFormats.Cpus, CpuSet.Parse, anyScalar: true);

    private static (string Word, FrequencyDriver Driver) Driver(string vendor, string mode) =>
        ($"{vendor}-{mode}", new FrequencyDriver(vendor, mode));
}
