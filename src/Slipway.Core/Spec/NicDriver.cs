namespace Slipway.Core.Doctor;

/// <summary>
/// The requirements and limits of a NIC driver. 'init', 'validate', the node checks and the simulated NICs all use this table.
/// </summary>
internal sealed record NicDriver(string Name)
{
    private const string Lro = "rx-lro";
    private const string HardwareGro = "rx-gro-hw";

    /// <summary>
    /// The known drivers. The comments cite functions in Linux 6.12. Talos' stock image has no firmware files; the extensions that provide
    /// them are in siderolabs/extensions, in the directories firmware and drivers.
    /// </summary>
    private static readonly NicDriver[] s_all =
    [
        // mlx5e_xdp_allowed, mlx5e_skb_from_cqe_mpwrq_nonlinear
        WithXdp("mlx5_core", frags: true, 3498) with
        {
            ExcludedOffloads = [Lro, HardwareGro],
            PutsHeadersInFragments = true,
        },
        // receive_mergeable_xdp
        WithXdp("virtio_net", frags: true, 3506) with
        {
            FullRing = LossCounter.HostOnly,
        },
        // bnxt_xdp_set
        WithXdp("bnxt_en", frags: true, 3502) with
        {
            ExcludedOffloads = [Lro, HardwareGro],
            TurnsOffloadsOff = true,
            NeedsCombinedChannels = true,
            TxQueuesForXdp = setup => setup.Channels.GetValueOrDefault("combined"),
            LacksZeroCopy = true,
        },
        // ixgbe_xdp_setup, ixgbe_set_rx_drop_en
        WithXdp("ixgbe", frags: false, 3050) with
        {
            ExcludedOffloads = [Lro],
            MostCpus = 128,
            ExcludesVirtualFunctions = true,
            FullRing = LossCounter.EthtoolOnly,
        },
        WithXdp("ixgbevf", frags: false, 3050) with
        {
            LacksZeroCopy = true,
        },
        // i40e_set_ringparam
        WithXdp("i40e", frags: true, 3046, "its support for XDP fragments has known bugs: test it before you rely on it") with
        {
            ZeroCopyLocksRings = true,
        },
        // ice_vsi_determine_xdp_res, ice_set_channels, ice_set_ringparam
        WithXdp("ice", frags: true, 3046).Needing(MissingFirmwareEffect.SafeMode, "intel-ice-firmware") with
        {
            TxQueuesForXdp = setup => setup.Cpus / 2,
            QueuesLockedBy = ("irdma", new(1, 11, 0)),
            ZeroCopyLocksRings = true,
        },
        WithXdp("veth", frags: true, 3520),
        WithXdp("ena", frags: false, 3498),
        WithXdp("gve", frags: false, 2032),
        // igb_xdp_setup, igb_update_stats
        WithXdp("igb", frags: false, 3046) with
        {
            FullRing = LossCounter.Fifo,
        },
        WithXdp("igc", frags: false, 1500) with
        {
            FullRing = LossCounter.Fifo,
        },
        WithXdp("vmxnet3", frags: false, 0),
        WithXdp("hv_netvsc", frags: false, 0),
        WithXdp("idpf", frags: false, 0),
        WithXdp("mlx4_en", frags: false, 0) with
        {
            LacksZeroCopy = true,
        },
        new NicDriver("bnx2").Needing(MissingFirmwareEffect.NoLink, "bnx2-bnx2x"),
        new NicDriver("bnx2x").Needing(MissingFirmwareEffect.NoLink, "bnx2-bnx2x"),
        WithXdp("qede", frags: false, 0).Needing(MissingFirmwareEffect.NoLink, "qlogic-firmware"),
        new NicDriver("cxgb3").Needing(MissingFirmwareEffect.NoLink, "chelsio-drivers", "chelsio-firmware"),
        new NicDriver("cxgb4").Needing(MissingFirmwareEffect.NoLink, "chelsio-drivers", "chelsio-firmware"),
        new NicDriver("r8169").Needing(MissingFirmwareEffect.Unpatched, "realtek-firmware"),
    ];

