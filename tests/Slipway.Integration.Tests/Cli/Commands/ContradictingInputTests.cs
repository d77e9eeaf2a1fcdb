using Slipway.Cli;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Integration.Tests.Cli.Commands;

/// <summary>Refused before any machine is asked.</summary>
public sealed class ContradictingInputTests
{
    [Theory]
    [InlineData("init --nodes 127.0.0.1 --endpoint 127.0.0.100", "write https://127.0.0.100:6443")]
    [InlineData("init --nodes 127.0.0.1 --endpoint http://127.0.0.100:6443", "supports only https")]
    [InlineData("init --nodes 127.0.0.1 --endpoint https://127.0.0.300:6443", "is not an API endpoint")]
    [InlineData("rollback --boot w1 --list", "only one of the two")]
    public async Task A_command_line_that_cannot_work_is_bad_input(string line, string words)
    {
        var run = await CliRun.StartAsync(line.Split(' '));

        Assert.Equal(ExitCodes.BadInput, run.ExitCode);
        Assert.Contains(words, run.Error.ReplaceLineEndings(" "), StringComparison.Ordinal);
    }
}
