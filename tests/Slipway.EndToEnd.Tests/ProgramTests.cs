using System.Text.Json;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.EndToEnd.Tests;

public sealed class ProgramTests
{
    [Fact]
    public async Task The_program_tells_its_version()
    {
        var run = await SlipwayProcess.RunAsync("version", "-o", "json");

        Assert.Equal(0, run.ExitCode);
        Assert.Equal("", run.Error);
        using var document = JsonDocument.Parse(run.Out);
        Assert.Equal("Version", document.RootElement.GetProperty("kind").GetString());
    }

    [Theory]
    [InlineData("de_DE.ISO-8859-1")]
    [InlineData("en_US.US-ASCII")]
    public async Task Input_and_output_are_UTF_8_in_every_locale(string locale)
    {
        var start = new SlipwayProcess.Start
        {
            Variables = new Dictionary<string, string> { ["LC_ALL"] = locale },
            Input = "version: v1alpha1\nmachine: {type: worker, nodeAnnotations: {site: Zürich 東京}}\n",
        };

        var run = await SlipwayProcess.RunAsync(start, ["config", "patch", "-", "-p", "machine: {nodeLabels: {rack: a}}"]);

        Assert.True(run.Out.Contains("Zürich 東京", StringComparison.Ordinal), run.Out + run.Error);
    }

    [Fact]
    public async Task Standard_input_may_be_UTF_16()
    {
        const string Script = "echo 'machine: {nodeAnnotations: {site: fra}}' | iconv -t UTF-16 | \"$0\" config redact -";

        var run = await SlipwayProcess.RunAsync(new SlipwayProcess.Start { Program = "/bin/sh" }, ["-c", Script, SlipwayProcess.Program]);

        Assert.True(run.Out.Contains("nodeAnnotations", StringComparison.Ordinal), run.Out + run.Error);
    }

    [Fact]
    public async Task A_command_that_does_not_exist_ends_with_3_and_one_clear_line()
    {
        var run = await SlipwayProcess.RunAsync("lunch");

        Assert.Equal(3, run.ExitCode);
        Assert.Equal("", run.Out);
        Assert.StartsWith("error: ", run.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("   at ", run.Error, StringComparison.Ordinal);
    }
}
