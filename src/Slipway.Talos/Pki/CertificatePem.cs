using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Slipway.Core.Failures;

namespace Slipway.Talos.Pki;

/// <summary>Reads certificates from PEM text.</summary>
public static class CertificatePem
{
    /// <summary>The first certificate in <paramref name="pem"/>, without a private key.</summary>
    /// <param name="what">Name for messages: <c>the Talos CA</c>.</param>
    /// <exception cref="SlipwayException">There is none or it is damaged.</exception>
    public static X509Certificate2 Read(string pem, string what)
    {
        if (PemText.Read(pem) is not (PemText.CertificateLabel, var der))
        {
            throw Unreadable(what, "no PEM block 'CERTIFICATE'");
        }

        try
        {
            return X509CertificateLoader.LoadCertificate(der);
        }
        catch (CryptographicException)
        {
            throw Unreadable(what, "a damaged certificate");
        }
    }

    private static SlipwayException Unreadable(string what, string found) =>
        new(FailureReason.BadInput, $"cannot read the certificate of {what}") { Expected = "PEM of an X.509 certificate", Found = found };
}

/// <summary>Reads and writes PEM text (RFC 7468) with any label, because libraries do not support Talos' custom labels.</summary>
public static class PemText
{
    public const string CertificateLabel = "CERTIFICATE";

    /// <summary>Encodes a PEM block with a trailing newline, as Go does.</summary>
    public static string Write(string label, ReadOnlySpan<byte> der) => PemEncoding.WriteString(label, der) + "\n";

    /// <summary>Returns label and content of the first block; null when there is none.</summary>
    public static (string Label, byte[] Der)? Read(string text)
    {
        if (!PemEncoding.TryFind(text, out var fields))
        {
            return null;
        }

        var der = new byte[fields.DecodedDataLength];
        return Convert.TryFromBase64Chars(text.AsSpan()[fields.Base64Data], der, out var written)
            ? (text[fields.Label], der[..written])
            : null;
    }
}

/// <summary>
/// Identifies a node in maintenance mode: base64 of SHA-256 over the SubjectPublicKeyInfo, as shown on its console and used by <c>talosctl
/// --cert-fingerprint</c> (siderolabs/crypto x509/fingerprint.go). Changes every 12 hours, and when the machine's clock, names or addresses
/// change.
/// </summary>
public static class SpkiFingerprint
{
    public static string Compute(X509Certificate2 certificate) => Compute(certificate.PublicKey.ExportSubjectPublicKeyInfo());

    public static string Compute(ReadOnlySpan<byte> subjectPublicKeyInfo) => Convert.ToBase64String(SHA256.HashData(subjectPublicKeyInfo));
}
