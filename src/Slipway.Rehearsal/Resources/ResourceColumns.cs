using System.Collections.Frozen;

namespace Slipway.Rehearsal.Resources;

/// <summary>
/// The extra aliases and the <c>talosctl get</c> columns of each resource type (Talos: pkg/machinery/resources, ResourceDefinition). Each
/// table line is "type | aliases | columns as name=JSONPath"; an indented line continues the previous one.
/// </summary>
internal static class ResourceColumns
{
    private static readonly string s_table = """
        ResourceDefinitions.meta.cosi.dev | api-resources | Aliases={.aliases[:]}
        Disks.block.talos.dev | | Size={.pretty_size}; Read Only={.readonly}; Transport={.transport}; Rotational={.rotational};
            WWID={.wwid}; Model={.model}; Serial={.serial}
        BlockDevices.block.talos.dev | | Type={.type}; PartitionName={.partitionName}; Generation={.generation}
        SystemDisks.block.talos.dev | | Disk={.diskID}
        DiscoveredVolumes.block.talos.dev | | Type={.type}; Size={.pretty_size}; Discovered={.name}; Label={.label};
            PartitionLabel={.partition_label}
        MountStatuses.block.talos.dev | | Source={.source}; Target={.target}; Filesystem={.filesystem}; Volume={.spec.volumeID}
        VolumeStatuses.block.talos.dev | | Type={.type}; Phase={.phase}; Location={.location}; Size={.prettySize}
        CPUStats.perf.talos.dev | | User={.cpuTotal.user}; System={.cpuTotal.system}
        Members.cluster.talos.dev | | Hostname={.hostname}; Machine Type={.machineType}; OS={.operatingSystem}; Addresses={.addresses}
        Infos.cluster.talos.dev | | Cluster ID={.clusterId}; Cluster Name={.clusterName}
        MachineTypes.config.talos.dev | | Type={@}
        EtcdMembers.etcd.talos.dev | | Member ID={.memberID}
        MemoryModules.hardware.talos.dev | memorymodules ram | Manufacturer={.manufacturer}; Model={.productName}; SizeMiB={.sizeMiB}
        PCIDevices.hardware.talos.dev | devices device | Class={.class}; Subclass={.subclass}; Vendor={.vendor}; Product={.product}
        Processors.hardware.talos.dev | cpus cpu | Manufacturer={.manufacturer}; Model={.productName}; Cores={.coreCount};
            Threads={.threadCount}
        SystemInformations.hardware.talos.dev | systeminformation | Manufacturer={.manufacturer}; ProductName={.productName};
            Version={.version}; SerialNumber={.serialnumber}; UUID={.uuid}
        KubePrismStatuses.kubernetes.talos.dev | | HOST={.host}; HEALTHY={.healthy}
        NodeStatuses.kubernetes.talos.dev | | Ready={.nodeReady}; Unschedulable={.unschedulable}
        Nodenames.kubernetes.talos.dev | | Nodename={.nodename}
        StaticPodStatuses.kubernetes.talos.dev | podstatus | Ready={.conditions[?(@.type=="Ready")].status}
        AddressStatuses.net.talos.dev | address addresses | Address={.address}; Link={.linkName}
        EthernetStatuses.net.talos.dev | ethtool | Link={.linkState}; Speed={.speedMbit}
        HostnameStatuses.net.talos.dev | hostname | Hostname={.hostname}; Domainname={.domainname}
        LinkStatuses.net.talos.dev | link links | Alias={.alias}; Type={.type}; Kind={.kind}; Hw Addr={.hardwareAddr};
            Oper State={.operationalState}; Link State={.linkState}
        NfTablesChains.net.talos.dev | chain chains | Type={.type}; Hook={.hook}; Priority={.priority}; Policy={.policy}
        NodeAddresses.net.talos.dev | | Addresses={.addresses}; SortAlgorithm={.sortAlgorithm}
        NetworkStatuses.net.talos.dev | netstatus netstatuses | Address={.addressReady}; Connectivity={.connectivityReady};
            Hostname={.hostnameReady}; Etc={.etcFilesReady}
        RouteStatuses.net.talos.dev | route routes | Destination={.dst}; Gateway={.gateway}; Link={.outLinkName}; Metric={.priority}
        BootedEntries.talos.dev | | Booted Entry={.bootedEntry}
        BootIDs.runtime.talos.dev | | Boot ID={.bootID}
        Diagnostics.runtime.talos.dev | | Message={.message}
        ExtensionStatuses.runtime.talos.dev | extensions | Name={.metadata.name}; Version={.metadata.version}
        KernelCmdlines.runtime.talos.dev | cmdline | Cmdline={.cmdline}
        KernelParamStatuses.runtime.talos.dev | sysctls kernelparameters kernelparams | Current={.current}; Default={.default};
            Unsupported={.unsupported}
        LoadedKernelModules.runtime.talos.dev | | State={.state}
        MachineStatuses.runtime.talos.dev | | Stage={.stage}; Ready={.status.ready}
        MetaKeys.runtime.talos.dev | meta | Value={.value}
        PlatformMetadatas.talos.dev | | Platform={.platform}
        SecurityStates.talos.dev | | SecureBoot={.secureBoot}; ModuleSignatureEnforced={.moduleSignatureEnforced}
        UnattendedInstallStatuses.runtime.talos.dev | | Phase={.phase}
        Versions.runtime.talos.dev | | Name={.name}; Version={.version}
        TimeStatuses.v1alpha1.talos.dev | | Synced={.synced}
        Services.v1alpha1.talos.dev | svc | Running={.running}; Healthy={.healthy}; Health Unknown={.unknown}
        """.Replace("\n    ", " ", StringComparison.Ordinal);

    private static readonly FrozenDictionary<string, (string[] Aliases, (string Name, string Path)[] Columns)> s_byType = s_table
        .Split('\n')
        .Select(Parse)
        .ToFrozenDictionary(line => line.Type, line => (line.Aliases, line.Columns));

    public static (string[] Aliases, (string Name, string Path)[] Columns) Find(string type) =>
        s_byType.TryGetValue(type, out var found) ? found : ([], []);

    private static (string Type, string[] Aliases, (string Name, string Path)[] Columns) Parse(string line)
    {
        var parts = line.Split('|', StringSplitOptions.TrimEntries);
        var columns = parts[2]
            .Split(';', StringSplitOptions.TrimEntries)
            .Select(column => column.Split('=', 2))
            .Select(column => (column[0], column[1]));
        return (parts[0], parts[1].Split(' ', StringSplitOptions.RemoveEmptyEntries), [.. columns]);
    }
}
