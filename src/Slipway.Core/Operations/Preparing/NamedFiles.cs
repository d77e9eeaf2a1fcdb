using Slipway.Core.Installers.Effects;
using Slipway.Core.Spec;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.Core.Preparing;

/// <summary>Finds charts and installers that a spec names on this machine and that a run could not use.</summary>
public static class NamedFiles
{
    /// <param name="spec">With full paths.</param>
    /// <param name="file">The name of cluster.yaml in findings.</param>
    public static IEnumerable<Diagnostic> Check(ClusterSpec spec, string file)
    {
        var chart = spec.Cilium.Chart;
        if (chart.Kind == ChartSourceKind.Folder && !File.Exists(Path.Combine(chart.Location, "Chart.yaml")))
        {
            yield return Error(file, "cilium.chart.folder", $"{chart.Location} has no Chart.yaml", "the folder of a chart");
        }
        else if (chart.Kind == ChartSourceKind.Archive && !File.Exists(chart.Location))
        {
            yield return Error(file, "cilium.chart.archive", $"file not found: {chart.Location}", "a chart as .tgz");
        }

        foreach (var (path, archive) in InstallerArchives.Observe(spec).Where(archive => archive.Value.Problem is not null))
        {
            yield return Error(
                file,
                "installerArchive",
                $"{path}: {archive.Problem}",
                "an installer archive from 'slipway extension installer'"
            );
        }
    }

    private static Diagnostic Error(string file, string path, string message, string expected) =>
        Diagnostic.ForFile(file, message, expected) with
        {
            Path = path,
        };
}
