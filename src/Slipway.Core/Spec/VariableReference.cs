using System.Text.RegularExpressions;

namespace Slipway.Core.Spec;

/// <summary>A reference such as <c>${name}</c> in a text. <c>$${name}</c> is the escape for the literal text <c>${name}</c>.</summary>
/// <param name="Name">The text between the braces. It is no variable's name in a shell's form, such as <c>${name:-default}</c>.</param>
internal sealed partial record VariableReference(string Name)
{
    public override string ToString() => $"${{{Name}}}";

    public static bool MayBeIn(string text) => text.Contains("${", StringComparison.Ordinal);

    /// <summary>True for a text of several lines, such as a script, whose references may be meant for another program.</summary>
    public static bool IsBlock(string text) => text.Contains('\n', StringComparison.Ordinal);

    /// <summary>Lists the references without an escape.</summary>
    public static IEnumerable<VariableReference> List(string text) =>
        Pattern().Matches(text).Where(match => !IsEscaped(match)).Select(match => new VariableReference(match.Groups["name"].Value));

    /// <summary>Replaces the references that have a value, and removes the escapes. A block keeps the escapes of unknown names.</summary>
    /// <param name="findValue">Returns null for an unknown name.</param>
    public static string Fill(string text, Func<string, string?> findValue)
    {
        var isBlock = IsBlock(text);
        return Pattern()
            .Replace(text, match =>
            {
                var value = findValue(match.Groups["name"].Value);
                return IsEscaped(match) && (value is not null || !isBlock) ? match.Value[1..] : value ?? match.Value;
            });
    }

    /// <summary>Returns the form of a literal text that <see cref="Fill"/> turns back into that text. A block needs no escapes.</summary>
    /// <param name="kept">The names that stay references.</param>
    public static string Escape(string text, IReadOnlyCollection<string> kept) =>
        IsBlock(text)
            ? text
            : Pattern().Replace(text, match => kept.Contains(match.Groups["name"].Value) ? match.Value : $"${match.Value}");

    private static bool IsEscaped(Match reference) => reference.Value[1] == '$';

    [GeneratedRegex(@"\$?\$\{(?<name> *[A-Za-z_][^${}\n]*)\}", RegexOptions.CultureInvariant)]
    private static partial Regex Pattern();
}
