using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Slipway.Core.Secrets;
using Slipway.Talos.Pki;
using Slipway.Talos.Tls;

namespace Slipway.Integration.Tests.Talos.Tls;

/// <summary>BouncyCastle's verifier and the system's have to judge alike.</summary>
public sealed class CertificateChainTests
{
    private const string ServerAuth = "1.3.6.1.5.5.7.3.1";

    private static readonly X509Certificate2 s_root = Read(TestPki.Cluster.Ca);

    private static readonly X509Certificate2 s_leaf = Read(TestPki.Cluster.ServerPair());

    [Fact]
    public void A_nodes_certificate_is_trusted_with_either_key_and_among_several_roots()
    {
        AssertBoth(null, [s_leaf], [s_root]);
        AssertBoth(null, [s_leaf, s_root], [s_root]);
        AssertBoth(null, [TestPki.Cluster.EcdsaServer().Chain[0]], [s_root]);
        // While a CA is replaced there are two of the same name.
        AssertBoth(null, [s_leaf], [Read(TestPki.Stranger.Ca), s_root]);
    }

    [Fact]
    public void Another_cluster_another_usage_and_another_time_are_told_apart()
    {
        var stranger = Read(TestPki.Stranger.ServerPair());

        AssertBoth(TlsFailure.NotOurCa, [stranger], [s_root]);
        AssertBoth(TlsFailure.NotOurCa, [stranger, Read(TestPki.Stranger.Ca)], [s_root]);
        AssertBoth(TlsFailure.WrongUsage, [Read(TestPki.Cluster.Ed25519Client("os:admin"))], [s_root]);
        AssertBoth(TlsFailure.OutsideValidity, [s_leaf], [s_root], TestPki.Now.AddSeconds(-1));
        AssertBoth(TlsFailure.OutsideValidity, [s_leaf], [s_root], TestPki.Now.AddHours(24).AddSeconds(1));
    }

    [Fact]
    public void A_certificate_is_not_valid_before_its_CA()
    {
        var early = TestPki.Now.AddDays(-3);
        var leaf = Read(ServerCertificates.Issue(TestPki.Cluster.Ca, [], ["node-1"], early));

        AssertBoth(TlsFailure.OutsideValidity, [leaf], [s_root], early.AddHours(1));
        var failure = CertificateChain.Explain(X509ChainStatusFlags.NotTimeValid, leaf, early.AddHours(1));
        Assert.StartsWith("the certificate's CA ", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_node_cannot_sign_for_another()
    {
        var node = ServerCertificates.Issue(TestPki.Cluster.Ca, [], ["node-1"], TestPki.Now, organization: "node");
        var other = Read(ServerCertificates.Issue(node, [], ["node-2"], TestPki.Now));

        AssertBothRefuse([other, Read(node)], s_root);
        AssertBothRefuse([other], Read(node));
    }

    [Fact]
    public void An_unknown_critical_extension_is_refused()
    {
        using var authority = CertificateAuthority.Load(TestPki.Cluster.Ca, "the test CA");
        var template = new CertificateTemplate
        {
            Subject = DistinguishedNames.Create(["node"]),
            Algorithm = KeyAlgorithm.Ed25519,
            NotBefore = TestPki.Now,
            NotAfter = TestPki.Now.AddDays(1),
            ExtendedUsages = [ExtendedUsage.Server],
            AlternativeNames = new X509Extension("1.2.3.4", [0x05, 0x00], critical: true),
        };

        AssertBothRefuse([Read(authority.Issue(template))], s_root);
    }

    [Theory]
    [InlineData("2.5.29.19", true, "3000")] // no CA
    [InlineData("2.5.29.15", true, "03020780")] // may not sign certificates
    [InlineData("2.5.29.37", false, "300A06082B06010505070302")] // only for clients
    [InlineData("2.5.29.30", true, "3007A0053003820178")] // only for the DNS name "x"
    [InlineData("2.5.29.14", false, "040101")] // another key identifier
    [InlineData("1.2.3.4", true, "0500")] // unknown
    public void A_root_is_held_to_its_own_extensions(string oid, bool critical, string value)
    {
        var leaf = Read(ServerCertificates.Issue(TestPki.Cluster.Ca, [], ["node-1"], TestPki.Now));
        var changed = new X509Extension(oid, Convert.FromHexString(value), critical);

        AssertBoth(null, [leaf], [RootWith(s_root.Extensions)]);
        AssertBothRefuse([leaf], RootWith([.. s_root.Extensions.Where(one => one.Oid!.Value != oid), changed]));
    }

    [Fact]
    public void BouncyCastle_refuses_a_certificate_with_any_byte_changed()
    {
        var damaged = Enumerable.Range(0, s_leaf.RawData.Length).Select(Damage).OfType<X509Certificate2>().ToList();

        Assert.True(damaged.Count > 100);
        Assert.All(damaged, leaf => Assert.NotNull(BcChain.FindFaults([leaf], [s_root], ServerAuth, TestPki.Now)));
    }

    private static void AssertBoth(
        TlsFailure? expected,
        X509Certificate2[] chain,
        X509Certificate2Collection roots,
        DateTimeOffset? at = null
    )
    {
        var now = at ?? TestPki.Now;
        TlsFailure? Failure(X509ChainStatusFlags? faults) =>
            faults is { } status ? CertificateChain.Explain(status, chain[0], now).Failure : null;

        Assert.Equal(expected, Failure(CertificateChain.FindFaults(chain, roots, ServerAuth, now)));
        Assert.Equal(expected, Failure(BcChain.FindFaults(chain, roots, ServerAuth, now)));
    }

    private static void AssertBothRefuse(X509Certificate2[] chain, X509Certificate2 root)
    {
        Assert.NotNull(CertificateChain.FindFaults(chain, [root], ServerAuth, TestPki.Now));
        Assert.NotNull(BcChain.FindFaults(chain, [root], ServerAuth, TestPki.Now));
    }

    private static X509Certificate2 RootWith(IEnumerable<X509Extension> extensions)
    {
        using var key = PrivateKeyPem.Read(TestPki.Cluster.Ca.Key!, "the test CA");
        var request = new CertificateRequest(s_root.SubjectName, key.PublicKey, key.Hash);
        foreach (var extension in extensions)
        {
            request.CertificateExtensions.Add(extension);
        }

        return request.Create(s_root.SubjectName, key.SignatureGenerator, s_root.NotBefore, s_root.NotAfter, [1]);
    }

    private static X509Certificate2? Damage(int at)
    {
        var bytes = s_leaf.RawData;
        bytes[at] ^= 1;
        try
        {
            return X509CertificateLoader.LoadCertificate(bytes);
        }
        catch (CryptographicException)
        {
            return null;
        }
    }

    private static X509Certificate2 Read(PemPair pair) => CertificatePem.Read(pair.Certificate, "the test");
}
