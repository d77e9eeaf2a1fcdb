using System.ComponentModel;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.RegularExpressions;
using Slipway.Core.Files;
using Slipway.MachineConfig;

namespace Slipway.Core.Access.Effects;

/// <summary>The talosconfig that a run leaves for the operator. Slipway itself never uses it.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static partial class OwnTalosconfig
{
    /// <summary>
    /// Why a run replaces the file; null when it need not. One that somebody edited, or made with other roles, is never replaced.
    /// </summary>
    /// <param name="path">Path of a file that is there.</param>
    /// <param name="fresh">The content that would replace it.</param>
    public static string? Problem(string path, Sensitive fresh, DateTimeOffset now)
    {
        try
        {
            var (old, next) = (RegularFile.ReadText(path), fresh.Reveal());
            if (Client().Replace(old, "") != Client().Replace(next, "") || Read(old) is not { } seen)
            {
                return null;
            }

            using (seen)
            using (var renewed = Read(next)!)
            {
                return seen.Subject == renewed.Subject ? KubeconfigFile.ExpiryProblem(seen, renewed, now) : null;
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or FormatException or CryptographicException)
        {
            return null;
        }
    }

    private static X509Certificate2? Read(string text) =>
        Client().Match(text) is { Success: true } client
            ? X509Certificate2.CreateFromPem(Encoding.UTF8.GetString(Convert.FromBase64String(client.Groups["crt"].Value)))
            : null;

    [GeneratedRegex(@"(?<=\n) +crt: (?<crt>[^\s]+)\r?\n +key: [^\s]+", RegexOptions.CultureInvariant)]
    private static partial Regex Client();
}
