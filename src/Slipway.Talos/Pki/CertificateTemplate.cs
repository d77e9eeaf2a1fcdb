using System.Security.Cryptography.X509Certificates;

namespace Slipway.Talos.Pki;

internal enum ExtendedUsage
{
    Server,
    Client,
}

/// <summary>Contents of a new certificate; its key is generated.</summary>
internal sealed record CertificateTemplate
{
    public required X500DistinguishedName Subject { get; init; }

    public required KeyAlgorithm Algorithm { get; init; }

    public required DateTimeOffset NotBefore { get; init; }

    public required DateTimeOffset NotAfter { get; init; }

    public X509KeyUsageFlags KeyUsage { get; init; } = X509KeyUsageFlags.DigitalSignature;

    /// <summary>The extended key usages. Talos accepts a client certificate only if its sole usage is clientAuth.</summary>
    public required IReadOnlyList<ExtendedUsage> ExtendedUsages { get; init; }

    public X509Extension? AlternativeNames { get; init; }
}
