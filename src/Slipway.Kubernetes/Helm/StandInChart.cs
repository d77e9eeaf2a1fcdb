using Slipway.Core.Failures;
using Slipway.Core.Files;

namespace Slipway.Kubernetes.Helm;

/// <summary>The rehearsal's replacement for Cilium's chart. It is installed beside the program, together with slipway-rehearsal.</summary>
public static class StandInChart
{
    private const string Version = "0.0.0-standin";

    /// <summary>Copies the chart to <paramref name="folder"/>, with the given version, and returns the folder of the copy.</summary>
    /// <exception cref="SlipwayException">BadInput: the rehearsal is not installed.</exception>
    public static string Copy(string folder, string version = Version)
    {
        var (source, target) = (Path.Combine(AppContext.BaseDirectory, "StandInChart"), Path.Combine(folder, "cilium"));
        if (!Directory.Exists(source))
        {
            throw new SlipwayException(FailureReason.BadInput, $"cilium.chart.standIn: folder not found: {source}")
            {
                Hint = "it comes with slipway-rehearsal; install the whole published folder",
            };
        }

        foreach (var file in Directory.EnumerateFiles(source, "*", SearchOption.AllDirectories))
        {
            var text = RegularFile.ReadText(file).Replace(Version, version.TrimStart('v'), StringComparison.Ordinal);
            PrivateFiles.Write(Path.Combine(target, Path.GetRelativePath(source, file)), text);
        }

        return target;
    }
}
