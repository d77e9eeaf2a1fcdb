using System.Text;
using System.Text.RegularExpressions;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.MachineConfig.Yaml;

/// <summary>
/// Finds invisible and look-alike characters in YAML or JSON. Scans line by line, because the text may not parse. Skips places where such
/// characters are intended: comments, <c>|</c> and <c>&gt;</c> blocks, prose punctuation and words in other languages.
/// </summary>
internal static partial class OddCharacterScan
{
    /// <param name="withTabs">True to report tabs in indentation too.</param>
    public static IEnumerable<ConfusableCharacterLocation> Find(string text, bool withTabs)
    {
        if (Ascii.IsValid(text) && !(withTabs && text.Contains('\t', StringComparison.Ordinal)))
        {
            yield break;
        }

        // A leading byte order mark is valid and does not count as a column.
        var start = text.StartsWith('\uFEFF') ? 1 : 0;
        var number = 0;
        var blockIndent = int.MaxValue;
        foreach (var line in text[start..].Split('\n'))
        {
            number++;
            var indent = line.AsSpan().IndexOfAnyExcept(' ', '\r');
            if (indent >= 0 && indent <= blockIndent)
            {
                blockIndent = BlockHeader().Match(line) is { Success: true } header ? header.Groups["indent"].Length : int.MaxValue;
                foreach (var (at, odd, word) in FindInLine(line, withTabs))
                {
                    yield return new ConfusableCharacterLocation(start + at, number, at + 1, odd, word);
                }
            }

            start += line.Length + 1;
        }
    }

    private static IEnumerable<(int At, ConfusableCharacter Odd, Match Word)> FindInLine(string line, bool withTabs)
    {
        var indentation = Indentation().Match(line);
        for (var at = 0; withTabs && at < indentation.Length; at++)
        {
            if (line[at] == '\t')
            {
                yield return (at, ConfusableCharacter.Tab, indentation);
            }
        }

        var quotes = new QuoteTracker(line);
        foreach (var word in (IEnumerable<Match>)Token().Matches(line))
        {
            var traits = WordTraits.From(word.Value);
            for (var at = word.Index; at < word.Index + word.Length; at++)
            {
                var isQuoted = quotes.IsQuoted(at);
                if (!isQuoted && StartsComment(line, at))
                {
                    yield break;
                }

                var odd = ConfusableCharacter.Classify(line[at]);
                quotes.Advance(at, odd);
                if (odd is null)
                {
                    continue;
                }

                var isMistake =
                    odd.Kind == ConfusableKind.Quote
                        ? quotes.HasBadQuote && !isQuoted
                        : IsMistakeInWord(line[at], odd.Kind, traits, startsLine: at == indentation.Length);
                if (isMistake)
                {
                    yield return (at, odd, word);
                }
            }
        }
    }

    private static bool StartsComment(string line, int at) => line[at] == '#' && (at == 0 || char.IsWhiteSpace(line[at - 1]));

    private static bool IsMistakeInWord(char character, ConfusableKind kind, WordTraits word, bool startsLine) =>
        kind switch
        {
            ConfusableKind.Space => true,
            // A dash between spaces is punctuation, unless it is where a list item would begin.
            ConfusableKind.Dash => !word.IsForeign && (word.Length > 1 || startsLine),
            ConfusableKind.Letter => !word.IsForeign && word.HasAscii,
            // Some writing systems and emoji need the zero-width joiners.
            ConfusableKind.Invisible => !word.IsForeign || character is not ('\u200C' or '\u200D'),
            _ => !word.IsForeign,
        };

    [GeneratedRegex(@"^[ \t]*(-[ \t]+)*")]
    private static partial Regex Indentation();

    [GeneratedRegex("""[^ \t\r,\[\]{}"']+|[,\[\]{}"']""")]
    private static partial Regex Token();

    /// <summary>
    /// Matches the header of a block scalar. The block's lines are indented deeper than its key, or than its dash if it has no key.
    /// </summary>
    [GeneratedRegex(@"^((?<indent>(?> *(- +)*))[^#]*:|(?<indent> *)-) +[|>][-+0-9]{0,2}\s*(#.*)?$", RegexOptions.ExplicitCapture)]
    private static partial Regex BlockHeader();

    /// <param name="IsForeign">
    /// True if the word has a non-ASCII character that is not punctuation, invisible or a look-alike of an ASCII character.
    /// </param>
    private readonly record struct WordTraits(int Length, bool IsForeign, bool HasAscii)
    {
        public static WordTraits From(string word) =>
            new(
                word.Length,
                IsForeign: word.Any(c => !char.IsAscii(c) && !char.IsPunctuation(c) && ConfusableCharacter.Classify(c) is null),
                HasAscii: word.Any(char.IsAsciiLetterOrDigit)
            );
    }

    /// <summary>Tracks the quoted scalars of one line, from left to right.</summary>
    private sealed class QuoteTracker(string line)
    {
        private int _closingQuote = -1;
        private bool _mayStartScalar = true;

        /// <summary>True once a scalar has begun with a typographic quote, or with a quote that is not closed in this line.</summary>
        public bool HasBadQuote { get; private set; }

        public bool IsQuoted(int at) => at <= _closingQuote;

        public void Advance(int at, ConfusableCharacter? odd)
        {
            var character = line[at];
            var isQuote = character is '"' or '\'' || odd?.Kind == ConfusableKind.Quote;
            if (isQuote && _mayStartScalar && !IsQuoted(at))
            {
                _closingQuote = odd is null ? line.IndexOf(character, at + 1) : -1;
                HasBadQuote |= _closingQuote < 0;
            }

            if (odd?.Kind is not (ConfusableKind.Space or ConfusableKind.Invisible))
            {
                _mayStartScalar = character is ':' or '-' or ',' or '[' or '{';
            }
        }
    }
}

/// <param name="Index">The offset in the whole text.</param>
/// <param name="Word">The word that contains the character.</param>
internal readonly record struct ConfusableCharacterLocation(int Index, int Line, int Column, ConfusableCharacter Odd, Match Word);
