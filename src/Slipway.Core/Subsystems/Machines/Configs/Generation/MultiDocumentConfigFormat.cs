using Slipway.Core.Access;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Configs.Generation;

/// <summary>
/// Generates configs for Talos 1.14, where v1alpha1 keeps only the machine's role and credentials, and separate documents hold all other
/// settings.
/// </summary>
internal static class MultiDocumentConfigFormat
{
    public static YamlMappingNode Main(GenerateRequest request)
    {
        var secrets = request.Secrets;
        var controlPlane = request.Role == NodeRole.ControlPlane;
        return YamlBuilder.Map(
            ("version", "v1alpha1"),
            ("debug", YamlBuilder.False),
            ("persist", YamlBuilder.True),
            (
                "machine",
                YamlBuilder.Map(
                    ("type", controlPlane ? "controlplane" : "worker"),
                    ("token", secrets.TrustdToken.Reveal()),
                    ("ca", GeneratedParts.Certificate(secrets.Os, withKey: controlPlane)),
                    ("certSANs", YamlBuilder.Texts([])),
                    ("features", YamlBuilder.Map(("diskQuotaSupport", YamlBuilder.True)))
                )
            ),
            (
                "cluster",
                YamlBuilder.Map(
                    ("token", secrets.BootstrapToken.Reveal()),
                    ("etcd", controlPlane ? YamlBuilder.Map(("ca", GeneratedParts.Certificate(secrets.Etcd, withKey: true))) : null)
                )
            )
        );
    }

    public static IEnumerable<YamlMappingNode> ForEveryNode(GenerateRequest request)
    {
        var secrets = request.Secrets;
        var controlPlane = request.Role == NodeRole.ControlPlane;
        yield return YamlBuilder.Document("DiscoveryServiceConfig", ("name", "default"), ("endpoint", "https://discovery.talos.dev/"));
        yield return YamlBuilder.Document(
            "DiscoveryIdentityConfig",
            ("clusterID", secrets.ClusterId),
            ("clusterSecret", secrets.ClusterSecret.Reveal())
        );
        yield return YamlBuilder.Document(
            "ResolverConfig",
            ("hostDNS", YamlBuilder.Map(("enabled", YamlBuilder.True), ("forwardKubeDNSToHost", YamlBuilder.True)))
        );
        yield return YamlBuilder.Document("VolumeConfig", ("name", "EPHEMERAL"), ("mount", YamlBuilder.Map(("secure", YamlBuilder.True))));
        yield return YamlBuilder.Document("FilesystemTrimConfig", ("interval", "168h0m0s"));
        yield return YamlBuilder.Document("SecurityProfileConfig", ("workloadIsolation", YamlBuilder.True));
        yield return ConfigGenerator.StableHostname();
        yield return YamlBuilder.Document(
            "KubeClusterConfig",
            ("clusterName", request.ClusterName),
            ("endpoint", KubernetesAccess.FormatEndpoint(request.Endpoint))
        );
        yield return YamlBuilder.Document(
            "KubeNodeConfig",
            ("nodeIP", YamlBuilder.Map()),
            (
                "labels",
                controlPlane
                    ? YamlBuilder.Map(
                        ("node-role.kubernetes.io/control-plane", ""),
                        ("node.kubernetes.io/exclude-from-external-load-balancers", "")
                    )
                    : null
            ),
            ("taints", controlPlane ? YamlBuilder.Map(("node-role.kubernetes.io/control-plane", "NoSchedule")) : null)
        );
        yield return YamlBuilder.Document(
            "KubeletConfig",
            ("image", Images.At(Images.Kubelet, request.Kubernetes)),
            ("config", YamlBuilder.Map()),
            ("defaultRuntimeSeccompProfileEnabled", YamlBuilder.True)
        );
        yield return YamlBuilder.Document(
            "KubeNetworkConfig",
            ("dnsDomain", request.Network.DnsDomain),
            ("podSubnets", YamlBuilder.Texts(request.Network.PodCidrs)),
            ("serviceSubnets", YamlBuilder.Texts(request.Network.ServiceCidrs))
        );
        // This is the only Kube*CA document that workers also get, but without the key.
        yield return YamlBuilder.Document(
            "KubeAPIServerCAConfig",
            controlPlane
                ? ("issuingCA", GeneratedParts.PlainCertificate(secrets.Kubernetes))
                : ("acceptedCAs", YamlBuilder.List([YamlBuilder.Block(secrets.Kubernetes.Certificate)]))
        );
        yield return YamlBuilder.Document("KubePrismConfig", ("port", YamlBuilder.Number(7445)));
    }

