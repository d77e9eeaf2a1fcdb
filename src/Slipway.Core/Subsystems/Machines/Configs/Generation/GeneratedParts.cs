using Slipway.Core.Secrets;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Configs.Generation;

/// <summary>The config sections that are the same in every config format.</summary>
internal static class GeneratedParts
{
    /// <summary>Writes a certificate and its key as base64-encoded PEM. Workers get an empty key.</summary>
    public static YamlMappingNode Certificate(PemPair pair, bool withKey) =>
        YamlBuilder.Map(
            ("crt", YamlBuilder.Text(SecretsYaml.Encode(pair.Certificate))),
            ("key", YamlBuilder.Text(withKey ? SecretsYaml.Encode(pair.Key?.Reveal() ?? "") : ""))
        );

    /// <summary>Writes a certificate and its key as plain PEM, as the documents of Talos 1.14 expect.</summary>
    public static YamlMappingNode PlainCertificate(PemPair pair) =>
        YamlBuilder.Map(("cert", YamlBuilder.Block(pair.Certificate)), ("key", YamlBuilder.Block(pair.Key?.Reveal() ?? "")));

    /// <summary>
    /// Creates the Pod Security config, which enforces "baseline" and warns about "restricted" in all namespaces except kube-system.
    /// </summary>
    public static YamlMappingNode PodSecurity() =>
        YamlBuilder.Map(
            ("apiVersion", "pod-security.admission.config.k8s.io/v1alpha1"),
            (
                "defaults",
                YamlBuilder.Map(
                    ("audit", "restricted"),
                    ("audit-version", "latest"),
                    ("enforce", "baseline"),
                    ("enforce-version", "latest"),
                    ("warn", "restricted"),
                    ("warn-version", "latest")
                )
            ),
            (
                "exemptions",
                YamlBuilder.Map(
                    ("namespaces", YamlBuilder.Texts(["kube-system"])),
                    ("runtimeClasses", YamlBuilder.Texts([])),
                    ("usernames", YamlBuilder.Texts([]))
                )
            ),
            ("kind", "PodSecurityConfiguration")
        );

    public static YamlMappingNode AuditPolicy() =>
        YamlBuilder.Map(
            ("apiVersion", "audit.k8s.io/v1"),
            ("kind", "Policy"),
            ("rules", YamlBuilder.List([YamlBuilder.Map(("level", "Metadata"))]))
        );
}
