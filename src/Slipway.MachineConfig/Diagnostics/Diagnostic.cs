using System.Text.RegularExpressions;
using YamlDotNet.RepresentationModel;

namespace Slipway.MachineConfig.Diagnostics;

/// <summary>The severity of a finding: an error stops the requested operation, and a warning is only reported.</summary>
public enum Severity
{
    Error,
    Warning,
}

/// <summary>
/// An error or warning about an input file. Findings are collected instead of thrown, so that all can be reported at once.
/// </summary>
public sealed partial record Diagnostic
{
    public required Severity Severity { get; init; }

    /// <summary>The file as the user named it, or <c>-</c> for standard input.</summary>
    public required string File { get; init; }

    /// <summary>1-based; 0 when the finding is about the whole file.</summary>
    public required int Line { get; init; }

    /// <summary>1-based; 0 when the finding is about the whole file.</summary>
    public required int Column { get; init; }

    /// <summary>Where in the document, in dotted form such as <c>nodes[2].install.disk</c>; empty for the whole document.</summary>
    public string Path
    {
        get;
        init => field = HidePassword(value);
    } = "";

    /// <summary>The problem, with the value that was found.</summary>
    public required string Message
    {
        get;
        init => field = HidePassword(value);
    }

    /// <summary>
    /// The affected nodes, such as <c>cp1, w1</c> or <c>all nodes</c>; null when the finding is not specific to any node.
    /// </summary>
    public string? Nodes { get; init; }

    /// <summary>The expected value, or null when the message says it.</summary>
    public string? Expected { get; init; }

    /// <summary>Suggested fix, or null.</summary>
    public string? Hint { get; init; }

    /// <summary>True for advice about a valid choice. Only some commands show advice, so that it is not repeated on every run.</summary>
    public bool IsAdvice { get; init; }

    /// <summary>
    /// The scope that this error blocks, such as <c>network</c> or <c>cilium.values</c>. Slipway can still change other parts of the
    /// cluster. Null when the error makes the whole file unusable.
    /// </summary>
    internal string? Stops { get; init; }

    /// <summary>The wrong text, if the error blocks only the machine configs that contain it.</summary>
    internal Sensitive? SentText { get; init; }

    /// <summary>
    /// True if the finding is about a setting in the config format of Talos 1.13 that conflicts with a generated document.
    /// </summary>
    internal bool IsOldForm { get; init; }

    /// <summary>True for an error that is shown as a warning, because the command works despite it.</summary>
    internal bool IsToleratedError { get; private init; }

    internal bool ClosesFile => Severity == Severity.Error && Stops is null;

    /// <summary>Downgrades an error to a warning, for a command that works despite it.</summary>
    internal Diagnostic AsWarning() =>
        Severity == Severity.Error ? this with { Severity = Severity.Warning, IsToleratedError = true } : this;

    /// <summary>Creates an error about a whole file, or about input that has no line numbers.</summary>
    public static Diagnostic ForFile(string file, string message, string? expected = null, string? hint = null) =>
        AtLine(file, 0, 0, message, expected, hint);

    /// <summary>An error at a line and column.</summary>
    public static Diagnostic AtLine(string file, int line, int column, string message, string? expected = null, string? hint = null) =>
        new()
        {
            Severity = Severity.Error,
            File = file,
            Line = line,
            Column = column,
            Message = message,
            Expected = expected,
            Hint = hint,
        };

    /// <summary>An error at a YAML node; about the whole file when there is no node.</summary>
    public static Diagnostic At(string file, YamlNode? node, string path, string message, string? expected = null, string? hint = null) =>
        ForFile(file, message, expected, hint) with
        {
            Line = (int)(node?.Start.Line ?? 0),
            Column = (int)(node?.Start.Column ?? 0),
            Path = path,
        };

    /// <summary>
    /// Formats the finding as <c>file:line:col: error: what; expected …; hint: …</c>, so that editors can jump to its location.
    /// </summary>
    public override string ToString()
    {
        var place = Line > 0 ? $"{File}:{Line}:{Column}" : File;
        var path = Path.Length > 0 ? $"{Path}: " : "";
        var nodes = Nodes is null ? "" : $" ({Nodes})";
        var expected = Expected is null ? "" : $"; expected {Expected}";
        var hint = Hint is null ? "" : $"; hint: {Hint}";
        return $"{place}: {(Severity == Severity.Error ? "error" : "warning")}: {path}{Message}{nodes}{expected}{hint}";
    }

    /// <summary>
    /// Masks the value in <c>password:VALUE</c>. Without a blank after the colon, YAML reads this as one key or text, which findings quote.
    /// </summary>
    private static string HidePassword(string text) => GluedPassword().Replace(text, Sensitive.Mask);

    [GeneratedRegex(
        @"(?<=(pass(word|wd|phrase)|token|secret|key|auth):)(?!//)[^\s'][^']*",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant
    )]
    private static partial Regex GluedPassword();
}

/// <summary>Thrown when a user's file is invalid. Contains all findings, not just the first.</summary>
public sealed class BadInputException(IReadOnlyList<Diagnostic> diagnostics) : Exception(string.Join('\n', diagnostics))
{
    public IReadOnlyList<Diagnostic> Diagnostics { get; } = diagnostics;
}
