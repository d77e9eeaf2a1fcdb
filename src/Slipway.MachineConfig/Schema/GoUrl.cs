using System.Text.RegularExpressions;

namespace Slipway.MachineConfig.Schema;

/// <summary>Validates URLs as Go's url.Parse does. That parser is lenient and accepts even a relative path.</summary>
internal static partial class GoUrl
{
    public static bool IsValid(string text)
    {
        if (text.Any(c => c is < ' ' or '\u007f') || text.StartsWith(':') || BadEscape().IsMatch(text.Split('?', '#')[0]))
        {
            return false;
        }

        var scheme = Scheme().Match(text);
        var rest = text[scheme.Length..].Split('#', 2)[0].Split('?', 2)[0];
        if (!rest.StartsWith('/'))
        {
            // With a scheme, this is an opaque URL. Without a scheme, a colon in the first segment (10.0.0.1:6443) is ambiguous and
            // rejected.
            return scheme.Success || !rest.Split('/', 2)[0].Contains(':', StringComparison.Ordinal);
        }

        return !rest.StartsWith("//", StringComparison.Ordinal)
            || rest.StartsWith("///", StringComparison.Ordinal)
            || Authority().IsMatch(rest[2..].Split('/', 2)[0]);
    }

    [GeneratedRegex("^[A-Za-z][A-Za-z0-9+.-]*:", RegexOptions.CultureInvariant)]
    private static partial Regex Scheme();

    [GeneratedRegex("%(?![0-9A-Fa-f]{2})", RegexOptions.CultureInvariant)]
    private static partial Regex BadEscape();

    /// <summary>Matches the user, host and port of a URL. The port may contain only digits.</summary>
    [GeneratedRegex(
        @"^([^@ ]*@)?(\[[0-9A-Fa-f:.]+(%25[^\]]+)?\]|[^\[\]: ^{}\\|`]*)(:[0-9]*)?$",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture
    )]
    private static partial Regex Authority();
}
