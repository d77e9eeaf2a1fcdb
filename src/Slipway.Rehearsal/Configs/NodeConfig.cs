using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Slipway.Core.Secrets;
using Slipway.Core.Spec;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Formats;
using Slipway.MachineConfig.Schema;
using Slipway.Rehearsal.Hardware;
using Slipway.Rehearsal.Kubernetes.Security;
using YamlDotNet.RepresentationModel;

namespace Slipway.Rehearsal.Configs;

/// <summary>The machine config settings that a simulated node acts on, read from v1alpha1 or the newer documents.</summary>
internal sealed class NodeConfig
{
    private readonly YamlNode? _main;
    private readonly ILookup<string?, YamlNode> _byKind;

    private NodeConfig(string text, IReadOnlyList<YamlNode> roots)
    {
        Text = text;
        _main = roots.FirstOrDefault(root => root.TextAt("kind") is null);
        Documents = [.. roots.Where(root => root.TextAt("kind") is not null)];
        _byKind = Documents.ToLookup(document => document.TextAt("kind"));
    }

    /// <summary>The config as submitted, including comments. Contains secrets.</summary>
    public string Text { get; }

    /// <summary>The v1alpha1 document; null in a partial config.</summary>
    public YamlNode? Main => _main;

    public IReadOnlyList<YamlNode> Documents { get; }

    /// <summary>True if the config is complete enough for a node to leave maintenance mode.</summary>
    public bool IsComplete => _main is not null && MachineType is not null;

    /// <summary><c>controlplane</c> or <c>worker</c>; the legacy type <c>init</c> counts as a control plane.</summary>
    public string? MachineType =>
        _main.TextAt("machine", "type") switch
        {
            "init" or "controlplane" => "controlplane",
            "worker" or "join" => "worker",
            _ => null,
        };

    public bool IsControlPlane => MachineType == "controlplane";

    internal bool ForwardsDnsToHost =>
        (Document("ResolverConfig").At("hostDNS") ?? _main.At("machine", "features", "hostDNS")).FlagAt("forwardKubeDNSToHost");

    public string? MachineToken => _main.TextAt("machine", "token");

    public string? ClusterToken => _main.TextAt("cluster", "token");

    public PemPair? MachineCa => Pair(_main.At("machine", "ca"));

    /// <summary>The certificates of all CAs whose clients the Talos API accepts, as one PEM text.</summary>
    public string AcceptedCas =>
        string.Join(
            '\n',
            (_main.At("machine", "acceptedCAs") as YamlSequenceNode ?? []).Select(Pair).Prepend(MachineCa).Select(ca => ca?.Certificate)
        );

    public PemPair? EtcdCa => Pair(_main.At("cluster", "etcd", "ca"));

    /// <summary>The Kubernetes CA. From Talos 1.14, a worker has it only in acceptedCAs, because workers issue no certificates.</summary>
    public PemPair? KubernetesCa =>
        Pair(_main.At("cluster", "ca"))
        ?? PlainPair(Document("KubeAPIServerCAConfig").At("issuingCA"))
        ?? Accepted(Document("KubeAPIServerCAConfig"));

    public string? ClusterName => Document("KubeClusterConfig").TextAt("clusterName") ?? _main.TextAt("cluster", "clusterName");

    public string? Endpoint => Document("KubeClusterConfig").TextAt("endpoint") ?? _main.TextAt("cluster", "controlPlane", "endpoint");

    /// <summary>The kubelet image; null for Talos' default.</summary>
    public string? KubeletImage => Document("KubeletConfig").TextAt("image") ?? _main.TextAt("machine", "kubelet", "image");

    public string? Hostname => Document("HostnameConfig").TextAt("hostname") ?? _main.TextAt("machine", "network", "hostname");

    public bool HasDiscovery =>
        Document("DiscoveryServiceConfig") is not null
        || (_main.FlagAt("cluster", "discovery", "enabled") && !_main.FlagAt("cluster", "discovery", "registries", "service", "disabled"));

    public IReadOnlyList<string> NtpServers =>
        [.. Document("TimeSyncConfig").TextsAt("ntp", "servers"), .. _main.TextsAt("machine", "time", "servers")];

    public bool RegistersWithDomain =>
        Document("KubeNodeConfig").FlagAt("registerWithFQDN") || _main.FlagAt("machine", "kubelet", "registerWithFQDN");

    public IEnumerable<InlineManifest> InlineManifests =>
        _main
            .ItemsAt("cluster", "inlineManifests")
            .Select(manifest => InlineManifest.Parse(manifest.TextAt("name"), manifest.TextAt("contents")))
            .Concat(
                DocumentsOf("KubeInlineManifestConfig").Select(own => InlineManifest.Parse(own.TextAt("name"), own.TextAt("manifest")))
            );

