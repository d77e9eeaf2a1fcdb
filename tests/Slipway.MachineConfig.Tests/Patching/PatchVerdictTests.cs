using System.Text.Json;
using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Versions;

namespace Slipway.MachineConfig.Tests.Patching;

/// <summary>
/// Patches by the recorded answers of Talos itself: where Talos reports an error there is no config, and elsewhere the result is the same.
/// The ceilings are the disagreements that are left. They may only fall.
/// </summary>
public sealed class PatchVerdictTests
{
    [Theory]
    [InlineData("v1.10.9", 0)]
    [InlineData("v1.11.6", 0)]
    [InlineData("v1.12.11", 2)]
    [InlineData("v1.13.9", 2)]
    [InlineData("v1.14.0-rc.1", 1)]
    public void Patches_give_what_that_Talos_gives(string version, int ceiling)
    {
        var tests = File.ReadLines(RecordedFiles.Locate("verdicts", "patches.ndjson"))
            .Select(line => JsonElement.Parse(line))
            .SelectMany(test =>
                test.GetProperty("results")
                    .EnumerateArray()
                    .Where(result => result.GetProperty("talos").EnumerateArray().Any(talos => talos.GetString() == version))
                    .Select(result => Read(Text(test, "case")!, test, Text(result, "result")))
            );
        var all = tests.ToList();
        var disagreements = all.Select(test => (test.Name, Found: Disagreement(test, ReleaseVersion.Parse(version))))
            .Where(pair => pair.Found is not null)
            .Select(pair => $"{pair.Name}: {pair.Found}")
            .ToList();

        Assert.True(all.Count > 20, $"only {all.Count} patches were read");
        Assert.True(
            disagreements.Count <= ceiling,
            $"{disagreements.Count} of {all.Count}, expected at most {ceiling}:\n{string.Join('\n', disagreements)}"
        );
    }

    private static Recorded Read(string name, JsonElement test, string? result) =>
        new(name, Text(test, "config")!, [.. test.GetProperty("patches").EnumerateArray().Select(patch => patch.GetString()!)], result);

    private static string? Disagreement(Recorded test, ReleaseVersion talos)
    {
        var ours = ConfigPatcher.Apply(
            "config",
            test.Config,
            [.. test.Patches.Select((patch, i) => new PatchSource($"patch {i + 1}", patch))],
            talos
        );
        return (test.Result, ours.Config) switch
        {
            (null, null) => null,
            (null, _) => "taken, where Talos reports an error",
            (_, null) => $"refused: {string.Join("; ", ours.Findings.Where(finding => finding.Severity == Severity.Error))}",
            // Talos leaves out empty lists when it writes a config, also where it tells them from none.
            var (result, config)
                when ConfigDiff.Between(result, config.Reveal()).Where(change => change.After != "[]").ToList() is { Count: > 0 } changes =>
                $"another result at {string.Join(", ", changes.Select(change => change.Path))}",
            _ => null,
        };
    }

    private static string? Text(JsonElement test, string name) => test.TryGetProperty(name, out var value) ? value.ToString() : null;

    /// <param name="Result">The whole config as Talos writes it; null where it reports an error.</param>
    private sealed record Recorded(string Name, string Config, IReadOnlyList<string> Patches, string? Result);
}
