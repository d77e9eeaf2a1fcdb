using System.Text;
using System.Text.RegularExpressions;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Secrets;

/// <summary>
/// Reads and writes a cluster's secrets file in the format of <c>talosctl gen secrets</c>, with lower-case keys and base64-encoded PEM
/// (Talos pkg/machinery/config/generate/secrets/secrets.go).
/// </summary>
public static partial class SecretsYaml
{
    private static readonly string[] s_known =
    [
        "cluster",
        "cluster.id",
        "cluster.secret",
        "secrets",
        "secrets.bootstraptoken",
        "secrets.secretboxencryptionsecret",
        "secrets.aescbcencryptionsecret",
        "trustdinfo",
        "trustdinfo.token",
        "certs",
        "certs.etcd",
        "certs.etcd.crt",
        "certs.etcd.key",
        "certs.k8s",
        "certs.k8s.crt",
        "certs.k8s.key",
        "certs.k8saggregator",
        "certs.k8saggregator.crt",
        "certs.k8saggregator.key",
        "certs.k8sserviceaccount",
        "certs.k8sserviceaccount.key",
        "certs.os",
        "certs.os.crt",
        "certs.os.key",
    ];

    /// <summary>Returns the bundle, or null together with all findings. Findings never quote a value.</summary>
    /// <param name="file">The file name to show in findings.</param>
    public static (SecretsBundle? Bundle, IReadOnlyList<Diagnostic> Findings) Read(string file, string text)
    {
        var findings = new List<Diagnostic>();
        var reader = new SecretFieldReader(file, findings);
        var roots = SecretsYamlText.Load(file, text, findings);
        if (findings.Count > 0)
        {
            return (null, findings);
        }

        if (roots is not [YamlMappingNode root])
        {
            reader.Error(
                roots.Count > 1 ? roots[1] : null,
                "",
                roots.Count == 0 ? "the file is empty" : "not a secrets file",
                "one YAML document in the format of 'talosctl gen secrets'"
            );
            return (null, findings);
        }

        if (s_known.Select(path => SecretField.At(root, path)).FirstOrDefault(IsReference) is { } reference)
        {
            var fill = $"(umask 077; envsubst < {ShellText.Quote(file)} > filled-secrets.yaml)";
            reader.Error(
                reference.Node,
                reference.Path,
                "the file has variables or references to a password manager, which Slipway does not resolve in a secrets file",
                "the secrets themselves, in plain text or encrypted with SOPS",
                $"write a copy with the values, and set 'secrets' in the spec to that copy; for exported variables, run {fill}"
            );
            return (null, findings);
        }

        FindUnknown(reader, root, "");
        var bundle = reader.Read(path => SecretField.At(root, path));
        return (findings.Count == 0 ? bundle : null, findings);
    }

    /// <summary>Returns the file's text. All of it is secret, so store it with mode 0600 and never print it.</summary>
    public static string Write(SecretsBundle bundle)
    {
        var text = new StringBuilder();
        Section("cluster", ("id", bundle.ClusterId), ("secret", bundle.ClusterSecret.Reveal()));
        Section(
            "secrets",
            ("bootstraptoken", bundle.BootstrapToken.Reveal()),
            ("secretboxencryptionsecret", bundle.SecretboxEncryptionSecret?.Reveal()),
            ("aescbcencryptionsecret", bundle.AescbcEncryptionSecret?.Reveal())
        );
        Section("trustdinfo", ("token", bundle.TrustdToken.Reveal()));
        text.Append("certs:\n");
        Certificate("etcd", bundle.Etcd.Certificate, bundle.Etcd.Key);
        Certificate("k8s", bundle.Kubernetes.Certificate, bundle.Kubernetes.Key);
        Certificate("k8saggregator", bundle.KubernetesAggregator.Certificate, bundle.KubernetesAggregator.Key);
        Certificate("k8sserviceaccount", null, bundle.KubernetesServiceAccountKey);
        Certificate("os", bundle.Os.Certificate, bundle.Os.Key);
        return text.ToString();

        void Section(string name, params ReadOnlySpan<(string Key, string? Value)> values)
        {
            text.Append(name).Append(":\n");
            foreach (var (key, value) in values)
            {
                Line("    ", key, value);
            }
        }

        void Certificate(string name, string? certificate, Sensitive? key)
        {
            text.Append("    ").Append(name).Append(":\n");
            Line("        ", "crt", certificate is null ? null : Encode(certificate));
            Line("        ", "key", key is null ? null : Encode(key.Reveal()));
        }

        void Line(string indent, string key, string? value)
        {
            if (value is not null)
            {
                text.Append(indent).Append(key).Append(": ").Append(Quoted(value)).Append('\n');
            }
        }
    }

    /// <summary>Encodes PEM as base64, as Talos and Kubernetes store it in YAML.</summary>
    public static string Encode(string pem) => Convert.ToBase64String(Encoding.UTF8.GetBytes(pem));

    /// <summary>Quotes a value that does not begin with a letter, because YAML would read a token of only digits as a number.</summary>
    private static string Quoted(string value) => value.Length > 0 && char.IsAsciiLetter(value[0]) ? value : $"\"{value}\"";

    private static void FindUnknown(SecretFieldReader reader, YamlMappingNode mapping, string prefix)
    {
        foreach (var (key, value) in mapping.Children)
        {
            var name = (key as YamlScalarNode)?.Value ?? "";
            var path = prefix.Length == 0 ? name : $"{prefix}.{name}";
            if (!s_known.Contains(path))
            {
                // Quote the key only if it is a plain word, because a secret may have ended up in the key's position.
                var told = PlainWord().IsMatch(name) ? $"unknown key '{name}'" : "unknown key";
                reader.Error(
                    key,
                    prefix,
                    told,
                    string.Join(", ", s_known.Where(known => IsChild(known, prefix)).Select(known => known[(known.LastIndexOf('.') + 1)..]))
                );
            }
            else if (value is YamlMappingNode child && s_known.Any(known => IsChild(known, path)))
            {
                FindUnknown(reader, child, path);
            }
        }
    }

    private static bool IsReference(SecretField field) => Reference().IsMatch(field.Node.Text() ?? "");

    private static bool IsChild(string known, string prefix) =>
        prefix.Length == 0
            ? !known.Contains('.', StringComparison.Ordinal)
            : known.StartsWith(prefix + ".", StringComparison.Ordinal) && known.LastIndexOf('.') == prefix.Length;

    [GeneratedRegex("^[A-Za-z]{1,32}$", RegexOptions.CultureInvariant)]
    private static partial Regex PlainWord();

    /// <summary>Matches $NAME, ${NAME}, a template, and URLs such as op://. No token or base64 text begins that way.</summary>
    [GeneratedRegex(@"^(\$[{\w]|\{\{|[a-z+]+://)", RegexOptions.CultureInvariant)]
    private static partial Regex Reference();
}
