using System.Security.Cryptography.X509Certificates;
using Org.BouncyCastle.Asn1.X509;
using Org.BouncyCastle.Pkix;
using Org.BouncyCastle.Security;
using Org.BouncyCastle.Utilities.Collections;
using Org.BouncyCastle.X509.Store;
using BcCertificate = Org.BouncyCastle.X509.X509Certificate;

namespace Slipway.Talos.Tls;

/// <summary>
/// Builds and verifies a chain with BouncyCastle's implementation of RFC 5280, which does not read the system's trust store.
/// </summary>
internal static class BcChain
{
    /// <summary>
    /// Limits the chain length, because path building tries the peer's certificates in every order. Talos sends only one.
    /// </summary>
    private const int MaxCertificates = 5;

    /// <returns>Null if the chain is valid.</returns>
    public static X509ChainStatusFlags? FindFaults(
        IReadOnlyList<X509Certificate2> chain,
        X509Certificate2Collection roots,
        string? usage,
        DateTimeOffset now
    )
    {
        try
        {
            var path = Build([.. chain.Take(MaxCertificates).Select(Read)], roots.Select(Read), now.UtcDateTime);
            if (!path.All(one => one.IsValid(now.UtcDateTime)))
            {
                return X509ChainStatusFlags.NotTimeValid;
            }

            ValidateWithRoot(path, now.UtcDateTime);
            // Check the extended key usage here, because RFC 5280's path validation does not.
            return usage is null || path.All(one => Allows(one, usage)) ? null : X509ChainStatusFlags.NotValidForUsage;
        }
        catch (Exception error) when (error is GeneralSecurityException or IOException or ArgumentException or InvalidOperationException)
        {
            return X509ChainStatusFlags.PartialChain;
        }
    }

    /// <returns>The path from the peer's certificate to a root, including both.</returns>
    private static BcCertificate[] Build(BcCertificate[] sent, IEnumerable<BcCertificate> roots, DateTime now)
    {
        var leaf = sent[0];
        var anchors = roots
            .Where(root => HasWantedKeyId(root, sent))
            .Select(root => new TrustAnchor(root, nameConstraints: null))
            .ToHashSet();
        var parameters = new PkixBuilderParameters(anchors, new X509CertStoreSelector { Certificate = leaf })
        {
            IsRevocationEnabled = false,
            // Use a date on which the certificate is valid, so that an expired certificate is not reported as coming from another CA.
            Date = leaf.IsValid(now) ? now : leaf.NotBefore,
        };
        parameters.AddStoreCert(CollectionUtilities.CreateStore(sent));
        var result = new PkixCertPathBuilder().Build(parameters);
        return [.. result.CertPath.Certificates, result.TrustAnchor.TrustedCert];
    }

    /// <summary>
    /// Validates the path including the root, so that the root's own constraints are checked. RFC 5280 uses only a trust anchor's name and
    /// key.
    /// </summary>
    private static void ValidateWithRoot(BcCertificate[] path, DateTime now)
    {
        HashSet<TrustAnchor> anchors = [new(path[^1], nameConstraints: null)];
        var parameters = new PkixParameters(anchors) { IsRevocationEnabled = false, Date = now };
        new PkixCertPathValidator().Validate(new PkixCertPath(path), parameters);
    }

    /// <summary>
    /// Returns false if a certificate names this root as its issuer, but its authority key identifier differs from the root's subject key
    /// identifier. OpenSSL also skips such roots.
    /// </summary>
    private static bool HasWantedKeyId(BcCertificate root, BcCertificate[] sent)
    {
        var issued = Array.Find(sent, one => one.IssuerDN.Equivalent(root.SubjectDN));
        var wanted = AuthorityKeyIdentifier.FromExtensions(issued?.CertificateStructure.Extensions)?.KeyIdentifier?.GetOctets();
        var own = SubjectKeyIdentifier.FromExtensions(root.CertificateStructure.Extensions)?.GetKeyIdentifier();
        return wanted is null || own is null || wanted.AsSpan().SequenceEqual(own);
    }

    private static bool Allows(BcCertificate certificate, string usage) =>
        certificate.GetExtendedKeyUsage()?.Any(allowed => allowed.Id == usage) ?? true;

    /// <summary>
    /// Parses a certificate and requires DER. BouncyCastle verifies the signature over its own re-encoding, which must equal the bytes that
    /// the peer sent.
    /// </summary>
    private static BcCertificate Read(X509Certificate2 certificate)
    {
        var read = new BcCertificate(certificate.RawData);
        return read.CertificateStructure.GetDerEncoded().AsSpan().SequenceEqual(certificate.RawData)
            ? read
            : throw new GeneralSecurityException("the certificate is not in DER");
    }
}
