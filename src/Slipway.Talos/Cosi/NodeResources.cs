using Slipway.Core.Doctor;
using Slipway.Core.Observing;
using Slipway.Core.Spec.Formats;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Versions;

namespace Slipway.Talos.Cosi;

/// <summary>
/// Typed access to a node's resources. A resource that the node does not support is returned as null or as an empty list.
/// </summary>
/// <example>
/// With a connection from <see cref="Connections.TalosChannelFactory"/>:
/// <code>
/// var resources = new NodeResources(new ResourceState(connection));
/// Console.WriteLine(await resources.MachineTypeAsync(CancellationToken.None)); // controlplane
/// </code>
/// </example>
public sealed class NodeResources(ResourceState state)
{
    public async Task<MachineStatusView?> StatusAsync(CancellationToken cancellationToken) =>
        await state.FindAsync(CosiKinds.MachineStatus, cancellationToken) is { } found ? MachineStatusView.Parse(found) : null;

    /// <summary><c>controlplane</c>, <c>worker</c>, or null when not configured.</summary>
    public async Task<string?> MachineTypeAsync(CancellationToken cancellationToken) =>
        (await state.FindAsync(CosiKinds.MachineType, cancellationToken))?.Text() switch
        {
            // Old name for the first control plane.
            "init" => "controlplane",
            "unknown" => null,
            var type => type,
        };

    public async Task<ReleaseVersion?> VersionAsync(CancellationToken cancellationToken) =>
        ReleaseVersion.TryParse((await state.FindAsync(CosiKinds.Version, cancellationToken))?.Text("version"), out var version)
            ? version
            : null;

    public async Task<SystemInformationView?> SystemAsync(CancellationToken cancellationToken) =>
        await state.FindAsync(CosiKinds.SystemInformation, cancellationToken) is { } found ? SystemInformationView.Parse(found) : null;

    public async Task<IReadOnlyList<LinkStatusView>> LinksAsync(CancellationToken cancellationToken) =>
        [.. (await state.ListAsync(CosiKinds.LinkStatus, cancellationToken)).Select(LinkStatusView.Parse)];

    public async Task<IReadOnlyList<AddressStatusView>> AddressesAsync(CancellationToken cancellationToken) =>
        [.. (await state.ListAsync(CosiKinds.AddressStatus, cancellationToken)).Select(AddressStatusView.Parse)];

    /// <summary>
    /// Lists the statically configured addresses. This excludes the "operator" layer, which is DHCP and virtual IPs (Talos:
    /// pkg/machinery/resources/network/configlayer.go).
    /// </summary>
    internal async Task<IReadOnlyList<string>> StaticAddressesAsync(CancellationToken cancellationToken) =>
        [
            .. (await state.ListAsync(CosiKinds.AddressSpec, cancellationToken))
                .Where(address => address.Text("layer") is "cmdline" or "platform" or "configuration")
                .Select(address => address.Text("address"))
                .OfType<string>(),
        ];

    /// <summary>Reads the DNS and NTP servers that DHCP, the platform and kernel arguments provide.</summary>
    internal async Task<IReadOnlyList<ProvidedServers>> ProvidedServersAsync(CancellationToken cancellationToken)
    {
        var resolvers = await state.ListAsync(CosiKinds.ResolverSpec, cancellationToken);
        var timeServers = await state.ListAsync(CosiKinds.TimeServerSpec, cancellationToken);
        var dns = resolvers.Select(resource => ParseServers(resource, ServerKind.Dns, "dnsServers"));
        var ntp = timeServers.Select(resource => ParseServers(resource, ServerKind.Ntp, "timeServers"));
        return [.. dns.Concat(ntp).OfType<ProvidedServers>().Where(servers => servers.Addresses.Count > 0)];
    }

    private static ProvidedServers? ParseServers(CosiResource resource, ServerKind kind, string field)
    {
        // From Talos 1.14 on, resolvers from a kernel argument appear only under nameServers.
        var nameServers = resource.Items("nameServers").Select(server => server.GetValueOrDefault("addr", ""));
        var addresses = resource.Texts(field).Union(nameServers).Where(address => AddressFormats.Host.IsValid(address)).ToList();
        return resource.Text("layer") switch
        {
            "cmdline" => new(kind, ServerSource.KernelArgument, addresses),
            "platform" => new(kind, ServerSource.Platform, addresses),
            // The id has the form dhcp4/eth0/resolvers (Talos: controllers/network/operator_spec.go).
            "operator" => new(kind, ServerSource.Dhcp, addresses, Link: resource.Id.Split('/').ElementAtOrDefault(1)),
            _ => null,
        };
    }

