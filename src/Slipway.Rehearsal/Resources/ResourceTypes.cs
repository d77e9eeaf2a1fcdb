using Slipway.MachineConfig.Versions;

namespace Slipway.Rehearsal.Resources;

/// <summary>The resources that rehearsed nodes know (Talos pkg/machinery/resources).</summary>
internal static class ResourceTypes
{
    public static readonly ResourceType ResourceDefinition = new("ResourceDefinitions.meta.cosi.dev", "meta", "meta");
    public static readonly ResourceType Namespace = new("Namespaces.meta.cosi.dev", "meta", "meta");
    public static readonly ResourceType MachineConfig = new("MachineConfigs.config.talos.dev", "config", "", Sensitive: true);
    public static readonly ResourceType MachineType = new("MachineTypes.config.talos.dev", "config", "config.MachineTypeController");
    public static readonly ResourceType MachineStatus = new(
        "MachineStatuses.runtime.talos.dev",
        "runtime",
        "runtime.MachineStatusController"
    );
    public static readonly ResourceType Diagnostic = new("Diagnostics.runtime.talos.dev", "runtime", "runtime.DiagnosticsController");
    public static readonly ResourceType KernelParamStatus = new(
        "KernelParamStatuses.runtime.talos.dev",
        "runtime",
        "runtime.KernelParamSpecController"
    );
    public static readonly ResourceType KernelCmdline = new(
        "KernelCmdlines.runtime.talos.dev",
        "runtime",
        "runtime.KernelCmdlineController",
        Since: 11
    );
    public static readonly ResourceType ExtensionStatus = new(
        "ExtensionStatuses.runtime.talos.dev",
        "runtime",
        "runtime.ExtensionStatusController"
    );
    public static readonly ResourceType LoadedKernelModule = new(
        "LoadedKernelModules.runtime.talos.dev",
        "runtime",
        "runtime.LoadedKernelModuleController"
    );
    public static readonly ResourceType PlatformMetadata = new(
        "PlatformMetadatas.talos.dev",
        "runtime",
        "network.PlatformConfigController"
    );
    public static readonly ResourceType SecurityState = new("SecurityStates.talos.dev", "runtime", "runtime.SecurityStateController");
    public static readonly ResourceType BootedEntry = new("BootedEntries.talos.dev", "runtime", "runtime.BootedEntryController", Since: 11);
    public static readonly ResourceType BootId = new("BootIDs.runtime.talos.dev", "runtime", "runtime.BootIDController", Since: 14);
    public static readonly ResourceType UnattendedInstallStatus = new(
        "UnattendedInstallStatuses.runtime.talos.dev",
        "runtime",
        "runtime.UnattendedInstallController",
        Since: 14
    );
    public static readonly ResourceType MetaKey = new("MetaKeys.runtime.talos.dev", "runtime", "");
    public static readonly ResourceType Version = new("Versions.runtime.talos.dev", "runtime", "runtime.VersionController");
    public static readonly ResourceType Disk = new("Disks.block.talos.dev", "runtime", "block.DisksController");
    public static readonly ResourceType BlockDevice = new("BlockDevices.block.talos.dev", "runtime", "block.DevicesController");
    public static readonly ResourceType SystemDisk = new("SystemDisks.block.talos.dev", "runtime", "block.SystemDiskController");
    public static readonly ResourceType DiscoveredVolume = new("DiscoveredVolumes.block.talos.dev", "runtime", "block.DiscoveryController");
    public static readonly ResourceType VolumeStatus = new("VolumeStatuses.block.talos.dev", "runtime", "block.VolumeManagerController");
    public static readonly ResourceType MountStatus = new("MountStatuses.block.talos.dev", "runtime", "block.MountController");
    public static readonly ResourceType CpuStatistics = new("CPUStats.perf.talos.dev", "perf", "perf.StatsController");
    public static readonly ResourceType Service = new("Services.v1alpha1.talos.dev", "runtime", "v1alpha1.ServiceController");
    public static readonly ResourceType TimeStatus = new("TimeStatuses.v1alpha1.talos.dev", "runtime", "time.SyncController");
    public static readonly ResourceType NodeStatus = new("NodeStatuses.kubernetes.talos.dev", "k8s", "k8s.NodeStatusController");
    public static readonly ResourceType Nodename = new("Nodenames.kubernetes.talos.dev", "k8s", "k8s.NodenameController");
    public static readonly ResourceType KubePrismStatuses = new("KubePrismStatuses.kubernetes.talos.dev", "k8s", "k8s.KubePrismController");
    public static readonly ResourceType NfTablesChain = new(
        "NfTablesChains.net.talos.dev",
        "network",
        "network.NfTablesChainConfigController"
    );
    public static readonly ResourceType StaticPod = new("StaticPods.kubernetes.talos.dev", "k8s", "k8s.ControlPlaneStaticPodController");
    public static readonly ResourceType StaticPodStatus = new(
        "StaticPodStatuses.kubernetes.talos.dev",
        "k8s",
        "k8s.KubeletStaticPodController"
    );
    public static readonly ResourceType LinkStatus = new("LinkStatuses.net.talos.dev", "network", "network.LinkStatusController");
    public static readonly ResourceType EthernetStatus = new(
        "EthernetStatuses.net.talos.dev",
        "network",
        "network.EthernetStatusController",
        Since: 10
    );
    public static readonly ResourceType NetworkStatus = new("NetworkStatuses.net.talos.dev", "network", "network.StatusController");
    public static readonly ResourceType HostnameStatus = new("HostnameStatuses.net.talos.dev", "network", "network.HostnameSpecController");
    public static readonly ResourceType NodeAddress = new("NodeAddresses.net.talos.dev", "network", "network.NodeAddressController");
    public static readonly ResourceType AddressStatus = new("AddressStatuses.net.talos.dev", "network", "network.AddressStatusController");
    public static readonly ResourceType AddressSpec = new("AddressSpecs.net.talos.dev", "network", "network.AddressMergeController");
    public static readonly ResourceType OperatorSpec = new(
        "OperatorSpecs.net.talos.dev",
        "network",
        "OperatorMergeControllers.net.talos.dev",
        Sensitive: true
    );
    public static readonly ResourceType ResolverSpec = new(
        "ResolverSpecs.net.talos.dev",
        "network-config",
        "network.ResolverConfigController"
    );
    public static readonly ResourceType TimeServerSpec = new(
        "TimeServerSpecs.net.talos.dev",
        "network-config",
        "network.TimeServerConfigController"
    );
    public static readonly ResourceType RouteStatus = new("RouteStatuses.net.talos.dev", "network", "network.RouteStatusController");
    public static readonly ResourceType Processor = new("Processors.hardware.talos.dev", "hardware", "hardware.SystemInfoController");
    public static readonly ResourceType MemoryModule = new("MemoryModules.hardware.talos.dev", "hardware", "hardware.SystemInfoController");
    public static readonly ResourceType SystemInformation = new(
        "SystemInformations.hardware.talos.dev",
        "hardware",
        "hardware.SystemInfoController"
    );
    public static readonly ResourceType PciDevice = new("PCIDevices.hardware.talos.dev", "hardware", "hardware.PCIDevicesController");
    public static readonly ResourceType Member = new("Members.cluster.talos.dev", "cluster", "cluster.MemberController");
    public static readonly ResourceType EtcdMember = new("EtcdMembers.etcd.talos.dev", "etcd", "etcd.MemberController");
    public static readonly ResourceType OsRoot = new(
        "OSRootSecrets.secrets.talos.dev",
        "secrets",
        "secrets.RootOSController",
        Sensitive: true
    );
    public static readonly ResourceType ClusterInfo = new("Infos.cluster.talos.dev", "cluster", "cluster.InfoController");
    public static readonly ResourceType KubeletSpec = new(
        "KubeletSpecs.kubernetes.talos.dev",
        "k8s",
        "k8s.KubeletSpecController",
        Sensitive: true
    );
    public static readonly ResourceType ApiServerConfig = new(
        "APIServerConfigs.kubernetes.talos.dev",
        "controlplane",
        "k8s.ControlPlaneAPIServerController",
        Sensitive: true
    );
    public static readonly ResourceType ControllerManagerConfig = new(
        "ControllerManagerConfigs.kubernetes.talos.dev",
        "controlplane",
        "k8s.ControlPlaneControllerManagerController"
    );
    public static readonly ResourceType SchedulerConfig = new(
        "SchedulerConfigs.kubernetes.talos.dev",
        "controlplane",
        "k8s.ControlPlaneSchedulerController"
    );

