using System.Text;
using Slipway.Cli.Composition;
using Slipway.Core.Ports;

namespace Slipway.Cli;

/// <summary>
/// The process's streams, terminal and environment variables. Passed as a value so that tests can run whole commands in memory.
/// </summary>
public sealed record CliEnvironment
{
    private const int DefaultWidth = 80;
    private const int DefaultHeight = 24;
    private const int MinWidth = 40;
    private const int MinHeight = 10;

    public required TextReader In { get; init; }

    public required TextWriter Out { get; init; }

    public required TextWriter Error { get; init; }

    /// <summary>True when standard output is a terminal that supports cursor movement.</summary>
    public bool OutIsTerminal { get; init; }

    public bool ErrorIsTerminal { get; init; }

    /// <summary>True when standard error and standard input are a terminal, so that a person can answer questions.</summary>
    public bool CanAsk { get; init; }

    /// <summary>Discards input that was typed or pasted but not read yet.</summary>
    public Action DiscardInput { get; init; } = () => { };

    /// <summary>Size of the terminal in columns and rows.</summary>
    public (int Width, int Height) Size { get; init; } = (DefaultWidth, DefaultHeight);

    public required Func<string, string?> Variable { get; init; }

    public required string WorkingFolder { get; init; }

    public required TimeProvider Time { get; init; }

    /// <summary>Wraps a run's journal, so that an embedding host can observe each change that the run makes.</summary>
    public Func<IJournal, IJournal> Journal { get; init; } = journal => journal;

    /// <summary>Loads a spec and connects to its cluster. An embedding host replaces this to supply its own machines.</summary>
    internal Func<SpecInput, ClusterSession> Sessions { get; init; } = ClusterSession.Load;

    /// <summary>
    /// Receives each printed result and failure as an object, so that an embedding host can act on the suggested next steps.
    /// </summary>
    internal Action<object?> Printed { get; init; } = _ => { };

    public static CliEnvironment OfProcess()
    {
        // .NET would derive the encoding from the locale, but Talos and Slipway read every file as UTF-8.
        Console.InputEncoding = Console.OutputEncoding = new UTF8Encoding(encoderShouldEmitUTF8Identifier: false);
        var ansi = Environment.GetEnvironmentVariable("TERM") is not (null or "" or "dumb");
        return new CliEnvironment
        {
            // Like a file, piped text may begin with a byte order mark.
            In = Console.IsInputRedirected ? new StreamReader(Console.OpenStandardInput(), Encoding.UTF8) : Console.In,
            Out = Console.Out,
            Error = Console.Error,
            OutIsTerminal = ansi && !Console.IsOutputRedirected,
            ErrorIsTerminal = ansi && !Console.IsErrorRedirected,
            CanAsk = !Console.IsInputRedirected && !Console.IsErrorRedirected,
            DiscardInput = DiscardTypedKeys,
            Size = TerminalSize(),
            Variable = Environment.GetEnvironmentVariable,
            WorkingFolder = Environment.CurrentDirectory,
            Time = TimeProvider.System,
        };
    }

    /// <summary>
    /// Applies the minimum terminal size, and replaces 0 with the default. Serial consoles and new pseudo-terminals report 0 for an unknown
    /// size.
    /// </summary>
    internal static (int Width, int Height) NormalizeSize(int width, int height) =>
        (width > 0 ? Math.Max(width, MinWidth) : DefaultWidth, height > 0 ? Math.Max(height, MinHeight) : DefaultHeight);

    /// <summary>Discards pending keystrokes, up to a limit so that endless input cannot block the command.</summary>
    private static void DiscardTypedKeys()
    {
        for (var left = 64 * 1024; left > 0 && Console.KeyAvailable; left--)
        {
            Console.ReadKey(intercept: true);
        }
    }

    private static (int Width, int Height) TerminalSize()
    {
        try
        {
            return NormalizeSize(Console.WindowWidth, Console.WindowHeight);
        }
        catch (IOException)
        {
            return (DefaultWidth, DefaultHeight);
        }
    }
}
