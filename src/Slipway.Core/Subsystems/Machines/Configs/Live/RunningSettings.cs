using Slipway.Core.Configs.Generation;
using Slipway.Core.Configs.Rendering;
using Slipway.Core.KubernetesUpgrades;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Refusals;

/// <summary>The settings of a machine config that must never change in a running cluster, or may change only in steps.</summary>
internal sealed record RunningSettings
{
    private const string Old = ConfigDocument.LegacyKind;

    private static readonly KubernetesPart[] s_parts =
    [
        KubernetesPart.ApiServer,
        KubernetesPart.ControllerManager,
        KubernetesPart.Scheduler,
        KubernetesPart.Kubelet,
    ];

    private static readonly string[] s_volumeKinds = ["VolumeConfig", "RawVolumeConfig", "UserVolumeConfig", "SwapVolumeConfig"];

    /// <summary>Version of each Kubernetes component whose image the config names.</summary>
    public required IReadOnlyDictionary<string, ReleaseVersion> Kubernetes { get; init; }

    public required IReadOnlyList<string> PodRanges { get; init; }

    public required IReadOnlyList<string> ServiceRanges { get; init; }

    public required string DnsDomain { get; init; }

    /// <summary>Null if Talos generates the hostname.</summary>
    public string? Hostname { get; init; }

    /// <summary>Null if the config sets no cluster name.</summary>
    public string? ClusterName { get; init; }

    public required ConfigCredentials Trust { get; init; }

    /// <summary>The encryption keys of each volume; empty for an unencrypted volume.</summary>
    public required IReadOnlyDictionary<string, IReadOnlyList<string>> Volumes { get; init; }

    public static RunningSettings Read(string text, ReleaseVersion talos)
    {
        var documents = MachineConfigText.ReadShared(text);
        var config = new BaseConfig(talos, documents);
        return new RunningSettings
        {
            Kubernetes = s_parts
                .Select(part => (part.Name, Version: Images.VersionOf(part.ImageIn(config))))
                .Where(part => part.Version is not null)
                .ToDictionary(part => part.Name, part => part.Version!),
            PodRanges = Ranges(config, "podSubnets", NetworkSpec.DefaultPodCidr),
            ServiceRanges = Ranges(config, "serviceSubnets", NetworkSpec.DefaultServiceCidr),
            DnsDomain = config.Text("KubeNetworkConfig", "dnsDomain") ?? config.Text(Old, "cluster.network.dnsDomain") ?? "cluster.local",
            Hostname = config.Text("HostnameConfig", "hostname") ?? config.Text(Old, "machine.network.hostname"),
            ClusterName = config.Text("KubeClusterConfig", "clusterName") ?? config.Text(Old, "cluster.clusterName"),
            Trust = ConfigCredentials.Read(config),
            Volumes = ReadVolumes(documents),
        };
    }

    private static IReadOnlyList<string> Ranges(BaseConfig config, string field, string byDefault) =>
        (config.Find("KubeNetworkConfig", field) ?? config.Find(Old, $"cluster.network.{field}"))
            is YamlSequenceNode { Children.Count: > 0 } list
            ? [.. list.Select(item => Cidrs.Canonical(item.Text() ?? ""))]
            : [byDefault];

    /// <summary>Reads the volumes of a machine config and their encryption keys. The keys are only compared, never shown.</summary>
    /// <returns>Keys by the volume's name; an empty list for a volume that is not encrypted.</returns>
    private static Dictionary<string, IReadOnlyList<string>> ReadVolumes(IReadOnlyList<ConfigDocument> documents)
    {
        var old = documents.FirstOrDefault(document => document.IsLegacy)?.Root.Find("machine") as YamlMappingNode;
        var disks = old?.Find("systemDiskEncryption") as YamlMappingNode;
        // Every installed node has these two volumes, even if its config does not mention them.
        var volumes = new Dictionary<string, IReadOnlyList<string>>(StringComparer.Ordinal)
        {
            ["STATE"] = VolumeKeys(disks?.Find("state")),
            ["EPHEMERAL"] = VolumeKeys(disks?.Find("ephemeral")),
        };
        foreach (var document in documents.Where(document => s_volumeKinds.Contains(document.Kind)))
        {
            var name = document.Root.Find("name").Text() ?? "";
            var keys = VolumeKeys(document.Root.Find("encryption"));
            if (keys.Count > 0 || !volumes.ContainsKey(name))
            {
                volumes[name] = keys;
            }
        }

        return volumes;
    }

    private static IReadOnlyList<string> VolumeKeys(YamlNode? encryption) =>
        encryption is YamlMappingNode map && !map.Find("provider").IsNil()
            ? [.. map.Find("keys").Maps().Select(VolumeKey).DefaultIfEmpty("no key")]
            : [];

    private static string VolumeKey(YamlMappingNode key) =>
        (key.Find("static") as YamlMappingNode)?.Find("passphrase").Text() is { } passphrase ? $"static {passphrase}"
        : (key.Find("kms") as YamlMappingNode)?.Find("endpoint").Text() is { } endpoint ? $"kms {endpoint}"
        : key.Children.Keys.Select(field => field.KeyText()).FirstOrDefault(field => field is "nodeID" or "tpm") ?? "another";
}
