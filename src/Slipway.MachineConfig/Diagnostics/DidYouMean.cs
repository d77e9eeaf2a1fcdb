#if XDP_AGENT // The XDP agent also compiles this file, and tests reference both copies.
namespace Slipway.Agent.Configuration;

#else
namespace Slipway.MachineConfig.Diagnostics;

#endif

/// <summary>Suggests the known word that is closest to a mistyped word. Case, hyphens and underscores are ignored.</summary>
public static class DidYouMean
{
    /// <summary>The maximum length of a word that gets a suggestion. The comparison takes quadratic time.</summary>
    private const int Longest = 64;

    /// <summary>
    /// Returns the closest known word, or null if none is close enough. Allows one edit in short words and up to three in long words.
    /// </summary>
    public static string? Suggest(string written, IEnumerable<string> known)
    {
        var plain = Plain(written);
        return plain.Length is 0 or > Longest
            ? null
            : known
                .Select(word => (Word: word, Plain: Plain(word)))
                .Where(candidate => candidate.Plain.Length is > 0 and <= Longest)
                .Select(candidate =>
                    (
                        candidate.Word,
                        Distance: Distance(plain, candidate.Plain),
                        Allowed: Math.Clamp(Math.Max(plain.Length, candidate.Plain.Length) / 3, 1, 3)
                    )
                )
                .Where(candidate => candidate.Distance <= candidate.Allowed && candidate.Distance < plain.Length)
                // On a tie, prefer the same first letter: it is rarely mistyped, and it distinguishes a command from an option of the same
                // name.
                .OrderBy(candidate => candidate.Distance)
                .ThenBy(candidate => char.ToLowerInvariant(candidate.Word[0]) != char.ToLowerInvariant(written[0]))
                .ThenBy(candidate => candidate.Word, StringComparer.Ordinal)
                .Select(candidate => candidate.Word)
                .FirstOrDefault();
    }

    /// <summary>Returns a "did you mean" hint, or null when no known word is close.</summary>
    public static string? Hint(string written, IEnumerable<string> known) =>
        Suggest(written, known) is { } near ? $"did you mean {near}?" : null;

    private static string Plain(string word) =>
        word.Replace("-", "", StringComparison.Ordinal).Replace("_", "", StringComparison.Ordinal).ToLowerInvariant();

    /// <summary>
    /// Returns the edit distance (optimal string alignment): the number of insertions, deletions, replacements and swaps of adjacent
    /// characters.
    /// </summary>
    private static int Distance(string a, string b)
    {
        var table = new int[a.Length + 1, b.Length + 1];
        for (var i = 0; i <= a.Length; i++)
        {
            for (var j = 0; j <= b.Length; j++)
            {
                if (i == 0 || j == 0)
                {
                    table[i, j] = i + j;
                    continue;
                }

                var replace = table[i - 1, j - 1] + (a[i - 1] == b[j - 1] ? 0 : 1);
                table[i, j] = Math.Min(replace, Math.Min(table[i - 1, j], table[i, j - 1]) + 1);
                if (i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1])
                {
                    table[i, j] = Math.Min(table[i, j], table[i - 2, j - 2] + 1);
                }
            }
        }

        return table[a.Length, b.Length];
    }
}
