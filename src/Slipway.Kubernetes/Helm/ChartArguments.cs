using Slipway.Core.Failures;
using Slipway.Core.Spec;

namespace Slipway.Kubernetes.Helm;

/// <summary>Builds the helm arguments for each kind of chart source.</summary>
internal static class ChartArguments
{
    /// <param name="workFolder">Folder for the copy of the stand-in chart.</param>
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
                "the folder of a chart"
            ),
            ChartSourceKind.Archive when !File.Exists(chart.Location) => throw Missing(
                $"file not found: {chart.Location}",
                "a chart as .tgz"
            ),
            _ => [Path.GetFullPath(chart.Location)],
        };
    }

    /// <summary>Checks the chart itself, because helm ignores --version for local charts.</summary>
    public static bool IsLocal(ChartSource chart) =>
        chart.Digest is not null || chart.Kind is ChartSourceKind.Folder or ChartSourceKind.Archive;

    private static SlipwayException Missing(string found, string expected) =>
        new(FailureReason.BadInput, $"cilium.chart: {found}") { Expected = expected };
}
