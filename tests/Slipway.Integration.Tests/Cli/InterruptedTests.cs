using Slipway.Cli;
using Slipway.Cli.Commands;
using Slipway.Cli.Failures;
using Slipway.Cli.Output;
using Slipway.Core.Failures;

namespace Slipway.Integration.Tests.Cli;

public sealed class InterruptedTests
{
    private const string Run = "interrupted after 3 changes; run the same command to continue";

    public static TheoryData<Exception, string> Endings =>
        new()
        {
            { new OperationCanceledException(), "interrupted" },
            { new SlipwayException(FailureReason.Unreachable, "the call was cut off"), "interrupted" },
            { new SlipwayException(FailureReason.Interrupted, Run), Run },
        };

    [Theory]
    [MemberData(nameof(Endings))]
    public void Only_a_run_speaks_of_changes_and_of_going_on(Exception error, string message)
    {
        var environment = new CliEnvironment
        {
            In = TextReader.Null,
            Out = TextWriter.Null,
            Error = TextWriter.Null,
            CanAsk = false,
            Variable = _ => null,
            WorkingFolder = "/",
            Time = TimeProvider.System,
        };
        using var output = new CliOutput(environment, new GlobalSettings(), new Redactor());
        var context = new CommandContext(CommandTree.Build().Parse([]), new GlobalSettings(), output, environment);

        var report = FailureReport.Create(error, context, new CancellationToken(canceled: true));

        Assert.Equal((message, null, ExitCodes.Interrupted), (report.Message, report.Hint, report.ExitCode));
    }
}
