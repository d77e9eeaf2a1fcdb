using Slipway.Core.Failures;
using Slipway.Core.Files;
using Slipway.Core.Spec;

namespace Slipway.Kubernetes.Helm;

/// <summary>Builds the helm arguments for each kind of chart source.</summary>
internal static class ChartArguments
{
    /// <param name="workFolder">The directory for the copy of the stub chart.</param>
    public static IReadOnlyList<string> For(ChartSource chart, string version, string workFolder)
    {
        // Chart versions have no leading v.
        version = version.TrimStart('v');
        return chart.Kind switch
        {
            ChartSourceKind.Repository => ["cilium", "--repo", chart.Location, "--version", version],
            ChartSourceKind.Oci => [chart.Location, "--version", version],
            ChartSourceKind.StandIn => [StandInChart.Copy(Path.Combine(workFolder, "stand-in"), version)],
            ChartSourceKind.Folder when !File.Exists(Path.Combine(chart.Location, "Chart.yaml")) => throw Missing(
                $"{chart.Location} has no Chart.yaml",
                "a chart directory"
            ),
            ChartSourceKind.Archive when !File.Exists(chart.Location) => throw Missing(
                $"file not found: {chart.Location}",
                "a chart archive (.tgz)"
            ),
            _ => [Path.GetFullPath(chart.Location)],
        };
    }

    /// <summary>
    /// True if helm gets the chart as a local path. The caller must then check the chart's version, because helm ignores --version for
    /// local charts.
    /// </summary>
    public static bool IsLocal(ChartSource chart) =>
        chart.Digest is not null || chart.Kind is ChartSourceKind.Folder or ChartSourceKind.Archive;

    private static SlipwayException Missing(string found, string expected) =>
        new(FailureReason.BadInput, $"cilium.chart: {found}") { Expected = expected };
}

/// <summary>
/// The stub that replaces Cilium's chart in a rehearsal. It is installed next to the program, together with slipway-rehearsal.
/// </summary>
public static class StandInChart
{
    private const string Version = "0.0.0-standin";

    /// <summary>Copies the chart to <paramref name="folder"/>, with the given version, and returns the folder of the copy.</summary>
    /// <exception cref="SlipwayException">BadInput: the rehearsal is not installed.</exception>
    public static string Copy(string folder, string version = Version)
    {
        var source = Path.Combine(AppContext.BaseDirectory, "StandInChart");
        var target = Path.Combine(folder, "cilium");
        if (!Directory.Exists(source))
        {
            throw new SlipwayException(FailureReason.BadInput, $"cilium.chart.standIn: directory not found: {source}")
            {
                Hint = "the stub chart ships with slipway-rehearsal; install the whole published directory",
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
