using System.Text;
using System.Text.RegularExpressions;

namespace Slipway.MachineConfig.Comparing;

/// <summary>
/// Masks the secrets inside an otherwise harmless text: private keys, credentials in URLs, and <c>NAME_TOKEN=value</c>.
/// </summary>
internal static partial class SecretText
{
    public static string Mask(string text)
    {
        // "PRIVATE KEY" has three base64 encodings, depending on its offset.
        if (text.Contains("PRIVATE KEY-----", StringComparison.Ordinal) || EncodedKey().IsMatch(text))
        {
            return Sensitive.Mask;
        }

        return MaskAssignments(Url().Replace(text, match => MaskUrl(match.Groups)));
    }

    /// <summary>
    /// Masks the values of assignments with secret-looking names, even inside a harmless assignment, as in <c>rw,uid=5,pass=…</c>.
    /// </summary>
    private static string MaskAssignments(string text)
    {
        var masked = new StringBuilder();
        var from = 0;
        for (var match = Assignment().Match(text); match.Success; match = Assignment().Match(text, match.Index + match.Length))
        {
            if (match.Index < from || !HarmlessFields.SoundsSecret(match.Groups["name"].Value))
            {
                continue;
            }

            var valueStart = match.Index + match.Length;
            var valueLength = text.AsSpan(valueStart).IndexOfAny("& \t\r\n");
            var valueEnd = valueLength < 0 ? text.Length : valueStart + valueLength;
            masked.Append(text, from, valueStart - from);
            if (valueEnd > valueStart)
            {
                masked.Append(Sensitive.Mask);
            }

            from = valueEnd;
        }

        return from == 0 ? text : masked.Append(text, from, text.Length - from).ToString();
    }

    /// <summary>Keeps the name of <c>NAME=value</c>, and masks any other text completely.</summary>
    public static string MaskAssignment(string text) =>
        Variable().Match(text) is { Success: true } match ? $"{match.Value}{Sensitive.Mask}" : Sensitive.Mask;

    /// <summary>Masks everything in a URL except its scheme and host, because an RPC's API key may look like any word.</summary>
    public static string MaskAfterHost(string url)
    {
        var parts = Url().Match(url);
        return parts.Success ? url[..parts.Index] + ShowHost(parts.Groups, url.Length - parts.Groups["host"].Index) : Sensitive.Mask;
    }

    /// <summary>
    /// Masks the URLs in a text that is shared with others, such as a log. A URL with an IP address or a local name is internal to the
    /// cluster, so ordinary words in its path are not masked.
    /// </summary>
    public static string MaskUrls(string text) => Url().Replace(text, MaskSharedUrl);

    private static string MaskSharedUrl(Match url)
    {
        var host = url.Groups["host"];
        if (host.Length == 0 && !url.Groups["user"].Success)
        {
            return url.Value;
        }

        return LocalHost().IsMatch(host.Value) ? MaskUrl(url.Groups) : ShowHost(url.Groups, url.Index + url.Length - host.Index);
    }

    /// <param name="length">The length of the URL from the start of its host.</param>
    private static string ShowHost(GroupCollection url, int length)
    {
        var user = url["user"].Success ? $"{Sensitive.Mask}@" : "";
        var hasMoreThanSlashes = length - url["host"].Length > url["path"].Value.Count(c => c == '/');
        var rest = hasMoreThanSlashes ? $"/{Sensitive.Mask}" : url["path"].Value;
        return $"://{user}{url["host"].Value}{rest}";
    }

    /// <summary>
    /// Masks a URL's credentials and query values, and all but plain words in its path. RPC and webhook providers put the customer's key in
    /// the path.
    /// </summary>
    private static string MaskUrl(GroupCollection url)
    {
        var user = url["user"].Success ? $"{Sensitive.Mask}@" : "";
        var path = string.Join(
            '/',
            url["path"].Value.Split('/').Select(part => part.Length == 0 || PathWord().IsMatch(part) ? part : Sensitive.Mask)
        );
        var query = url["query"].Success ? QueryValue().Replace(url["query"].Value, Sensitive.Mask) : "";
        return $"://{user}{url["host"].Value}{path}{query}";
    }

    [GeneratedRegex(@"^([0-9.]+|\[[^\]]*\]|localhost|[^:]*\.(svc|cluster\.local))(:[0-9]+)?$", RegexOptions.CultureInvariant)]
    private static partial Regex LocalHost();

    [GeneratedRegex("UFJJVkFURSBLRV|BSSVZBVEUgS0VZ|QUklWQVRFIEtFW", RegexOptions.CultureInvariant)]
    private static partial Regex EncodedKey();

    /// <summary>
    /// Matches a URL after its scheme. The scheme is checked by lookbehind, so that long words take linear time. A password may contain an
    /// unescaped '/'. A trailing backslash belongs to the quote after it. In a list of URLs, a host ends where the next URL starts.
    /// </summary>
    [GeneratedRegex(
        @"://(?<=[A-Za-z][0-9+.-]*://)((?<user>[^\s""'/?\#]*|[^\s""'/?\#:\[]*:(?![0-9]*[/?\#])[^\s""'@]{1,200})@)?"
            + @"(?<host>(?:(?!,https?://)[^\s""'/?\#@])*)(?<path>/[^\s""'?\#]*)?(?<query>[?\#][^\s""']*)?(?<!\\)",
        RegexOptions.CultureInvariant
    )]
    private static partial Regex Url();

    [GeneratedRegex(@"^([a-z][a-z._-]{0,30}|v?\d{1,4}(\.\d{1,4})*)$", RegexOptions.CultureInvariant)]
    private static partial Regex PathWord();

    /// <summary>
    /// Matches the parts of a URL to mask: query values, query parameters that are not of the form name=value, and the fragment.
    /// </summary>
    [GeneratedRegex(@"(?<==)[^&\#]+|(?<=^\?|&)(?![A-Za-z_.-]{1,24}=[^=&\#])[^&\#\w]*\w[^&\#]*|(?<=\#).+", RegexOptions.CultureInvariant)]
    private static partial Regex QueryValue();

    [GeneratedRegex(@"^[A-Za-z_][A-Za-z0-9_]{0,60}=", RegexOptions.CultureInvariant)]
    private static partial Regex Variable();

    /// <summary>Matches NAME= only at the start of a word, because trying each letter of a long word takes quadratic time.</summary>
    [GeneratedRegex("(?<![A-Za-z0-9_.-])(?<name>[A-Za-z0-9_.-]+)=", RegexOptions.CultureInvariant)]
    private static partial Regex Assignment();
}
