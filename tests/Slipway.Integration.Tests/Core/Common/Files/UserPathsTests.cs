using Slipway.Core.Files;
using Slipway.Core.Preparing;
using Slipway.Core.Spec;
using Slipway.MachineConfig.Diagnostics;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Integration.Tests.Core.Common.Files;

public sealed class UserPathsTests
{
    [Theory]
    [InlineData("~", "/home/me")]
    [InlineData("~/a/b", "/home/me/a/b")]
    [InlineData("~//etc", "/home/me/etc")]
    [InlineData("./~/a", "/cluster/~/a")]
    [InlineData("a~", "/cluster/a~")]
    public void Only_a_leading_tilde_is_the_home_folder(string path, string expected) =>
        Assert.Equal(expected, UserPaths.Resolve(path, "/cluster", "/home/me"));

    [Fact]
    public void A_path_of_the_spec_is_expanded_unless_a_folder_named_tilde_has_the_file()
    {
        using var folder = new CommandFolder();
        var files = new SpecFolder("cluster.yaml", folder.Path);
        var home = Environment.GetFolderPath(Environment.SpecialFolder.UserProfile, Environment.SpecialFolderOption.DoNotVerify);
        Assert.Equal(Path.Combine(home, "secrets.yaml"), files.Resolve("~/secrets.yaml"));

        Directory.CreateDirectory(folder.At("~"));
        File.Move(folder.At("secrets.yaml"), folder.At("~/secrets.yaml"));

        var error = Assert.Throws<BadInputException>(() => files.Resolve("~/secrets.yaml"));
        Assert.Contains("write ./~/secrets.yaml", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("secrets: ~bob/secrets.yaml")]
    [InlineData("secrets: $HOME/secrets.yaml")]
    [InlineData("secrets: \u201Csecrets.yaml\u201D")]
    [InlineData("cilium: {chart: {folder: $CHARTS/cilium}}")]
    public void A_path_that_only_a_shell_would_understand_is_refused_at_its_line(string line)
    {
        var errors = SpecReader
            .Read("cluster.yaml", $"{line}\n{CommandFolder.Spec}")
            .Findings.Where(finding => finding.Severity == Severity.Error);

        Assert.Equal([1], errors.Select(error => error.Line).Distinct());
    }

    [Fact]
    public async Task A_flag_is_expanded_too()
    {
        using var folder = new CommandFolder();
        var variables = new Dictionary<string, string> { ["HOME"] = folder.Path };

        Assert.Equal(0, (await CliRun.StartAsync(variables, Path.GetTempPath(), "", "policy", "render", "--file=~/cluster.yaml")).ExitCode);
        Assert.Equal(3, (await CliRun.StartAsync(variables, folder.Path, "", "monitoring", "~bob/x")).ExitCode);
    }
}
