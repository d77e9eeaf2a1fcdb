using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using Slipway.MachineConfig.Formats;
using Slipway.MachineConfig.Yaml;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Secrets;

/// <summary>
/// Reads the fields of a secrets bundle and collects findings. A finding gives the location and the expected form, but never the value,
/// because a mistyped secret is still a secret.
/// </summary>
internal sealed partial class SecretFieldReader(string file, ICollection<Diagnostic> findings)
{
    /// <summary>Returns the bundle, or adds findings and returns null if any part is missing or invalid.</summary>
    /// <param name="find">Finds a part by the path that it has in secrets.yaml.</param>
    public SecretsBundle? Read(Func<string, SecretField> find)
    {
        var before = findings.Count;
        var clusterId = Bytes32(find("cluster.id"));
        var clusterSecret = Bytes32(find("cluster.secret"));
        var bootstrapToken = Token(find("secrets.bootstraptoken"));
        // Either encryption secret is sufficient. Clusters from before Talos 1.2 use AES-CBC.
        var current = find("secrets.secretboxencryptionsecret");
        var old = find("secrets.aescbcencryptionsecret");
        var secretbox = current.Node is null && old.Node is not null ? null : Bytes32(current);
        var aescbc = old.Node is null ? null : Bytes32(old);
        var trustdToken = Token(find("trustdinfo.token"));
        var etcd = Pair(find, "certs.etcd");
        var kubernetes = Pair(find, "certs.k8s");
        var aggregator = Pair(find, "certs.k8saggregator");
        var serviceAccount = Key(find("certs.k8sserviceaccount.key"));
        var os = Pair(find, "certs.os");
        if (findings.Count > before)
        {
            return null;
        }

        return new SecretsBundle
        {
            ClusterId = clusterId!,
            ClusterSecret = new Sensitive(clusterSecret!),
            BootstrapToken = new Sensitive(bootstrapToken!),
            SecretboxEncryptionSecret = secretbox is null ? null : new Sensitive(secretbox),
            AescbcEncryptionSecret = aescbc is null ? null : new Sensitive(aescbc),
            TrustdToken = new Sensitive(trustdToken!),
            Etcd = etcd!,
            Kubernetes = kubernetes!,
            KubernetesAggregator = aggregator!,
            KubernetesServiceAccountKey = serviceAccount!,
            Os = os!,
        };
    }

    public void Error(YamlNode? at, string path, string message, string? expected = null, string? hint = null) =>
        findings.Add(Diagnostic.At(file, at, path, message, expected, hint));

    /// <summary>Returns the private key, or adds a finding and returns null.</summary>
    public Sensitive? Key(SecretField field) => Pem(field, "PRIVATE KEY") is { } key ? new Sensitive(key) : null;

    private PemPair? Pair(Func<string, SecretField> find, string path)
    {
        var certificate = Pem(find($"{path}.crt"), "CERTIFICATE");
        var key = Key(find($"{path}.key"));
        return certificate is null || key is null ? null : new PemPair(certificate, key);
    }

    private string? Pem(SecretField field, string label)
    {
        var expected = $"{(field.IsEncoded ? "base64 of a" : "a")} PEM block '{label}'";
        if (Text(field, expected) is not { } text)
        {
            return null;
        }

        if (field.IsEncoded)
        {
            if (Base64Text.ToBytes(text) is not { } bytes)
            {
                Error(field.Node, field.Path, "the value is not base64", expected);
                return null;
            }

            text = Encoding.UTF8.GetString(bytes);
        }

        if (PemEncoding.TryFind(text, out var found) && text.AsSpan()[found.Label].EndsWith(label, StringComparison.Ordinal))
        {
            return text;
        }

        Error(field.Node, field.Path, "the value has the wrong contents", expected, "is this a sample, or was the file truncated?");
        return null;
    }

    private string? Token(SecretField field) =>
        Checked(field, "six letters or digits, a dot, and sixteen letters or digits", "the value is not a token", TokenPattern().IsMatch);

    private string? Bytes32(SecretField field) => Checked(field, "base64 of 32 bytes", "the value has the wrong format", text =>
            // The cluster id uses URL-safe base64 up to Talos 1.13, and standard base64 afterwards.
            Base64Text
                .ToBytes(text.Replace('-', '+').Replace('_', '/'))
                ?.Length == 32);

    private string? Checked(SecretField field, string expected, string problem, Func<string, bool> isSound)
    {
        var text = Text(field, expected);
        if (text is null || isSound(text))
        {
            return text;
        }

        Error(field.Node, field.Path, problem, expected);
        return null;
    }

    private string? Text(SecretField field, string expected)
    {
        if (field.Node is YamlScalarNode { Value.Length: > 0 } scalar && !YamlText.IsEmpty(scalar))
        {
            return scalar.Value;
        }

        Error(
            field.Node ?? field.Near,
            field.Path,
            field.Node is null or YamlScalarNode ? "the value is missing" : "expected a single value",
            expected
        );
        return null;
    }

    [GeneratedRegex("^[a-z0-9]{6}\\.[a-z0-9]{16}$", RegexOptions.CultureInvariant)]
    private static partial Regex TokenPattern();
}

/// <summary>The location of one part of a secrets bundle in a file.</summary>
/// <param name="Node">The value; null if it is missing.</param>
/// <param name="Path">The dotted path, for findings.</param>
/// <param name="Near">The nearest existing parent, whose position is reported if the value is missing.</param>
/// <param name="IsEncoded">True if PEM is base64-encoded, as in v1alpha1 configs and secrets.yaml.</param>
internal sealed record SecretField(YamlNode? Node, string Path, YamlNode? Near, bool IsEncoded = true)
{
    public static SecretField At(YamlNode root, string path)
    {
        var (node, near) = SecretsYamlText.Find(root, path);
        return new SecretField(node, path, near);
    }
}
