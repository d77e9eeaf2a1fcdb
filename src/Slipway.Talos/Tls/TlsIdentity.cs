using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Org.BouncyCastle.Asn1.Sec;
using Org.BouncyCastle.Asn1.X9;
using Org.BouncyCastle.Crypto;
using Org.BouncyCastle.Crypto.Parameters;
using Slipway.Core.Failures;
using Slipway.Core.Secrets;
using Slipway.Talos.Pki;

namespace Slipway.Talos.Tls;

/// <summary>A certificate chain with the private key of its first certificate, for clients and servers.</summary>
public sealed class TlsIdentity
{
    private readonly PemPair _pair;
    private readonly Lazy<SslStreamCertificateContext> _forSslStream;

    private TlsIdentity(PemPair pair, X509Certificate2Collection chain, AsymmetricKeyParameter key)
    {
        _pair = pair;
        Chain = chain;
        Key = key;
        // Shared by all connections, to avoid one copy of the key for each.
        _forSslStream = new(() => SslStreamCertificateContext.Create(WithDotNetKey(), additionalCertificates: null, offline: true));
    }

    /// <summary>Certificates without private keys, leaf first.</summary>
    public X509Certificate2Collection Chain { get; }

    /// <summary>True for Ed25519 keys, which .NET's TLS cannot load.</summary>
    public bool IsEd25519 => Key is Ed25519PrivateKeyParameters;

    internal AsymmetricKeyParameter Key { get; }

    /// <summary>The identity for SslStream. Available only for keys that .NET can load.</summary>
    internal SslStreamCertificateContext ForSslStream => _forSslStream.Value;

    /// <summary>Reads PEM text: one or more certificates, and a key under any label that Talos writes.</summary>
    /// <param name="what">Name for messages: <c>the talosconfig context 'prod'</c>.</param>
    /// <exception cref="SlipwayException">
    /// BadInput: the certificate or key is unreadable, the key type is not one that Talos uses, or the two do not match.
    /// </exception>
    public static TlsIdentity FromPem(PemPair pair, string what)
    {
        // Load verifies that certificate and key are valid and match.
        _ = ClientIdentity.Load(pair, what);
        var chain = new X509Certificate2Collection();
        chain.ImportFromPem(pair.Certificate);
        using var key = PrivateKeyPem.Read(pair.Key!, what);
        return new TlsIdentity(pair, chain, BcKey.From(key, what));
    }

    /// <summary>For <see cref="System.Net.Security.SslStream"/>; only for keys that .NET can load. The caller disposes it.</summary>
    internal X509Certificate2 WithDotNetKey() => X509Certificate2.CreateFromPem(_pair.Certificate, _pair.Key!.Reveal());
}

/// <summary>Converts private keys for BouncyCastle's TLS engine.</summary>
internal static class BcKey
{
    /// <exception cref="SlipwayException">BadInput: an RSA key, which the Talos API does not use.</exception>
    internal static AsymmetricKeyParameter From(PrivateKey key, string what) =>
        key switch
        {
            Ed25519Key edwards => edwards.Parameters,
            EcdsaKey => Sec1(ECPrivateKeyStructure.GetInstance(PemText.Read(key.ToPem().Reveal())!.Value.Der)),
            _ => throw new SlipwayException(FailureReason.BadInput, $"the private key of {what} is an RSA key")
            {
                Expected = "Ed25519 or ECDSA, as used by the Talos API",
            },
        };

    private static ECPrivateKeyParameters Sec1(ECPrivateKeyStructure key) =>
        new(key.GetKey(), ECDomainParameters.FromX962Parameters(X962Parameters.GetInstance(key.Parameters)));
}
