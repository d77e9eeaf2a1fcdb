using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Slipway.Cli;
using Slipway.Cli.Failures;
using Slipway.Cli.Output;
using Slipway.Cli.Serving;
using Slipway.Core.Failures;
using Slipway.MachineConfig;

namespace Slipway.Integration.Tests.Cli.Output;

public sealed class WrappedMessagesTests
{
    private static readonly FailureReport s_failure = new()
    {
        Reason = FailureReason.TimedOut,
        ExitCode = 6,
        Message = "timed out after 10 min waiting for: the kubelet of w1",
        Found = "a kubelet that [still] starts and then stops",
        Hint = "read the output of 'slipway logs kubelet w1', then try again",
    };

    [Fact]
    public void On_a_terminal_errors_break_between_words_and_commands_stay_whole() =>
        Assert.Equal(
            """
            error: timed out after 10 min waiting
                   for: the kubelet of w1
              found     a kubelet that [still]
                        starts and then stops
            hint: read the output of
                  'slipway logs kubelet w1', then
                  try again

            """,
            Print(s_failure, isTerminal: true, new Redactor())
        );

    [Fact]
    public void A_pipe_gets_each_message_on_one_line() =>
        Assert.Equal(
            $"error: {s_failure.Message}\n  found     {s_failure.Found}\nhint: {s_failure.Hint}\n",
            Print(s_failure, isTerminal: false, new Redactor())
        );

    [Fact]
    public void A_secret_is_masked_also_where_a_line_would_end_in_it()
    {
        var (first, second, redactor) = (Guid.NewGuid().ToString("N"), Guid.NewGuid().ToString("N"), new Redactor());
        redactor.Register(new Sensitive($"{first} {second}"));

        var printed = Print(s_failure with { Message = $"refused: {first} {second}" }, isTerminal: true, redactor);

        Assert.DoesNotContain(second, printed, StringComparison.Ordinal);
    }

    [Fact]
    public void The_daemon_logs_sentences_on_a_terminal()
    {
        using var text = new StringWriter();
        var lines = new TerminalLogFormatter(50, color: false, new FakeTimeProvider(new(2026, 3, 2, 14, 30, 0, TimeSpan.Zero)));

        lines.Write(
            new LogEntry<string>(LogLevel.Warning, "serve", 0, "could not check the cluster:\nno answer\e", null, (state, _) => state),
            null,
            text
        );

        Assert.StartsWith(
            "Mar 02 14:30:00 warning: could not check the\n    cluster: no answer",
            text.ToString(),
            StringComparison.Ordinal
        );
        Assert.DoesNotContain('\e', text.ToString());
    }

    private static string Print(FailureReport failure, bool isTerminal, Redactor redactor)
    {
        using var text = new StringWriter { NewLine = "\n" };
        var environment = new CliEnvironment
        {
            In = TextReader.Null,
            Out = TextWriter.Null,
            Error = text,
            ErrorIsTerminal = isTerminal,
            Size = (40, 24),
            Variable = _ => null,
            WorkingFolder = "/",
            Time = TimeProvider.System,
        };
        using (var output = new CliOutput(environment, new GlobalSettings { Color = false }, redactor))
        {
            failure.Write(output);
        }

        return text.ToString();
    }
}
