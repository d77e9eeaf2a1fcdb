using System.Text.RegularExpressions;

namespace Slipway.Core.Spec;

/// <summary>Converts a pasted systemd unit to a start script with the same line numbers.</summary>
internal static partial class SystemdUnit
{
    private const string Comment = @"^[ \t]*[#;].*";

    /// <summary>Matches a setting's value. A backslash continues it on the next line, even across comments (systemd.syntax(7)).</summary>
    private const string Value = $@"(?:.*\\\n(?>{Comment}\n)*)*.*";

    public static bool IsOne(string text) => Start().IsMatch(text);

    public static string ToScript(string unit)
    {
        var kept = BlankSupervisorSettings(unit);
        return Variables().Replace(kept, ToExport);
    }

    /// <summary>Finds text that systemd replaces and a shell does not: a specifier, or a variable in single quotes.</summary>
    public static string? FindPlaceholder(ArgumentWord word) =>
        word.Parts.Where(part => part.Variable is null).SelectMany(part => Placeholder().Matches(part.Text)).FirstOrDefault()?.Value;

    /// <summary>True if a token has a C-style escape, which systemd decodes even in quotes, or is a shell's command separator.</summary>
    public static bool ReadsDifferently(string token) => EscapeOrSeparator().IsMatch(token);

    /// <summary>Replaces section headers and settings such as <c>Restart=always</c> with as many empty lines.</summary>
    private static string BlankSupervisorSettings(string unit) =>
        Settings().Replace(unit, setting => new string('\n', setting.ValueSpan.Count('\n')));

    /// <summary>
    /// Turns <c>Environment=</c> into <c>export</c>. A comment would end a continued line in a shell, so it becomes a backslash, which
    /// continues the line and keeps the line numbers:
    /// <code>
    /// Environment=A=1 \      export A=1 \
    /// # a comment            \
    ///   B=2                    B=2
    /// </code>
    /// </summary>
    private static string ToExport(Match environment) => Comments().Replace($"export {environment.Groups["value"]}", @"\");

    [GeneratedRegex(@"^[ \t]*(ExecStart=|Environment=.*=)", RegexOptions.Multiline)]
    private static partial Regex Start();

    [GeneratedRegex($@"^[ \t]*Environment=(?<value>{Value})", RegexOptions.Multiline)]
    private static partial Regex Variables();

    /// <summary>Matches section headers and the settings for supervising the client, which the kubelet does instead of systemd.</summary>
    [GeneratedRegex($@"^[ \t]*(\[\w+\]|(?!ExecStart|(Unset)?Environment)[A-Z]+[a-z]\w*={Value})", RegexOptions.Multiline)]
    private static partial Regex Settings();

    [GeneratedRegex(Comment, RegexOptions.Multiline)]
    private static partial Regex Comments();

    /// <summary>Matches a placeholder. The letters are the specifiers in systemd.unit(5), plus three that it no longer lists.</summary>
    [GeneratedRegex(@"%[aAbBcCdDEfgGhHiIjJlLmMnNopPqrRsStTuUvVwWyY%]|\$\{")]
    private static partial Regex Placeholder();

    [GeneratedRegex(@"(?<!\\)\\\w|^;$")]
    private static partial Regex EscapeOrSeparator();
}
