using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Slipway.MachineConfig.Validation.Kinds;

/// <summary>Validates PEM certificates and keys, following pkg/machinery/config/types/meta and github.com/siderolabs/crypto/x509.</summary>
internal static class CertificateRules
{
    private const string Certificate = "CERTIFICATE";

    private static readonly string[] s_keys = ["PRIVATE KEY", "RSA PRIVATE KEY", "EC PRIVATE KEY", "ED25519 PRIVATE KEY"];

    public static void AggregatorCa(ConfigValue document)
    {
        if (!document["issuingCA"].IsSet)
        {
            document["issuingCA"].Error("issuingCA is missing", "cert and key");
        }

        ApiServerCa(document);
    }

    public static void ApiServerCa(ConfigValue document)
    {
        Pair(document["issuingCA"]);
        foreach (var certificate in document["acceptedCAs"].Items)
        {
            Check(certificate, Certificate);
        }
    }

    public static void ServiceAccount(ConfigValue document)
    {
        document["issuer"].Require("privateKey", "issuerURL");
        if (!document["issuer"]["privateKey"].IsEmpty)
        {
            Check(document["issuer"]["privateKey"], s_keys);
        }
    }

    /// <summary>Validates an optional certificate and key pair.</summary>
    public static void Pair(ConfigValue pair)
    {
        if (pair.IsSet)
        {
            Check(pair["cert"], Certificate);
            Check(pair["key"], s_keys);
        }
    }

    /// <summary>
    /// Reports a value that has no PEM block with one of the labels. Certificates are also parsed; checking a key's algorithm is left to
    /// Talos.
    /// </summary>
    public static void Check(ConfigValue value, params string[] labels)
    {
        var text = value.Text;
        if (
            !PemEncoding.TryFind(text, out var found)
            || !labels.Contains(text[found.Label])
            || (labels.Contains(Certificate) && !IsCertificate(Convert.FromBase64String(text[found.Base64Data])))
        )
        {
            value.Error(
                value.IsEmpty ? "the value is empty" : "the value has the wrong content",
                labels.Contains(Certificate) ? "a certificate in PEM" : "a private key in PEM"
            );
        }
    }

    private static bool IsCertificate(byte[] bytes)
    {
        try
        {
            using var certificate = X509CertificateLoader.LoadCertificate(bytes);
            return true;
        }
        catch (CryptographicException)
        {
            return false;
        }
    }
}
