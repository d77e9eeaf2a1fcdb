using System.ComponentModel;
using System.Globalization;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.RegularExpressions;
using Slipway.Core.Files;

namespace Slipway.Core.Access.Effects;

/// <summary>The kubeconfig that a run leaves for the operator. Slipway itself never goes by what stands in it.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static partial class KubeconfigFile
{
    /// <summary>Certificates are renewed when this is left: an operator who runs Slipway once a month never meets an expired one.</summary>
    public static TimeSpan RenewBefore { get; } = CertificateLife.Notice;

    /// <summary>Why the file has to be replaced; null when it leads to the cluster for some time to come.</summary>
    /// <param name="path">Path of a file that is there.</param>
    /// <param name="fresh">The content that would replace it.</param>
    public static string? Problem(string path, KubernetesAccess fresh, DateTimeOffset now)
    {
        try
        {
            // kubectl writes the file anew when a context is chosen, so its fields count and not its text. A key that is not known here
            // could be a program to run, whatever it is disguised as.
            var lines = RegularFile
                .ReadText(path, 1024 * 1024)
                .Split('\n')
                .Where(line => line.Trim().Length > 0)
                .Select(line => Line().Match(line))
                .ToList();
            var fields = lines.ToLookup(line => line.Groups["key"].Value, line => line.Groups["value"].Value);
            if (
                !lines.TrueForAll(line => line.Success)
                || Only("server") is not { } server
                || Only("certificate-authority-data") is not { } ca
                || Only("client-certificate-data") is not { } certificate
                || Only("client-key-data") is not { } key
            )
            {
                return "it was edited or is incomplete";
            }

            string? Only(string field) => fields[field].ToList() is [{ Length: > 0 } value] ? value : null;

            return server != fresh.Server ? $"its server is {server}, not {fresh.Server}"
                : Text(ca) != fresh.Ca ? "it belongs to another cluster"
                : CertificateProblem(Text(certificate), Text(key), fresh, now);
        }
        catch (Exception error)
            when (error is IOException or UnauthorizedAccessException or FormatException or CryptographicException or ArgumentException)
        {
            // Errors of the parsers can quote the private key: only the kind is told.
            return $"it cannot be read ({error.GetType().Name})";
        }
    }

    private static string? CertificateProblem(string certificate, string key, KubernetesAccess fresh, DateTimeOffset now)
    {
        // Throws when the two do not belong together.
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

    /// <summary>A certificate ends with its CA at the latest, and a new one would last no longer then.</summary>
    internal static string? ExpiryProblem(X509Certificate2 seen, X509Certificate2 next, DateTimeOffset now) =>
        now + RenewBefore < seen.NotAfter || next.NotAfter <= seen.NotAfter
            ? null
            : string.Create(
                CultureInfo.InvariantCulture,
                $"its certificate {(now < seen.NotAfter ? "expires" : "expired")} on {seen.NotAfter.ToUniversalTime():yyyy-MM-dd}"
            );

    private static string Text(string base64) => Encoding.UTF8.GetString(Convert.FromBase64String(base64));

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