    public static readonly ResourceType ExtraManifestsConfig = new(
        "ExtraManifestsConfigs.kubernetes.talos.dev",
        "controlplane",
        "k8s.ControlPlaneExtraManifestsController"
    );
    public static readonly ResourceType ManifestStatus = new(
        "ManifestStatuses.kubernetes.talos.dev",
        "controlplane",
        "k8s.ManifestApplyController"
    );

    /// <summary>
    /// Kubernetes bootstrap manifests. Simulated nodes list none, because the simulated Kubernetes creates its bootstrap objects itself.
    /// </summary>
    public static readonly ResourceType Manifest = new("Manifests.kubernetes.talos.dev", "controlplane", "k8s.ManifestController");

    public static readonly IReadOnlyList<string> Namespaces =
    [
        "cluster",
        "config",
        "controlplane",
        "etcd",
        "hardware",
        "k8s",
        "meta",
        "network",
        "network-config",
        "perf",
        "runtime",
        "secrets",
    ];

    /// <summary>Returns the resource type, or null if this Talos version does not have it.</summary>
    public static ResourceType? Find(string name, ReleaseVersion talos) =>
        ResourceRendering.Types.FirstOrDefault(type => type.Name == name && talos.IsAtLeast(1, type.Since));

    public static IEnumerable<ResourceType> ForVersion(ReleaseVersion talos) =>
        ResourceRendering.Types.Where(type => talos.IsAtLeast(1, type.Since)).OrderBy(type => type.Name, StringComparer.Ordinal);
}

/// <summary>A registered resource type, as ResourceDefinitions lists it.</summary>
/// <param name="Name">The exact registered name. Clients resolve aliases themselves.</param>
/// <param name="Namespace">The namespace of its instances. A node never fills it in for a request that omits it.</param>
/// <param name="Owner">The controller that writes it; empty where none does.</param>
/// <param name="Since">The Talos minor version that introduced the type. Older nodes return PermissionDenied with "not supported".</param>
/// <param name="Sensitive">True if only administrators may read it.</param>
internal sealed record ResourceType(string Name, string Namespace, string Owner, int Since = 0, bool Sensitive = false);
