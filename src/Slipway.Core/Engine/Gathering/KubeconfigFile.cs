using System.ComponentModel;
using System.Globalization;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.RegularExpressions;
using Slipway.Core.Files;

namespace Slipway.Core.Access.Effects;

/// <summary>Checks the kubeconfig that a run writes for the operator. Slipway itself never connects with this file.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static partial class KubeconfigFile
{
    /// <summary>How long before its expiry a certificate is renewed. One run a month is then enough to keep it valid.</summary>
    public static TimeSpan RenewBefore { get; } = CertificateLife.Notice;

    /// <summary>Why the file has to be replaced; null if it is valid for this cluster and does not expire soon.</summary>
    /// <param name="path">Path of an existing file.</param>
    /// <param name="fresh">The content that would replace it.</param>
    public static string? Problem(string path, KubernetesAccess fresh, DateTimeOffset now)
    {
        try
        {
            // kubectl rewrites the file when a context is selected, so compare fields instead of text. Reject every unknown key, because
            // it could make kubectl run a program.
            var lines = RegularFile
                .ReadText(path, 1024 * 1024)
                .Split('\n')
                .Where(line => line.Trim().Length > 0)
                .Select(line => Line().Match(line))
                .ToList();
            var fields = lines.ToLookup(line => line.Groups["key"].Value, line => line.Groups["value"].Value);
            if (
                !lines.TrueForAll(line => line.Success)
                || SingleValue("server") is not { } server
                || SingleValue("certificate-authority-data") is not { } ca
                || SingleValue("client-certificate-data") is not { } certificate
                || SingleValue("client-key-data") is not { } key
            )
            {
                return "it was edited or is incomplete";
            }

            string? SingleValue(string field) => fields[field].ToList() is [{ Length: > 0 } value] ? value : null;

            return server != fresh.Server ? $"its server is {server}, not {fresh.Server}"
                : DecodeBase64(ca) != fresh.Ca ? "it belongs to another cluster"
                : CertificateProblem(DecodeBase64(certificate), DecodeBase64(key), fresh, now);
        }
        catch (Exception error)
            when (error is IOException or UnauthorizedAccessException or FormatException or CryptographicException or ArgumentException)
        {
            // Errors of the parsers can quote the private key: report only the type.
            return $"it cannot be read ({error.GetType().Name})";
        }
    }

    private static string? CertificateProblem(string certificate, string key, KubernetesAccess fresh, DateTimeOffset now)
    {
        // Throws if the key does not match the certificate.
        using var seen = X509Certificate2.CreateFromPem(certificate, key);
        using var authority = X509Certificate2.CreateFromPem(fresh.Ca);
        using var chain = new X509Chain
        {
            ChainPolicy =
            {
                TrustMode = X509ChainTrustMode.CustomRootTrust,
                RevocationMode = X509RevocationMode.NoCheck,
                VerificationFlags = X509VerificationFlags.IgnoreNotTimeValid,
            },
        };
        chain.ChainPolicy.CustomTrustStore.Add(authority);
        if (!chain.Build(seen))
        {
            return "its certificate belongs to another cluster";
        }

        using var next = X509Certificate2.CreateFromPem(fresh.Client.Certificate);
        return ExpiryProblem(seen, next, now);
    }

    /// <summary>
    /// Reports a certificate that is due for renewal, unless a new certificate would not last longer because the CA expires.
    /// </summary>
    internal static string? ExpiryProblem(X509Certificate2 seen, X509Certificate2 next, DateTimeOffset now)
    {
        if (now + RenewBefore < seen.NotAfter || next.NotAfter <= seen.NotAfter)
        {
            return null;
        }

        var verb = now < seen.NotAfter ? "expires" : "expired";
        return string.Create(CultureInfo.InvariantCulture, $"its certificate {verb} on {seen.NotAfter.ToUniversalTime():yyyy-MM-dd}");
    }

    private static string DecodeBase64(string base64) => Encoding.UTF8.GetString(Convert.FromBase64String(base64));

    [GeneratedRegex(
        """
            ^[\ -]*(?<key>apiVersion|kind|preferences|clusters|cluster|name|server|certificate-authority-data|users|user
            |client-certificate-data|client-key-data|contexts|context|namespace|current-context):
            (\ +(?<quote>"?)(?<value>[A-Za-z0-9@:/.+=\[\]-]*)\k<quote>|\ \{\})?\r?$
            """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.CultureInvariant
    )]
    private static partial Regex Line();
}