    /// <summary>The DaemonSets that Talos creates at the bootstrap: flannel and kube-proxy, unless they are switched off.</summary>
    public IEnumerable<string> NetworkDaemonSets
    {
        get
        {
            var network = _main.At("cluster", "network");
            if (Document("KubeFlannelCNIConfig") is not null || (network is not null && network.TextAt("cni", "name") is null or "flannel"))
            {
                yield return "kube-flannel";
            }

            if (Document("KubeProxyConfig").TextAt("enabled") != "false" && !_main.FlagAt("cluster", "proxy", "disabled"))
            {
                yield return "kube-proxy";
            }
        }
    }

    public IReadOnlyList<string> CertificateNames => _main.TextsAt("machine", "certSANs");

    public IReadOnlyList<string> ApiServerNames =>
        [.. _main.TextsAt("cluster", "apiServer", "certSANs"), .. Document("KubeAPIServerConfig").TextsAt("certSANs")];

    /// <summary>The first pod range; null for Talos' default.</summary>
    public string? PodCidr =>
        Document("KubeNetworkConfig").TextsAt("podSubnets").Concat(_main.TextsAt("cluster", "network", "podSubnets")).FirstOrDefault();

    public string? ServiceCidr =>
        Document("KubeNetworkConfig")
            .TextsAt("serviceSubnets")
            .Concat(_main.TextsAt("cluster", "network", "serviceSubnets"))
            .FirstOrDefault();

    /// <summary>
    /// True if control planes do not get the default control-plane taint. If the config has a KubeNodeConfig, Talos never adds that taint
    /// by itself (controllers/k8s/node_taint_spec.go).
    /// </summary>
    public bool AllowsSchedulingOnControlPlanes =>
        _main.FlagAt("cluster", "allowSchedulingOnControlPlanes") || DocumentsOf("KubeNodeConfig").Any();

    public IReadOnlyDictionary<string, string> NodeLabels =>
        Merge(_main.MapAt("machine", "nodeLabels"), Document("KubeNodeConfig").MapAt("labels"));

    public IReadOnlyDictionary<string, string> NodeTaints =>
        Merge(_main.MapAt("machine", "nodeTaints"), Document("KubeNodeConfig").MapAt("taints"));

    /// <summary>
    /// The API server's defaults for unlabelled namespaces; unset when the plugin has no configuration.
    /// </summary>
    public PodSecurityDefaults PodSecurity
    {
        get
        {
            var plugins = _main.ItemsAt("cluster", "apiServer", "admissionControl");
            var told = plugins
                .Concat(DocumentsOf("KubeAdmissionControlConfig"))
                .LastOrDefault(plugin => plugin.TextAt("name") == "PodSecurity")
                .At("configuration");
            return new PodSecurityDefaults(
                told.TextAt("defaults", "enforce") ?? PodSecurityDefaults.None.Enforce,
                told.TextsAt("exemptions", "namespaces")
            )
            {
                Warn = told.TextAt("defaults", "warn") ?? PodSecurityDefaults.None.Warn,
            };
        }
    }

    /// <summary>The KubePrism port; null when KubePrism is disabled.</summary>
    public int? KubePrismPort =>
        Document("KubePrismConfig") is { } document ? int.Parse(document.TextAt("port") ?? "7445", CultureInfo.InvariantCulture)
        : _main.FlagAt("machine", "features", "kubePrism", "enabled")
            ? int.Parse(_main.TextAt("machine", "features", "kubePrism", "port") ?? "7445", CultureInfo.InvariantCulture)
        : null;

    /// <summary>The kubelet's CPU manager policy, which defaults to "none".</summary>
    public string CpuManagerPolicy =>
        Document("KubeletConfig").TextAt("config", "cpuManagerPolicy")
        ?? _main.TextAt("machine", "kubelet", "extraConfig", "cpuManagerPolicy")
        ?? "none";

    /// <summary>Lists the user volumes with their disks. The disk is null if none matches.</summary>
    public IEnumerable<(string Name, DiskHardware? Disk)> UserVolumes(NodeHardware hardware) =>
        DocumentsOf("UserVolumeConfig")
            .Where(volume => volume.TextAt("volumeType") != "directory")
            .Select(volume => (volume.TextAt("name") ?? "", FindFittingDisk(volume, hardware)));

    private DiskHardware? FindFittingDisk(YamlNode volume, NodeHardware hardware)
    {
        var disk = SelectedDisk(volume.TextAt("name") ?? "", hardware);
        var minSize = ByteSize.TryParse(volume.TextAt("provisioning", "minSize") ?? "", out var size) ? size : 0;
        return disk?.Size > minSize ? disk : null;
    }

    /// <summary>The disk that the selector of a user volume matches, whatever its size.</summary>
    public DiskHardware? SelectedDisk(string volume, NodeHardware hardware) =>
        InstallTargets.ByExpression(
            DocumentsOf("UserVolumeConfig")
                .First(document => (document.TextAt("name") ?? "") == volume)
                .TextAt("provisioning", "diskSelector", "match")
                ?? "",
            hardware
        );

