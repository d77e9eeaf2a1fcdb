using System.ComponentModel;

namespace Slipway.Core.Evidence.Answers;

/// <summary>The result of a query.</summary>
/// <param name="Command">The command line, as a user would type it.</param>
/// <param name="Value">Null if the query failed or its response could not be parsed.</param>
/// <param name="Problem">The reason why the value is null.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record Answer<T>(string Command, T? Value, string? Problem = null)
    where T : class
{
    /// <summary>The exit code of a program that ran and failed; null for any other problem.</summary>
    internal int? ExitCode { get; init; }

    /// <summary>True if the query succeeded, but its output does not contain the requested item.</summary>
    internal bool IsNotFound { get; init; }
}

[EditorBrowsable(EditorBrowsableState.Never)]
public static class Answer
{
    private const int ShownLength = 100;

    public static Answer<T> NotAsked<T>()
        where T : class => new("", null, "was not asked");

    public static Answer<T> Read<T>(string command, string text, Func<string, T?> read)
        where T : class =>
        read(text) is { } value ? new(command, value) : new(command, null, $"cannot read the response: {FirstLine(text)}");

    private static string FirstLine(string text)
    {
        var line = text.Trim().Split('\n')[0].Trim();
        return line.Length == 0 ? "it is empty"
            : line.Length > ShownLength ? $"{line[..ShownLength]}…"
            : line;
    }
}
