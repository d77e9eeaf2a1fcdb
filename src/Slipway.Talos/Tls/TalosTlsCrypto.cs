using System.Formats.Asn1;
using Org.BouncyCastle.Crypto.Prng;
using Org.BouncyCastle.Security;
using Org.BouncyCastle.Tls;
using Org.BouncyCastle.Tls.Crypto;
using Org.BouncyCastle.Tls.Crypto.Impl.BC;
using Slipway.Talos.Pki;

namespace Slipway.Talos.Tls;

/// <summary>
/// Extends BouncyCastle's cryptography to certificates with an empty issuer, which it cannot parse. A machine in maintenance mode presents
/// such a certificate, because Talos gives its maintenance CA no subject
/// (internal/app/machined/pkg/controllers/secrets/maintenance_root.go).
/// </summary>
internal sealed class TalosTlsCrypto() : BcTlsCrypto(new SecureRandom(new CryptoApiRandomGenerator()))
{
    private static readonly Asn1Tag s_version = new(TagClass.ContextSpecific, 0, isConstructed: true);

    public override TlsCertificate CreateCertificate(short type, byte[] encoding) =>
        type == CertificateType.X509 && WithIssuerFilled(encoding) is { } parsable
            ? new WithoutIssuer(this, parsable, encoding)
            : base.CreateCertificate(type, encoding);

    /// <summary>Copies a certificate with a name in place of its empty issuer (RFC 5280, 4.1); null for any other input.</summary>
    private static byte[]? WithIssuerFilled(byte[] encoding)
    {
        try
        {
            var certificate = new AsnReader(encoding, AsnEncodingRules.DER).ReadSequence();
            var fields = certificate.ReadSequence();
            var copy = new AsnWriter(AsnEncodingRules.DER);
            using (copy.PushSequence())
            {
                using (copy.PushSequence())
                {
                    // An optional version, the serial number and the signature algorithm come before the issuer.
                    Copy(fields, copy, fields.PeekTag() == s_version ? 3 : 2);
                    if (fields.ReadSequence().HasData)
                    {
                        return null;
                    }

                    copy.WriteEncodedValue(DistinguishedNames.Create([], "no issuer").RawData);
                    Copy(fields, copy);
                }

                Copy(certificate, copy);
            }

            return copy.Encode();
        }
        catch (AsnContentException)
        {
            // Let BouncyCastle report the malformed certificate.
            return null;
        }
    }

    private static void Copy(AsnReader from, AsnWriter to, int most = int.MaxValue)
    {
        for (var copied = 0; copied < most && from.HasData; copied++)
        {
            to.WriteEncodedValue(from.ReadEncodedValue().Span);
        }
    }

    /// <summary>
    /// Uses the patched copy only for the handshake's public key. Trust and fingerprint are checked against the bytes that the peer sent.
    /// </summary>
    private sealed class WithoutIssuer(BcTlsCrypto crypto, byte[] parsable, byte[] original) : BcTlsCertificate(crypto, parsable)
    {
        public override byte[] GetEncoded() => [.. original];
    }
}
