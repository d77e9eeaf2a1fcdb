using System.Text;

namespace Slipway.MachineConfig.Diagnostics;

/// <summary>
/// Quotes arguments of the commands that Slipway prints. Users paste these into a shell, which must not execute any part of a name.
/// </summary>
public static class ShellText
{
    /// <summary>Returns the text as a single shell word, quoted if necessary. A leading <c>~/</c> stays outside the quotes.</summary>
    public static string Quote(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        return text is ['~', '/', _, ..] ? $"~/{QuoteWhole(text[2..])}" : QuoteWhole(text);
    }

    private static string QuoteWhole(string text)
    {
        if (text is [not '=', ..] && text.All(c => char.IsAsciiLetterOrDigit(c) || "-_./:=@%+,".Contains(c, StringComparison.Ordinal)))
        {
            return text;
        }

        // Control characters cannot be printed as they are; $'…' spells them as bytes.
        return text.Any(c => char.IsControl(c) || PlainText.IsControl(c))
            ? $"$'{string.Concat(Encoding.UTF8.GetBytes(text).Select(Spell))}'"
            : $"'{text.Replace("'", @"'\''", StringComparison.Ordinal)}'";
    }

    private static string Spell(byte value) =>
        (char)value is >= ' ' and <= '~' and not ('\'' or '\\' or '!')
            ? $"{(char)value}"
            : $"\\{Convert.ToString(value, 8).PadLeft(3, '0')}";
}
