using System.Security.Cryptography.X509Certificates;
using Org.BouncyCastle.Pkix;
using Org.BouncyCastle.Security;
using Org.BouncyCastle.Utilities.Collections;
using Org.BouncyCastle.X509.Store;
using BcCertificate = Org.BouncyCastle.X509.X509Certificate;

namespace Slipway.Talos.Tls;

/// <summary>Builds and verifies a chain with BouncyCastle's implementation of RFC 5280, for systems that do not know Ed25519.</summary>
internal static class BcChain
{
    /// <summary>The search tries the peer's certificates in every order. Talos sends one.</summary>
    private const int MostCertificates = 5;

    /// <returns>Null for a good chain.</returns>
    public static X509ChainStatusFlags? FindFaults(
        IReadOnlyList<X509Certificate2> chain,
        X509Certificate2Collection roots,
        string? usage,
        DateTimeOffset now
    )
    {
        try
        {
            // RFC 5280 leaves the root itself, and the extended key usage, to the application.
            var path = Build([.. chain.Take(MostCertificates).Select(Read)], roots.Select(Read), now.UtcDateTime);
            return path[^1].GetBasicConstraints() < 0 ? X509ChainStatusFlags.InvalidBasicConstraints
                : !path.All(one => one.IsValid(now.UtcDateTime)) ? X509ChainStatusFlags.NotTimeValid
                : usage is not null && !path.All(one => Allows(one, usage)) ? X509ChainStatusFlags.NotValidForUsage
                : null;
        }
        catch (Exception error) when (error is GeneralSecurityException or IOException or ArgumentException or InvalidOperationException)
        {
            return X509ChainStatusFlags.PartialChain;
        }
    }

    /// <returns>The path from the peer's certificate to a root, with both.</returns>
    private static BcCertificate[] Build(BcCertificate[] sent, IEnumerable<BcCertificate> roots, DateTime now)
    {
        var leaf = sent[0];
        var anchors = roots.Select(root => new TrustAnchor(root, nameConstraints: null)).ToHashSet();
        var parameters = new PkixBuilderParameters(anchors, new X509CertStoreSelector { Certificate = leaf })
        {
            IsRevocationEnabled = false,
            // At a time when the certificate is valid, so that an expired one of ours is not taken for a stranger's.
            Date = leaf.IsValid(now) ? now : leaf.NotBefore,
        };
        parameters.AddStoreCert(CollectionUtilities.CreateStore(sent));
        var result = new PkixCertPathBuilder().Build(parameters);
        return [.. result.CertPath.Certificates, result.TrustAnchor.TrustedCert];
    }

    private static bool Allows(BcCertificate certificate, string usage) =>
        certificate.GetExtendedKeyUsage()?.Any(allowed => allowed.Id == usage) ?? true;

    /// <summary>BouncyCastle checks the signature of its own encoding, so that has to be what the peer sent.</summary>
    private static BcCertificate Read(X509Certificate2 certificate)
    {
        var read = new BcCertificate(certificate.RawData);
        return read.CertificateStructure.GetDerEncoded().AsSpan().SequenceEqual(certificate.RawData)
            ? read
            : throw new GeneralSecurityException("the certificate is not in DER");
    }
}