    /// <summary>Up to this MTU, every driver that supports XDP fragments also accepts a program without fragment support.</summary>
    public static int SafeMtuWithoutFragments { get; } = s_all.Where(driver => driver.Xdp?.Frags == true).Min(driver => driver.Xdp!.MaxMtu);

    /// <summary>Above this MTU, no driver accepts an XDP program without fragment support.</summary>
    public static int LargestMtuWithoutFragments { get; } = s_all.Max(driver => driver.Xdp?.MaxMtu ?? 0);

    /// <summary>Null when the driver has no native XDP.</summary>
    public XdpDriver? Xdp { get; private init; }

    /// <summary>The system extensions that the driver needs, as <c>vendor/name</c>.</summary>
    public IReadOnlyList<string> Extensions { get; private init; } = [];

    public MissingFirmwareEffect Otherwise { get; private init; }

    /// <summary>The counter in which the driver reports packets that were lost because its RX ring was full.</summary>
    public LossCounter FullRing { get; private init; }

    /// <summary>The kernel module that prevents changing the number of queues, and the first Talos release that includes it.</summary>
    public (string Module, ReleaseVersion Since)? QueuesLockedBy { get; private init; }

    /// <summary>True if the ring sizes cannot be changed while a program uses zero copy.</summary>
    public bool ZeroCopyLocksRings { get; private init; }

    /// <summary>
    /// True if the driver itself turns off the offloads that conflict with XDP. There is then a conflict only if a config turns them on.
    /// </summary>
    public bool TurnsOffloadsOff { get; private init; }

    /// <summary>
    /// True if the packet headers are also stored in a fragment when the MTU requires fragments. The kernel cannot redirect such a frame.
    /// </summary>
    public bool PutsHeadersInFragments { get; private init; }

    /// <summary>Counts the free TX queues that XDP needs; null when it needs none.</summary>
    public Func<NicSetup, int>? TxQueuesForXdp { get; private init; }

    private IReadOnlyList<string> ExcludedOffloads { get; init; } = [];

    private int? MostCpus { get; init; }

    private bool ExcludesVirtualFunctions { get; init; }

    private bool NeedsCombinedChannels { get; init; }

    private bool LacksZeroCopy { get; init; }

    /// <summary>Returns null for an unknown driver.</summary>
    public static NicDriver? Find(string? name) => Array.Find(s_all, driver => driver.Name == name);

    /// <summary>Lists the drivers that cannot run XDP while the offload is on.</summary>
    public static IReadOnlyList<string> ListExcluding(string offload) =>
        [.. s_all.Where(driver => driver.ExcludedOffloads.Contains(offload)).Select(driver => driver.Name)];

    /// <summary>Lists the reasons why the driver would reject a program as native XDP; empty if it accepts the program.</summary>
    public IEnumerable<NicRefusal> FindXdpRefusals(NicSetup setup, XdpProgram program)
    {
        if (Xdp is null || (program == XdpProgram.ZeroCopy && LacksZeroCopy))
        {
            yield return new($"{Name} has no {(Xdp is null ? "native XDP" : "zero copy")}", "use a NIC with the driver mlx5_core or ice");
            yield break;
        }

        var canUseFragments = Xdp.Frags && program == XdpProgram.WithFragments;
        var acceptsMtu = (Xdp with { Frags = canUseFragments }).Takes(setup.Mtu);
        if (!acceptsMtu)
        {
            var what = Xdp.Frags ? "a program without fragment support" : "native XDP";
            var most = Math.Max(Xdp.MaxMtu, 1500);
            yield return new(
                $"{Name} supports {what} only up to MTU {most}",
                $"lower the MTU to {most} or less",
                IsCertain: Xdp.MaxMtu > 0
            );
        }

        foreach (var offload in ExcludedOffloads.Intersect(setup.Offloads))
        {
            yield return new($"{Name} cannot run XDP with {offload}", $"set {offload} to false in nic.features or in your patch");
        }

        if (setup.Cpus > MostCpus)
        {
            yield return new($"{Name} refuses XDP with {setup.Cpus} possible CPUs", $"use a machine with at most {MostCpus} CPUs");
        }

        if (ExcludesVirtualFunctions && setup.HasVirtualFunctions)
        {
            yield return new($"{Name} refuses XDP while virtual functions are enabled", "set sriov_numvfs to 0");
        }

        if (NeedsCombinedChannels && setup.Channels.Any(channel => channel is { Key: "rx" or "tx", Value: > 0 }))
        {
            yield return new($"{Name} refuses XDP with separate RX and TX channels", "use only combined channels");
        }

        if (TxQueuesForXdp?.Invoke(setup) is { } needed && setup.FreeTxQueues < needed)
        {
            yield return new($"{Name} needs {needed} free TX queues for XDP, and has {setup.FreeTxQueues}", "lower nic.queues");
        }
    }

