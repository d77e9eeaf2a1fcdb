using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Slipway.Talos.Tls;

/// <summary>Verifies certificate chains against the given roots only, never against the system's trust store.</summary>
internal static class CertificateChain
{
    private const X509ChainStatusFlags Foreign =
        X509ChainStatusFlags.UntrustedRoot
        | X509ChainStatusFlags.PartialChain
        | X509ChainStatusFlags.NotSignatureValid
        | X509ChainStatusFlags.Cyclic;

    internal static X509ChainPolicy Policy(X509Certificate2Collection roots, string? usage, DateTimeOffset now)
    {
        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            // Do not download certificates from URLs in an untrusted certificate.
            DisableCertificateDownloads = true,
            VerificationTime = now.UtcDateTime,
        };
        policy.CustomTrustStore.AddRange(roots);
        if (usage is not null)
        {
            policy.ApplicationPolicy.Add(new Oid(usage));
        }

        return policy;
    }

    /// <param name="usage">The extended key usage that the chain must allow; null for any.</param>
    internal static TlsFailedException? FindProblem(
        IReadOnlyList<X509Certificate2> chain,
        X509Certificate2Collection roots,
        string? usage,
        DateTimeOffset now
    )
    {
        // Try BouncyCastle first, because .NET's verifier loads all system CAs. On failure, .NET gives the more precise error, but it
        // supports Ed25519 only on Linux.
        var faults = BcChain.FindFaults(chain, roots, usage, now);
        if (faults is not null && OperatingSystem.IsLinux())
        {
            faults = FindFaults(chain, roots, usage, now);
        }

        return faults is { } status ? Explain(status, chain[0], now) : null;
    }

    /// <returns>Null if the chain is valid.</returns>
    internal static X509ChainStatusFlags? FindFaults(
        IReadOnlyList<X509Certificate2> chain,
        X509Certificate2Collection roots,
        string? usage,
        DateTimeOffset now
    )
    {
        using var builder = new X509Chain { ChainPolicy = Policy(roots, usage, now) };
        builder.ChainPolicy.ExtraStore.AddRange(chain.Skip(1).ToArray());
        return builder.Build(chain[0]) ? null : builder.ChainStatus.Aggregate(X509ChainStatusFlags.NoError, (all, one) => all | one.Status);
    }

    internal static TlsFailedException Explain(X509ChainStatusFlags status, X509Certificate2 leaf, DateTimeOffset now) =>
        status switch
        {
            _ when (status & Foreign) != 0 => new TlsFailedException(
                TlsFailure.NotOurCa,
                $"the certificate ({Describe(leaf)}) is not signed by the expected CA ({status})"
            ),
            _ when status.HasFlag(X509ChainStatusFlags.NotTimeValid) && leaf.NotBefore <= now && now < leaf.NotAfter =>
                new TlsFailedException(
                    TlsFailure.OutsideValidity,
                    $"the certificate's CA has expired or is not yet valid; the current time is {now.UtcDateTime:u}"
                ),
            _ when status.HasFlag(X509ChainStatusFlags.NotTimeValid) => new TlsFailedException(
                TlsFailure.OutsideValidity,
                $"the certificate is valid from {leaf.NotBefore.ToUniversalTime():u} to {leaf.NotAfter.ToUniversalTime():u}, "
                    + $"but the current time is {now.UtcDateTime:u}"
            ),
            _ => new TlsFailedException(TlsFailure.WrongUsage, $"the certificate ({Describe(leaf)}) cannot be used here ({status})"),
        };

    private static string Describe(X509Certificate2 certificate) => $"subject '{certificate.Subject}', issuer '{certificate.Issuer}'";
}
