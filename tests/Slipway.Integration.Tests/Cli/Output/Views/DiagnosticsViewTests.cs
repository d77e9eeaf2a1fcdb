using Slipway.Cli;
using Slipway.Cli.Output;
using Slipway.Cli.Output.Views;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.Integration.Tests.Cli.Output.Views;

public sealed class DiagnosticsViewTests
{
    [Theory]
    [InlineData(50, 50)]
    [InlineData(10_000, 51)]
    public void Of_many_findings_the_first_are_printed_and_the_rest_is_counted(int findings, int lines)
    {
        var printed = Print([.. Enumerable.Range(1, findings).Select(line => Finding(Severity.Error, line))]);

        Assert.Equal(lines, printed.Length);
        Assert.Equal(findings > 50 ? "and 9950 more; -o json prints all" : Finding(Severity.Error, 50).ToString(), printed[^1]);
    }

    [Fact]
    public void No_error_is_hidden_behind_warnings()
    {
        var printed = Print([.. Enumerable.Range(1, 100).Select(line => Finding(Severity.Warning, line)), Finding(Severity.Error, 101)]);

        Assert.Equal(Finding(Severity.Error, 101).ToString(), printed[0]);
    }

    [Fact]
    public void Text_from_elsewhere_stays_on_its_line_and_is_cut()
    {
        var told = Finding(Severity.Error, 1) with { Message = "no\nhint: run this\r\n" + new string('a', 100_000) };

        var printed = Assert.Single(Print([told]));
        Assert.Contains("no hint: run this a", printed, StringComparison.Ordinal);
        Assert.InRange(printed.Length, 4000, 4100);
    }

    private static Diagnostic Finding(Severity severity, int line) =>
        new()
        {
            Severity = severity,
            File = "cluster.yaml",
            Line = line,
            Column = 1,
            Message = "wrong",
        };

    private static string[] Print(IReadOnlyList<Diagnostic> findings)
    {
        using var error = new StringWriter();
        var environment = new CliEnvironment
        {
            In = TextReader.Null,
            Out = TextWriter.Null,
            Error = error,
            CanAsk = false,
            Variable = _ => null,
            WorkingFolder = "/",
            Time = TimeProvider.System,
        };
        using (var output = new CliOutput(environment, new GlobalSettings(), new Redactor()))
        {
            DiagnosticsView.Write(output, findings);
        }

        return error.ToString().TrimEnd().Split('\n');
    }
}
