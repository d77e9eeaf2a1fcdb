using Slipway.Core.Access;
using Slipway.Core.Configs.Generation;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Configs.Rendering;

/// <summary>
/// Converts one node's settings in cluster.yaml to config patches, in the same format (legacy or multi-document) as its base config.
/// </summary>
internal static class NodePatches
{
    private const string Legacy = ConfigDocument.LegacyKind;

    internal static readonly ReleaseVersion Documents = new(1, 14, 0);

    public static IEnumerable<PatchSource> For(BaseConfig config, RenderRequest request)
    {
        IEnumerable<YamlMappingNode> patches =
        [
            .. Hostname(config, request.Node.Name),
            .. InstallPatch.For(config, request),
            .. ClusterSettings(config, request),
        ];
        // Create one source per patch, because a patch may not contain the same document twice.
        return patches.Select(patch => new PatchSource($"cluster.yaml, node {request.Node.Name}", ConfigWriter.Write(patch))
        {
            IsGenerated = true,
        });
    }

    public static IEnumerable<YamlMappingNode> Hostname(BaseConfig config, string name)
    {
        if (!config.UsesDocuments(new ReleaseVersion(1, 12, 0), "machine.network.hostname", "machine.features.stableHostname"))
        {
            yield return YamlBuilder.Map(("machine", YamlBuilder.Map(("network", YamlBuilder.Map(("hostname", YamlBuilder.Text(name)))))));
            yield break;
        }

        // "auto: stable" conflicts with a hostname, and a merge cannot remove it, so delete the document first.
        if (config.Find("HostnameConfig", "auto") is not null)
        {
            yield return YamlBuilder.Document("HostnameConfig", ("$patch", YamlBuilder.Text("delete")));
        }

        yield return YamlBuilder.Document("HostnameConfig", ("hostname", YamlBuilder.Text(name)));
    }

    /// <summary>Settings shared by all nodes: endpoint, names, address ranges, Kubernetes version.</summary>
    private static IEnumerable<YamlMappingNode> ClusterSettings(BaseConfig config, RenderRequest request)
    {
        var spec = request.Spec;
        var names = YamlBuilder.Texts(new[] { spec.Endpoint.Host.Trim('[', ']'), request.Node.Address }.Distinct());
        yield return YamlBuilder.Map(("machine", YamlBuilder.Map(("certSANs", names))));

        yield return config.UsesDocuments(Documents, "cluster.clusterName", "cluster.controlPlane")
            ? YamlBuilder.Document(
                "KubeClusterConfig",
                ("clusterName", YamlBuilder.Text(spec.Name)),
                ("endpoint", YamlBuilder.Text(KubernetesAccess.FormatEndpoint(spec.Endpoint)))
            )
            : Cluster(
                ("clusterName", YamlBuilder.Text(spec.Name)),
                ("controlPlane", YamlBuilder.Map(("endpoint", YamlBuilder.Text(KubernetesAccess.FormatEndpoint(spec.Endpoint)))))
            );

        (string, YamlNode?)[] network =
        [
            ("dnsDomain", YamlBuilder.Text(spec.Network.DnsDomain)),
            ("podSubnets", YamlBuilder.Texts(spec.Network.PodCidrs)),
            ("serviceSubnets", YamlBuilder.Texts(spec.Network.ServiceCidrs)),
        ];
        yield return config.UsesDocuments(Documents, "cluster.network")
            ? YamlBuilder.Document("KubeNetworkConfig", network)
            : Cluster(("network", YamlBuilder.Map(network)));

        yield return config.UsesDocuments(Documents, "machine.kubelet")
            ? YamlBuilder.Document("KubeletConfig", ("image", Image("KubeletConfig", "image", Images.Kubelet)))
            : YamlBuilder.Map(
                (
                    "machine",
                    YamlBuilder.Map(("kubelet", YamlBuilder.Map(("image", Image(Legacy, "machine.kubelet.image", Images.Kubelet)))))
                )
            );

        if (request.Node.Role == NodeRole.Worker)
        {
            yield break;
        }

        yield return Part("KubeAPIServerConfig", "apiServer", Images.ApiServer, "certExtraSANs", "certSANs");
        yield return Part("KubeControllerManagerConfig", "controllerManager", Images.ControllerManager);
        yield return Part("KubeSchedulerConfig", "scheduler", Images.Scheduler);

        YamlMappingNode Part(string kind, string field, string repository, string? names14 = null, string? namesClassic = null) =>
            config.UsesDocuments(Documents, $"cluster.{field}")
                ? YamlBuilder.Document(kind, [("image", Image(kind, "image", repository)), .. Names(names14)])
                : Cluster(
                    (field, YamlBuilder.Map([("image", Image(Legacy, $"cluster.{field}.image", repository)), .. Names(namesClassic)]))
                );

        IEnumerable<(string, YamlNode?)> Names(string? key) => key is null ? [] : [(key, names.Copy())];

        // Keep a registry mirror that the base config uses, and change only the tag.
        YamlScalarNode Image(string kind, string path, string repository) =>
            YamlBuilder.Text(
                config.Text(kind, path) is { } there ? Images.Retag(there, spec.Kubernetes) : Images.At(repository, spec.Kubernetes)
            );
    }

    private static YamlMappingNode Cluster(params IEnumerable<(string, YamlNode?)> fields) =>
        YamlBuilder.Map(("cluster", YamlBuilder.Map(fields)));
}
