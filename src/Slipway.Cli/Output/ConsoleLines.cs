using System.Runtime.CompilerServices;
using Spectre.Console;

namespace Slipway.Cli.Output;

/// <summary>Lines with text from machines and other programs, which could otherwise add lines that look like slipway's own.</summary>
internal static class ConsoleLines
{
    /// <summary>Longer texts are cut, because an answer can have megabytes.</summary>
    private const int Longest = 4000;

    /// <summary>Prints exactly one line, whatever the inserted texts contain.</summary>
    public static void Line(this IAnsiConsole console, FormattableString markup) =>
        console.MarkupLineInterpolated(
            FormattableStringFactory.Create(
                markup.Format,
                [.. markup.GetArguments().Select(argument => argument is string text ? Flatten(text) : argument)]
            )
        );

    /// <summary>Prints a table without borders.</summary>
    public static void Table<T>(this IAnsiConsole console, IEnumerable<T> rows, params Column<T>[] columns)
    {
        var table = new Table().Border(TableBorder.None).AddColumns([.. columns.Select(column => column.Title)]);
        foreach (var row in rows)
        {
            table.AddRow(columns.Select(column => new Text(column.Text(row) ?? "-", new Style(column.Tint?.Invoke(row) ?? Color.Default))));
        }

        console.Write(table);
    }

    private static string Flatten(string text) =>
        (text.Length > Longest ? $"{text.AsSpan(0, Longest)}… ({text.Length} characters)" : text).ReplaceLineEndings(" ");
}

/// <param name="Text">Null is printed as a dash.</param>
internal sealed record Column<T>(string Title, Func<T, string?> Text, Func<T, Color>? Tint = null);
