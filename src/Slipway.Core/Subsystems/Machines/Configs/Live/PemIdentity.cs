using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Slipway.MachineConfig.Formats;

namespace Slipway.Core.Refusals;

/// <summary>Computes a comparable identity for a PEM certificate or key, regardless of its encoding and line wrapping.</summary>
internal static class PemIdentity
{
    /// <param name="text">PEM, or base64-encoded PEM as in v1alpha1.</param>
    /// <returns>A text that is equal for equal certificates, and for a private key and its public key.</returns>
    public static string Compute(string text)
    {
        var pem = Base64Text.Decode(text) ?? text;
        if (!PemEncoding.TryFind(pem, out var found))
        {
            return pem.Trim();
        }

        if (pem[found.Label] == "RSA PRIVATE KEY")
        {
            return RsaPublicKey(Convert.FromBase64String(pem[found.Base64Data])) ?? pem.Trim();
        }

        return pem[found.Label].EndsWith(" KEY", StringComparison.Ordinal)
            ? PublicKey(pem) ?? pem.Trim()
            : string.Concat(pem[found.Base64Data].Where(letter => !char.IsWhiteSpace(letter)));
    }

    /// <summary>Reads only modulus and exponent (RFC 8017, A.1.2). Importing the key would run a slow primality test.</summary>
    private static string? RsaPublicKey(byte[] privateKey)
    {
        try
        {
            var fields = new AsnReader(privateKey, AsnEncodingRules.BER).ReadSequence();
            _ = fields.ReadInteger();
            var writer = new AsnWriter(AsnEncodingRules.DER);
            using (writer.PushSequence())
            {
                writer.WriteInteger(fields.ReadInteger());
                writer.WriteInteger(fields.ReadInteger());
            }

            // rsaEncryption, whose parameters are NULL (RFC 8017, A.1).
            var key = new PublicKey(new Oid("1.2.840.113549.1.1.1"), new AsnEncodedData([0x05, 0x00]), new AsnEncodedData(writer.Encode()));
            return Convert.ToBase64String(key.ExportSubjectPublicKeyInfo());
        }
        catch (AsnContentException)
        {
            return null;
        }
    }

    /// <summary>Extracts the public key of an RSA or elliptic-curve key. Talos signs tokens with either.</summary>
    private static string? PublicKey(string pem)
    {
        foreach (var make in new Func<AsymmetricAlgorithm>[] { RSA.Create, ECDsa.Create })
        {
            using var key = make();
            try
            {
                key.ImportFromPem(pem);
                return Convert.ToBase64String(key.ExportSubjectPublicKeyInfo());
            }
            catch (Exception error) when (error is CryptographicException or ArgumentException)
            {
                // The key has another algorithm, or is invalid.
            }
        }

        return null;
    }
}
