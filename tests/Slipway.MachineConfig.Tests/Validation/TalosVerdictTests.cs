using System.Text.Json;
using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Versions;

namespace Slipway.MachineConfig.Tests.Validation;

/// <summary>
/// Small configs with the verdict of five releases: of 'talosctl validate --strict', and of a running node, which refuses some more. The
/// number of wrong configs that pass here may only fall; a config that Talos takes is never refused.
/// </summary>
public sealed class TalosVerdictTests(ITestOutputHelper output)
{
    private const int Shown = 10;

    [Theory]
    [InlineData("v1.10.9", 2)]
    [InlineData("v1.11.6", 0)]
    [InlineData("v1.12.11", 1)]
    [InlineData("v1.13.9", 2)]
    [InlineData("v1.14.0-rc.1", 10)]
    public void Slipways_verdict_is_Talos_verdict(string version, int mostMissed)
    {
        var tests = File.ReadLines(RecordedFiles.Locate("verdicts", "configs.ndjson"))
            .Select(line => JsonElement.Parse(line))
            .Where(test => Has(test, "ok", version) || Has(test, "refused", version))
            .Select(test => new Recorded(Text(test, "case"), Text(test, "config"), Has(test, "ok", version)));
        var (all, refused, missed) = (0, new List<string>(), new List<string>());
        foreach (var test in tests)
        {
            all++;
            var errors = ConfigValidator
                .Validate("case", test.Config, ReleaseVersion.Parse(version))
                .Where(finding => finding.Severity == Severity.Error)
                .ToList();
            if (test.IsFine && errors.Count > 0)
            {
                refused.Add($"{test.Name}: {errors[0]}");
            }
            else if (!test.IsFine && errors.Count == 0)
            {
                missed.Add(test.Name);
            }
        }

        output.WriteLine($"{all} configs: {refused.Count} refused that Talos takes, {missed.Count} taken that Talos refuses");
        output.WriteLine(string.Join('\n', refused.Concat(missed).Take(Shown)));
        Assert.True(all > 100, $"only {all} configs were read");
        Assert.Empty(refused);
        Assert.True(
            missed.Count <= mostMissed,
            $"{missed.Count} wrong configs pass; it was {mostMissed}. The first: {missed.FirstOrDefault()}"
        );
    }

    private static string Text(JsonElement test, string name) => test.TryGetProperty(name, out var value) ? value.GetString()! : "";

    private static bool Has(JsonElement test, string name, string version) =>
        test.GetProperty(name).EnumerateArray().Any(item => item.GetString() == version);

    private sealed record Recorded(string Name, string Config, bool IsFine);
}
