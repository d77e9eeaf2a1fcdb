using System.Net;
using System.Text;
using Microsoft.Extensions.Time.Testing;
using Slipway.Core.Secrets;
using Slipway.Talos.Pki;
using Slipway.Talos.Tls;

namespace Slipway.Integration.Tests.Talos;

/// <summary>One Talos CA and what it has signed, at a clock that stands still.</summary>
internal sealed class TestPki
{
    public static FakeTimeProvider Time { get; } = new(new DateTimeOffset(2026, 11, 1, 12, 0, 0, TimeSpan.Zero));

    /// <summary>Shared, since making keys is the slow part.</summary>
    public static TestPki Cluster { get; } = new();

    public static TestPki Stranger { get; } = new();

    public static DateTimeOffset Now => Time.GetUtcNow();

    public PemPair Ca { get; } = ServerCertificates.CreateNodeAuthority(Now.AddDays(-1));

    public TlsIdentity Server() => TlsIdentity.FromPem(ServerPair(), "the test server");

    public TlsIdentity Server(DateTimeOffset notBefore) =>
        TlsIdentity.FromPem(ServerCertificates.Issue(Ca, [IPAddress.Loopback], ["node-1"], notBefore), "the test server");

    public TlsIdentity EcdsaServer() =>
        TlsIdentity.FromPem(
            ServerCertificates.Issue(Ca, [IPAddress.Loopback], ["node-1"], Now, algorithm: KeyAlgorithm.EcdsaP256),
            "the test server"
        );

    public PemPair ServerPair() => ServerCertificates.Issue(Ca, [IPAddress.Loopback], ["node-1"], Now);

    public PemPair Ed25519Client(params string[] roles) => ClientIdentity.MintEd25519(Ca, roles, TimeSpan.FromDays(365), Now).Pair;

    public PemPair EcdsaClient(params string[] roles) => ClientIdentity.Mint(Ca, roles, TimeSpan.FromDays(365), Now).Pair;

    public ClusterCaTrust Trust() => new(Ca.Certificate, Time);

    public ClientCertificateTrust ClientTrust() => new(Ca.Certificate, Time);

    /// <summary>As little of a control plane's config as tells whose it is.</summary>
    /// <param name="key">The Talos CA's private key as PEM text; null leaves it out, as in a worker's config.</param>
    public static string MachineConfig(string? key)
    {
        var text = key is null ? "\"\"" : Convert.ToBase64String(Encoding.UTF8.GetBytes(key));
        return $"version: v1alpha1\nmachine:\n    type: controlplane\n    ca:\n        key: {text}\n";
    }

    /// <summary>A client certificate that is also good for servers, which apid does not accept.</summary>
    public PemPair ClientForEverything()
    {
        using var authority = CertificateAuthority.Load(Ca, "the test CA");
        return authority.Issue(
            new CertificateTemplate
            {
                Subject = DistinguishedNames.Create(["os:admin"]),
                Algorithm = KeyAlgorithm.Ed25519,
                NotBefore = Now,
                NotAfter = Now.AddDays(1),
                ExtendedUsages = [ExtendedUsage.Client, ExtendedUsage.Server],
            }
        );
    }
}
