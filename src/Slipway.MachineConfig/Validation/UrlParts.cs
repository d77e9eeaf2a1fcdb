using System.Globalization;
using System.Text.RegularExpressions;
using Slipway.MachineConfig.Schema;

namespace Slipway.MachineConfig.Validation;

/// <summary>
/// The parts of a URL as Go's net/url parses it: <c>a.example</c> is a path without a host, and <c>a:1</c> has the scheme <c>a</c>.
/// </summary>
internal sealed partial record UrlParts(string Scheme, string Host, string Port, string Path, bool IsOpaque)
{
    public static UrlParts Parse(string text)
    {
        var match = Pattern().Match(text);
        string Part(string name) => match.Groups[name].Value;
        return new UrlParts(
            Part("scheme").ToLowerInvariant(),
            Part("host"),
            Part("port"),
            Part("path"),
            Part("scheme").Length > 0 && !match.Groups["authority"].Success && !Part("path").StartsWith('/')
        );
    }

    /// <summary>Reports a URL that is malformed, has no host or has an invalid port.</summary>
    public static void CheckEndpoint(ConfigValue value)
    {
        var url = Parse(value.Text);
        if (!GoUrl.IsValid(value.Text) || url.Host.Length == 0)
        {
            value.Error("not a URL with a host", "a URL such as https://10.0.0.10:6443");
        }
        else if (
            url.Port.Length > 0
            && (!int.TryParse(url.Port, NumberStyles.None, CultureInfo.InvariantCulture, out var port) || port is < 1 or > ushort.MaxValue)
        )
        {
            value.Error($"'{url.Port}' is not a port", "a port from 1 to 65535");
        }
    }

    /// <summary>Reports a URL whose scheme is not one of <paramref name="schemes"/>.</summary>
    public static void CheckScheme(ConfigValue value, params string[] schemes)
    {
        if (value.Text.Length > 0 && !schemes.Contains(Parse(value.Text).Scheme))
        {
            value.Error("the URL's scheme is not supported here", string.Join(" or ", schemes.Select(scheme => $"{scheme}://…")));
        }
    }

    [GeneratedRegex(
        @"^((?<scheme>[A-Za-z][A-Za-z0-9+.-]*):)?(?<authority>//([^/?#@]*@)?(\[(?<host>[^\]/?#]*)\]|(?<host>[^:/?#]*))(:"
            + @"(?<port>[^/?#]*))?)?(?<path>[^?#]*)",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture
    )]
    private static partial Regex Pattern();
}
