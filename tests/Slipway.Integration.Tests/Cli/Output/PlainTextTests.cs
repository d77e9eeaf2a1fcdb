using Slipway.Cli;
using Slipway.Cli.Output;
using Slipway.MachineConfig.Diagnostics;
using Spectre.Console;

namespace Slipway.Integration.Tests.Cli.Output;

/// <summary>What a node, helm or a registry says reaches a terminal as text, whatever it holds.</summary>
public sealed class PlainTextTests
{
    /// <summary>Writes to the clipboard, clears the screen, hides text, renames the window, turns a line round.</summary>
    private const string Hostile = "a\u001b]52;c;cm0gLXJmIH4=\u0007b\u001b[2Jc\u001b[8md\u009b31me\rf\u202eg\u2028h\u007f";

    [Theory]
    [InlineData(true, "Table")]
    [InlineData(false, "Table")]
    [InlineData(true, "Json")]
    [InlineData(true, "Yaml")]
    public void No_control_character_of_others_reaches_the_user(bool terminal, string format)
    {
        using var text = new StringWriter { NewLine = "\n" };
        var environment = new CliEnvironment
        {
            In = TextReader.Null,
            Out = text,
            Error = text,
            OutIsTerminal = terminal,
            ErrorIsTerminal = terminal,
            Variable = _ => null,
            WorkingFolder = "/",
            Time = TimeProvider.System,
        };
        using (
            var output = new CliOutput(
                environment,
                new GlobalSettings { Format = Enum.Parse<OutputFormat>(format), Color = false },
                new Redactor()
            )
        )
        {
            output.Note($"{Hostile}");
            output.Warn(Hostile);
            output.Notes.Write(new Text(Hostile));
            output.Screen.Write(new Table().AddColumn(new TableColumn(new Text(Hostile))));
            output.Write("Word", new Word(Hostile), console => console.WriteLine(Hostile));
        }

        Assert.Contains("52;c;cm0gLXJmIH4=", text.ToString(), StringComparison.Ordinal);
        Assert.DoesNotContain(text.ToString(), PlainText.IsControl);
    }

    [Fact]
    public void Ordinary_text_of_any_language_stays()
    {
        const string text = "größer: 日本語 \t 😀 naïve\n";

        Assert.Same(text, PlainText.Escape(text));
    }

    private sealed record Word(string Text);
}