    /// <summary>Returns why the driver would refuse to change its number of queues; null if a config can change it.</summary>
    public NicRefusal? FindQueueRefusal(ReleaseVersion talos, IEnumerable<string> kernelArguments)
    {
        if (QueuesLockedBy is null)
        {
            return null;
        }

        var (module, since) = QueuesLockedBy.Value;
        if (talos < since || kernelArguments.Any(argument => Blacklists(argument, module)))
        {
            return null;
        }

        return new(
            $"{Name} refuses to change the number of queues on a card with RDMA, while the module {module} is loaded",
            $"add module_blacklist={module} to kernelArgs of the node's profile, or remove nic.queues"
        );
    }

    private static bool Blacklists(string argument, string module) =>
        argument.Split('=') is ["module_blacklist" or "module-blacklist" or "modprobe.blacklist", var modules]
        && modules.Split(',').Contains(module);

    private static NicDriver WithXdp(string name, bool frags, int maxMtu, string? note = null) =>
        new(name) { Xdp = new(name, frags, maxMtu, note) };

    private NicDriver Needing(MissingFirmwareEffect otherwise, params string[] extensions) =>
        this with
        {
            Otherwise = otherwise,
            Extensions = [.. extensions.Select(name => $"siderolabs/{name}")],
        };
}

/// <summary>The properties of a NIC and its machine that a driver checks before it accepts an XDP program.</summary>
/// <param name="Cpus">The kernel's possible CPUs; 0 when unknown.</param>
internal sealed record NicSetup(int Mtu, int Cpus)
{
    /// <summary>The offloads that are on, by the kernel's names.</summary>
    public IReadOnlyList<string> Offloads { get; init; } = [];

    /// <summary>The channel counts, with the same keys as Talos' EthernetConfig.</summary>
    public IReadOnlyDictionary<string, int> Channels { get; init; } = new Dictionary<string, int>();

    public bool HasVirtualFunctions { get; init; }

    /// <summary>The number of TX queues that are free for XDP; null when unknown. ethtool does not report this number.</summary>
    public int? FreeTxQueues { get; init; }
}

/// <param name="IsCertain">False if the driver's exact limit is unknown, so the driver might accept the setting after all.</param>
internal sealed record NicRefusal(string Reason, string Fix, bool IsCertain = true);

internal enum XdpProgram
{
    /// <summary>The program accepts frames that span several pages, as Slipway's filter and Cilium 1.19 or later do.</summary>
    WithFragments,

    WithoutFragments,

    /// <summary>Agave's zero-copy program, which also lacks fragment support (xdp/src/program.rs).</summary>
    ZeroCopy,
}

internal enum LossCounter
{
    /// <summary>The 'drop' column of /proc/net/dev, which is the sum of rx_missed_errors and rx_dropped.</summary>
    Drop,

    /// <summary>The 'fifo' column of /proc/net/dev.</summary>
    Fifo,

    /// <summary>
    /// Unless Ethernet pause frames are on, only 'ethtool -S' shows the lost packets, and the Talos API does not expose those counters.
    /// </summary>
    EthtoolOnly,

    /// <summary>Only the hypervisor sees the loss. The 'drop' column counts the packets that the filter dropped.</summary>
    HostOnly,
}

/// <summary>How a NIC behaves without its driver's extensions.</summary>
internal enum MissingFirmwareEffect
{
    /// <summary>The NIC works, but without the vendor's later firmware fixes.</summary>
    Unpatched,

    /// <summary>The NIC has one queue and refuses XDP (Linux: ice_main.c, ice_xdp_safe_mode).</summary>
    SafeMode,

    NoLink,
}
