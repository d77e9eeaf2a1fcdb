using Slipway.Cli.Output;
using Spectre.Console;

namespace Slipway.Integration.Tests.Cli.Output;

/// <summary>Captures what a view prints, without colors.</summary>
internal static class Screens
{
    /// <summary>The width of the usual small terminal.</summary>
    public const int StandardWidth = 80;

    public static string OnTerminal(Action<IAnsiConsole> write, int columns = StandardWidth) => Capture(write, isTerminal: true, columns);

    /// <summary>Like <see cref="OnTerminal"/>, but without -v.</summary>
    public static string OnBriefTerminal(Action<IAnsiConsole> write) => Capture(write, isTerminal: true, StandardWidth, isBrief: true);

    /// <summary>The process has a terminal too, as in 'slipway nodes | grep'. Its width must have no effect.</summary>
    public static string InPipe(Action<IAnsiConsole> write) => Capture(write, isTerminal: false, StandardWidth);

    private static string Capture(Action<IAnsiConsole> write, bool isTerminal, int columns, bool isBrief = false)
    {
        using var text = new StringWriter { NewLine = "\n" };
        var settings = new AnsiConsoleSettings
        {
            Ansi = AnsiSupport.No,
            ColorSystem = ColorSystemSupport.NoColors,
            // Wide, so that only the view breaks lines.
            Out = new ConsoleSink(text, isTerminal, width: 10_000, height: 100) { Columns = columns, IsBrief = isBrief },
            Enrichment = new ProfileEnrichment { UseDefaultEnrichers = false },
        };
        write(AnsiConsole.Create(settings));
        return text.ToString();
    }
}
