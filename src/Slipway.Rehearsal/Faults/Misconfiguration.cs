namespace Slipway.Rehearsal;

/// <summary>Something that is wrong with a machine but keeps it from nothing: <c>slipway doctor</c> is there to find it.</summary>
public enum Misconfiguration
{
    /// <summary>Every link stays at MTU 1500, whatever the config says.</summary>
    LowMtu,

    /// <summary>The first link came up at 100 Mbit/s.</summary>
    SlowLink,

    /// <summary>Packets are damaged on the way and overrun the ring.</summary>
    LinkErrors,

    /// <summary>The NICs are of a kind whose driver knows no fragments.</summary>
    OldDriver,

    /// <summary>The NIC takes none of EthernetConfig's rings, channels and features.</summary>
    StubbornNic,

    /// <summary>The NIC has one queue.</summary>
    SingleQueue,

    /// <summary>The clock is five seconds off its server's.</summary>
    ClockOff,

    /// <summary>The clock is two hours behind, and no time server corrects it.</summary>
    ClockHoursOff,

    /// <summary>The default NTP server is blocked, so the clock is not synchronized until the config names another server.</summary>
    TimeUnsynced,

    /// <summary>Talos sits on another disk than the one that it was installed on.</summary>
    OtherDisk,

    /// <summary>The kubelet runs and is not healthy.</summary>
    SickService,

    /// <summary>The installed image has none of the extensions that the config configures.</summary>
    NoExtension,

    /// <summary>A CPU without SHA instructions and with few threads.</summary>
    WeakCpu,

    /// <summary>KubePrism finds no API server that answers.</summary>
    KubePrismSick,

    /// <summary>Somebody took the config's labels off the node in Kubernetes.</summary>
    LabelsGone,

    /// <summary>The node's API server starts with the settings that it was installed with, and with no others.</summary>
    ApiServerRefusesChanges,

    /// <summary>A validator runs on the node. It leads every five minutes of the first half hour, and lags after a reboot.</summary>
    ValidatorLeads,

    /// <summary>A validator runs on the node, and its RPC does not answer.</summary>
    ValidatorSilent,

    /// <summary>An image that the node is upgraded to does not boot, and the node boots its former one again.</summary>
    NewImageDoesNotBoot,

    /// <summary>An image that the node is upgraded to has none of the extensions that it should have.</summary>
    ExtensionsDropped,

    /// <summary>The node's registry has no image of Kubernetes beyond those that the node was installed with.</summary>
    NoKubernetesImage,

    /// <summary>Talos' firewall was not set up, whatever the config says.</summary>
    NoFirewall,

    /// <summary>The Cilium agent is ready, and no policy holds on the node yet.</summary>
    PoliciesLate,

    /// <summary>The Cilium agent counts violations, whatever the release's values say.</summary>
    PoliciesInAudit,

    /// <summary>The NIC's queues are not those of the bandwidth manager, whatever the agent says.</summary>
    NoFairQueue,

    /// <summary>Another program holds the NIC's XDP hook, so the packet filter sits behind it.</summary>
    XdpSlotTaken,

    /// <summary>Hubble's relay does not reach the node.</summary>
    HubbleUnconnected,

    /// <summary>kube-proxy ran here once, and left its iptables rules.</summary>
    KubeProxyRules,

    /// <summary>All disks but the first have 8.6 GB.</summary>
    SmallDataDisks,

    /// <summary>Talos cannot format the data disks.</summary>
    VolumeFails,

    /// <summary>The kubelet exits at each start.</summary>
    KubeletExits,

    /// <summary>etcd runs and has its quorum, and answers no question about its members or its status in time.</summary>
    SlowEtcd,

    /// <summary>The node says that etcd exits at each start, and its etcd answers no question.</summary>
    EtcdExits,

    /// <summary>The registry of the installer does not answer.</summary>
    RegistryAway,

    /// <summary>The registry of the kubelet's image does not answer.</summary>
    KubeletRegistryAway,

    /// <summary>All disks but the first have an MBR table with a partition.</summary>
    MbrDataDisks,

    /// <summary>containerd makes no sandbox for the static pods, and only the kubelet's log says so.</summary>
    SandboxFails,

    /// <summary>The validator freezes when it first is the holder, and stays so until its pod ends.</summary>
    HolderHangs,

    /// <summary>The validator lacks a block of its own when it first is the holder, and stands until it lets go.</summary>
    HolderStands,

    /// <summary>The Solana cluster makes no more blocks. A validator with --wait-for-supermajority waits after its start.</summary>
    ChainHalts,

    /// <summary>The Solana cluster goes on after <see cref="ChainHalts"/>.</summary>
    ChainResumes,

    /// <summary>The first installer fails after partitioning. It leaves META, the config on STATE, and an empty EFI partition.</summary>
    InstallerStopsHalfway,

    /// <summary>As <see cref="InstallerStopsHalfway"/>, but before Talos has made STATE, so no config is saved.</summary>
    InstallerStopsBeforeState,

    /// <summary>The boot medium is an ISO in the place of iPXE, so Talos halts when it finds META on a disk.</summary>
    BootsFromIso,

    /// <summary>The kernel lacks efibc, so after a kexec Talos goes on naming the entry that the firmware booted.</summary>
    StaleBootEntry,

    /// <summary>The machine loses its power for a minute while its first upgrade is written.</summary>
    PowerCutInUpgrade,

    /// <summary>The image of an upgrade hangs at every boot, and someone chooses the previous system in the boot menu.</summary>
    NewImageHangs,

    /// <summary>The node's validator has the RPC of Firedancer, which lacks some of Agave's methods.</summary>
    FiredancerRpc,
}
