using Slipway.Core.Configs.Rendering;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Refusals;

/// <summary>
/// The credentials that a node's config uses to sign, verify, decrypt and join. Secrets in etcd, tokens in pods and certificates on other
/// nodes still depend on them after the config changes. Except for addresses, the values are only compared, never shown.
/// </summary>
internal sealed record ConfigCredentials
{
    private const string Old = ConfigDocument.LegacyKind;
    private const string ServiceAccounts = "KubeServiceAccountConfig";

    /// <summary>
    /// The provider, name and value of each key that decrypts Secrets in etcd. Kubernetes prefixes each stored value with the provider and
    /// the name.
    /// </summary>
    public required IReadOnlyList<string> EncryptionKeys { get; init; }

    /// <summary>The public keys that verify tokens. The first belongs to the signing key.</summary>
    public required IReadOnlyList<string> TokenKeys { get; init; }

    /// <summary>The accepted token issuers. New tokens use the first.</summary>
    public required IReadOnlyList<string> Issuers { get; init; }

    /// <summary>The Kubernetes CA certificates. The first is the issuing CA.</summary>
    public required IReadOnlyList<string> KubernetesCas { get; init; }

    /// <summary>The Talos API's CA certificates. The first is the issuing CA.</summary>
    public required IReadOnlyList<string> TalosCas { get; init; }

    /// <summary>Values shared by all nodes of a cluster, by v1alpha1 path. Absent where the config has none.</summary>
    public required IReadOnlyDictionary<string, string> Shared { get; init; }

    public string? EtcdCa { get; init; }

    /// <summary><c>https://host:port</c>; null when the config has none.</summary>
    public string? Endpoint { get; init; }

    /// <summary>The names and addresses in the API server's certificate, in addition to those of the endpoint and the node.</summary>
    public required IReadOnlyList<string> CertificateNames { get; init; }

    public static ConfigCredentials Read(Sensitive config, ReleaseVersion talos) =>
        Read(new BaseConfig(talos, MachineConfigText.ReadShared(config.Reveal())));

    public static ConfigCredentials Read(BaseConfig config)
    {
        var endpoint = config.Text("KubeClusterConfig", "endpoint") ?? config.Text(Old, "cluster.controlPlane.endpoint");
        return new ConfigCredentials
        {
            EncryptionKeys = [.. Keys(config).Order(StringComparer.Ordinal)],
            TokenKeys = [.. ReadTokenKeys(config).Select(PemIdentity.Compute)],
            Issuers = [.. ReadIssuers(config, endpoint)],
            KubernetesCas = [.. ReadKubernetesCas(config).Select(PemIdentity.Compute)],
            TalosCas = [.. ReadTalosCas(config).Select(PemIdentity.Compute)],
            Shared = ReadSharedSecrets(config),
            EtcdCa = config.Text(Old, "cluster.etcd.ca.crt") is { } etcd ? PemIdentity.Compute(etcd) : null,
            Endpoint = endpoint,
            CertificateNames =
            [
                .. Texts(config.Find("KubeAPIServerConfig", "certExtraSANs")),
                .. Texts(config.Find(Old, "cluster.apiServer.certSANs")),
            ],
        };
    }

    private static IEnumerable<string> ReadTokenKeys(BaseConfig config) =>
        Some(config.Text(ServiceAccounts, "issuer.privateKey") ?? config.Text(Old, "cluster.serviceAccount.key"))
            .Concat(Texts(config.Find(ServiceAccounts, "accepted.publicKeys")));

    private static IEnumerable<string> ReadIssuers(BaseConfig config, string? endpoint)
    {
        // The flag overrides the issuers that Talos derives (control_plane_static_pod.go and control_plane_final.go, MergePolicies).
        var fromFlag = Texts(
            config.Find("KubeAPIServerConfig", "extraArgs.service-account-issuer")
                ?? config.Find(Old, "cluster.apiServer.extraArgs.service-account-issuer")
        );
        if (fromFlag.Count > 0)
        {
            return fromFlag;
        }

        var issuer = config.Text(ServiceAccounts, "issuer.issuerURL") ?? endpoint;
        return Some(issuer).Concat(Texts(config.Find(ServiceAccounts, "accepted.issuers")));
    }

    private static IEnumerable<string> ReadKubernetesCas(BaseConfig config) =>
        Some(config.Text("KubeAPIServerCAConfig", "issuingCA.cert") ?? config.Text(Old, "cluster.ca.crt"))
            .Concat(Texts(config.Find("KubeAPIServerCAConfig", "acceptedCAs")))
            .Concat(ReadLegacyCertificates(config, "cluster.acceptedCAs"));

    private static IEnumerable<string> ReadTalosCas(BaseConfig config) =>
        Some(config.Text(Old, "machine.ca.crt")).Concat(ReadLegacyCertificates(config, "machine.acceptedCAs"));

    private static IEnumerable<string> ReadLegacyCertificates(BaseConfig config, string path) =>
        config.Find(Old, path).Maps().Select(item => item.Find("crt").Text()).OfType<string>();

    private static Dictionary<string, string> ReadSharedSecrets(BaseConfig config)
    {
        (string Path, string? Value)[] fields =
        [
            ("machine.token", config.Text(Old, "machine.token")),
            ("cluster.token", config.Text(Old, "cluster.token")),
            ("cluster.id", config.Text("DiscoveryIdentityConfig", "clusterID") ?? config.Text(Old, "cluster.id")),
            ("cluster.secret", config.Text("DiscoveryIdentityConfig", "clusterSecret") ?? config.Text(Old, "cluster.secret")),
        ];
        return fields.Where(field => !string.IsNullOrEmpty(field.Value)).ToDictionary(field => field.Path, field => field.Value!);
    }

    /// <summary>
    /// Lists the etcd encryption keys. The v1alpha1 format stores keys without names, so this uses the names that Talos assigns
    /// (k8stemplates/apiserver.go).
    /// </summary>
    private static IEnumerable<string> Keys(BaseConfig config)
    {
        foreach (
            var (field, prefix) in new[] { ("secretboxEncryptionSecret", "secretbox key2"), ("aescbcEncryptionSecret", "aescbc key1") }
        )
        {
            if (config.Text(Old, $"cluster.{field}") is { Length: > 0 } secret)
            {
                yield return $"{prefix} {secret}";
            }
        }

        var providers = config
            .Find("KubeEtcdEncryptionConfig", "config.resources")
            .Maps()
            .SelectMany(resource => resource.Find("providers").Maps());
        foreach (var (provider, settings) in providers.SelectMany(provider => provider.Children))
        {
            foreach (var key in ((settings as YamlMappingNode)?.Find("keys")).Maps())
            {
                yield return $"{provider.KeyText()} {key.Find("name").Text()} {key.Find("secret").Text()}";
            }
        }
    }

    private static List<string> Texts(YamlNode? node) => node.Text() is { Length: > 0 } text ? [.. text.Split(',')] : node.Texts();

    private static IEnumerable<string> Some(string? text) => string.IsNullOrEmpty(text) ? [] : [text];
}
