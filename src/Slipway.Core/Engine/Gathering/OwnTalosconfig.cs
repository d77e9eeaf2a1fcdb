using System.ComponentModel;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.RegularExpressions;
using Slipway.Core.Files;

namespace Slipway.Core.Access.Effects;

/// <summary>Checks the talosconfig that a run writes for the operator. Slipway itself never uses this file.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static partial class OwnTalosconfig
{
    /// <summary>
    /// Returns why a run must replace the file, or null to keep it. A file that was edited or has other roles is never replaced.
    /// </summary>
    /// <param name="path">Path of an existing file.</param>
    /// <param name="fresh">The content that would replace it.</param>
    public static string? Problem(string path, Sensitive fresh, DateTimeOffset now)
    {
        try
        {
            var old = RegularFile.ReadText(path);
            var next = fresh.Reveal();
            var listed = ReadEndpoints(old);
            var wanted = ReadEndpoints(next);
            if (FixedText(old) != FixedText(next) || HasOwnRoute(listed, wanted) || Read(old) is not { } seen)
            {
                return null;
            }

            using (seen)
            using (var renewed = Read(next)!)
            {
                if (seen.Subject != renewed.Subject)
                {
                    return null;
                }

                return listed.ToHashSet().SetEquals(wanted)
                    ? KubeconfigFile.ExpiryProblem(seen, renewed, now)
                    : $"its endpoints are {string.Join(", ", listed)}, but the control planes are {string.Join(", ", wanted)}";
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or FormatException or CryptographicException)
        {
            return null;
        }
    }

    /// <summary>Returns the part of the file that is the same in every run.</summary>
    private static string FixedText(string text) => Endpoints().Replace(Client().Replace(text, ""), "");

    private static List<string> ReadEndpoints(string text) =>
        [.. Endpoints().Match(text).Groups["host"].Captures.Select(host => host.Value.Trim('"', '\''))];

    /// <summary>
    /// True if the operator has added a tunnel or load balancer to the talosconfig. The sign is an endpoint with a port, or with a hostname
    /// although the spec has only IP addresses.
    /// </summary>
    private static bool HasOwnRoute(List<string> listed, List<string> wanted) =>
        listed.Select(Uri.CheckHostName).Except([UriHostNameType.IPv4, UriHostNameType.IPv6, .. wanted.Select(Uri.CheckHostName)]).Any();

    private static X509Certificate2? Read(string text) =>
        Client().Match(text) is { Success: true } client
            ? X509Certificate2.CreateFromPem(Encoding.UTF8.GetString(Convert.FromBase64String(client.Groups["crt"].Value)))
            : null;

    [GeneratedRegex(@"(?<=\n) +crt: (?<crt>[^\s]+)\r?\n +key: [^\s]+", RegexOptions.CultureInvariant)]
    private static partial Regex Client();

    [GeneratedRegex(@"(?<= endpoints:\r?\n)( +- (?<host>[^\s]+)\r?\n)+", RegexOptions.CultureInvariant)]
    private static partial Regex Endpoints();
}
