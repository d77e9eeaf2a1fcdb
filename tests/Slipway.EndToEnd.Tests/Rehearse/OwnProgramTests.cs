using Slipway.Testing.Simulation.Commands;

namespace Slipway.EndToEnd.Tests.Rehearse;

/// <summary>The rehearsal is a program of its own; for its users it is a command of slipway like any other.</summary>
public sealed class OwnProgramTests
{
    [Theory]
    [InlineData("rehearse --help", "slipway rehearse [options]")]
    [InlineData("--no-color rehearse --help", "--control-planes")]
    public async Task Slipway_hands_its_whole_command_line_on(string line, string expected)
    {
        var run = await SlipwayProcess.RunAsync(line.Split(' '));

        Assert.Equal(0, run.ExitCode);
        Assert.Contains(expected, run.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_shell_completes_its_options()
    {
        var run = await SlipwayProcess.RunAsync("[suggest:21]", "slipway rehearse --wo");

        Assert.Equal("--workers", run.Out.Trim());
    }

    [Fact]
    public async Task Slipway_alone_says_what_is_missing()
    {
        using var folder = new TemporaryFolder();
        foreach (
            var file in Directory
                .EnumerateFiles(Path.GetDirectoryName(SlipwayProcess.Program)!)
                .Where(file => !file.Contains("slipway-rehearsal"))
        )
        {
            // The host looks for the rest where the program itself lies.
            if (Path.GetFileNameWithoutExtension(file) == "slipway")
            {
                Executables.Copy(file, folder.At(Path.GetFileName(file)));
            }
            else
            {
                File.CreateSymbolicLink(folder.At(Path.GetFileName(file)), file);
            }
        }

        var run = await SlipwayProcess.RunAsync(new SlipwayProcess.Start { Program = folder.At("slipway") }, "rehearse", "--workers", "1");

        Assert.Equal(1, run.ExitCode);
        Assert.Contains($"could not start the rehearsal: {folder.At("slipway-rehearsal")}", run.Error, StringComparison.Ordinal);
        Assert.Contains("No such file", run.Error, StringComparison.Ordinal);
    }
}