    public static IEnumerable<YamlMappingNode> ForControlPlanes(GenerateRequest request)
    {
        var secrets = request.Secrets;
        yield return YamlBuilder.Document(
            "KubeAggregatorCAConfig",
            ("issuingCA", GeneratedParts.PlainCertificate(secrets.KubernetesAggregator))
        );
        yield return YamlBuilder.Document(
            "KubeAdmissionControlConfig",
            ("name", "PodSecurity"),
            ("configuration", GeneratedParts.PodSecurity())
        );
        yield return YamlBuilder.Document("KubeAuditPolicyConfig", ("configuration", GeneratedParts.AuditPolicy()));
        yield return YamlBuilder.Document(
            "KubeAuthenticationConfig",
            (
                "configuration",
                YamlBuilder.Map(
                    (
                        "anonymous",
                        YamlBuilder.Map(
                            (
                                "conditions",
                                YamlBuilder.List([
                                    YamlBuilder.Map(("path", "/livez")),
                                    YamlBuilder.Map(("path", "/readyz")),
                                    YamlBuilder.Map(("path", "/healthz")),
                                ])
                            ),
                            ("enabled", YamlBuilder.True)
                        )
                    ),
                    ("jwt", YamlBuilder.Texts([]))
                )
            )
        );
        yield return YamlBuilder.Document("KubeAuthorizerConfig", ("name", "node"), ("type", "Node"));
        yield return YamlBuilder.Document("KubeAuthorizerConfig", ("name", "rbac"), ("type", "RBAC"));
        yield return YamlBuilder.Document("KubeEtcdEncryptionConfig", ("config", Encryption(request)));
        yield return YamlBuilder.Document(
            "KubeServiceAccountConfig",
            (
                "issuer",
                YamlBuilder.Map(
                    ("privateKey", YamlBuilder.Block(secrets.KubernetesServiceAccountKey.Reveal())),
                    ("issuerURL", KubernetesAccess.FormatEndpoint(request.Endpoint))
                )
            )
        );
        yield return YamlBuilder.Document("KubeAPIServerConfig", ("image", Images.At(Images.ApiServer, request.Kubernetes)));
        yield return YamlBuilder.Document(
            "KubeControllerManagerConfig",
            ("image", Images.At(Images.ControllerManager, request.Kubernetes))
        );
        yield return YamlBuilder.Document(
            "KubeSchedulerConfig",
            ("image", Images.At(Images.Scheduler, request.Kubernetes)),
            ("config", YamlBuilder.Map())
        );
        yield return YamlBuilder.Document(
            "KubeProxyConfig",
            ("image", Images.At(Images.Proxy, request.Kubernetes)),
            ("config", YamlBuilder.Map())
        );
        yield return YamlBuilder.Document("KubeFlannelCNIConfig", ("backendType", "vxlan"), ("backendPort", YamlBuilder.Number(4789)));
        yield return YamlBuilder.Document("KubeCoreDNSConfig", ("enabled", YamlBuilder.True));
    }

    /// <summary>
    /// Creates the etcd encryption config. The keys keep the names and order of older Talos versions, or existing Secrets could not be
    /// decrypted.
    /// </summary>
    private static YamlMappingNode Encryption(GenerateRequest request)
    {
        var secrets = request.Secrets;
        var providers = new List<YamlNode>();
        if (secrets.SecretboxEncryptionSecret is { } secretbox)
        {
            providers.Add(Provider("secretbox", "key2", secretbox.Reveal()));
        }

        if (secrets.AescbcEncryptionSecret is { } aescbc)
        {
            providers.Add(Provider("aescbc", "key1", aescbc.Reveal()));
        }

        return YamlBuilder.Map(
            (
                "resources",
                YamlBuilder.List([
                    YamlBuilder.Map(("providers", YamlBuilder.List(providers)), ("resources", YamlBuilder.Texts(["secrets"]))),
                ])
            )
        );

        static YamlMappingNode Provider(string kind, string name, string secret) =>
            YamlBuilder.Map(
                (kind, YamlBuilder.Map(("keys", YamlBuilder.List([YamlBuilder.Map(("name", name), ("secret", YamlBuilder.Text(secret)))]))))
            );
    }
}
