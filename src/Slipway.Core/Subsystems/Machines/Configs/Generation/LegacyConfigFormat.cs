using Slipway.Core.Access;
using Slipway.Core.Secrets;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Configs.Generation;

/// <summary>Generates configs for Talos 1.10 to 1.13, which keep almost all settings in one v1alpha1 document.</summary>
internal static class LegacyConfigFormat
{
    public static YamlMappingNode Main(GenerateRequest request, VersionContract contract) =>
        YamlBuilder.Map(
            ("version", "v1alpha1"),
            ("debug", YamlBuilder.False),
            ("persist", YamlBuilder.True),
            ("machine", Machine(request, contract)),
            ("cluster", Cluster(request, contract))
        );

    private static YamlMappingNode Machine(GenerateRequest request, VersionContract contract)
    {
        var controlPlane = request.Role == NodeRole.ControlPlane;
        var featureFlag = contract.FeatureFlags ? YamlBuilder.True : null;
        return YamlBuilder.Map(
            ("type", controlPlane ? "controlplane" : "worker"),
            ("token", request.Secrets.TrustdToken.Reveal()),
            ("ca", GeneratedParts.Certificate(request.Secrets.Os, withKey: controlPlane)),
            ("certSANs", YamlBuilder.Texts([])),
            (
                "kubelet",
                YamlBuilder.Map(
                    ("image", Images.At(Images.Kubelet, request.Kubernetes)),
                    ("defaultRuntimeSeccompProfileEnabled", YamlBuilder.True),
                    ("disableManifestsDirectory", YamlBuilder.True)
                )
            ),
            ("install", YamlBuilder.Map(("wipe", YamlBuilder.False), ("grubUseUKICmdline", contract.UkiCmdline ? YamlBuilder.True : null))),
            (
                "features",
                YamlBuilder.Map(
                    ("rbac", featureFlag),
                    ("stableHostname", featureFlag),
                    ("apidCheckExtKeyUsage", featureFlag),
                    ("diskQuotaSupport", YamlBuilder.True),
                    ("kubePrism", YamlBuilder.Map(("enabled", YamlBuilder.True), ("port", YamlBuilder.Number(7445)))),
                    ("hostDNS", YamlBuilder.Map(("enabled", YamlBuilder.True), ("forwardKubeDNSToHost", YamlBuilder.True)))
                )
            ),
            ("nodeLabels", controlPlane ? YamlBuilder.Map(("node.kubernetes.io/exclude-from-external-load-balancers", "")) : null)
        );
    }

    private static YamlMappingNode Cluster(GenerateRequest request, VersionContract contract)
    {
        var secrets = request.Secrets;
        var everywhere = new List<(string, YamlNode?)>
        {
            ("id", secrets.ClusterId),
            ("secret", secrets.ClusterSecret.Reveal()),
            ("controlPlane", YamlBuilder.Map(("endpoint", KubernetesAccess.FormatEndpoint(request.Endpoint)))),
            ("clusterName", request.ClusterName),
            (
                "network",
                YamlBuilder.Map(
                    ("dnsDomain", request.Network.DnsDomain),
                    ("podSubnets", YamlBuilder.Texts(request.Network.PodCidrs)),
                    ("serviceSubnets", YamlBuilder.Texts(request.Network.ServiceCidrs))
                )
            ),
            ("token", secrets.BootstrapToken.Reveal()),
        };
        var discovery = YamlBuilder.Map(
            ("enabled", YamlBuilder.True),
            ("registries", YamlBuilder.Map(("kubernetes", YamlBuilder.Map(("disabled", YamlBuilder.True))), ("service", YamlBuilder.Map())))
        );
        return request.Role == NodeRole.ControlPlane
            ? YamlBuilder.Map([
                .. everywhere,
                .. ControlPlane(request, contract),
                ("discovery", discovery),
                ("etcd", YamlBuilder.Map(("ca", GeneratedParts.Certificate(secrets.Etcd, withKey: true)))),
            ])
            : YamlBuilder.Map([
                .. everywhere,
                ("ca", GeneratedParts.Certificate(secrets.Kubernetes, withKey: false)),
                ("discovery", discovery),
            ]);
    }

    private static IEnumerable<(string, YamlNode?)> ControlPlane(GenerateRequest request, VersionContract contract)
    {
        var secrets = request.Secrets;
        yield return (
            "secretboxEncryptionSecret",
            secrets.SecretboxEncryptionSecret?.Reveal() is { } secretbox ? YamlBuilder.Text(secretbox) : null
        );
        yield return ("aescbcEncryptionSecret", secrets.AescbcEncryptionSecret?.Reveal() is { } aescbc ? YamlBuilder.Text(aescbc) : null);
        yield return ("ca", GeneratedParts.Certificate(secrets.Kubernetes, withKey: true));
        yield return ("aggregatorCA", GeneratedParts.Certificate(secrets.KubernetesAggregator, withKey: true));
        yield return (
            "serviceAccount",
            YamlBuilder.Map(("key", YamlBuilder.Text(SecretsYaml.Encode(secrets.KubernetesServiceAccountKey.Reveal()))))
        );
        yield return (
            "apiServer",
            YamlBuilder.Map(
                ("image", Images.At(Images.ApiServer, request.Kubernetes)),
                ("certSANs", contract.ApiServerExtras ? YamlBuilder.Texts([request.Endpoint.Host]) : null),
                ("disablePodSecurityPolicy", contract.ApiServerExtras ? YamlBuilder.True : null),
                (
                    "admissionControl",
                    YamlBuilder.List([YamlBuilder.Map(("name", "PodSecurity"), ("configuration", GeneratedParts.PodSecurity()))])
                ),
                ("auditPolicy", GeneratedParts.AuditPolicy())
            )
        );
        yield return ("controllerManager", YamlBuilder.Map(("image", Images.At(Images.ControllerManager, request.Kubernetes))));
        yield return ("proxy", YamlBuilder.Map(("image", Images.At(Images.Proxy, request.Kubernetes))));
        yield return ("scheduler", YamlBuilder.Map(("image", Images.At(Images.Scheduler, request.Kubernetes))));
    }
}
