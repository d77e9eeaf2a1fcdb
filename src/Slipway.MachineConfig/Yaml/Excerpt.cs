using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using Slipway.MachineConfig.Comparing;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.MachineConfig.Yaml;

/// <summary>Formats text from a file for a terminal message: shortened, on one line and without control characters.</summary>
internal static partial class Excerpt
{
    /// <summary>Quotes a user's value for a message. Masks passwords in URLs, and replaces embedded YAML with a description.</summary>
    public static string Quote(string? text, int length = 60) =>
        IsYaml(Variable().Replace(text ?? "", "")) ? "YAML as text" : $"'{Clean(SecretText.Mask(text ?? ""), length)}'";

    /// <summary>True for text that is itself a YAML map or list, such as a patch in a <c>|</c> block.</summary>
    public static bool IsYaml(string? text) =>
        text is not null && (text.Contains(": ", StringComparison.Ordinal) || text.TrimEnd().AsSpan().ContainsAny('\n', '{', '}'));

    /// <summary>True for <c>$NAME</c> or text that contains <c>${NAME}</c>, which envsubst or a shell should have substituted.</summary>
    public static bool HasVariable(string? text) => Variable().IsMatch(text ?? "");

    /// <summary>Shortens a program's message in the middle: its start says what failed, and its end says why.</summary>
    public static string KeepEnds(string text, int length) =>
        text.Length <= length ? text : $"{text[..(length / 3)]}…{text[^(length - (length / 3) - 1)..]}";

    public static string Clean(string? text, int length)
    {
        text ??= "";
        var cut = text.Length > length;
        var clean = new StringBuilder(length + 1);
        foreach (var c in cut ? text.AsSpan(0, length) : text)
        {
            clean =
                char.IsControl(c) || char.IsSurrogate(c) || PlainText.IsControl(c)
                    ? clean.Append(CultureInfo.InvariantCulture, $"\\u{(int)c:X4}")
                    : clean.Append(c);
        }

        return cut ? $"{clean}…" : clean.ToString();
    }

    [GeneratedRegex(@"\$\{\w+\}|^\$\w+$", RegexOptions.CultureInvariant)]
    private static partial Regex Variable();
}
