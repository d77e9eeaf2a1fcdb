using System.Runtime.CompilerServices;
using Spectre.Console;

namespace Slipway.Cli.Output;

/// <summary>
/// Prints lines that contain untrusted text from machines and other programs, which could otherwise inject lines that look like slipway's
/// own.
/// </summary>
internal static class ConsoleLines
{
    /// <summary>The length at which text is truncated, because a response can be megabytes long.</summary>
    private const int Longest = 4000;

    /// <summary>
    /// Prints exactly one line, whatever the inserted texts contain. Adds this cluster's options to the commands in them.
    /// </summary>
    public static void Line(this IAnsiConsole console, FormattableString markup) =>
        Write(console, markup, text => CommandPrinter.Complete(console, text));

    /// <summary>Prints exactly one line of a log or record, without adding options to the commands in it.</summary>
    public static void DataLine(this IAnsiConsole console, FormattableString markup) => Write(console, markup, text => text);

    /// <summary>True on a terminal without -v, where views omit what needs no attention. Files and pipes get all details.</summary>
    public static bool IsBrief(this IAnsiConsole console) => console.Profile.Out is ConsoleSink { IsBrief: true };

    public static string Flatten(string text) =>
        (text.Length > Longest ? $"{text.AsSpan(0, Longest)}… ({text.Length} characters)" : text).ReplaceLineEndings(" ");

    private static void Write(IAnsiConsole console, FormattableString markup, Func<string, string> change) =>
        console.MarkupLineInterpolated(
            FormattableStringFactory.Create(
                markup.Format,
                [.. markup.GetArguments().Select(argument => argument is string text ? Flatten(change(text)) : argument)]
            )
        );
}
