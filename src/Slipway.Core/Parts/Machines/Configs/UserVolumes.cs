using Slipway.Core.Observing;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Documents;
using Slipway.MachineConfig.Schema;
using Slipway.MachineConfig.Yaml;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Configs;

/// <summary>The user volumes that a machine config asks for, and what keeps one from being mounted.</summary>
internal static class UserVolumes
{
    private const string Kind = "UserVolumeConfig";

    /// <returns>The <c>minSize</c> of each in bytes, by its name; 0 where it has none.</returns>
    public static IReadOnlyDictionary<string, decimal> Read(Sensitive? config)
    {
        var volumes = new SortedDictionary<string, decimal>(StringComparer.Ordinal);
        if (config?.Reveal() is { } text && text.Contains(Kind, StringComparison.Ordinal))
        {
            foreach (
                var document in MachineConfigText.Parse("config", text, new List<Diagnostic>()).Where(document => document.Kind == Kind)
            )
            {
                var size = (document.Root.Find("provisioning") as YamlMappingNode)?.Find("minSize").Text();
                volumes[document.Name ?? ""] = ByteSize.TryParse(size ?? "", out var bytes) ? bytes : 0;
            }
        }

        return volumes;
    }

    /// <summary>Names of the volumes in the config that is in force on a node.</summary>
    public static IReadOnlyList<string> Names(NodeObservation? seen) => [.. Read(seen?.ActiveConfig ?? seen?.Config).Keys];

    /// <returns>Talos' phase and reason; null when the volume is mounted.</returns>
    public static string? FindProblem(string name, IReadOnlyList<VolumeObservation> volumes) =>
        volumes.FirstOrDefault(volume => volume.Name == name) switch
        {
            null => "Talos does not list it",
            { IsMounted: true, Phase: "ready" } => null,
            { Error: { } error } volume => Excerpt.Clean($"{volume.Phase}: {error}", 400),
            { Phase: "ready" } => "ready, but not mounted",
            var volume => Excerpt.Clean(volume.Phase, 40),
        };
}
