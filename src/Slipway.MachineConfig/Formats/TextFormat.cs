using System.Text.RegularExpressions;

namespace Slipway.MachineConfig.Formats;

/// <summary>
/// A required text format. The pattern is copied into the JSON Schema, so it may use only syntax common to ECMA-262 and .NET.
/// <see cref="Accepts"/> checks what a pattern cannot express.
/// </summary>
/// <param name="name">The format's name including its article, such as "a DNS label".</param>
/// <param name="expected">Human-readable description of the format.</param>
/// <param name="pattern">A regular expression, anchored at both ends.</param>
/// <param name="example">A valid value.</param>
internal sealed class TextFormat(string name, string expected, string pattern, string example)
{
    private const int LongestText = 4096;

    private static readonly TimeSpan s_patience = TimeSpan.FromMilliseconds(20);

    private Regex? _matcher;

    public string Name { get; } = name;

    public string Expected { get; } = expected;

    public string Pattern { get; } = pattern;

    public string Example { get; } = example;

    /// <summary>An extra check that the pattern cannot express.</summary>
    public Func<string, bool> Accepts { get; init; } = _ => true;

    /// <summary>
    /// Converts valid text to the canonical spelling that rules and settings use, if the format accepts several spellings.
    /// </summary>
    public Func<string, string> Normalize { get; init; } = text => text;

    /// <summary>True if the text may contain a password or a key, and so must not appear in messages.</summary>
    public bool IsSensitive { get; init; }

    /// <summary>Suggests a replacement for invalid text, or null.</summary>
    public Func<string, string?> Hint { get; init; } = _ => null;

    /// <summary>Suggests the correct text when the user wrote its parts as a YAML list; returns null if there is no suggestion.</summary>
    public Func<IReadOnlyList<string>, string?> ListHint { get; init; } = _ => null;

    /// <summary>
    /// Checks the text against the format. Control characters are rejected first, because '$' also matches before a trailing line break.
    /// </summary>
    public bool IsValid(string text) => text.Length <= LongestText && !text.Any(char.IsControl) && Matches(text) && Accepts(text);

    /// <summary>
    /// Matches with the default regex engine, and switches to the non-backtracking engine after a timeout. That engine gives the same
    /// results in linear time for any input, but takes milliseconds to build.
    /// </summary>
    private bool Matches(string text)
    {
        try
        {
            return (_matcher ??= new Regex(Pattern, RegexOptions.CultureInvariant, s_patience)).IsMatch(text);
        }
        catch (RegexMatchTimeoutException)
        {
            return (_matcher = new Regex(Pattern, RegexOptions.CultureInvariant | RegexOptions.NonBacktracking)).IsMatch(text);
        }
    }
}
