using System.Security.Cryptography;
using Slipway.Core.Secrets;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Versions;

namespace Slipway.Talos.Pki;

/// <summary>
/// Makes the secrets of a new cluster as <c>talosctl gen secrets</c> does, with the same algorithms, lifetimes and
/// alphabets (Talos pkg/machinery/config/generate/secrets/bundle.go and ca.go).
/// </summary>
/// <example>
/// Makes secrets, and with their CA a client certificate that may only read:
/// <code>
/// using var random = RandomNumberGenerator.Create();
/// var secrets = SecretsFactory.Create(ReleaseVersion.Parse("v1.13.0"), DateTimeOffset.UtcNow, random);
/// var reader = ClientIdentity.Mint(secrets.Os, ["os:reader"], TimeSpan.FromHours(8), DateTimeOffset.UtcNow);
/// Console.WriteLine(reader.Roles[0]); // os:reader
/// </code>
/// </example>
public static class SecretsFactory
{
    /// <summary>How far CAs are backdated, because a machine's clock may be behind.</summary>
    internal static readonly TimeSpan ClockSlack = TimeSpan.FromDays(1);

    private const string TokenAlphabet = "abcdefghijklmnopqrstuvwxyz0123456789";

    /// <param name="talos">Decides the alphabet of the cluster id: URL-safe base64 before 1.14, standard from then on.</param>
    /// <param name="now">The current time. Each CA is valid for ten years, starting one day earlier.</param>
    /// <param name="random">Source of ids, tokens and symmetric secrets; keys come from the system's own generator.</param>
    public static SecretsBundle Create(
        ReleaseVersion talos,
        DateTimeOffset now,
        RandomNumberGenerator random,
        SecretsOptions? options = null
    )
    {
        options ??= SecretsOptions.Default;
        using var serviceAccount = PrivateKey.Generate(options.ServiceAccountKey);
        return new SecretsBundle
        {
            ClusterId = ClusterId(talos, random),
            ClusterSecret = Secret(random),
            BootstrapToken = Token(random),
            SecretboxEncryptionSecret = Secret(random),
            TrustdToken = Token(random),
            Etcd = Authority("etcd", KeyAlgorithm.EcdsaP256, now),
            Kubernetes = Authority("kubernetes", KeyAlgorithm.EcdsaP256, now),
            KubernetesAggregator = Authority(null, KeyAlgorithm.EcdsaP256, now),
            KubernetesServiceAccountKey = serviceAccount.ToPem(),
            Os = Authority("talos", options.TalosCa, now),
        };
    }

    private static PemPair Authority(string? organization, KeyAlgorithm algorithm, DateTimeOffset now)
    {
        using var authority = CertificateAuthority.Create(organization, algorithm, now - ClockSlack);
        return authority.Pair;
    }

    private static string ClusterId(ReleaseVersion talos, RandomNumberGenerator random)
    {
        var standard = Base64(random);
        return talos.IsAtLeast(1, 14) ? standard : standard.Replace('+', '-').Replace('/', '_');
    }

    private static Sensitive Secret(RandomNumberGenerator random) => new(Base64(random));

    private static string Base64(RandomNumberGenerator random)
    {
        var bytes = new byte[32];
        random.GetBytes(bytes);
        return Convert.ToBase64String(bytes);
    }

    private static Sensitive Token(RandomNumberGenerator random) => new($"{Characters(random, 6)}.{Characters(random, 16)}");

    private static string Characters(RandomNumberGenerator random, int count)
    {
        // 252 is the largest multiple of 36 that fits in a byte. Skip bytes from 252 on, so that all 36 characters are equally likely.
        Span<byte> one = stackalloc byte[1];
        Span<char> text = stackalloc char[count];
        for (var i = 0; i < count; )
        {
            random.GetBytes(one);
            if (one[0] < 252)
            {
                text[i++] = TokenAlphabet[one[0] % TokenAlphabet.Length];
            }
        }

        return new string(text);
    }
}

/// <summary>Options that differ from talosctl's defaults.</summary>
public sealed record SecretsOptions
{
    public static SecretsOptions Default { get; } = new();

    /// <summary>Options for secrets that no real machine uses. They avoid the slow generation of an RSA key.</summary>
    public static SecretsOptions ThrowAway { get; } = new() { ServiceAccountKey = KeyAlgorithm.EcdsaP256 };

    /// <summary>
    /// The key type of the Talos CA. EcdsaP256 gives certificates that every TLS library can use, but requires Talos 1.11 or later on
    /// workers.
    /// </summary>
    public KeyAlgorithm TalosCa { get; init; } = KeyAlgorithm.Ed25519;

    /// <summary>
    /// The service account key type. Generating an RSA key can take seconds. EcdsaP256, which clusters created before Talos 1.7 use, still
    /// works.
    /// </summary>
    public KeyAlgorithm ServiceAccountKey { get; init; } = KeyAlgorithm.Rsa4096;
}