    /// <summary>
    /// The system volumes that the config moves out of EPHEMERAL into separate partitions (Talos: PromotableSystemVolumeNames).
    /// </summary>
    public IEnumerable<string> OwnPartitions =>
        DocumentsOf("VolumeConfig")
            .Where(volume => volume.At("provisioning") is not null)
            .Select(volume => volume.TextAt("name") ?? "")
            .Intersect(PromotableVolumes);

    public static IReadOnlyList<string> PromotableVolumes { get; } = ["ETCD", "CRI", "KUBELET", "LOG"];

    /// <summary>The CPUs that the kubelet reserves for the system and never assigns exclusively to a pod.</summary>
    public CpuSet ReservedCpus =>
        CpuSet.TryParse(
            Document("KubeletConfig").TextAt("config", "reservedSystemCPUs")
                ?? _main.TextAt("machine", "kubelet", "extraConfig", "reservedSystemCPUs")
                ?? "",
            out var cpus
        )
            ? cpus
            : CpuSet.Empty;

    public YamlNode? UnattendedInstall => Document("UnattendedInstallConfig");

    public YamlNode? Install => _main.At("machine", "install") is YamlMappingNode { Children.Count: > 0 } install ? install : null;

    public string? InstallImage => UnattendedInstall.TextAt("installer", "image") ?? Install.TextAt("image");

    /// <summary>
    /// True if the node reboots after the install. From Talos 1.14, an install document without an image does not reboot by default.
    /// </summary>
    public bool InstallReboots =>
        UnattendedInstall is not { } document || (document.TextAt("reboot") is { } said ? said == "true" : InstallImage is not null);

    /// <summary>The sysctls that the config sets. Keys keep their original dots or slashes.</summary>
    public IReadOnlyDictionary<string, string> Sysctls =>
        Merge(_main.MapAt("machine", "sysctls"), Document("SysctlConfig").MapAt("params"));

    public IReadOnlyDictionary<string, string> Sysfs => Merge(_main.MapAt("machine", "sysfs"), Document("SysfsConfig").MapAt("params"));

    public IReadOnlyList<string> KernelModules =>
        [
            .. _main.ItemsAt("machine", "kernel", "modules").Select(module => module.TextAt("name") ?? ""),
            .. DocumentsOf("KernelModuleConfig").Select(module => module.TextAt("name") ?? ""),
        ];

    public IReadOnlyList<string> KernelArguments => Install.TextsAt("extraKernelArgs");

    /// <summary>The rlimits that the config gives every container.</summary>
    public IEnumerable<YamlNode> ResourceLimits =>
        _main
            .ItemsAt("machine", "baseRuntimeSpecOverrides", "process", "rlimits")
            .Concat(Document("CRIBaseRuntimeSpecConfig").ItemsAt("overrides", "process", "rlimits"));

    public bool KernelArgumentsFromImage => Install.FlagAt("grubUseUKICmdline");

    public YamlNode? Document(string kind) => _byKind[kind].FirstOrDefault();

    public IEnumerable<YamlNode> DocumentsOf(string kind) => _byKind[kind];

    /// <summary>
    /// Identifies the cluster of a node with this config, from the Talos CA and the join token that establish trust. Nodes with different
    /// keys never communicate.
    /// </summary>
    public string ClusterKey =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{MachineCa?.Certificate.Trim()}\n{ClusterToken}")))[..16];

    /// <summary>Wraps a config that is already validated.</summary>
    public static NodeConfig Parse(string text, IReadOnlyList<YamlNode> roots) => new(text, roots);

    private static Dictionary<string, string> Merge(IReadOnlyDictionary<string, string> first, IReadOnlyDictionary<string, string> winner)
    {
        var merged = new Dictionary<string, string>(first);
        foreach (var (key, value) in winner)
        {
            merged[key] = value;
        }

        return merged;
    }

    /// <summary>Reads the crt and key fields, which contain base64-encoded PEM.</summary>
    private static PemPair? Pair(YamlNode? node)
    {
        if (FromBase64(node.TextAt("crt")) is not { } certificate)
        {
            return null;
        }

        var key = FromBase64(node.TextAt("key"));
        return new PemPair(certificate, key is null ? null : new Sensitive(key));
    }

    private static PemPair? Accepted(YamlNode? document) =>
        document.TextsAt("acceptedCAs") is [var certificate, ..] ? new PemPair(certificate, null) : null;

    private static PemPair? PlainPair(YamlNode? node)
    {
        var key = node.TextAt("key") is { } text ? new Sensitive(text) : null;
        return node.TextAt("cert") is { } certificate ? new PemPair(certificate, key) : null;
    }

    private static string? FromBase64(string? text) => string.IsNullOrEmpty(text) ? null : Base64Text.Decode(text);
}
