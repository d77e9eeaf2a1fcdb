using System.ComponentModel;
using System.Text.RegularExpressions;
using Slipway.MachineConfig.Comparing;

namespace Slipway.Core.Support;

/// <summary>
/// Masks anything that looks like a key, token or password in arbitrary text. Matching by form also finds secrets that Slipway does not
/// know, such as a pod's own. Harmless identifiers may be masked too.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static partial class SecretPatterns
{
    /// <summary>
    /// Matches Talos and kubeadm tokens, and JSON web tokens. With backtracking, a log full of <c>eyJ-</c> would take hours.
    /// </summary>
    private static readonly Regex s_token = new(
        "\\b[a-z0-9]{6}\\.[a-z0-9]{16}\\b|\\beyJ[\\w-]{8,}\\.[\\w-]{8,}\\.?[\\w-]*",
        RegexOptions.NonBacktracking
    );

    public static string Mask(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        text = PrivateKey().Replace(text, Sensitive.Mask);
        text = Bytes().Replace(text, $"\"{Sensitive.Mask}\"");
        text = SecretText.MaskUrls(text);
        text = Quoted().Replace(text, $"$1$2$3{Sensitive.Mask}");
        text = Named().Replace(text, $"$1{Sensitive.Mask}");
        text = s_token.Replace(text, Sensitive.Mask);
        return Long().Replace(text, match => IsRandom(match.ValueSpan) ? Sensitive.Mask : match.Value);
    }

    /// <summary>
    /// True if the text looks random. Keys often switch between digits, upper case and lower case, while words, paths and names rarely do.
    /// </summary>
    private static bool IsRandom(ReadOnlySpan<char> text)
    {
        var kinds = CharacterKinds.None;
        var previous = CharacterKinds.None;
        var switches = 0;
        var isHex = true;
        foreach (var character in text.TrimEnd('='))
        {
            isHex &= char.IsAsciiHexDigit(character);
            var kind = Classify(character);
            if (kind != CharacterKinds.None && kind != previous)
            {
                switches++;
                kinds |= kind;
                previous = kind;
            }
        }

        if (isHex)
        {
            return kinds is not (CharacterKinds.Digit or CharacterKinds.Upper or CharacterKinds.Lower);
        }

        var hasBase64Padding = text[^1] == '=';
        var switchesOften = switches * 10 >= text.Length * 3;
        return kinds.HasFlag(CharacterKinds.Upper | CharacterKinds.Lower) && (hasBase64Padding || switchesOften);
    }

    private static CharacterKinds Classify(char character) =>
        character switch
        {
            >= '0' and <= '9' => CharacterKinds.Digit,
            >= 'A' and <= 'Z' => CharacterKinds.Upper,
            >= 'a' and <= 'z' => CharacterKinds.Lower,
            _ => CharacterKinds.None,
        };

    /// <summary>Matches a PEM private key, even if each line has a timestamp or quote before it, and base64-encoded PEM.</summary>
    [GeneratedRegex(
        // Stop at the next BEGIN line, or a log with many of them would take minutes.
        "-----BEGIN [A-Z0-9 ]{0,40}PRIVATE KEY-----(?:(?!-----BEGIN )[\\s\\S]){0,16384}?"
            + "(?:-----END [A-Z0-9 ]{0,40}PRIVATE KEY-----|(?=-----BEGIN ))"
            // A log may begin in the middle of a key.
            + "|\\A(?:(?!-----BEGIN )[\\s\\S]){0,16384}?-----END [A-Z0-9 ]{0,40}PRIVATE KEY-----"
            + "|LS0tLS1CRUdJT[A-Za-z0-9+/=]+"
    )]
    private static partial Regex PrivateKey();

    /// <summary>Matches a list of bytes. Solana's programs store a keypair as a list of 64 numbers.</summary>
    [GeneratedRegex("\\[\\s*(?:[0-9]{1,3}\\s*,\\s*){31,}[0-9]{1,3}\\s*\\]")]
    private static partial Regex Bytes();

    /// <summary>Matches a value whose name marks it as a secret, in JSON, YAML, URLs, command lines and headers.</summary>
    [GeneratedRegex(
        "((?:password|passwd|passphrase|secret|token|(?:api|private|access|certificate)[-_]?key|credentials?|authorization|bearer)"
            + "[\\w.-]{0,40}\\\\?[\"']?\\s{0,3}[:=]\\s{0,3}\\\\?[\"']?(?:Bearer |Basic )?"
            + "|--[\\w-]{0,40}(?:password|secret|token|key) |\\bBearer |\\bBasic )"
            + "(?!true|false|null|[0-9.]+[\\s,}\\]])[^\\s\"',;}&\\\\]{4,}",
        RegexOptions.IgnoreCase
    )]
    private static partial Regex Named();

    /// <summary>Matches a password, which may contain any characters or be a number. A quoted value extends to its closing quote.</summary>
    [GeneratedRegex(
        "((?:password|passwd|passphrase|secret|token)[\\w.-]{0,40}\\\\?[\"']?\\s{0,3}[:=]\\s{0,3})(\\\\?[\"'])(?:(?!\\2)[^\\n]){1,4000}"
            + "|(pass(?:word|wd|phrase)[\"']?\\s{0,3}[:=]\\s{0,3})(?![\"'\\\\{\\[])[^\\s]{4,}",
        RegexOptions.IgnoreCase
    )]
    private static partial Regex Quoted();

    /// <summary>Matches a long string that may be a key. Image digests and container ids are excluded, because they are public.</summary>
    [GeneratedRegex("(?<!sha256:|containerd://|[A-Za-z0-9+/_=-])[A-Za-z0-9+/_-]{32,}={0,2}")]
    private static partial Regex Long();

    [Flags]
    private enum CharacterKinds
    {
        None = 0,
        Digit = 1,
        Upper = 2,
        Lower = 4,
    }
}
