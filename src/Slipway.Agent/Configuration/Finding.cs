using System.Globalization;

namespace Slipway.Agent.Configuration;

/// <summary>One problem in a configuration file. Findings are collected instead of thrown, so that all are reported together.</summary>
internal sealed record Finding
{
    /// <summary>1-based; 0 when the finding is about the whole file.</summary>
    public int Line { get; init; }

    /// <summary>1-based, in bytes; 0 when the finding is about the whole file.</summary>
    public int Column { get; init; }

    /// <summary>The JSON path of the invalid value, such as <c>ports[2].role</c>; empty for the whole file.</summary>
    public string Path { get; init; } = "";

    /// <summary>The problem, with the value that was found.</summary>
    public required string Message { get; init; }

    public string? Expected { get; init; }

    /// <summary>Suggested fix.</summary>
    public string? Hint { get; init; }

    /// <summary>
    /// Formats the finding as <c>file:line:col: path: what; expected …; hint: …</c>, which editors can jump to. Escapes terminal control
    /// characters.
    /// </summary>
    public string In(string file)
    {
        var place = Line > 0 ? $"{file}:{Line}:{Column}" : file;
        var path = Path.Length > 0 ? $"{Path}: " : "";
        var expected = Expected is null ? "" : $"; expected {Expected}";
        var hint = Hint is null ? "" : $"; hint: {Hint}";
        return string.Concat($"{place}: {path}{Message}{expected}{hint}".Select(Visible));
    }

    private static string Visible(char letter) =>
        char.IsControl(letter) || char.GetUnicodeCategory(letter) is UnicodeCategory.Format or UnicodeCategory.LineSeparator
            ? $"\\u{(int)letter:x4}"
            : $"{letter}";
}
