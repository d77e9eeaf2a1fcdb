using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Slipway.Testing.Configs;

namespace Slipway.MachineConfig.Tests.Validation;

/// <summary>Configs that every Talos takes, for tests that change one thing in them.</summary>
internal static class SoundConfig
{
    public const string Worker = """
        machine: {type: worker, ca: {crt: YQ==}, install: {disk: /dev/sda}}
        cluster: {controlPlane: {endpoint: "https://10.0.0.10:6443"}}
        """;

    public const string ControlPlane = """
        machine: {type: controlplane, ca: {crt: YQ==, key: Yg==}, install: {disk: /dev/sda}}
        cluster: {controlPlane: {endpoint: "https://10.0.0.10:6443"}, secretboxEncryptionSecret: YQ==}
        """;

    private static readonly Lazy<(string Certificate, string Key)> s_pem = new(() =>
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = new CertificateRequest("CN=test", key, HashAlgorithmName.SHA256).CreateSelfSigned(
            DateTimeOffset.UnixEpoch,
            DateTimeOffset.UnixEpoch.AddYears(100)
        );
        return (certificate.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem());
    });

    /// <summary>A worker's config with a patch.</summary>
    public static string With(string patch) => Patched.Apply(Worker, patch);

    /// <summary>
    /// Gives the samples of 'talosctl gen config' what they leave to the operator: a disk, PEM where they have a placeholder, and a
    /// Kubernetes that nodes of every version take instead of the 1.28 that all samples name.
    /// </summary>
    public static string Fill(string sample)
    {
        var lines = new List<string>();
        foreach (var line in sample.Replace(":v1.28.0", ":v1.33.0", StringComparison.Ordinal).Split('\n'))
        {
            var indent = line[..^line.TrimStart().Length];
            if (line.Trim() != "PLACEHOLDER-PEM")
            {
                lines.Add(line);
                lines.AddRange(line == "    install:" ? ["        disk: /dev/sda"] : []);
            }
            else
            {
                var isKey = lines[^1].Contains("ey: |", StringComparison.Ordinal);
                lines.AddRange((isKey ? s_pem.Value.Key : s_pem.Value.Certificate).Split('\n').Select(part => indent + part));
            }
        }

        return string.Join('\n', lines);
    }
}
