using Slipway.Testing.Simulation.Commands;

namespace Slipway.Repository.Tests.Docs;

/// <summary>The whole specs in docs/examples.</summary>
public sealed class ExampleTests
{
    private static readonly string s_folder = Path.Combine(SourceTree.Root, "docs", "examples");

    public static TheoryData<string> Examples => [.. Directory.GetFiles(s_folder).Select(file => Path.GetFileName(file))];

    [Fact]
    public void The_Jupiter_manifest_matches_the_one_in_the_rehearsed_example()
    {
        var spec = File.ReadLines(Path.Combine(s_folder, "jupiter.yaml"));
        var inline = spec.SkipWhile(line => line.Trim() != "contents: |").Skip(1).ToList();
        var indent = inline[0].Length - inline[0].TrimStart().Length;

        Assert.Equal(
            inline.Select(line => line[indent..]),
            File.ReadLines(Path.Combine(s_folder, "manifests", "jupiter-api.yaml")).Skip(1)
        );
    }

    [Theory]
    [MemberData(nameof(Examples))]
    public async Task An_example_is_valid_without_a_warning(string example)
    {
        using var folder = new CommandFolder(
            await File.ReadAllTextAsync(Path.Combine(s_folder, example), TestContext.Current.CancellationToken)
        );

        var run = await folder.Run("validate");

        Assert.True(run.ExitCode == 0, run.Error);
        // Ends of life depend on the day.
        Assert.DoesNotMatch("warning: (?!.*no longer gets fixes)", run.Error);
    }
}
