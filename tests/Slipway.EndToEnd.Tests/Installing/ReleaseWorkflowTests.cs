using YamlDotNet.RepresentationModel;

namespace Slipway.EndToEnd.Tests.Installing;

/// <summary>Runs the scripts of the workflow that a tag starts, with a stand-in for gh.</summary>
[Trait("Needs", "release")]
public sealed class ReleaseWorkflowTests
{
    [Theory]
    [InlineData("v0.2.0", 0)]
    [InlineData("v0.2", 1)]
    [InlineData("v0.2.0-rc.1", 1)]
    public async Task A_tag_has_to_name_the_version_of_the_source(string tag, int exitCode)
    {
        using var folder = new TemporaryFolder();

        var run = await Release.TryAsync(
            folder,
            $"mkdir src; echo '<Version>0.2.0</Version>' >src/Directory.Build.props; GITHUB_REF_NAME={tag}\n{NamedScript("build")}"
        );

        Assert.Equal(exitCode, run.ExitCode);
    }

    [Theory]
    [InlineData("v0.2.0", "--prerelease=false")]
    [InlineData("v0.2.0-rc.1", "--prerelease=true")]
    public async Task Every_file_of_the_release_is_published(string tag, string kind)
    {
        using var folder = new TemporaryFolder();
        var uploaded = $"{Steps("build").Last()["with"]["path"]}".Replace("artifacts/release", "\"$1\"", StringComparison.Ordinal);

        var printed = await Release.RunAsync(
            folder,
            $$"""
            ln -s {{uploaded.ReplaceLineEndings(" ")}} .
            gh() { printf '%s\n' "$@"; }
            GITHUB_REF_NAME={{tag}}
            {{NamedScript("publish")}}
            """,
            Release.Folder
        );

        string[] expected = [tag, kind, .. Directory.GetFiles(Release.Folder).Select(file => $"./{Path.GetFileName(file)}")];
        Assert.All(expected, argument => Assert.Contains(argument, printed.Split('\n')));
    }

    private static string NamedScript(string job) => $"{Steps(job).Single(step => step.Children.ContainsKey("name"))["run"]}";

    private static IEnumerable<YamlMappingNode> Steps(string job)
    {
        using var text = File.OpenText(Path.Combine(AppContext.BaseDirectory, "release.yml"));
        var yaml = new YamlStream();
        yaml.Load(text);
        return ((YamlSequenceNode)yaml.Documents[0].RootNode["jobs"][job]["steps"]).Cast<YamlMappingNode>();
    }
}
