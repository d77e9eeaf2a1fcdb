using System.Security.Cryptography.X509Certificates;
using Slipway.Core.Failures;
using Slipway.Core.Secrets;

namespace Slipway.Talos.Pki;

/// <summary>A client certificate and its key, for the Talos API (roles) or for Kubernetes (groups).</summary>
public sealed record ClientIdentity
{
    public required PemPair Pair { get; init; }

    public required KeyAlgorithm Algorithm { get; init; }

    /// <summary>Organizations of the subject: Talos roles such as <c>os:admin</c>.</summary>
    public required IReadOnlyList<string> Roles { get; init; }

    public required DateTimeOffset NotBefore { get; init; }

    public required DateTimeOffset NotAfter { get; init; }

    /// <summary>The approximate lifetime that was requested, without the allowance for clock skew.</summary>
    public TimeSpan Lifetime
    {
        get
        {
            var validity = NotAfter - NotBefore;
            return validity > ClientIdentityMint.ClockSlack * 2 ? validity - ClientIdentityMint.ClockSlack : validity;
        }
    }

    /// <summary>
    /// Creates an ECDSA P-256 identity, for any type of CA. Works with .NET's TLS; apid checks only the CA's signature, the roles and the
    /// extended key usage (Talos internal/app/apid/service.go).
    /// </summary>
    /// <param name="ca">The Talos API CA with its key.</param>
    /// <param name="roles">Such as <c>os:admin</c>.</param>
    /// <exception cref="SlipwayException">The CA cannot be read.</exception>
    public static ClientIdentity Mint(PemPair ca, IReadOnlyList<string> roles, TimeSpan lifetime, DateTimeOffset now) =>
        ClientIdentityMint.Issue(ca, "the Talos CA", roles, null, KeyAlgorithm.EcdsaP256, lifetime, now);

    /// <summary>Creates an Ed25519 identity like talosctl; works with talosctl and BouncyCastle, but not with .NET's TLS.</summary>
    /// <inheritdoc cref="Mint"/>
    public static ClientIdentity MintEd25519(PemPair ca, IReadOnlyList<string> roles, TimeSpan lifetime, DateTimeOffset now) =>
        ClientIdentityMint.Issue(ca, "the Talos CA", roles, null, KeyAlgorithm.Ed25519, lifetime, now);

    /// <summary>
    /// Creates an identity for a talosconfig. Its key has the same type as the CA's, as in Talos (siderolabs/crypto x509/keypair.go).
    /// </summary>
    /// <inheritdoc cref="Mint"/>
    public static ClientIdentity MintForTalosconfig(PemPair ca, IReadOnlyList<string> roles, TimeSpan lifetime, DateTimeOffset now)
    {
        using var certificate = CertificatePem.Read(ca.Certificate, "the Talos CA");
        return certificate.GetKeyAlgorithm() == Ed25519Key.ObjectIdentifier
            ? MintEd25519(ca, roles, lifetime, now)
            : Mint(ca, roles, lifetime, now);
    }

    /// <summary>Creates an administrator identity for a kubeconfig (CN=admin, O=system:masters).</summary>
    /// <param name="ca">The Kubernetes CA with its key.</param>
    /// <exception cref="SlipwayException">The CA cannot be read.</exception>
    public static ClientIdentity MintKubernetesAdmin(PemPair ca, TimeSpan lifetime, DateTimeOffset now) =>
        ClientIdentityMint.Issue(ca, "the Kubernetes CA", ["system:masters"], "admin", KeyAlgorithm.EcdsaP256, lifetime, now);

    /// <summary>Loads an identity from an existing talosconfig; supports all key types.</summary>
    /// <exception cref="SlipwayException">Certificate or key cannot be read.</exception>
    public static ClientIdentity Load(PemPair pair, string what) => ClientIdentityMint.Load(pair, what);

    /// <summary>Certificate with private key, for SslStream. The caller must dispose it.</summary>
    /// <exception cref="SlipwayException">The key is Ed25519, which .NET cannot load.</exception>
    public X509Certificate2 ToX509() =>
        Algorithm == KeyAlgorithm.Ed25519
            ? throw new SlipwayException(FailureReason.NotSupported, ".NET's TLS does not support Ed25519 client keys")
            {
                Hint = "use the BouncyCastle transport, or create an ECDSA identity with the CA key",
            }
            : X509Certificate2.CreateFromPem(Pair.Certificate, Pair.Key!.Reveal());
}

internal static class ClientIdentityMint
{
    /// <summary>How far certificates are backdated, because a new machine's clock may be behind.</summary>
    internal static readonly TimeSpan ClockSlack = TimeSpan.FromHours(1);

    public static ClientIdentity Issue(
        PemPair ca,
        string what,
        IReadOnlyList<string> organizations,
        string? commonName,
        KeyAlgorithm algorithm,
        TimeSpan lifetime,
        DateTimeOffset now
    )
    {
        using var authority = CertificateAuthority.Load(ca, what);
        var caStart = new DateTimeOffset(authority.Certificate.NotBefore);
        var caEnd = new DateTimeOffset(authority.Certificate.NotAfter);
        if (now + lifetime <= caStart || now - ClockSlack >= caEnd)
        {
            var isEarly = now < caStart;
            var place = isEarly ? "before the start of" : "after the end of";
            throw new SlipwayException(FailureReason.Preflight, $"this machine's clock ({now.UtcDateTime:u}) is {place} {what}'s validity")
            {
                Expected = $"a time from {caStart.UtcDateTime:u} to {caEnd.UtcDateTime:u}",
                Found = $"{now.UtcDateTime:u}",
                Hint = isEarly
                    ? "correct this machine's clock"
                    : "check this machine's clock; if it is correct, the cluster needs a new CA ('talosctl rotate-ca')",
            };
        }

        var pair = authority.Issue(
            new CertificateTemplate
            {
                Subject = DistinguishedNames.Create(organizations, commonName),
                Algorithm = algorithm,
                NotBefore = now - ClockSlack > caStart ? now - ClockSlack : caStart,
                NotAfter = now + lifetime,
                ExtendedUsages = [ExtendedUsage.Client],
            }
        );
        return Describe(pair, algorithm, what);
    }

    public static ClientIdentity Load(PemPair pair, string what)
    {
        using var authority = CertificateAuthority.Load(pair, what);
        return Describe(pair, authority.Algorithm, what);
    }

    private static ClientIdentity Describe(PemPair pair, KeyAlgorithm algorithm, string what)
    {
        using var certificate = CertificatePem.Read(pair.Certificate, what);
        return new ClientIdentity
        {
            Pair = pair,
            Algorithm = algorithm,
            Roles = DistinguishedNames.OrganizationsOf(certificate.SubjectName),
            NotBefore = certificate.NotBefore,
            NotAfter = certificate.NotAfter,
        };
    }
}
