using System.Security.Cryptography.X509Certificates;
using Slipway.Talos.Pki;

namespace Slipway.Talos.Tls;

/// <summary>Decides whether a peer's certificate is trusted.</summary>
public interface IPeerTrust
{
    /// <summary>Returns why the peer's certificate is not trusted, or null if it is trusted.</summary>
    /// <param name="chain">Certificates sent by the peer, its own first; never empty.</param>
    /// <param name="host">Host name or IP address of the server; empty when the peer is a client.</param>
    TlsFailedException? FindProblem(IReadOnlyList<X509Certificate2> chain, string host);
}

/// <summary>
/// Trusts the self-signed certificate of a node in maintenance mode if it matches the fingerprint on the node's console. Without a
/// fingerprint, any machine is trusted.
/// </summary>
/// <param name="fingerprint">Base64 of SHA-256 over the SubjectPublicKeyInfo; null to trust any certificate.</param>
public sealed class MaintenanceTrust(string? fingerprint) : IPeerTrust
{
    public TlsFailedException? FindProblem(IReadOnlyList<X509Certificate2> chain, string host)
    {
        if (fingerprint is null)
        {
            return null;
        }

        var found = SpkiFingerprint.Compute(chain[0]);
        return string.Equals(found, fingerprint, StringComparison.Ordinal)
            ? null
            : new TlsFailedException(TlsFailure.WrongFingerprint, $"the certificate's fingerprint is {found}, not {fingerprint}");
    }
}

/// <summary>
/// Trusts servers with a certificate from the cluster's Talos CA for the requested host, like talosctl. Only subject alternative names are
/// checked, not the common name.
/// </summary>
public sealed class ClusterCaTrust : IPeerTrust
{
    private const string ServerAuth = "1.3.6.1.5.5.7.3.1";

    private readonly X509Certificate2Collection _roots = [];
    private readonly TimeProvider _time;

    /// <param name="caPem">One or more certificates.</param>
    public ClusterCaTrust(string caPem, TimeProvider time)
    {
        _roots.ImportFromPem(caPem);
        _time = time;
    }

    public TlsFailedException? FindProblem(IReadOnlyList<X509Certificate2> chain, string host)
    {
        if (CertificateChain.FindProblem(chain, _roots, ServerAuth, _time.GetUtcNow()) is { } failure)
        {
            return failure;
        }

        return chain[0].MatchesHostname(host.Trim('[', ']'), allowWildcards: true, allowCommonName: false)
            ? null
            : new TlsFailedException(TlsFailure.WrongName, $"the certificate is for {Names(chain[0])}, not for {host}");
    }

    /// <summary>
    /// Returns the chain policy for <see cref="System.Net.Security.SslStream"/>, which builds its own chain before it calls the validation
    /// callback.
    /// </summary>
    internal X509ChainPolicy Policy() => CertificateChain.Policy(_roots, ServerAuth, _time.GetUtcNow());

    private static string Names(X509Certificate2 certificate)
    {
        var names = certificate
            .Extensions.OfType<X509SubjectAlternativeNameExtension>()
            .SelectMany(san => san.EnumerateIPAddresses().Select(address => address.ToString()).Concat(san.EnumerateDnsNames()))
            .ToArray();
        return names.Length > 0 ? string.Join(", ", names) : "no name";
    }
}
