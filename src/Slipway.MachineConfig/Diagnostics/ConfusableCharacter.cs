using System.Globalization;

namespace Slipway.MachineConfig.Diagnostics;

internal enum ConfusableKind
{
    Invisible,
    Space,
    Quote,
    Dash,
    Wide,
    Letter,
}

/// <summary>
/// A character that is invisible or looks like an ASCII character, typically from a word processor or another keyboard layout.
/// </summary>
/// <param name="Name">The character's name, including "a" or "an".</param>
/// <param name="Meant">The ASCII text that was probably intended; empty for an invisible character.</param>
internal sealed record ConfusableCharacter(char Value, ConfusableKind Kind, string Name, string Meant)
{
    // Pairs of characters: a Cyrillic letter, then the Latin letter that it resembles.
    private const string Cyrillic =
        "\u0430a\u0441c\u0435e\u0456i\u0458j\u043Eo\u0440p\u0455s\u0445x\u0443y"
        + "\u0410A\u0412B\u0421C\u0415E\u041DH\u0406I\u0408J\u041AK\u041CM\u041EO\u0420P\u0405S\u0422T\u0425X";

    private const string Greek =
        "\u03BFo\u03BDv\u0391A\u0392B\u0395E\u0397H\u0399I\u039AK\u039CM\u039DN\u039FO\u03A1P\u03A4T\u03A7X\u03A5Y\u0396Z";

    /// <summary>The tab character, which is a problem only in YAML indentation.</summary>
    public static ConfusableCharacter Tab { get; } = new('\t', ConfusableKind.Space, "a tab", " ");

    public string Description => $"{Name} (U+{(int)Value:X4})";

    public string Hint =>
        Kind switch
        {
            ConfusableKind.Invisible => "delete it",
            ConfusableKind.Space => Value == '\t' ? "indent with spaces" : "replace it with a plain space",
            ConfusableKind.Quote => $"replace it with the straight quote {Meant}",
            ConfusableKind.Letter => $"replace it with the Latin letter {Meant}",
            _ => $"replace it with '{Meant}'",
        };

    /// <summary>Identifies an invisible or look-alike character; returns null for any other character.</summary>
    public static ConfusableCharacter? Classify(char c) =>
        c switch
        {
            < '\u0080' => null,
            '\u00A0' or '\u202F' => new(c, ConfusableKind.Space, "a no-break space", " "),
            '\u200B' => new(c, ConfusableKind.Invisible, "a zero-width space", ""),
            '\uFEFF' => new(c, ConfusableKind.Invisible, "a byte order mark", ""),
            '\u00AD' => new(c, ConfusableKind.Invisible, "a soft hyphen", ""),
            '\u2018' or '\u2019' or '\u201A' => new(c, ConfusableKind.Quote, "a curly quote", "'"),
            '\u201C' or '\u201D' or '\u201E' or '\u00AB' or '\u00BB' => new(c, ConfusableKind.Quote, "a curly quote", "\""),
            '\u2013' => new(c, ConfusableKind.Dash, "an en dash", "-"),
            '\u2014' => new(c, ConfusableKind.Dash, "an em dash", "-"),
            '\u2212' => new(c, ConfusableKind.Dash, "a minus sign", "-"),
            >= '\u2010' and <= '\u2015' => new(c, ConfusableKind.Dash, "a typographic dash", "-"),
            '\u3002' => new(c, ConfusableKind.Wide, "an ideographic full stop", "."),
            >= '\uFF01' and <= '\uFF5E' => new(c, ConfusableKind.Wide, "a full-width character", $"{(char)(c - '\uFF01' + '!')}"),
            _ when char.GetUnicodeCategory(c) is UnicodeCategory.SpaceSeparator => new(c, ConfusableKind.Space, "an unusual space", " "),
            _ when PlainText.IsControl(c) => new(c, ConfusableKind.Invisible, "an invisible character", ""),
            _ => FindLetter(c, Cyrillic, "a Cyrillic letter") ?? FindLetter(c, Greek, "a Greek letter"),
        };

    private static ConfusableCharacter? FindLetter(char c, string pairs, string name) =>
        pairs.IndexOf(c, StringComparison.Ordinal) is >= 0 and var at ? new(c, ConfusableKind.Letter, name, $"{pairs[at + 1]}") : null;
}
