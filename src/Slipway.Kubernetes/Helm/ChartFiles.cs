using System.Formats.Tar;
using System.IO.Compression;
using Slipway.Core.Failures;
using Slipway.Core.Files;

namespace Slipway.Kubernetes.Helm;

/// <summary>Reads the schema and the templates of a chart.</summary>
internal static class ChartFiles
{
    /// <param name="chart">A folder or a .tgz.</param>
    /// <returns>The files' contents, by their path in the chart.</returns>
    /// <exception cref="SlipwayException">BadInput: the chart cannot be read, or is too large.</exception>
    public static IReadOnlyDictionary<string, string> Read(string chart)
    {
        var files = new Dictionary<string, string>(StringComparer.Ordinal);
        var left = (long)PinnedChart.Largest;
        try
        {
            foreach (var (path, size, read) in Directory.Exists(chart) ? ListFolder(chart) : ListArchive(chart))
            {
                if (path.Split('/') is ["values.schema.json"] or ["templates" or "files", _, ..])
                {
                    left -= size;
                    files[path] = left >= 0 ? read() : throw new InvalidDataException($"it has more than {PinnedChart.Largest >> 20} MiB");
                }
            }
        }
        catch (Exception error) when (error is IOException or InvalidDataException or UnauthorizedAccessException)
        {
            throw new SlipwayException(FailureReason.BadInput, $"cilium.chart: cannot read {chart}: {error.Message}", error);
        }

        return files;
    }

    private static IEnumerable<(string Path, long Size, Func<string> Read)> ListFolder(string folder) =>
        from file in new DirectoryInfo(folder).EnumerateFiles("*", SearchOption.AllDirectories)
        select (
            Path.GetRelativePath(folder, file.FullName).Replace('\\', '/'),
            file.Length,
            (Func<string>)(() => RegularFile.ReadText(file.FullName))
        );

    private static IEnumerable<(string Path, long Size, Func<string> Read)> ListArchive(string archive)
    {
        using var packed = new MemoryStream(RegularFile.ReadBytes(archive, PinnedChart.Largest));
        using var unpacked = new GZipStream(packed, CompressionMode.Decompress);
        using var tar = new TarReader(unpacked);
        while (tar.GetNextEntry() is { } entry)
        {
            // The archive stores all files under a directory with the chart's name.
            if (entry.DataStream is { } data && entry.Name.Split('/', 2) is [_, var path])
            {
                yield return (path, entry.Length, () => new StreamReader(data).ReadToEnd());
            }
        }
    }
}
