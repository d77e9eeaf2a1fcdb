using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Secrets;

/// <summary>
/// Rebuilds a secrets bundle from a control plane's config, which contains every CA key, as <c>talosctl gen secrets
/// --from-controlplane-config</c> does (Talos generate/secrets/bundle.go, NewBundleFromConfig). Supports both the single v1alpha1 document
/// and the separate documents of Talos 1.14.
/// </summary>
public static class SecretsFromConfig
{
    /// <summary>Returns the bundle, or null together with all findings. Findings never quote a value.</summary>
    /// <param name="file">The file name to show in findings.</param>
    public static (SecretsBundle? Bundle, IReadOnlyList<Diagnostic> Findings) Read(string file, string config)
    {
        var findings = new List<Diagnostic>();
        var reader = new SecretFieldReader(file, findings);
        var roots = SecretsYamlText.Load(file, config, findings).OfType<YamlMappingNode>().ToList();
        if (findings.Count > 0)
        {
            return (null, findings);
        }

        if (roots.Find(root => Scalar(root, "version") == "v1alpha1") is not { } main)
        {
            reader.Error(null, "", "no document with 'version: v1alpha1'", "a Talos machine config");
            return (null, findings);
        }

        if (Scalar(main, "machine.type") is not ("controlplane" or "init"))
        {
            var (type, near) = SecretsYamlText.Find(main, "machine.type");
            reader.Error(
                type ?? near,
                "machine.type",
                "not the config of a control plane",
                "controlplane",
                "the config of a worker does not contain the CA keys"
            );
            return (null, findings);
        }

        return (reader.Read(part => Locate(main, roots, part)), findings);
    }

    /// <summary>Returns the Talos CA's private key as PEM text; null if the config has none, as on a worker.</summary>
    public static Sensitive? TalosCaKey(string config)
    {
        var findings = new List<Diagnostic>();
        var main = SecretsYamlText
            .Load("config", config, findings)
            .OfType<YamlMappingNode>()
            .FirstOrDefault(root => Scalar(root, "version") == "v1alpha1");
        var key = main is null ? null : SecretsYamlText.Find(main, "machine.ca.key").Node;
        return new SecretFieldReader("config", findings).Key(new SecretField(key, "machine.ca.key", main));
    }

    /// <param name="part">The part's path in secrets.yaml.</param>
    private static SecretField Locate(YamlMappingNode main, List<YamlMappingNode> roots, string part)
    {
        return part switch
        {
            "cluster.id" => Either("cluster.id", "DiscoveryIdentityConfig", "clusterID"),
            "cluster.secret" => Either("cluster.secret", "DiscoveryIdentityConfig", "clusterSecret"),
            "secrets.bootstraptoken" => Either("cluster.token"),
            "secrets.secretboxencryptionsecret" => EncryptionKey("cluster.secretboxEncryptionSecret", "secretbox"),
            "secrets.aescbcencryptionsecret" => EncryptionKey("cluster.aescbcEncryptionSecret", "aescbc"),
            "trustdinfo.token" => Either("machine.token"),
            "certs.etcd.crt" => Either("cluster.etcd.ca.crt"),
            "certs.etcd.key" => Either("cluster.etcd.ca.key"),
            "certs.k8s.crt" => Either("cluster.ca.crt", "KubeAPIServerCAConfig", "issuingCA.cert"),
            "certs.k8s.key" => Either("cluster.ca.key", "KubeAPIServerCAConfig", "issuingCA.key"),
            "certs.k8saggregator.crt" => Either("cluster.aggregatorCA.crt", "KubeAggregatorCAConfig", "issuingCA.cert"),
            "certs.k8saggregator.key" => Either("cluster.aggregatorCA.key", "KubeAggregatorCAConfig", "issuingCA.key"),
            "certs.k8sserviceaccount.key" => Either("cluster.serviceAccount.key", "KubeServiceAccountConfig", "issuer.privateKey"),
            "certs.os.crt" => Either("machine.ca.crt"),
            "certs.os.key" => Either("machine.ca.key"),
            _ => throw new ArgumentOutOfRangeException(nameof(part), part, "not part of a secrets bundle"),
        };

        SecretField Either(string path, string? kind = null, string documentPath = "")
        {
            var field = SecretField.At(main, path);
            return field.Node is null && kind is not null && roots.Find(root => Scalar(root, "kind") == kind) is { } document
                ? SecretField.At(document, documentPath) with
                {
                    Path = $"{kind}.{documentPath}",
                    IsEncoded = false,
                }
                : field;
        }

        SecretField EncryptionKey(string path, string provider)
        {
            var field = SecretField.At(main, path);
            if (field.Node is not null || roots.Find(root => Scalar(root, "kind") == "KubeEtcdEncryptionConfig") is not { } document)
            {
                return field;
            }

            // Kubernetes encrypts new values with the first key (EncryptionConfiguration).
            var key = Items(SecretsYamlText.Find(document, "config.resources").Node)
                .SelectMany(resource => Items(SecretsYamlText.Find(resource, "providers").Node))
                .SelectMany(item => Items(SecretsYamlText.Find(item, $"{provider}.keys").Node))
                .FirstOrDefault();
            return new SecretField(
                key is null ? null : SecretsYamlText.Find(key, "secret").Node,
                $"KubeEtcdEncryptionConfig.config.resources.providers.{provider}.keys.secret",
                document
            );
        }
    }

    private static IEnumerable<YamlNode> Items(YamlNode? node) => node is YamlSequenceNode sequence ? sequence.Children : [];

    private static string? Scalar(YamlMappingNode root, string path) => (SecretsYamlText.Find(root, path).Node as YamlScalarNode)?.Value;
}
