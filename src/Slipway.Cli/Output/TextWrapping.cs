using Spectre.Console;

namespace Slipway.Cli.Output;

/// <summary>
/// Wraps text between words at the terminal's width. Output to a pipe or a file is never wrapped, so that it can be searched line by line.
/// </summary>
internal static class TextWrapping
{
    /// <summary>The width of a pipe or a file.</summary>
    public const int Unlimited = int.MaxValue;

    private const char NoBreak = '\u00a0';

    /// <summary>Returns the terminal's width in columns, or <see cref="Unlimited"/> if the console is not a terminal.</summary>
    public static int GetWidth(this IAnsiConsole console) =>
        console.Profile.Out is ConsoleSink { IsTerminal: true } terminal ? terminal.Columns : Unlimited;

    /// <summary>
    /// Finishes the current line with <paramref name="text"/>. On a terminal the text is word-wrapped with a hanging indent; a file or pipe
    /// gets one searchable line.
    /// </summary>
    /// <param name="column">The number of columns already written on this line.</param>
    public static void EndLine(this IAnsiConsole console, int column, string text, string style = "default")
    {
        var indent = "";
        text = CommandPrinter.KeepWhole(CommandPrinter.Complete(console, text));
        foreach (var line in Wrap(text, column, console.GetWidth()))
        {
            console.WriteLine($"{indent}{line}", Style.Parse(style));
            indent = new string(' ', column);
        }
    }

    /// <summary>Prints a paragraph. On a terminal it is wrapped; a file or pipe gets one line.</summary>
    /// <param name="label">The prefix of the first line. Continuation lines are indented by its width.</param>
    public static void Paragraph(this IAnsiConsole console, string label, string text, string style = "default")
    {
        console.Write(new Text(label));
        console.EndLine(label.Length, text, style);
    }

    /// <summary>Keeps the words of a text on one line.</summary>
    public static string Whole(string text) => text.Replace(' ', NoBreak);

    /// <summary>Word-wraps the text. A word that exceeds the width is not split.</summary>
    /// <param name="taken">Columns of each line that are used before the text.</param>
    public static IEnumerable<string> Wrap(string text, int taken, int width)
    {
        if (width == Unlimited)
        {
            yield return text.ReplaceLineEndings(" ").Replace(NoBreak, ' ');
            yield break;
        }

        var line = "";
        foreach (var word in text.ReplaceLineEndings(" ").Split(' '))
        {
            if (line.Length > 0 && taken + line.Length + 1 + word.Length > width)
            {
                yield return line.Replace(NoBreak, ' ');
                line = "";
            }

            line += line.Length > 0 ? $" {word}" : word;
        }

        yield return line.Replace(NoBreak, ' ');
    }
}
