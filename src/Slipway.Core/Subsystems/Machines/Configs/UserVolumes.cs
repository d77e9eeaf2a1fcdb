using Slipway.MachineConfig.Yaml;

namespace Slipway.Core.Configs;

/// <summary>Reads the user volumes of a machine config, and explains why a volume is not mounted.</summary>
internal static class UserVolumes
{
    /// <returns>Each volume's <c>minSize</c> in bytes, by volume name; 0 if it has none.</returns>
    public static IReadOnlyDictionary<string, decimal> Read(Sensitive? config)
    {
        var volumes = new SortedDictionary<string, decimal>(StringComparer.Ordinal);
        foreach (var volume in ConfigVolume.Read(config).Where(volume => volume.Label[0] == 'u'))
        {
            volumes[volume.Label[2..]] = volume.MinSize;
        }

        return volumes;
    }

    /// <summary>Lists the volume names in the node's active config.</summary>
    public static IReadOnlyList<string> Names(NodeObservation? seen) => [.. Read(seen?.RunningConfig).Keys];

    /// <summary>Asks the operator to name the disk of a volume in the spec.</summary>
    public static ManualStep.EditSpec SetDisk(string node, string volume, string? serial = null) => new(node, $"disks.{volume}", serial);

    /// <returns>The volume's phase and error as Talos reports them; null if the volume is mounted.</returns>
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
