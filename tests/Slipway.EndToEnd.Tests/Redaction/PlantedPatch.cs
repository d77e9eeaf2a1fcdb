using System.Globalization;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Versions;
using Slipway.Testing.Configs;

namespace Slipway.EndToEnd.Tests.Redaction;

/// <summary>Patches with a secret in every place of Talos' schema that takes one beside the others.</summary>
internal static class PlantedPatch
{
    private static readonly ReleaseVersion s_talos = new(1, 13, 9);

    /// <param name="config">The config that the patch is for; what stands in it already is left alone.</param>
    /// <returns>One for each place: up to Talos 1.13 no patch may have the same document twice.</returns>
    public static IReadOnlyList<string> For(string config)
    {
        var (patches, patched) = (new List<string>(), config);
        foreach (var place in SecretPlace.All(number => string.Create(CultureInfo.InvariantCulture, $"LEAK{number:D4}-Wq7hunter")))
        {
            if (
                Apply(patched, place.Config) is { } next
                && ConfigDiff.Between(patched, next).All(change => change.Kind == ChangeKind.Added && !IsHalfAFile(change))
            )
            {
                patched = next;
                patches.Add($"{place.Config}\n");
            }
        }

        return patches;
    }

    /// <summary>Content without an operation keeps a machine from booting, so Slipway refuses it. PlantedFiles has a whole file.</summary>
    private static bool IsHalfAFile(ConfigChange change) => change.Path.StartsWith("machine.files", StringComparison.Ordinal);

    /// <summary>Null when a node would refuse it.</summary>
    private static string? Apply(string config, string patch)
    {
        var result = ConfigPatcher.Apply("config", config, [new PatchSource("patch", patch)], s_talos);
        return
            result.Config?.Reveal() is { } patched
            && ConfigValidator.Validate("config", patched, s_talos).All(finding => finding.Severity != Severity.Error)
            ? patched
            : null;
    }
}
