using System.Text;
using System.Text.RegularExpressions;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.MachineConfig.Yaml;

/// <summary>
/// Finds odd characters in YAML or JSON, line by line, because the text may not parse. Leaves alone what people mean as it stands:
/// comments, blocks after <c>|</c> and <c>&gt;</c>, the punctuation of prose, and words of other languages.
/// </summary>
internal static partial class OddCharacterScan
{
    /// <param name="withTabs">Also the tabs in indentation.</param>
    public static IEnumerable<OddPlace> Find(string text, bool withTabs)
    {
        if (Ascii.IsValid(text) && !(withTabs && text.Contains('\t', StringComparison.Ordinal)))
        {
            yield break;
        }

        // A byte order mark belongs at the start, where it has no column.
        var start = text.StartsWith('\uFEFF') ? 1 : 0;
        var number = 0;
        var block = int.MaxValue;
        foreach (var line in text[start..].Split('\n'))
        {
            number++;
            var indent = line.AsSpan().IndexOfAnyExcept(' ', '\r');
            if (indent >= 0 && indent <= block)
            {
                block = BlockHeader().Match(line) is { Success: true } header ? header.Groups["indent"].Length : int.MaxValue;
                foreach (var (at, odd, word) in FindInLine(line, withTabs))
                {
                    yield return new OddPlace(start + at, number, at + 1, odd, word);
                }
            }

            start += line.Length + 1;
        }
    }

    private static IEnumerable<(int At, OddCharacter Odd, Match Word)> FindInLine(string line, bool withTabs)
    {
        var indentation = Indentation().Match(line);
        for (var at = 0; withTabs && at < indentation.Length; at++)
        {
            if (line[at] == '\t')
            {
                yield return (at, OddCharacter.Tab, indentation);
            }
        }

        var quotedUntil = -1;
        var hasBadQuote = false;
        var previous = ':';
        foreach (var word in (IEnumerable<Match>)Token().Matches(line))
        {
            var isForeign = word.Value.Any(c => !char.IsAscii(c) && !char.IsPunctuation(c) && OddCharacter.Classify(c) is null);
            var hasAscii = word.Value.Any(char.IsAsciiLetterOrDigit);
            for (var at = word.Index; at < word.Index + word.Length; at++)
            {
                var c = line[at];
                var isQuoted = at <= quotedUntil;
                var odd = OddCharacter.Classify(line[at]);
                if (c == '#' && !isQuoted && (at == 0 || char.IsWhiteSpace(line[at - 1])))
                {
                    yield break;
                }

                if (!isQuoted && previous is ':' or '-' or ',' or '[' or '{' && (c is '"' or '\'' || odd?.Kind == OddKind.Quote))
                {
                    quotedUntil = odd is null ? line.IndexOf(c, at + 1) : -1;
                    hasBadQuote |= quotedUntil < 0;
                }

                var isMistake = odd?.Kind switch
                {
                    null => false,
                    OddKind.Space => true,
                    OddKind.Quote => hasBadQuote && !isQuoted,
                    OddKind.Dash => !isForeign && (word.Length > 1 || at == indentation.Length),
                    OddKind.Letter => !isForeign && hasAscii,
                    // Scripts and emoji need the joiners.
                    OddKind.Invisible => !isForeign || c is not ('\u200C' or '\u200D'),
                    _ => !isForeign,
                };
                if (isMistake)
                {
                    yield return (at, odd!, word);
                }

                if (odd?.Kind is not (OddKind.Space or OddKind.Invisible))
                {
                    previous = c;
                }
            }
        }
    }

    [GeneratedRegex(@"^[ \t]*(-[ \t]+)*")]
    private static partial Regex Indentation();

    [GeneratedRegex("""[^ \t\r,\[\]{}"']+|[,\[\]{}"']""")]
    private static partial Regex Token();

    /// <summary>The lines of the block are indented deeper than its key, or than its dash if it has no key.</summary>
    [GeneratedRegex(@"^((?<indent>(?> *(- +)*))[^#]*:|(?<indent> *)-) +[|>][-+0-9]{0,2}\s*(#.*)?$", RegexOptions.ExplicitCapture)]
    private static partial Regex BlockHeader();
}

/// <param name="Index">In the whole text.</param>
/// <param name="Word">The word of the line that has the character.</param>
internal readonly record struct OddPlace(int Index, int Line, int Column, OddCharacter Odd, Match Word);
