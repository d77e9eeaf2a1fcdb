using System.Globalization;
using System.Text;

namespace Slipway.MachineConfig.Diagnostics;

/// <summary>
/// Sanitizes text from nodes, programs and registries for display in a terminal. Escape codes can hide lines, change the window and write
/// to the clipboard, and bidirectional overrides can disguise a line.
/// </summary>
public static class PlainText
{
    /// <summary>
    /// True for control characters, format characters and Unicode separators, which can affect a terminal or mislead a reader. Line feeds
    /// and tabs are excluded.
    /// </summary>
    public static bool IsControl(char c) =>
        c is not ('\n' or '\t')
        && (
            char.IsControl(c)
            || char.GetUnicodeCategory(c) is UnicodeCategory.Format or UnicodeCategory.LineSeparator or UnicodeCategory.ParagraphSeparator
        );

    /// <summary>Escapes control characters in the form <c>\u001B</c>, which is also valid inside JSON and YAML strings.</summary>
    public static string Escape(string text)
    {
        if (!text.AsSpan().ContainsAnyExceptInRange(' ', '~') || !text.Any(IsControl))
        {
            return text;
        }

        var clean = new StringBuilder(text.Length + 16);
        foreach (var c in text)
        {
            clean = IsControl(c) ? clean.Append(CultureInfo.InvariantCulture, $"\\u{(int)c:X4}") : clean.Append(c);
        }

        return clean.ToString();
    }
}
