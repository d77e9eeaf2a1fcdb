using System.Text;
using System.Text.Json.Nodes;
using Slipway.Cli.Input;
using Slipway.Core.Ports;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Yaml;
using Spectre.Console;
using Spectre.Console.Rendering;
using YamlDotNet.Core;

namespace Slipway.Cli.Output;

/// <summary>
/// All output of slipway. Results go to standard output in the requested format. Progress, notes and errors go to standard error, so
/// that a pipe gets only data.
/// </summary>
public sealed class CliOutput : IDisposable
{
    // A console width that no line reaches, because Spectre would otherwise break long lines.
    private const int Unbroken = 100_000;

    private readonly RedactingWriter _out;
    private readonly RedactingWriter _error;
    private readonly bool _outIsTerminal;
    private readonly Action<object?> _printed;
    private JsonObject? _heldResult;

    public CliOutput(CliEnvironment environment, GlobalSettings settings, Redactor redactor)
    {
        Settings = settings;
        Redactor = redactor;
        Commands = new()
        {
            SpecFile = settings.File is GlobalOptions.DefaultFile or TextFiles.StandardInput ? null : settings.File,
            StateFolder = settings.StateFolder == environment.Variable(GlobalOptions.StateVariable) ? null : settings.StateFolder,
        };
        _out = new RedactingWriter(environment.Out, redactor, mayBeLost: environment.OutIsTerminal);
        _error = new RedactingWriter(environment.Error, redactor, mayBeLost: true);
        _outIsTerminal = environment.OutIsTerminal;
        _printed = environment.Printed;
        Warnings = new PendingWarnings(this);
        Result = Console(_out, environment.OutIsTerminal, Unbroken);
        Notes = Console(_error, environment.ErrorIsTerminal, Unbroken);
        Screen = Console(_error, environment.ErrorIsTerminal, environment.Size.Width);

        IAnsiConsole Console(TextWriter writer, bool terminal, int width)
        {
            var console = AnsiConsole.Create(Described(writer, terminal, width));
            console.Pipeline.Attach(new PlainTextHook());
            return console;
        }

        AnsiConsoleSettings Described(TextWriter writer, bool terminal, int width) =>
            new()
            {
                Ansi = terminal ? AnsiSupport.Yes : AnsiSupport.No,
                ColorSystem = terminal && settings.Color ? ColorSystemSupport.Standard : ColorSystemSupport.NoColors,
                Interactive = terminal ? InteractionSupport.Yes : InteractionSupport.No,
                Out = new ConsoleSink(writer, terminal, width, environment.Size.Height)
                {
                    Columns = environment.Size.Width,
                    Commands = Commands,
                    IsBrief = terminal && !settings.Verbose,
                },
                // Stop Spectre from guessing capabilities from CI variables.
                Enrichment = new ProfileEnrichment { UseDefaultEnrichers = false },
            };
    }

    public GlobalSettings Settings { get; }

    public Redactor Redactor { get; }

    internal CommandPrinter Commands { get; }

    internal PendingWarnings Warnings { get; }

    /// <summary>Holds a result document back until <see cref="FlushResult"/>, so that a later failure can be added to it.</summary>
    internal bool HoldsResult { get; init; }

    /// <summary>Standard output, for results as tables and lines.</summary>
    public IAnsiConsole Result { get; }

    /// <summary>Standard error, for lines.</summary>
    public IAnsiConsole Notes { get; }

    /// <summary>Standard error with the terminal's width, for the live view.</summary>
    public IAnsiConsole Screen { get; }

    /// <summary>Standard output, for one JSON value per line.</summary>
    public TextWriter Stream => _out;

    /// <summary>Prints the result with <paramref name="table"/>, or as a JSON or YAML document of <paramref name="kind"/>.</summary>
    public void Write<T>(string kind, T payload, Action<IAnsiConsole> table)
    {
        _printed(payload);
        if (Settings.Format == OutputFormat.Table)
        {
            table(Result);
            if (SimulationWatch.IsSimulated)
            {
                // Mark standard output too, because results are often shared without standard error. Use a comment, because some results
                // are YAML.
                Result.Line($"[yellow]# {SimulationMark.Text}[/]");
            }

            _out.Flush();
        }
        else if (HoldsResult)
        {
            FlushResult();
            _heldResult = Json.Document(kind, payload);
        }
        else
        {
            Document(Json.Document(kind, payload));
        }
    }

    /// <summary>Prints the result that is held back, if any. A command calls this if it keeps running after its result.</summary>
    internal void FlushResult()
    {
        if (_heldResult is { } result)
        {
            _heldResult = null;
            Document(result);
        }
    }

    /// <summary>Prints a failure as part of the result that is held back, or as its own document if there is no result.</summary>
    internal void WriteFailure(JsonObject failure)
    {
        if (_heldResult is null)
        {
            Document(failure);
            return;
        }

        // Scripts read fields such as 'reason' and 'hint' at the top level of the last document.
        foreach (var (name, value) in failure)
        {
            _heldResult.TryAdd(name, value?.DeepClone());
        }

        _heldResult["failure"] = failure;
        FlushResult();
    }

    /// <summary>Prints the result as plain <paramref name="lines"/>, or as a document.</summary>
    internal void Write<T>(string kind, T payload, params IEnumerable<string> lines) =>
        Write(kind, payload, console => lines.ToList().ForEach(line => console.WriteLine(line)));

