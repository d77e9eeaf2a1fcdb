using System.Text;

namespace Slipway.Cli.Completion;

/// <summary>
/// A command line up to the cursor, normalized for System.CommandLine's completion. The library supports neither backslashes nor
/// <c>--option=value</c>, and fails on an open quote, so it gets plain words with spaces and quotes encoded.
/// </summary>
/// <param name="Option">The <c>--option=</c> in front of the last word, or empty.</param>
internal sealed record TypedLine(string Text, string Option)
{
    public static TypedLine Parse(string line)
    {
        var words = Split(line);
        var option = words[^1].StartsWith("--", StringComparison.Ordinal)
            ? words[^1][..(words[^1].IndexOf('=', StringComparison.Ordinal) + 1)]
            : "";
        if (option.Length > 0)
        {
            words = [.. words[..^1], option[..^1], words[^1][option.Length..]];
        }

        return new TypedLine(string.Join(' ', words.Select(Encode)), option);
    }

    public static string Encode(string word) =>
        string.Concat(word.Select(c => c is '%' or '"' || char.IsWhiteSpace(c) ? Uri.EscapeDataString($"{c}") : $"{c}"));

    public static string Decode(string word) => Uri.UnescapeDataString(word);

    /// <summary>Removes quotes and backslashes, and expands nothing. The last word is empty after a space.</summary>
    private static List<string> Split(string line)
    {
        var words = new List<string>();
        var word = new StringBuilder();
        char? quote = null;
        for (var at = 0; at < line.Length; at++)
        {
            var c = line[at];
            if (c == '\\' && quote != '\'')
            {
                word.Append(++at < line.Length ? line[at] : null);
            }
            else if (c == quote || (quote is null && c is '"' or '\''))
            {
                quote = quote is null ? c : null;
            }
            else if (quote is not null || c is not (' ' or '\t'))
            {
                word.Append(c);
            }
            else if (word.Length > 0)
            {
                words.Add(word.ToString());
                word.Clear();
            }
        }

        return [.. words, word.ToString()];
    }
}
