using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Org.BouncyCastle.Tls;
using Slipway.Integration.Tests.Rehearsal.Serving;
using Slipway.Talos.Pki;
using Slipway.Talos.Tls;

namespace Slipway.Integration.Tests.Talos.Tls;

public sealed class MaintenanceCertificateTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_certificate_without_an_issuer_is_accepted_by_the_fingerprint_of_its_key()
    {
        var identity = Blank();

        var client = await ConnectAsync(identity, SpkiFingerprint.Compute(identity.Chain[0]));

        Assert.Equal("", client.PeerCertificate!.Issuer);
        Assert.Equal(identity.Chain[0].RawData, client.PeerCertificate.RawData);
    }

    [Fact]
    public async Task Another_machine_is_refused_by_the_fingerprint()
    {
        var failure = await Assert.ThrowsAsync<TlsFailedException>(() => ConnectAsync(Blank(), SpkiFingerprint.Compute(Blank().Chain[0])));

        Assert.Equal(TlsFailure.WrongFingerprint, failure.Failure);
    }

    [Fact]
    public void The_recorded_certificate_is_read_unchanged_and_has_the_fingerprint_of_its_console()
    {
        using var recorded = Recorded();

        var read = BcCredentials.Read(new Certificate([new TalosTlsCrypto().CreateCertificate(recorded.RawData)]));

        Assert.Equal(recorded.RawData, read[0].RawData);
        Assert.Null(new MaintenanceTrust("n2Rxgk5Bjr+XFawgt9EcDfIHI72QQnI76y0XToN9+TM=").FindProblem(read, "10.0.0.21"));
    }

    [Fact]
    public async Task A_rehearsed_blank_machine_shows_a_certificate_like_the_recorded_one()
    {
        using var recorded = Recorded();
        await using var bench = await RehearsalBench.StartAsync("v1.13.9");
        using var tcp = new TcpClient();
        await tcp.ConnectAsync(bench.Host.Nodes[0].Address, 50000, Cancel);

        await using var client = await BcTlsStream.AuthenticateAsClientAsync(tcp.GetStream(), Trusting(null), Cancel);

        Assert.Equal(Shape(recorded), Shape(client.PeerCertificate!));

        static object Shape(X509Certificate2 certificate) =>
            (
                certificate.Issuer,
                certificate.Subject,
                certificate.GetKeyAlgorithm(),
                certificate.SignatureAlgorithm.Value,
                certificate.Extensions.OfType<X509KeyUsageExtension>().Single().KeyUsages,
                certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>().Single().EnumerateDnsNames().Count()
            );
    }

    [Fact]
    public void An_alert_of_our_own_gives_its_cause()
    {
        var alert = new TlsFatalAlert(AlertDescription.bad_certificate, new ArgumentException("the key is too short"));

        Assert.Equal("TLS failed: bad_certificate(42): the key is too short", BcAlerts.Translate(alert).Message);
    }

    private static X509Certificate2 Recorded() =>
        X509Certificate2.CreateFromPem(RecordedFiles.Read("talos", "maintenance", "certificate.pem"));

    private static TlsIdentity Blank() =>
        TlsIdentity.FromPem(ServerCertificates.IssueForMaintenance(IPAddress.Loopback, TestPki.Now, TimeSpan.FromDays(1)), "a machine");

    private static BcTlsClientOptions Trusting(string? fingerprint) =>
        new() { Host = "127.0.0.1", Trust = new MaintenanceTrust(fingerprint) };

    private static async Task<BcTlsStream> ConnectAsync(TlsIdentity server, string fingerprint)
    {
        using var tcp = await TcpPair.ConnectAsync();
        var serving = Record.ExceptionAsync(() => BcTlsStream.AuthenticateAsServerAsync(tcp.Server, new() { Identity = server }, Cancel));
        try
        {
            return await BcTlsStream.AuthenticateAsClientAsync(tcp.Client, Trusting(fingerprint), Cancel);
        }
        finally
        {
            await serving;
        }
    }
}
