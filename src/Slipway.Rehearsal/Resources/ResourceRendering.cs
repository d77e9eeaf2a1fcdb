using Slipway.Rehearsal.Nodes;

namespace Slipway.Rehearsal.Resources;

/// <summary>Renders a node's state as COSI resources. Each file of this class covers one topic.</summary>
internal static partial class ResourceRendering
{
    /// <summary>The resource types that a node supports, which are those with a renderer.</summary>
    public static IEnumerable<ResourceType> Types => s_renderers.Keys;

    public static IEnumerable<ResourceBody> Render(RehearsedNode node, ResourceType type) =>
        s_renderers[type](node).Select(body => body with { Yaml = OmittedFields.Drop(type, body.Yaml) });

    private static readonly Dictionary<ResourceType, Func<RehearsedNode, IEnumerable<ResourceBody>>> s_renderers = new()
    {
        [ResourceTypes.ResourceDefinition] = Definitions,
        [ResourceTypes.Namespace] = _ => ResourceTypes.Namespaces.Select(name => new ResourceBody(name, $"description: \"\"\n")),
        [ResourceTypes.MachineConfig] = MachineConfigs,
        [ResourceTypes.OsRoot] = OsRoots,
        [ResourceTypes.MachineType] = MachineTypes,
        [ResourceTypes.MachineStatus] = MachineStatuses,
        [ResourceTypes.Diagnostic] = Diagnostics,
        [ResourceTypes.KernelParamStatus] = KernelParams,
        [ResourceTypes.KernelCmdline] = KernelCmdlines,
        [ResourceTypes.PlatformMetadata] = node => [new("platformmetadata", $"platform: {NodeFiles.Platform(node)}\n")],
        [ResourceTypes.ExtensionStatus] = Extensions,
        [ResourceTypes.LoadedKernelModule] = KernelModules,
        [ResourceTypes.SecurityState] = SecurityStates,
        [ResourceTypes.BootId] = BootIds,
        [ResourceTypes.BootedEntry] = BootedEntries,
        [ResourceTypes.UnattendedInstallStatus] = UnattendedInstalls,
        [ResourceTypes.MetaKey] = MetaKeys,
        [ResourceTypes.Version] = Versions,
        [ResourceTypes.Disk] = Disks,
        [ResourceTypes.BlockDevice] = BlockDevices,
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
        [ResourceTypes.AddressSpec] = AddressSpecs,
        [ResourceTypes.OperatorSpec] = OperatorSpecs,
        [ResourceTypes.ResolverSpec] = ResolverSpecs,
        [ResourceTypes.TimeServerSpec] = TimeServerSpecs,
        [ResourceTypes.RouteStatus] = RouteStatuses,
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
        [ResourceTypes.Manifest] = _ => [],
        [ResourceTypes.ExtraManifestsConfig] = ExtraManifestsConfigs,
        [ResourceTypes.ManifestStatus] = ManifestStatuses,
    };

    private static string Bool(bool value) => value ? "true" : "false";

    /// <summary>Formats a size as go-humanize does: <c>8.6 GB</c>, <c>32 GB</c>.</summary>
    private static string PrettySize(long bytes)
    {
        var power = (int)Math.Log10(Math.Max(bytes, 1)) / 3;
        var size = Math.Floor((bytes / Math.Pow(1000, power) * 10) + 0.5) / 10;
        string[] units = ["B", "kB", "MB", "GB", "TB", "PB", "EB"];
        return $"{size.ToString(size < 10 ? "F1" : "F0", System.Globalization.CultureInfo.InvariantCulture)} {units[power]}";
    }

    /// <summary>Quotes text for YAML. A JSON string is also a valid YAML double-quoted scalar.</summary>
    private static string Quote(string text) => System.Text.Json.JsonSerializer.Serialize(text, s_relaxed);

    private static readonly System.Text.Json.JsonSerializerOptions s_relaxed = new()
    {
        Encoder = System.Text.Encodings.Web.JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };
}

/// <summary>
/// Removes the fields that Talos tags <c>omitempty</c> when they are false, 0 or empty (pkg/machinery/resources/*). A client that treats a
/// missing field as unknown then fails here as it would on a real node.
/// </summary>
internal static class OmittedFields
{
    private static readonly Dictionary<ResourceType, string[]> s_tagged = new()
    {
        [ResourceTypes.SecurityState] =
        [
            "ukiSigningKeyFingerprint",
            "pcrSigningKeyFingerprint",
            "selinuxState",
            "bootedWithUKI",
            "moduleSignatureEnforced",
        ],
        [ResourceTypes.UnattendedInstallStatus] = ["image", "phase", "error"],
        [ResourceTypes.LinkStatus] = ["altNames", "masterIndex", "busPath", "driver", "speedMbit"],
        [ResourceTypes.LoadedKernelModule] = ["dependencies"],
        [ResourceTypes.SystemInformation] = ["manufacturer", "productName", "version", "serialnumber", "uuid", "wakeUpType", "skuNumber"],
        [ResourceTypes.Processor] = ["manufacturer", "productName", "coreCount", "coreEnabled", "threadCount"],
        [ResourceTypes.Disk] = ["model", "serial", "wwid"],
    };

    /// <summary>The zero values. Go also omits an enum's first value, such as the install phase <c>pending</c>.</summary>
    private static readonly HashSet<string> s_zeros = ["", "false", "0", "\"\"", "[]", "{}", "pending"];

    /// <param name="yaml">A spec with one line per top-level field.</param>
    public static string Drop(ResourceType type, string yaml)
    {
        if (!s_tagged.TryGetValue(type, out var fields))
        {
            return yaml;
        }

        var kept = yaml.Split('\n', StringSplitOptions.RemoveEmptyEntries).Where(line => !IsDropped(line, fields)).ToList();
        return kept.Count == 0 ? "{}\n" : string.Join('\n', kept) + "\n";
    }

    private static bool IsDropped(string line, string[] fields) =>
        line.Split(':', 2) is [var name, var value] && fields.Contains(name) && s_zeros.Contains(value.Trim());
}
