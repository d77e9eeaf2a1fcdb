using System.Buffers;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.MachineConfig.Yaml;

/// <summary>Rejects text that is too long or contains characters that YAML 1.2 (section 5.1) forbids, such as binary data.</summary>
internal static class YamlCharacters
{
    // U+FFFD is what a decoder writes for bytes that are not UTF-8.
    private static readonly SearchValues<char> s_forbidden = SearchValues.Create([
        .. Enumerable.Range(0, 32).Where(c => c is not ('\t' or '\n' or '\r')).Select(c => (char)c),
        '\u007f',
        '\uFFFE',
        '\uFFFF',
        '\uFFFD',
    ]);

    /// <summary>True if the character must be escaped for the written text to parse again.</summary>
    public static bool IsForbidden(char c) => s_forbidden.Contains(c);

    public static Diagnostic? FirstProblem(string file, string text, YamlLimits limits)
    {
        if (text.Length > limits.Characters)
        {
            return Diagnostic.AtLine(
                file,
                1,
                1,
                $"the text is {text.Length:N0} characters long",
                $"at most {limits.Characters:N0}",
                "is this the right file?"
            );
        }

        var at = text.AsSpan().IndexOfAny(s_forbidden);
        if (at < 0)
        {
            return null;
        }

        var before = text.AsSpan(0, at);
        return Diagnostic.AtLine(
            file,
            before.Count('\n') + 1,
            at - before.LastIndexOf('\n'),
            $"character U+{(int)text[at]:X4} is not allowed in YAML",
            "text in UTF-8",
            "is this a binary file, or one in another encoding?"
        );
    }
}