    /// <summary>
    /// Prints the result as YAML text for another program if the output format is 'table', and otherwise as a structured document.
    /// </summary>
    internal void Text<T>(string kind, T payload, Func<string> yaml)
    {
        if (Settings.Format == OutputFormat.Table)
        {
            Text(yaml());
        }
        else
        {
            Document(Json.Document(kind, payload));
        }
    }

    /// <summary>Prints a structured document as JSON or YAML, even if the output format is 'table'.</summary>
    public void Document(JsonObject document)
    {
        Commands.CompleteAdvice(document);
        _out.Write(PlainText.Escape(Render(document)));
        _out.Flush();
    }

    /// <summary>Returns the text of a document without printing it.</summary>
    public string Render(JsonObject document)
    {
        var line = Settings.Progress == Reporting.ProgressMode.Json;
        return Settings.Format == OutputFormat.Yaml
            ? // Quote every string, so that no YAML parser reads a version as a number or "no" as a boolean.
            YamlOutput.Write(YamlOutput.FromJson(document, _ => ScalarStyle.Any, _ => ScalarStyle.DoubleQuoted))
            : document.ToJsonString(line ? Json.Line : Json.Pretty) + "\n";
    }

    /// <summary>Prints text that is itself the result, such as a schema or a script.</summary>
    public void Text(string text)
    {
        // Do not change the text when the output is a file or pipe.
        if (_outIsTerminal)
        {
            text = PlainText.Escape(text.ReplaceLineEndings("\n"));
        }

        _out.Write(text.EndsWith('\n') ? text : text + "\n");
        _out.Flush();
    }

    /// <summary>Prints a result with secrets, which the user explicitly requested.</summary>
    public void Reveal(Sensitive text) => _out.WriteRevealed(text.Reveal().EndsWith('\n') ? text.Reveal() : text.Reveal() + "\n");

    /// <summary>Prints one line for people on standard error.</summary>
    public void Note(FormattableString markup)
    {
        Notes.Line(markup);
        _error.Flush();
    }

    public void Warn(string text) => Message("warning: ", "yellow", text);

    public void Hint(string text) => Message("hint: ", "grey", text);

    /// <summary>Prints a message without a label or color.</summary>
    internal void Message(string text) => Message("", "default", text);

    /// <summary>
    /// Prints a message on standard error. It is word-wrapped on a terminal, and kept on one searchable line in a file or pipe.
    /// </summary>
    /// <param name="label">
    /// The prefix of the first line, printed in <paramref name="color"/>. If it is empty, the text is colored instead.
    /// </param>
    internal void Message(string label, string color, string text)
    {
        // Redact before wrapping, because the writer would not recognize a secret that is split across lines.
        text = ConsoleLines.Flatten(Commands.Complete(Redactor.Redact(text)));
        var style = Style.Parse(color);
        var indent = Math.Max(label.Length, 2);
        var lines = TextWrapping.Wrap(CommandPrinter.KeepWhole(text), indent, Notes.GetWidth());
        Notes.Write(new Text(label, style));
        Notes.WriteLine(string.Join($"\n{new string(' ', indent)}", lines), label.Length == 0 ? style : Style.Plain);
        _error.Flush();
    }

    public void Dispose()
    {
        Warnings.PrintRemaining();
        _out.Flush();
        _error.Flush();
    }
}

public enum OutputFormat
{
    Table,
    Json,
    Yaml,
}

/// <summary>Describes a stream's properties to Spectre, which detects only those of Console.Out and Console.Error.</summary>
internal sealed class ConsoleSink(TextWriter writer, bool isTerminal, int width, int height) : IAnsiConsoleOutput
{
    public TextWriter Writer { get; } = writer;

    public bool IsTerminal { get; } = isTerminal;

    /// <summary>The width at which Spectre breaks lines by itself.</summary>
    public int Width { get; } = width;

    /// <summary>The width of the terminal, at which Slipway wraps text and folds tables.</summary>
    public int Columns { get; init; } = width;

    public int Height { get; } = height;

    public CommandPrinter? Commands { get; init; }

    /// <inheritdoc cref="ConsoleLines.IsBrief"/>
    public bool IsBrief { get; init; }

    public void SetEncoding(Encoding encoding)
    {
        // Nothing to do: the writers already use UTF-8.
    }
}

/// <summary>Escapes control characters in all console text, but keeps the control codes for colors and the live view.</summary>
internal sealed class PlainTextHook : IRenderHook
{
    public IEnumerable<IRenderable> Process(RenderOptions options, IEnumerable<IRenderable> renderables) =>
        renderables.Select(renderable => new Plain(renderable));

    private sealed class Plain(IRenderable inner) : IRenderable
    {
        public Measurement Measure(RenderOptions options, int maxWidth) => inner.Measure(options, maxWidth);

        public IEnumerable<Segment> Render(RenderOptions options, int maxWidth) =>
            inner
                .Render(options, maxWidth)
                .Select(segment =>
                    segment.IsControlCode || !segment.Text.Any(PlainText.IsControl)
                        ? segment
                        : new Segment(PlainText.Escape(segment.Text), segment.Style)
                );
    }
}
