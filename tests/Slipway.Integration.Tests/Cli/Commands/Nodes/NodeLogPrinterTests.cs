using Slipway.Cli;
using Slipway.Cli.Commands;
using Slipway.Cli.Commands.Nodes;
using Slipway.Cli.Output;
using Slipway.Core.Failures;
using Slipway.Core.Spec;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Integration.Tests.Cli.Commands.Nodes;

public sealed class NodeLogPrinterTests
{
    private const int Lines = 5_000;

    [Fact]
    public async Task Long_logs_are_printed_while_they_are_read_and_a_node_that_fails_spoils_no_other()
    {
        using var world = new FakeCluster(1, 2);
        using var text = new StringWriter();
        var environment = CreateEnvironment(text, TimeProvider.System);
        using var output = new CliOutput(environment, new GlobalSettings(), new Redactor());
        var context = new CommandContext(CommandTree.Build().Parse([]), new GlobalSettings(), output, environment);
        var (printed, printedAtEnd) = (0, 0);
        var lines = new NodeLogPrinter<string>(context, "LogLine", line =>
        {
            printed++;
            return line;
        });

        var exitCode = await lines.PrintAsync(
            world.Desired.Spec.Nodes,
            (node, _) => ReadAsync(node),
            TestContext.Current.CancellationToken
        );

        Assert.Equal(ExitCodes.Unreachable, exitCode);
        Assert.InRange(printedAtEnd, 1, Lines);
        Assert.Equal(
            [.. Enumerable.Range(0, Lines).Select(i => $"cp1 {i}"), "w1  0", .. Enumerable.Range(0, Lines).Select(i => $"w2  {i}")],
            text.ToString().TrimEnd('\n').Split('\n')
        );

        async IAsyncEnumerable<string> ReadAsync(NodeSpec node)
        {
            for (var i = 0; i < Lines; i++)
            {
                await Task.Yield();
                yield return $"{i}";
                if (node.Name == "w1")
                {
                    throw new SlipwayException(FailureReason.Unreachable, "gone");
                }
            }

            printedAtEnd = node.Name == "cp1" ? printed : printedAtEnd;
        }
    }

    [Fact]
    public async Task Following_asks_for_past_lines_until_it_has_printed_some()
    {
        using var world = new FakeCluster(1, 0);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        var environment = CreateEnvironment(TextWriter.Null, world.Time);
        using var output = new CliOutput(environment, new GlobalSettings(), new Redactor());
        var context = new CommandContext(CommandTree.Build().Parse([]), new GlobalSettings(), output, environment);
        var asked = new List<bool>();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() =>
            new NodeLogPrinter<string>(context, "LogLine", line => line).FollowAsync(
                world.Desired.Spec.Nodes,
                (_, wantsPast, _) => ReadAsync(wantsPast),
                stop.Token
            )
        );

        Assert.Equal([true, true, false], asked);

        async IAsyncEnumerable<string> ReadAsync(bool wantsPast)
        {
            asked.Add(wantsPast);
            if (asked.Count == 3)
            {
                await stop.CancelAsync();
            }

            yield return asked.Count == 1 ? throw new SlipwayException(FailureReason.Unreachable, "not yet") : "line";
        }
    }

    private static CliEnvironment CreateEnvironment(TextWriter output, TimeProvider time) =>
        new()
        {
            In = TextReader.Null,
            Out = output,
            Error = TextWriter.Null,
            CanAsk = false,
            Variable = _ => null,
            WorkingFolder = "/",
            Time = time,
        };
}
