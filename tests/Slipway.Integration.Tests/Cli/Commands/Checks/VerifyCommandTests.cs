using Slipway.Cli;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Integration.Tests.Cli.Commands.Checks;

public sealed class VerifyCommandTests
{
    [Theory]
    [InlineData("missing/report.html", "cannot write missing/report.html")]
    [InlineData(".", "cannot write .")]
    [InlineData("report.html", "not valid YAML")]
    public async Task The_path_of_the_page_is_tried_first_and_no_file_stays(string file, string error)
    {
        using var folder = new CommandFolder("nodes: [");

        var run = await folder.Run("verify", "--html", file);

        Assert.Equal(ExitCodes.BadInput, run.ExitCode);
        Assert.Contains(error, run.Error, StringComparison.Ordinal);
        Assert.False(File.Exists(folder.At(file)));
    }
}