    /// <summary>
    /// Lists the routes, or returns null if the node reports none. An empty list cannot be real, because every kernel has loopback routes.
    /// </summary>
    internal async Task<IReadOnlyList<RouteObservation>?> RoutesAsync(CancellationToken cancellationToken)
    {
        var routes = await state.ListAsync(CosiKinds.RouteStatus, cancellationToken);
        if (routes.Count == 0)
        {
            return null;
        }

        return
        [
            .. from route in routes
            where route.Text("table") == "main" && route.Text("type") == "unicast" && route.Text("protocol") != "kernel"
            let defaultRoute = route.Text("family") == "inet6" ? "::/0" : "0.0.0.0/0"
            select new RouteObservation(route.Text("outLinkName") ?? "", route.Text("dst") ?? defaultRoute, route.Text("gateway")),
        ];
    }

    /// <summary>Logical CPUs and cores of all sockets; null when the firmware does not report them.</summary>
    public async Task<(int? Threads, int? Cores)> ProcessorsAsync(CancellationToken cancellationToken)
    {
        var sockets = await state.ListAsync(CosiKinds.Processor, cancellationToken);
        var threads = IsCapped("threadCount")
            ? (await state.FindAsync(CosiKinds.CpuStatistics, cancellationToken))?.Items("cpu").Count
            : Sum("threadCount");
        return (threads > 0 ? threads : null, Sum("coreEnabled") ?? Sum("coreCount"));

        // Talos reads only the one-byte counts of SMBIOS, where 255 means 255 or more (adapters/hardware/processor.go).
        bool IsCapped(string field) => sockets.Any(socket => socket.Number(field) == byte.MaxValue);

        int? Sum(string field) =>
            !IsCapped(field) && sockets.Sum(socket => (int)(socket.Number(field) ?? 0)) is > 0 and var number ? number : null;
    }

    /// <summary>The total size of all memory modules in MiB; null if the firmware does not report them.</summary>
    public async Task<long?> MemoryAsync(CancellationToken cancellationToken) =>
        (await state.ListAsync(CosiKinds.MemoryModule, cancellationToken)).Sum(module => module.Number("sizeMiB") ?? 0) is > 0 and var size
            ? (long)size
            : null;

    /// <summary>Returns each disk's symbolic links under /dev/disk, by device path.</summary>
    public async Task<IReadOnlyDictionary<string, IReadOnlyList<string>>> DiskLinksAsync(CancellationToken cancellationToken) =>
        (await DisksAsync(cancellationToken)).ToDictionary(disk => disk.Key, disk => disk.Value.Texts("symlinks"));

    /// <summary>Reads the resource of each disk, by device.</summary>
    internal async Task<IReadOnlyDictionary<string, CosiResource>> DisksAsync(CancellationToken cancellationToken) =>
        (await state.ListAsync(CosiKinds.Disk, cancellationToken)).DistinctBy(disk => disk.Id).ToDictionary(disk => $"/dev/{disk.Id}");

    /// <summary>Returns each disk's file system and partition labels, by device path. The text is empty for a blank disk.</summary>
    public async Task<IReadOnlyDictionary<string, string>> DiskContentsAsync(CancellationToken cancellationToken)
    {
        var volumes = await state.ListAsync(CosiKinds.DiscoveredVolume, cancellationToken);
        var partitions = volumes.ToLookup(volume => volume.Text("parent") ?? "", StringComparer.Ordinal);
        var contents = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var disk in partitions[""])
        {
            // An empty partition table counts as a blank disk.
            string?[] own = [disk.Text("name") is "gpt" ? null : disk.Text("name")];
            contents[$"/dev/{disk.Id}"] = string.Join(
                ", ",
                own.Concat(partitions[disk.Id].Select(part => part.Text("partition_label") ?? part.Text("name") ?? "a partition"))
                    .OfType<string>()
            );
        }

        // Check the kernel's partition list for disks that look blank. Talos reads only GPT, so it would format a disk with MBR partitions
        // as if it were blank (Talos: controllers/block/discovery.go, devices.go).
        var devices = contents.ContainsValue("") ? await state.ListAsync(CosiKinds.BlockDevice, cancellationToken) : [];
        foreach (
            var disk in devices.Select(device => $"/dev/{device.Text("parent")}").Where(disk => contents.GetValueOrDefault(disk) == "")
        )
        {
            contents[disk] = "MBR partitions";
        }

