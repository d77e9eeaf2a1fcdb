namespace Slipway.Talos.Cosi;

/// <summary>Resource types that Slipway reads (Talos: pkg/machinery/resources).</summary>
public static class CosiKinds
{
    /// <summary>
    /// The machine config, readable only by administrators. The id <c>v1alpha1</c> is the active config, and <c>persistent</c> (since Talos
    /// 1.10) is the one on disk.
    /// </summary>
    public static CosiKind MachineConfig { get; } = new("config", "MachineConfigs.config.talos.dev");

    public static CosiKind MachineType { get; } = new("config", "MachineTypes.config.talos.dev", "machine-type");

    public static CosiKind MachineStatus { get; } = new("runtime", "MachineStatuses.runtime.talos.dev", "machine");

    public static CosiKind Version { get; } = new("runtime", "Versions.runtime.talos.dev", "version");

    /// <summary>The id of the current boot. Since Talos 1.14.</summary>
    public static CosiKind BootId { get; } = new("runtime", "BootIDs.runtime.talos.dev", "boot-id") { SinceMinor = 14 };

    /// <summary>The status of the installation to disk. Since Talos 1.14.</summary>
    public static CosiKind UnattendedInstallStatus { get; } =
        new("runtime", "UnattendedInstallStatuses.runtime.talos.dev", "unattended-install") { SinceMinor = 14 };

    /// <summary>The META key 0x0a, which holds the network configuration. It is also readable in maintenance mode.</summary>
    internal static CosiKind NetworkKey { get; } = new("runtime", "MetaKeys.runtime.talos.dev", "0x0a");

    public static CosiKind ExtensionStatus { get; } = new("runtime", "ExtensionStatuses.runtime.talos.dev");

    /// <summary>The kernel command line. Since Talos 1.11.</summary>
    public static CosiKind KernelCmdline { get; } = new("runtime", "KernelCmdlines.runtime.talos.dev", "cmdline");

    internal static CosiKind PlatformMetadata { get; } = new("runtime", "PlatformMetadatas.talos.dev", "platformmetadata");

    public static CosiKind SecurityState { get; } = new("runtime", "SecurityStates.talos.dev", "securitystate");

    /// <summary>The booted entry. Since Talos 1.11, and only if a unified kernel image was booted.</summary>
    public static CosiKind BootedEntry { get; } = new("runtime", "BootedEntries.talos.dev", "bootedentry");

    internal static CosiKind ExtraManifestsConfig { get; } =
        new("controlplane", "ExtraManifestsConfigs.kubernetes.talos.dev", "extra-manifests");

    internal static CosiKind ManifestStatus { get; } = new("controlplane", "ManifestStatuses.kubernetes.talos.dev", "manifests");

    public static CosiKind KernelParamStatus { get; } = new("runtime", "KernelParamStatuses.runtime.talos.dev");

    public static CosiKind Service { get; } = new("runtime", "Services.v1alpha1.talos.dev");

    public static CosiKind CpuStatistics { get; } = new("perf", "CPUStats.perf.talos.dev", "latest");

    public static CosiKind TimeStatus { get; } = new("runtime", "TimeStatuses.v1alpha1.talos.dev", "node");

    public static CosiKind Disk { get; } = new("runtime", "Disks.block.talos.dev");

    public static CosiKind SystemDisk { get; } = new("runtime", "SystemDisks.block.talos.dev", "system-disk");

    /// <summary>Disks and their partitions, with what Talos found on each.</summary>
    public static CosiKind DiscoveredVolume { get; } = new("runtime", "DiscoveredVolumes.block.talos.dev");

    /// <summary>Disks and partitions as the kernel knows them.</summary>
    internal static CosiKind BlockDevice { get; } = new("runtime", "BlockDevices.block.talos.dev");

    /// <summary>The status of system and user volumes, including the partition of each volume that has one.</summary>
    public static CosiKind VolumeStatus { get; } = new("runtime", "VolumeStatuses.block.talos.dev");

    /// <summary>The mounted volumes, by volume id. Since Talos 1.10.</summary>
    public static CosiKind MountStatus { get; } = new("runtime", "MountStatuses.block.talos.dev");

    /// <summary>The CPU sockets, as reported by SMBIOS.</summary>
    public static CosiKind Processor { get; } = new("hardware", "Processors.hardware.talos.dev");

    public static CosiKind MemoryModule { get; } = new("hardware", "MemoryModules.hardware.talos.dev");

    public static CosiKind SystemInformation { get; } = new("hardware", "SystemInformations.hardware.talos.dev", "systeminformation");

    public static CosiKind LinkStatus { get; } = new("network", "LinkStatuses.net.talos.dev");

    public static CosiKind AddressStatus { get; } = new("network", "AddressStatuses.net.talos.dev");

    public static CosiKind AddressSpec { get; } = new("network", "AddressSpecs.net.talos.dev");

    /// <summary>The configured DNS or NTP servers, with one resource for each source, before Talos merges them.</summary>
    internal static CosiKind ResolverSpec { get; } = new("network-config", "ResolverSpecs.net.talos.dev");

    /// <inheritdoc cref="ResolverSpec"/>
    internal static CosiKind TimeServerSpec { get; } = new("network-config", "TimeServerSpecs.net.talos.dev");

    public static CosiKind RouteStatus { get; } = new("network", "RouteStatuses.net.talos.dev");

    public static CosiKind Hostname { get; } = new("network", "HostnameStatuses.net.talos.dev", "hostname");

    /// <summary>A NIC's rings, channels and features. Since Talos 1.10.</summary>
    public static CosiKind EthernetStatus { get; } = new("network", "EthernetStatuses.net.talos.dev");

    internal static CosiKind ClusterMember { get; } = new("cluster", "Members.cluster.talos.dev");

    public static CosiKind EtcdMember { get; } = new("etcd", "EtcdMembers.etcd.talos.dev", "local");

    public static CosiKind NodeStatus { get; } = new("k8s", "NodeStatuses.kubernetes.talos.dev");

    public static CosiKind KubePrismStatuses { get; } = new("k8s", "KubePrismStatuses.kubernetes.talos.dev", "k8s-loadbalancer");

    public static CosiKind NfTablesChain { get; } = new("network", "NfTablesChains.net.talos.dev");

    /// <summary>
    /// Static pod definitions. Control plane pods have the component name as their id; the ids of user pods include the namespace.
    /// </summary>
    public static CosiKind StaticPod { get; } = new("k8s", "StaticPods.kubernetes.talos.dev");

    public static CosiKind StaticPodStatus { get; } = new("k8s", "StaticPodStatuses.kubernetes.talos.dev");
}

/// <summary>
/// A resource type and its namespace. Both must be exact, because the server supports neither aliases nor a default namespace.
/// </summary>
/// <param name="SingletonId">The id of the only resource, where there is just one.</param>
public sealed record CosiKind(string Namespace, string Type, string? SingletonId = null)
{
    /// <summary>The first minor version of Talos 1 that has this type, where an older node would be asked for it often.</summary>
    internal int SinceMinor { get; init; }
}
