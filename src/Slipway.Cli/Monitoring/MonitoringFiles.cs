using Slipway.Core.Files;
using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Yaml;

namespace Slipway.Cli.Monitoring;

/// <summary>The Prometheus alerts and scrape jobs and the Grafana dashboards, embedded from the files next to this source file.</summary>
internal static class MonitoringFiles
{
    private const string Prefix = "monitoring/";

    /// <summary>Text by relative path, such as <c>prometheus/rules.yaml</c>.</summary>
    public static IReadOnlyDictionary<string, string> All { get; } = Load();

    /// <summary>Returns the alerts as a PrometheusRule and the dashboards as a ConfigMap, for kube-prometheus-stack.</summary>
    public static string Manifests(string ns) =>
        $$"""
            apiVersion: monitoring.coreos.com/v1
            kind: PrometheusRule
            metadata:
              name: slipway
              namespace: {{YamlOutput.Scalar(ns)}}
              labels: {release: kube-prometheus-stack}
            spec:
            {{Indent(All["prometheus/rules.yaml"], 2)}}---
            apiVersion: v1
            kind: ConfigMap
            metadata:
              name: slipway-dashboards
              namespace: {{YamlOutput.Scalar(ns)}}
              labels: {grafana_dashboard: "1"}
            data:

            """
        + string.Concat(
            All.Where(file => file.Key.StartsWith("grafana/", StringComparison.Ordinal))
                .Select(file => $"  slipway-{Path.GetFileName(file.Key)}: |\n{Indent(file.Value, 4)}")
        );

    /// <summary>
    /// Writes all files. An existing file with different content is overwritten only if <paramref name="replace"/> is true.
    /// </summary>
    /// <exception cref="BadInputException">Existing files have different content. Nothing was written.</exception>
    public static IReadOnlyList<string> Write(string folder, bool replace)
    {
        var files = All.ToDictionary(file => Path.Combine(folder, file.Key), file => file.Value);
        var changed = replace ? [] : files.Where(file => File.Exists(file.Key) && RegularFile.ReadText(file.Key) != file.Value).ToList();
        if (changed.Count > 0)
        {
            throw new BadInputException([
                .. changed.Select(file =>
                    Diagnostic.ForFile(
                        file.Key,
                        "the file exists and has different content",
                        null,
                        "replace it with --force, or choose another directory"
                    )
                ),
            ]);
        }

        foreach (var (path, text) in files)
        {
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            UserFiles.Write(path, text);
        }

        return [.. files.Keys];
    }

    private static string Indent(string text, int by) =>
        string.Concat(text.TrimEnd().Split('\n').Select(line => line.Length > 0 ? $"{new string(' ', by)}{line}\n" : "\n"));

    private static SortedDictionary<string, string> Load()
    {
        var files = new SortedDictionary<string, string>(StringComparer.Ordinal);
        var assembly = typeof(MonitoringFiles).Assembly;
        foreach (var name in assembly.GetManifestResourceNames().Where(name => name.StartsWith(Prefix, StringComparison.Ordinal)))
        {
            using var reader = new StreamReader(assembly.GetManifestResourceStream(name)!);
            files[name[Prefix.Length..]] = reader.ReadToEnd();
        }

        return files;
    }
}
