using Slipway.Rehearsal.Nodes;

namespace Slipway.Rehearsal.Resources;

/// <summary>Turns a node's state into what its resources say. One file a subject.</summary>
internal static partial class ResourceRendering
{
    public static IEnumerable<ResourceBody> Render(RehearsedNode node, ResourceType type) =>
        Renderers.TryGetValue(type, out var render)
            ? render(node).Select(body => body with { Yaml = OmittedFields.Drop(type, body.Yaml) })
            : [];

    private static readonly Dictionary<ResourceType, Func<RehearsedNode, IEnumerable<ResourceBody>>> Renderers = new()
    {
        [ResourceTypes.ResourceDefinition] = Definitions,
        [ResourceTypes.Namespace] = _ => ResourceTypes.Namespaces.Select(name => new ResourceBody(name, $"description: \"\"\n")),
        [ResourceTypes.MachineConfig] = MachineConfigs,
        [ResourceTypes.MachineType] = MachineTypes,
        [ResourceTypes.MachineStatus] = MachineStatuses,
        [ResourceTypes.Diagnostic] = Diagnostics,
        [ResourceTypes.KernelParamStatus] = KernelParams,
        [ResourceTypes.KernelCmdline] = KernelCmdlines,
        [ResourceTypes.ExtensionStatus] = Extensions,
        [ResourceTypes.LoadedKernelModule] = KernelModules,
        [ResourceTypes.SecurityState] = SecurityStates,
        [ResourceTypes.BootId] = BootIds,
        [ResourceTypes.BootedEntry] = BootedEntries,
        [ResourceTypes.UnattendedInstallStatus] = UnattendedInstalls,
        [ResourceTypes.MetaKey] = MetaKeys,
        [ResourceTypes.Version] = Versions,
        [ResourceTypes.Disk] = Disks,
        [ResourceTypes.SystemDisk] = SystemDisks,
        [ResourceTypes.DiscoveredVolume] = DiscoveredVolumes,
        [ResourceTypes.VolumeStatus] = VolumeStatuses,
        [ResourceTypes.MountStatus] = MountStatuses,
        [ResourceTypes.CpuStatistics] = CpuStatistics,
        [ResourceTypes.Service] = Services,
        [ResourceTypes.TimeStatus] = TimeStatuses,
        [ResourceTypes.NodeStatus] = NodeStatuses,
        [ResourceTypes.KubePrismStatuses] = KubePrism,
        [ResourceTypes.NfTablesChain] = Chains,
        [ResourceTypes.Nodename] = Nodenames,
        [ResourceTypes.StaticPod] = StaticPods,
        [ResourceTypes.StaticPodStatus] = StaticPodStatuses,
        [ResourceTypes.LinkStatus] = Links,
        [ResourceTypes.EthernetStatus] = Ethernets,
        [ResourceTypes.NetworkStatus] = NetworkStatuses,
        [ResourceTypes.HostnameStatus] = Hostnames,
        [ResourceTypes.NodeAddress] = NodeAddresses,
        [ResourceTypes.AddressStatus] = AddressStatuses,
        [ResourceTypes.Processor] = Processors,
        [ResourceTypes.MemoryModule] = MemoryModules,
        [ResourceTypes.SystemInformation] = SystemInformations,
        [ResourceTypes.PciDevice] = PciDevices,
        [ResourceTypes.Member] = Members,
        [ResourceTypes.EtcdMember] = EtcdMembers,
        [ResourceTypes.ClusterInfo] = ClusterInfos,
        [ResourceTypes.KubeletSpec] = KubeletSpecs,
        [ResourceTypes.ApiServerConfig] = node => ComponentConfigs(node, "kube-apiserver", ""),
        [ResourceTypes.ControllerManagerConfig] = node => ComponentConfigs(node, "kube-controller-manager", "enabled: true\n"),
        [ResourceTypes.SchedulerConfig] = node => ComponentConfigs(node, "kube-scheduler", "enabled: true\n"),
    };

    private static string Bool(bool value) => value ? "true" : "false";

    /// <summary>As go-humanize prints sizes: <c>8.6 GB</c>, <c>32 GB</c>.</summary>
    private static string PrettySize(long bytes)
    {
        var power = (int)Math.Log10(Math.Max(bytes, 1)) / 3;
        var size = Math.Round(bytes / Math.Pow(1000, power), 1, MidpointRounding.AwayFromZero);
        string[] units = ["B", "kB", "MB", "GB", "TB", "PB", "EB"];
        return $"{size.ToString(size < 10 ? "F1" : "F0", System.Globalization.CultureInfo.InvariantCulture)} {units[power]}";
    }

    /// <summary>A JSON string is a YAML double-quoted scalar too.</summary>
    private static string Quote(string text) => System.Text.Json.JsonSerializer.Serialize(text, Relaxed);

    private static readonly System.Text.Json.JsonSerializerOptions Relaxed = new()
    {
        Encoder = System.Text.Encodings.Web.JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };
}
