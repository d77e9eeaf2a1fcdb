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
                "Solana client; sets sysctls, limits and the seccomp profile. The default is the client with the profile's "
                    + "name, otherwise none.",
                (profile, client) => profile with { Client = client }
            )
            .Key(
                "installer",
                Text(MiscFormats.Image),
                "Installer image for these nodes, with their kernel arguments and extensions; the default is talos.installer, "
                    + "or one from the image factory.",
                (profile, image) => profile with { InstallerImage = image }
            )
            .Key(
                "installerArchive",
                Text(MiscFormats.Path),
                "Archive (.tar) of an installer image for these nodes, sent through the Talos API; needs no registry. Talos "
                    + "1.13 and later.",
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
                "Boot loader. uki (UEFI): kernel arguments are part of the installer image. grub (BIOS, or installed before "
                    + "Talos 1.10): up to Talos 1.11 they are part of the machine config.",
                profile => profile.BootLoader,
                (profile, bootLoader) => profile with { BootLoader = bootLoader }
            )
            .Key(
                "cpus",
                CpuKeys.All,
                "Assigns CPUs to tasks. Sets kernel arguments, kubelet's reserved CPUs, packet steering and the XDP agent's CPUs.",
                (profile, cpus) => profile with { Cpus = cpus }
            )
            .Key("hugepages", HugePages(), "Huge pages reserved at boot.", (profile, pages) => profile with { HugePages = pages })
            .Key("nic", Nic(), "Settings of the node's main NIC; needs 'interface' in the nodes.", (profile, nic) =>
                profile with
                {
                    Nic = nic,
                }
            )
            .Key(
                "kernelArgs",
                List(Text(LayoutFormats.KernelArgument)),
                "Additional kernel arguments, besides those of the CPU layout.",
                profile => profile.KernelArgs,
                (profile, arguments) => profile with { KernelArgs = arguments }
            )
            .Key(
                "bpfJitHarden",
                Integer(0, 2),
                "Sysctl net.core.bpf_jit_harden. Talos sets 2, which hardens all BPF programs and slows down XDP; 1 hardens "
                    + "only programs of unprivileged users, which Talos does not allow anyway.",
                (profile, level) => profile with { BpfJitHarden = level }
            )
            .Key(
                "xdpSlot",
                Choice(XdpSlots.Own, XdpSlots.Follow, XdpSlots.Tcx),
                "How the packet filter uses the NIC's one XDP slot: own (takes it), follow (leaves it to the validator and runs in front "
                    + "of the validator's program; needed for Agave's --xdp-zero-copy) or tcx (runs at tc, for a driver without XDP). "
                    + "The default is follow for firedancer, otherwise own.",
                (profile, slot) => profile with { XdpSlot = slot }
            );

    private static Mapping<HugePagesSpec> HugePages() =>
        new Mapping<HugePagesSpec>()
            .Key("1Gi", Integer(0, 4096), "Pages of 1 GiB.", pages => pages.Gigantic, (pages, count) => pages with { Gigantic = count })
            .Key("2Mi", Integer(0, 2_097_152), "Pages of 2 MiB.", pages => pages.Huge, (pages, count) => pages with { Huge = count });

    private static Mapping<NicLayoutSpec> Nic() =>
        new Mapping<NicLayoutSpec>()
            .Key("queues", Integer(1, 256), "Number of combined RX/TX queues; 1 for a NIC with a single queue.", (nic, count) =>
                nic with
                {
                    Queues = count,
                }
            )
            .Key("rxRing", Integer(64, 32768), "Descriptors of each RX ring.", (nic, count) => nic with { RxRing = count })
            .Key("txRing", Integer(64, 32768), "Descriptors of each TX ring.", (nic, count) => nic with { TxRing = count })
            .Key(
                "features",
                Map(LayoutFormats.Feature, Flag),
                "Offloads, true or false, by the kernel's name (rx-gro) or by one of ethtool's (generic-receive-offload, gro).",
                nic => nic.Features,
                (nic, features) => nic with { Features = features }
            )
            .Key(
                "napiThreads",
                Flag,
                "Process packets in kernel threads instead of interrupts. Slipway does not pin these threads to CPUs.",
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
                "forOtherPods",
                Integer(0, 4096),
                "How many more workload CPUs the validator leaves to other pods on its node, such as Jupiter's. A change restarts it.",
                layout => layout.ForOtherPods,
                (layout, count) => layout with { ForOtherPods = count }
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

    public static KeyType<CpuSet> Cpus() => Text(LayoutFormats.Cpus, CpuSet.Parse, anyScalar: true);

    private static (string Word, FrequencyDriver Driver) Driver(string vendor, string mode) =>
        ($"{vendor}-{mode}", new FrequencyDriver(vendor, mode));
}