        return contents;
    }

    /// <summary>
    /// Lists the labels of the partitions with etcd, pod and container data. Since Talos 1.14, a config can move some of this data from
    /// EPHEMERAL to separate partitions (Talos: PromotableSystemVolumeNames).
    /// </summary>
    public async Task<IReadOnlyList<string>> DataPartitionsAsync(CancellationToken cancellationToken) =>
        [
            "EPHEMERAL",
            .. (await state.ListAsync(CosiKinds.VolumeStatus, cancellationToken))
                .Where(volume => volume.Id is "ETCD" or "CRI" or "KUBELET" or "LOG" && volume.Text("location") is { Length: > 0 })
                .Select(volume => volume.Id),
        ];

    /// <summary>
    /// Lists the hostnames of the discovered control planes, without domains (Talos: pkg/machinery/resources/cluster/member.go).
    /// </summary>
    internal async Task<IReadOnlyList<string>> DiscoveredControlPlanesAsync(CancellationToken cancellationToken) =>
        [
            .. (await state.ListAsync(CosiKinds.ClusterMember, cancellationToken))
                .Where(member => member.Text("machineType") is "controlplane" or "init")
                .Select(MemberName),
        ];

    internal async Task<IReadOnlyList<string>> DiscoveredAddressesAsync(string hostname, CancellationToken cancellationToken) =>
        [
            .. (await state.ListAsync(CosiKinds.ClusterMember, cancellationToken))
                .Where(member => MemberName(member) == hostname)
                .SelectMany(member => member.Texts("addresses")),
        ];

    /// <summary>
    /// Lists the extra manifests that are not applied yet. Talos identifies an applied manifest by its priority and name
    /// (controllers/k8s/extra_manifest.go, process).
    /// </summary>
    internal async Task<IReadOnlyList<string>> PendingManifestsAsync(CancellationToken cancellationToken)
    {
        var config = await state.FindAsync(CosiKinds.ExtraManifestsConfig, cancellationToken);
        var status = await state.FindAsync(CosiKinds.ManifestStatus, cancellationToken);
        var applied = status?.Texts("manifestsApplied") ?? [];
        return
        [
            .. from manifest in config?.Items("extraManifests") ?? []
            let name = manifest.GetValueOrDefault("name", "")
            where !applied.Contains($"{manifest.GetValueOrDefault("priority")}-{name}")
            select name,
        ];
    }

    private static string MemberName(CosiResource member) => (member.Text("hostname") ?? member.Id).Split('.')[0];

    /// <summary>Volumes of UserVolumeConfig documents (Talos: constants.UserVolumePrefix).</summary>
    public async Task<IReadOnlyList<VolumeObservation>> UserVolumesAsync(CancellationToken cancellationToken)
    {
        var volumes = (await state.ListAsync(CosiKinds.VolumeStatus, cancellationToken))
            .Where(volume => volume.Id.StartsWith("u-", StringComparison.Ordinal))
            .ToList();
        var mounts = volumes.Count == 0 ? [] : await state.ListAsync(CosiKinds.MountStatus, cancellationToken);
        return
        [
            .. volumes.Select(volume => new VolumeObservation(
                volume.Id[2..],
                volume.Text("phase") ?? "unknown",
                volume.Text("errorMessage"),
                mounts.Any(mount => mount.Id == volume.Id)
            )),
        ];
    }

    public async Task<bool?> TimeSyncedAsync(CancellationToken cancellationToken) =>
        (await state.FindAsync(CosiKinds.TimeStatus, cancellationToken))?.Flag("synced");

    /// <summary>
    /// Returns the etcd member id in hexadecimal as etcdctl prints it, without Talos' leading zeros; null if the node is not a member.
    /// </summary>
    public async Task<string?> EtcdMemberIdAsync(CancellationToken cancellationToken) =>
        (await state.FindAsync(CosiKinds.EtcdMember, cancellationToken))?.Text("memberID")?.TrimStart('0');

    /// <summary>Returns the boot id, or null before Talos 1.14.</summary>
    public async Task<string?> BootIdAsync(CancellationToken cancellationToken) =>
        (await state.FindAsync(CosiKinds.BootId, cancellationToken))?.Text("bootID");

    /// <summary>
    /// Error of a failed installation, or of one without a matching disk; null when there is none, and before Talos 1.14. Talos retries
    /// after a pause (internal/app/machined/pkg/controllers/runtime/unattended_install.go).
    /// </summary>
    public async Task<string?> InstallFailureAsync(CancellationToken cancellationToken) =>
        await state.FindAsync(CosiKinds.UnattendedInstallStatus, cancellationToken) is not { } found ? null
        : found.Text("error") is { Length: > 0 } error ? error
        : found.Text("phase") == "failed" ? "unknown reason"
        : null;

    public async Task<string?> HostnameAsync(CancellationToken cancellationToken) =>
        (await state.FindAsync(CosiKinds.Hostname, cancellationToken))?.Text("hostname");

    /// <summary>Extensions of the running image. Talos adds pseudo extensions (<c>schematic</c>, <c>modules.dep</c>).</summary>
    public async Task<IReadOnlyList<ExtensionObservation>> ExtensionsAsync(CancellationToken cancellationToken) =>
        [
            .. (await state.ListAsync(CosiKinds.ExtensionStatus, cancellationToken)).Select(found => new ExtensionObservation(
                found.Text("metadata", "name") ?? found.Id,
                found.Text("metadata", "version") ?? ""
            )),
        ];

    public async Task<IReadOnlyList<EthernetObservation>> EthernetsAsync(CancellationToken cancellationToken) =>
        [
            .. (await state.ListAsync(CosiKinds.EthernetStatus, cancellationToken)).Select(found => new EthernetObservation(
                found.Id,
                found.Numbers("rings"),
                found.Numbers("channels"),
                found.Pairs("features")
            )),
        ];

    public async Task<KubePrismObservation?> KubePrismAsync(CancellationToken cancellationToken) =>
        await state.FindAsync(CosiKinds.KubePrismStatuses, cancellationToken) is { } found
            ? new KubePrismObservation(found.Text("host") ?? "", found.Flag("healthy"))
            : null;

    /// <summary>Returns the Node's labels, or null while the node has no Node object or cannot reach Kubernetes.</summary>
    public async Task<IReadOnlyDictionary<string, string>?> KubernetesLabelsAsync(CancellationToken cancellationToken) =>
        (await state.ListAsync(CosiKinds.NodeStatus, cancellationToken)) is [var only] ? only.Pairs("labels") : null;

    public async Task<IReadOnlyDictionary<string, string>> ChainsAsync(CancellationToken cancellationToken) =>
        (await state.ListAsync(CosiKinds.NfTablesChain, cancellationToken)).ToDictionary(
            found => found.Id,
            found => found.Text("policy") ?? "",
            StringComparer.Ordinal
        );

    public async Task<SecurityObservation?> SecurityAsync(CancellationToken cancellationToken) =>
        await state.FindAsync(CosiKinds.SecurityState, cancellationToken) is { } found
            ? new SecurityObservation(found.Flag("secureBoot"), found.Flag("bootedWithUKI"))
            : null;

    /// <summary>Returns the config on disk, or the active config if the node reports no saved one. Returns null without os:admin.</summary>
    public async Task<Sensitive?> ConfigAsync(CancellationToken cancellationToken) =>
        await ConfigAsync("persistent", cancellationToken) ?? await ActiveConfigAsync(cancellationToken);

    /// <summary>The active config. Differs from the one on disk while a config is staged or being tested.</summary>
    public Task<Sensitive?> ActiveConfigAsync(CancellationToken cancellationToken) => ConfigAsync("v1alpha1", cancellationToken);

    private async Task<Sensitive?> ConfigAsync(string id, CancellationToken cancellationToken) =>
        await state.FindAsync(CosiKinds.MachineConfig, id, cancellationToken) is { } found ? MachineConfigView.Parse(found) : null;
}

