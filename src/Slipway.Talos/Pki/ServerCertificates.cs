using System.Net;
using System.Security.Cryptography.X509Certificates;
using Slipway.Core.Secrets;

namespace Slipway.Talos.Pki;

/// <summary>Creates server certificates for apid and the Kubernetes API.</summary>
public static class ServerCertificates
{
    /// <summary>Lifetime of apid's certificate in Talos (internal/app/machined/pkg/controllers/secrets/api.go).</summary>
    public static TimeSpan DefaultLifetime { get; } = TimeSpan.FromHours(24);

    /// <summary>A server certificate with a new key, signed by <paramref name="ca"/>.</summary>
    /// <param name="organization">Organization of the subject; null leaves it empty.</param>
    /// <param name="algorithm">Null uses the CA's key type, as Talos does.</param>
    /// <exception cref="Core.Failures.SlipwayException">The CA cannot be read.</exception>
    public static PemPair Issue(
        PemPair ca,
        IReadOnlyList<IPAddress> addresses,
        IReadOnlyList<string> dnsNames,
        DateTimeOffset now,
        TimeSpan? lifetime = null,
        KeyAlgorithm? algorithm = null,
        string? organization = null
    )
    {
        using var authority = CertificateAuthority.Load(ca, "the server's CA");
        return authority.Issue(
            new CertificateTemplate
            {
                Subject = DistinguishedNames.Create(organization is null ? [] : [organization]),
                Algorithm = algorithm ?? authority.Algorithm,
                NotBefore = now,
                NotAfter = now + (lifetime ?? DefaultLifetime),
                KeyUsage = X509KeyUsageFlags.DigitalSignature | X509KeyUsageFlags.KeyEncipherment,
                ExtendedUsages = [ExtendedUsage.Server],
                AlternativeNames = AlternativeNames(addresses, dnsNames, critical: organization is null),
            }
        );
    }

    /// <summary>
    /// Issues the certificate of a machine in maintenance mode. Its temporary CA has no subject, so the issuer is empty (Talos:
    /// internal/app/machined/pkg/controllers/secrets/maintenance_root.go and maintenance_cert_sans.go).
    /// </summary>
    public static PemPair IssueForMaintenance(IPAddress address, DateTimeOffset now, TimeSpan lifetime)
    {
        using var authority = CertificateAuthority.Create(organization: null, KeyAlgorithm.Ed25519, now);
        return authority.Issue(
            new CertificateTemplate
            {
                Subject = DistinguishedNames.Create([], "maintenance-service.talos.dev"),
                Algorithm = KeyAlgorithm.Ed25519,
                NotBefore = now,
                NotAfter = now + lifetime,
                ExtendedUsages = [ExtendedUsage.Server],
                AlternativeNames = AlternativeNames([address, IPAddress.Loopback, IPAddress.IPv6Loopback], [], critical: false),
            }
        );
    }

    /// <summary>A Talos CA that belongs to no cluster.</summary>
    public static PemPair CreateNodeAuthority(DateTimeOffset now)
    {
        using var authority = CertificateAuthority.Create("talos", KeyAlgorithm.Ed25519, now);
        return authority.Pair;
    }

    private static X509Extension? AlternativeNames(IReadOnlyList<IPAddress> addresses, IReadOnlyList<string> dnsNames, bool critical)
    {
        if (addresses.Count + dnsNames.Count == 0)
        {
            return null;
        }

        var names = new SubjectAlternativeNameBuilder();
        foreach (var address in addresses)
        {
            names.AddIpAddress(address);
        }

        foreach (var name in dnsNames)
        {
            names.AddDnsName(name);
        }

        // If the subject is empty, the extension must be critical (RFC 5280, 4.1.2.6). Strict verifiers enforce this.
        return names.Build(critical);
    }
}
