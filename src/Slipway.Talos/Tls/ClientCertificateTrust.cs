using System.Security.Cryptography.X509Certificates;

namespace Slipway.Talos.Tls;

/// <summary>
/// Checks client certificates like Talos' apid: signed by the CA, and with clientAuth as the only extended key usage (Talos:
/// internal/app/apid/service.go, verifyExtKeyUsage).
/// </summary>
public sealed class ClientCertificateTrust : IPeerTrust
{
    private const string ClientAuth = "1.3.6.1.5.5.7.3.2";

    private readonly X509Certificate2Collection _roots = [];
    private readonly TimeProvider _time;

    /// <param name="caPem">One or more certificates.</param>
    public ClientCertificateTrust(string caPem, TimeProvider time)
    {
        _roots.ImportFromPem(caPem);
        _time = time;
    }

    public TlsFailedException? FindProblem(IReadOnlyList<X509Certificate2> chain, string host)
    {
        if (CertificateChain.FindProblem(chain, _roots, usage: null, _time.GetUtcNow()) is { } failure)
        {
            return failure;
        }

        var usages = chain[0]
            .Extensions.OfType<X509EnhancedKeyUsageExtension>()
            .SelectMany(extension => extension.EnhancedKeyUsages.Cast<System.Security.Cryptography.Oid>())
            .Select(oid => oid.Value)
            .ToArray();
        return usages is [ClientAuth]
            ? null
            : new TlsFailedException(
                TlsFailure.WrongUsage,
                $"the client certificate's extended key usage is [{string.Join(", ", usages)}], expected only clientAuth"
            );
    }
}
