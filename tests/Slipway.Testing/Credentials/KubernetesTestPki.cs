using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Slipway.Core.Access;
using Slipway.Core.Secrets;
using Slipway.MachineConfig;

namespace Slipway.Testing.Credentials;

/// <summary>
/// A cluster CA, a server certificate for loopback and client certificates, all ECDSA as Talos makes them for Kubernetes.
/// </summary>
internal sealed class KubernetesTestPki : IDisposable
{
    private static readonly DateTimeOffset From = DateTimeOffset.UtcNow.AddHours(-1);
    private static readonly DateTimeOffset To = From.AddDays(2);

    public KubernetesTestPki()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("O=kubernetes", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        request.CertificateExtensions.Add(
            new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign | X509KeyUsageFlags.DigitalSignature, true)
        );
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, false));
        Ca = request.CreateSelfSigned(From, To);

        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Loopback);
        names.AddDnsName("localhost");
        names.AddDnsName("kubernetes.default.svc");
        Server = Issue("CN=kube-apiserver", "1.3.6.1.5.5.7.3.1", names.Build());
    }

    public X509Certificate2 Ca { get; }

    public X509Certificate2 Server { get; }

    public X509Certificate2 Client() => Issue("O=system:masters, CN=admin", "1.3.6.1.5.5.7.3.2", null);

    public KubernetesAccess Access(IPEndPoint server)
    {
        using var client = Client();
        using var key = client.GetECDsaPrivateKey()!;
        return new KubernetesAccess(
            "rehearsal",
            $"https://{server}",
            Ca.ExportCertificatePem(),
            new PemPair(client.ExportCertificatePem(), new Sensitive(key.ExportPkcs8PrivateKeyPem()))
        );
    }

    public void Dispose()
    {
        Ca.Dispose();
        Server.Dispose();
    }

    private X509Certificate2 Issue(string subject, string usage, X509Extension? names)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest(subject, key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([new Oid(usage)], false));
        if (names is not null)
        {
            request.CertificateExtensions.Add(names);
        }

        using var certificate = request.Create(Ca, From, To.AddHours(-1), RandomNumberGenerator.GetBytes(8));
        using var withKey = certificate.CopyWithPrivateKey(key);
        return X509CertificateLoader.LoadPkcs12(withKey.Export(X509ContentType.Pfx), null);
    }
}
