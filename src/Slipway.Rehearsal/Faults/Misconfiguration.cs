namespace Slipway.Rehearsal;

/// <summary>Problems to simulate on a machine, such as those that <c>slipway doctor</c> detects.</summary>
public enum Misconfiguration
{
    /// <summary>Every link stays at MTU 1500, whatever the config says.</summary>
    LowMtu,

    /// <summary>The first link came up at 100 Mbit/s.</summary>
    SlowLink,

    /// <summary>Packets are corrupted in transit and overrun the NIC's ring buffer.</summary>
    LinkErrors,

    /// <summary>The NICs use a driver without support for XDP fragments.</summary>
    OldDriver,

    /// <summary>The NIC rejects all ring, channel and feature settings of EthernetConfig.</summary>
    StubbornNic,

    /// <summary>The NIC has one queue.</summary>
    SingleQueue,

    /// <summary>The clock differs from its time server by five seconds.</summary>
    ClockOff,

    /// <summary>The clock is two hours behind, and no time server corrects it.</summary>
    ClockHoursOff,

    /// <summary>The default NTP server is blocked, so the clock is not synchronized until the config names another server.</summary>
    TimeUnsynced,

    /// <summary>The node reports its last disk as the system disk, instead of the disk that Talos was installed on.</summary>
    OtherDisk,

    /// <summary>The kubelet runs and is not healthy.</summary>
    SickService,

    /// <summary>The installed image has none of the extensions that the config configures.</summary>
    NoExtension,

    /// <summary>A CPU without SHA instructions and with few threads.</summary>
    WeakCpu,

    /// <summary>KubePrism cannot reach any API server.</summary>
    KubePrismSick,

    /// <summary>The config's labels were removed from the Kubernetes Node.</summary>
    LabelsGone,

    /// <summary>The node's API server fails to start if its settings change after the install.</summary>
    ApiServerRefusesChanges,

    /// <summary>
    /// A validator runs on the node. It has leader slots every five minutes for the first half hour, and lags after a reboot.
    /// </summary>
    ValidatorLeads,

    /// <summary>A validator runs on the node, but its RPC does not respond.</summary>
    ValidatorSilent,

    /// <summary>The image of an upgrade does not boot, and the node falls back to its previous image.</summary>
    NewImageDoesNotBoot,

    /// <summary>The image of an upgrade lacks all of its expected extensions.</summary>
    ExtensionsDropped,

    /// <summary>The node's registry has only the Kubernetes images that the node was installed with.</summary>
    NoKubernetesImage,

    /// <summary>Talos' firewall was not set up, whatever the config says.</summary>
    NoFirewall,

    /// <summary>The Cilium agent is ready, but does not enforce any policy on the node yet.</summary>
    PoliciesLate,

    /// <summary>The Cilium agent runs in audit mode, regardless of the Helm release's values.</summary>
    PoliciesInAudit,

    /// <summary>The NIC lacks the bandwidth manager's fq qdiscs, although the agent reports the bandwidth manager as enabled.</summary>
    NoFairQueue,

    /// <summary>Another program is attached to the NIC's XDP hook, so the packet filter runs after that program.</summary>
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

    /// <summary>etcd runs and has quorum, but member and status requests time out.</summary>
    SlowEtcd,

    /// <summary>The node reports that etcd exits at each start, and its etcd does not respond.</summary>
    EtcdExits,

    /// <summary>The installer's registry is unreachable.</summary>
    RegistryAway,

    /// <summary>The registry of the kubelet's image is unreachable.</summary>
    KubeletRegistryAway,

    /// <summary>All disks but the first have an MBR table with a partition.</summary>
    MbrDataDisks,

    /// <summary>containerd fails to create sandboxes for the static pods, which only the kubelet's log reports.</summary>
    SandboxFails,

    /// <summary>The validator freezes when it first holds the staked identity, and stays frozen until its pod ends.</summary>
    HolderHangs,

    /// <summary>
    /// When the validator takes over the staked identity, it lacks a block that this identity produced on another node. Its replay stalls
    /// until it switches to an unstaked identity.
    /// </summary>
    HolderStands,

    /// <summary>The Solana cluster stops producing blocks. A validator with --wait-for-supermajority waits after it starts.</summary>
    ChainHalts,

    /// <summary>The Solana cluster resumes after <see cref="ChainHalts"/>.</summary>
    ChainResumes,

    /// <summary>The first installer fails after partitioning. It leaves META, the config on STATE, and an empty EFI partition.</summary>
    InstallerStopsHalfway,

    /// <summary>Like <see cref="InstallerStopsHalfway"/>, but fails before Talos creates STATE, so no config is saved.</summary>
    InstallerStopsBeforeState,

    /// <summary>The boot medium is an ISO instead of iPXE, so Talos halts when it finds META on a disk.</summary>
    BootsFromIso,

    /// <summary>
    /// The kernel lacks the efibc module, so after a kexec Talos still reports the boot entry that the firmware originally started.
    /// </summary>
    StaleBootEntry,

    /// <summary>The machine loses its power for a minute while its first upgrade is written.</summary>
    PowerCutInUpgrade,

    /// <summary>The image of an upgrade hangs at every boot, and someone chooses the previous system in the boot menu.</summary>
    NewImageHangs,

    /// <summary>
    /// The node's validator has the RPC of Firedancer, which lacks some of Agave's methods. If the spec runs no validator on the node,
    /// combine this fault with <see cref="ValidatorLeads"/>.
    /// </summary>
    FiredancerRpc,
}
