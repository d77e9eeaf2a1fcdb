using System.Text;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.MachineConfig.Yaml;

/// <summary>Reports invisible and look-alike characters in a typed or pasted file, with their line and column.</summary>
public static class TypedText
{
    /// <summary>The maximum number of findings. A file from a word processor can have such characters on every line.</summary>
    private const int Max = 20;

    /// <summary>Returns a warning for each word that contains an invisible or look-alike character.</summary>
    public static IReadOnlyList<Diagnostic> FindOddCharacters(string file, string text) =>
        [.. FirstOfWords(OddCharacterScan.Find(text, withTabs: false)).Select(place => Describe(file, place, Severity.Warning))];

    /// <summary>
    /// Prepends warnings about invisible and look-alike characters to a parser's findings, except for characters that the parser already
    /// reports.
    /// </summary>
    public static IReadOnlyList<Diagnostic> AddOddCharacters(string file, string text, IReadOnlyList<Diagnostic> findings) =>
        [.. FindOddCharacters(file, text).Where(odd => !findings.Contains(odd with { Severity = Severity.Error })), .. findings];

    /// <summary>
    /// Adds findings about invisible and look-alike characters to a parser's findings. If correcting the characters removes parser errors,
    /// the characters are reported in place of those errors. One no-break space can make a dozen keys unknown or missing.
    /// </summary>
    /// <param name="read">The parser, which is run again on the text with the characters corrected.</param>
    internal static IReadOnlyList<Diagnostic> Explain(
        string file,
        string text,
        IReadOnlyList<Diagnostic> findings,
        Func<string, IReadOnlyList<Diagnostic>> read
    )
    {
        var places = OddCharacterScan.Find(text, withTabs: false).ToList();
        if (places.Count == 0)
        {
            return findings;
        }

        var left = findings.Any(IsError) ? read(Mend(text, places)) : findings;
        var all = HasLostError(findings, left)
            ? FirstOfWords(places).Select(place => Blame(file, place, findings, left)).Concat(left)
            : FirstOfWords(places).Select(place => Describe(file, place, Severity.Warning)).Concat(findings);
        return [.. all.OrderBy(finding => finding.Line).ThenBy(finding => finding.Column)];
    }

    /// <summary>
    /// Reports the invisible characters, look-alike characters and tabs that prevent a text from parsing. Empty if correcting them removes
    /// none of the errors.
    /// </summary>
    internal static IReadOnlyList<Diagnostic> FindCauses(
        string file,
        string text,
        IReadOnlyList<Diagnostic> errors,
        Func<string, IReadOnlyList<Diagnostic>> parse
    )
    {
        var places = OddCharacterScan.Find(text, withTabs: true).ToList();
        return places.Count > 0 && HasLostError(errors, parse(Mend(text, places)))
            ? [.. FirstOfWords(places).Select(place => Describe(file, place, Severity.Error))]
            : [];
    }

    private static bool IsError(Diagnostic finding) => finding.Severity == Severity.Error;

    private static bool HasLostError(IReadOnlyList<Diagnostic> before, IReadOnlyList<Diagnostic> after) =>
        before
            .Where(IsError)
            .ExceptBy(after.Select(finding => (finding.Line, finding.Message)), error => (error.Line, error.Message))
            .Any();

    private static IEnumerable<ConfusableCharacterLocation> FirstOfWords(IEnumerable<ConfusableCharacterLocation> places) =>
        places.DistinctBy(place => place.Word).Take(Max);

    private static string Mend(string text, IEnumerable<ConfusableCharacterLocation> places)
    {
        var mended = new StringBuilder(text.Length);
        var from = 0;
        foreach (var place in places)
        {
            mended.Append(text, from, place.Index - from).Append(place.Odd.Meant);
            from = place.Index + 1;
        }

        return mended.Append(text, from, text.Length - from).ToString();
    }

    private static Diagnostic Describe(string file, ConfusableCharacterLocation place, Severity severity) =>
        Diagnostic.AtLine(file, place.Line, place.Column, $"found {place.Odd.Description}", hint: place.Odd.Hint) with
        {
            Severity = severity,
        };

    /// <summary>
    /// Reports an invisible or look-alike character as an error. Its word may be a secret, so the word is quoted only if the parser's error
    /// already quotes it. The corrected word is suggested only if it is valid.
    /// </summary>
    private static Diagnostic Blame(
        string file,
        ConfusableCharacterLocation place,
        IReadOnlyList<Diagnostic> before,
        IReadOnlyList<Diagnostic> after
    )
    {
        var finding = Describe(file, place, Severity.Error);
        var word = place.Word.Value.TrimEnd(':');
        var shown = Excerpt.Quote(word);
        if (
            before.FirstOrDefault(error => error.Line == place.Line && error.Message.Contains(shown, StringComparison.Ordinal))
            is not { } own
        )
        {
            return finding;
        }

        var meant = string.Concat(word.Select(c => ConfusableCharacter.Classify(c)?.Meant ?? $"{c}"));
        var isValid =
            Excerpt.Quote(meant) == $"'{meant}'"
            && meant == meant.Trim()
            && !after.Any(error => error.Line == place.Line && IsError(error));
        return finding with
        {
            Path = own.Path,
            Message = $"{shown} has {place.Odd.Description}",
            Hint = isValid ? $"write {meant}" : finding.Hint,
        };
    }
}
