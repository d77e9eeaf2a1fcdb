using System.ComponentModel;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;
using Slipway.Core.Files;
using Slipway.Core.Journal;

namespace Slipway.Core.Benchmarks.Effects;

/// <summary>The last runs of 'slipway bench network', one file each.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class BenchHistory(StateFolder folder)
{
    private const int Kept = 100;
    private const int LongestFile = 1 << 20;

    private string Folder => Path.Combine(folder.Path, "bench");

    /// <summary>The path of the HTML page that shows all runs.</summary>
    public string Page => Path.Combine(Folder, "network.html");

    /// <summary>Reads the runs, oldest first. Skips unreadable files.</summary>
    public IReadOnlyList<NetworkBenchReport> Read() =>
        [.. Files().TakeLast(Kept).Select(Read).OfType<NetworkBenchReport>().Where(run => run.Figures is not null)];

    /// <summary>Reads only simulated or only real runs, because a simulated measurement says nothing about a real cluster.</summary>
    public IReadOnlyList<NetworkBenchReport> Read(bool simulated) => [.. Read().Where(run => run.Simulated == simulated)];

    public void Add(NetworkBenchReport report)
    {
        var name = report.Time.UtcDateTime.ToString("'network-'yyyyMMdd'T'HHmmss'Z.json'", CultureInfo.InvariantCulture);
        PrivateFiles.Write(Path.Combine(Folder, name), JsonSerializer.Serialize(report, BenchJson.Default.NetworkBenchReport));
        foreach (var old in Files().SkipLast(Kept))
        {
            File.Delete(old);
        }
    }

    private IEnumerable<string> Files() =>
        Directory.Exists(Folder) ? Directory.GetFiles(Folder, "network-*.json").Order(StringComparer.Ordinal) : [];

    private static NetworkBenchReport? Read(string file)
    {
        try
        {
            return new FileInfo(file).Length <= LongestFile
                ? JsonSerializer.Deserialize(File.ReadAllText(file), BenchJson.Default.NetworkBenchReport)
                : null;
        }
        catch (Exception error) when (error is JsonException or IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, WriteIndented = true, GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(NetworkBenchReport))]
internal sealed partial class BenchJson : JsonSerializerContext;
