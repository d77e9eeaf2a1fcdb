using System.Globalization;
using Slipway.Integration.Tests.Extension;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Integration.Tests.Cli;

public sealed class CompletionTests
{
    [Theory]
    [InlineData("slipway doct", "doctor")]
    [InlineData("slipway version --ou", "--output")]
    [InlineData("slipway version -o ", "table,json,yaml")]
    [InlineData("slipway version --progress ", "auto,plain,json,none,brief")]
    [InlineData("slipway version --output=j", "--output=json")]
    [InlineData("slipway version -o 'ya", "yaml")]
    [InlineData("slipway completion ", "bash,zsh,fish")]
    public async Task The_shell_is_offered_what_fits(string line, string expected)
    {
        var run = await CliRun.StartAsync($"[suggest:{line.Length.ToString(CultureInfo.InvariantCulture)}]", line);

        Assert.Equal(0, run.ExitCode);
        Assert.Equal(expected.Split(',').Order(), run.Out.Split('\n', StringSplitOptions.RemoveEmptyEntries).Order());
    }

    [Theory]
    [InlineData("-f ", "a b/$(touch RAN).yaml")]
    [InlineData("-f ", "a b/`touch RAN`;'\" *%20.yaml")]
    [InlineData("--file=", "a b/x.yaml")]
    public async Task Bash_gets_the_name_of_a_file_as_text(string option, string name)
    {
        using var folder = new CommandFolder();
        Directory.CreateDirectory(folder.At("a b"));
        File.Create(folder.At(name)).Dispose();
        File.Create(folder.At("a b/two\nlines.yaml")).Dispose();
        var word = $"{folder.Path}/a\\ b/";
        var line = $"slipway plan {option}{word}";
        var (script, offered) = (await CliRun.StartAsync("completion", "bash"), await CliRun.StartAsync("[suggest]", line));

        var typed = await OtherProgram.RunAsync(
            "bash",
            "-c",
            """
            cd "$1"; eval "$2"; offered=$3; slipway() { printf %s "$offered"; }
            COMP_LINE=$4 COMP_POINT=${#4} COMP_WORDS=(slipway); _slipway slipway "$5"
            eval "printf '%s\n' ${COMPREPLY[*]}"
            """,
            "bash",
            folder.Path,
            script.Out,
            offered.Out,
            line,
            word
        );

        Assert.Equal($"{folder.At(name)}\n", typed);
        Assert.False(File.Exists(folder.At("RAN")));
    }

    [Theory]
    [InlineData("bash", "complete -F")]
    [InlineData("zsh", "compadd")]
    [InlineData("fish", "complete -c slipway")]
    public async Task Each_shell_gets_a_script_that_asks_slipway(string shell, string expected)
    {
        var run = await CliRun.StartAsync("completion", shell);

        Assert.Equal(0, run.ExitCode);
        Assert.Contains(expected, run.Out, StringComparison.Ordinal);
        Assert.Contains("[suggest:", run.Out, StringComparison.Ordinal);
    }
}
