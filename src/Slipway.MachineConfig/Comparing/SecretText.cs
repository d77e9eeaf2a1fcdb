using System.Text;
using System.Text.RegularExpressions;

namespace Slipway.MachineConfig.Comparing;

/// <summary>
/// Masks the secrets inside a text that is harmless else: private keys, what a URL holds beside its host, and <c>NAME_TOKEN=value</c>.
/// </summary>
internal static partial class SecretText
{
    public static string Mask(string text)
    {
        // In base64 "PRIVATE KEY" reads in one of three ways, by where it begins.
        if (text.Contains("PRIVATE KEY-----", StringComparison.Ordinal) || EncodedKey().IsMatch(text))
        {
            return Sensitive.Mask;
        }

        return MaskAssignments(Url().Replace(text, match => MaskUrl(match.Groups)));
    }

    /// <summary>A value that sounds harmless may hold another assignment: <c>rw,uid=5,pass=…</c></summary>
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

            var end = text.AsSpan(match.Index + match.Length).IndexOfAny("& \t\r\n") is >= 0 and var length
                ? match.Index + match.Length + length
                : text.Length;
            masked.Append(text, from, match.Index + match.Length - from).Append(end > match.Index + match.Length ? Sensitive.Mask : "");
            from = end;
        }

        return from == 0 ? text : masked.Append(text, from, text.Length - from).ToString();
    }

    /// <summary>Of <c>NAME=value</c> the name; of anything else nothing.</summary>
    public static string MaskAssignment(string text) =>
        Variable().Match(text) is { Success: true } match ? $"{match.Value}{Sensitive.Mask}" : Sensitive.Mask;

    /// <summary>Leaves only scheme and host of a text that is one URL: the key of an RPC may look like any word.</summary>
    public static string MaskAfterHost(string url)
    {
        var parts = Url().Match(url);
        return parts.Success ? url[..parts.Index] + ShowHost(parts.Groups, url.Length - parts.Groups["host"].Index) : Sensitive.Mask;
    }

    /// <summary>
    /// Masks the URLs in a text that leaves the house, such as a log. Only those of addresses and local names keep plain words of their
    /// path: they are calls inside the cluster.
    /// </summary>
    public static string MaskUrls(string text) =>
        Url()
            .Replace(text, match => match.Groups["host"] is { Length: 0 } && !match.Groups["user"].Success ? match.Value
                : LocalHost().IsMatch(match.Groups["host"].Value) ? MaskUrl(match.Groups)
                : ShowHost(match.Groups, match.Index + match.Length - match.Groups["host"].Index));

    /// <param name="length">Of the host and all that follows it.</param>
    private static string ShowHost(GroupCollection url, int length)
    {
        var rest = length - url["host"].Length > url["path"].Value.Count(c => c == '/') ? $"/{Sensitive.Mask}" : url["path"].Value;
        return $"://{(url["user"].Success ? $"{Sensitive.Mask}@" : "")}{url["host"].Value}{rest}";
    }

    /// <summary>
    /// Providers of RPCs, webhooks and the like have the customer's key in the path, so only plain words of it are shown.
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
    /// A URL without its scheme. Looks back for the scheme, so that long words take linear time. A password may hold an unescaped '/'. A
    /// backslash at the end belongs to the quote after it.
    /// </summary>
    [GeneratedRegex(
        @"://(?<=[A-Za-z][0-9+.-]*://)((?<user>[^\s""'/?\#]*|[^\s""'/?\#:\[]*:(?![0-9]*[/?\#])[^\s""'@]{1,200})@)?"
            + @"(?<host>[^\s""'/?\#@]*)(?<path>/[^\s""'?\#]*)?(?<query>[?\#][^\s""']*)?(?<!\\)",
        RegexOptions.CultureInvariant
    )]
    private static partial Regex Url();

    [GeneratedRegex(@"^([a-z][a-z._-]{0,30}|v?\d{1,4}(\.\d{1,4})*)$", RegexOptions.CultureInvariant)]
    private static partial Regex PathWord();

    /// <summary>Values of parameters, whole parameters that are not a word with a value, and the fragment.</summary>
    [GeneratedRegex(@"(?<==)[^&\#]+|(?<=^\?|&)(?![A-Za-z_.-]{1,24}=[^=&\#])[^&\#\w]*\w[^&\#]*|(?<=\#).+", RegexOptions.CultureInvariant)]
    private static partial Regex QueryValue();

    [GeneratedRegex(@"^[A-Za-z_][A-Za-z0-9_]{0,60}=", RegexOptions.CultureInvariant)]
    private static partial Regex Variable();

    /// <summary>Starts only where a word starts: trying each letter of a long word takes quadratic time.</summary>
    [GeneratedRegex("(?<![A-Za-z0-9_.-])(?<name>[A-Za-z0-9_.-]+)=", RegexOptions.CultureInvariant)]
    private static partial Regex Assignment();
}
