using System.Text;
using Slipway.Cli;
using Slipway.Cli.Output;

namespace Slipway.Integration.Tests.Cli.Output;

public sealed class LostTerminalTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Notes_to_a_terminal_that_is_gone_are_dropped_and_a_result_that_a_file_does_not_take_is_an_error(bool isTerminal)
    {
        using var gone = new GoneWriter();
        var environment = new CliEnvironment
        {
            In = TextReader.Null,
            Out = gone,
            Error = gone,
            OutIsTerminal = isTerminal,
            Variable = _ => null,
            WorkingFolder = "/",
            Time = TimeProvider.System,
        };
        var output = new CliOutput(environment, new GlobalSettings(), new Redactor());

        output.Note($"the session has ended");
        var failure = Record.Exception(() => output.Text("result"));

        Assert.Equal(isTerminal, failure is null);
    }

    [Theory]
    [InlineData("--help")]
    [InlineData("--version")]
    [InlineData("schema")]
    [InlineData("schema", "-o", "json")]
    [InlineData("validate", "-o", "json", "-f", "none.yaml")]
    [InlineData("nonsense", "-o", "json")]
    public async Task A_full_disk_is_an_error_with_an_exit_code_whatever_was_to_be_printed(params string[] args)
    {
        using var full = new GoneWriter(28);
        using var error = new StringWriter();
        var environment = new CliEnvironment
        {
            In = TextReader.Null,
            Out = full,
            Error = error,
            Variable = _ => null,
            WorkingFolder = "/",
            Time = TimeProvider.System,
        };

        Assert.NotEqual(0, await new CliApplication(environment).RunAsync(args, TestContext.Current.CancellationToken));
        Assert.Contains("error: ", error.ToString(), StringComparison.Ordinal);
    }

    private sealed class GoneWriter(int error = 5) : TextWriter
    {
        public override Encoding Encoding => Encoding.UTF8;

        public override void Write(char value) => throw new IOException("Input/output error", hresult: error);

        public override void Write(string? value)
        {
            if (value is { Length: > 0 })
            {
                Write(' ');
            }
        }
    }
}