/// <param name="Address">In CIDR form.</param>
public sealed record AddressStatusView(string Link, string Address)
{
    public static AddressStatusView Parse(CosiResource resource) => new(resource.Text("linkName") ?? "", resource.Text("address") ?? "");
}

/// <summary>SMBIOS system information.</summary>
/// <param name="Uuid">Lower case.</param>
public sealed record SystemInformationView(string? Manufacturer, string? Product, string? Serial, string? Uuid)
{
    public static SystemInformationView Parse(CosiResource resource) =>
        new(
            resource.Text("manufacturer"),
            resource.Text("productName"),
            resource.Text("serialnumber"),
            resource.Text("uuid")?.ToLowerInvariant()
        );
}

/// <summary>MachineStatus: stage, and unmet conditions of a node that is not ready.</summary>
public sealed record MachineStatusView(NodeStage Stage, bool Ready, IReadOnlyList<UnmetCondition> Unmet)
{
    public static MachineStatusView Parse(CosiResource resource) =>
        new(
            StageOf(resource.Text("stage")),
            resource.Flag("status", "ready"),
            [
                .. resource
                    .Items("status", "unmetConditions")
                    .Select(item => new UnmetCondition(item.GetValueOrDefault("name", ""), item.GetValueOrDefault("reason", ""))),
            ]
        );

    private static NodeStage StageOf(string? stage) =>
        stage switch
        {
            "booting" => NodeStage.Booting,
            "installing" => NodeStage.Installing,
            "maintenance" => NodeStage.Maintenance,
            "running" => NodeStage.Running,
            "rebooting" => NodeStage.Rebooting,
            "shutting down" => NodeStage.ShuttingDown,
            "resetting" => NodeStage.Resetting,
            "upgrading" => NodeStage.Upgrading,
            _ => NodeStage.Unknown,
        };
}
