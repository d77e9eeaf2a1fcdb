using System.Collections.Concurrent;
using System.Security.Cryptography;

namespace Slipway.Core.Installers.Effects;

/// <summary>Inspects the local installer archives that are sent to nodes.</summary>
internal static class InstallerArchives
{
    /// <summary>
    /// Caches the inspected archives by path, size and modification time. An archive is about 200 MB and is inspected many times in a run.
    /// </summary>
    private static readonly ConcurrentDictionary<(string Path, long Bytes, DateTime Written), Archive> s_seen = new();

    /// <summary>
    /// Returns the archives that the nodes are to be upgraded to, keyed by path. An archive that 'up' builds is listed only once it is
    /// usable, because until then it is pending work and not a problem.
    /// </summary>
    public static IReadOnlyDictionary<string, ArchiveObservation> Observe(ClusterSpec spec, IEnumerable<NodeSpec> nodes)
    {
        var archives = new Dictionary<string, ArchiveObservation>(StringComparer.Ordinal);
        var users = nodes.Select(node => (Node: node, Image: NodeImage.Select(spec, node))).Where(user => user.Image.Archive is not null);
        foreach (var same in users.GroupBy(user => user.Image.Archive!, StringComparer.Ordinal))
        {
            var archive = Evaluate(Inspect(same.Key), spec, same.Select(user => user.Node));
            if (archive.Problem is null || same.Any(user => !user.Image.IsBuiltByUp))
            {
                archives[same.Key] = archive;
            }
        }

        return archives;
    }

    /// <summary>Returns why the node cannot use this archive, or null if it can.</summary>
    public static string? FindProblem(string path, ClusterSpec spec, NodeSpec node) => Evaluate(Inspect(path), spec, [node]).Problem;

    /// <summary>
    /// Reports a problem if the Talos version in the image's name differs from the version that a node needs. The installer installs its
    /// own version, regardless of the spec.
    /// </summary>
    private static ArchiveObservation Evaluate(Archive archive, ClusterSpec spec, IEnumerable<NodeSpec> nodes) =>
        archive.Talos is { } talos && nodes.FirstOrDefault(node => !IsSame(spec.TalosOf(node), talos)) is { } other
            ? archive.Seen with
            {
                Problem = $"it contains Talos {talos}, but {other.Name} needs {spec.TalosOf(other)}",
            }
            : archive.Seen;

    /// <summary>True if major, minor and patch version are equal. The suffix is ignored, because the image's builder chooses it.</summary>
    private static bool IsSame(ReleaseVersion one, ReleaseVersion other) =>
        (one.Major, one.Minor, one.Patch) == (other.Major, other.Minor, other.Patch);

    private static Archive Inspect(string path)
    {
        var file = new FileInfo(path);
        return file.Exists
            ? s_seen.GetOrAdd((path, file.Length, file.LastWriteTimeUtc), _ => Read(path))
            : Unusable(Directory.Exists(path) ? "it is a directory" : "file not found");
    }

    private static Archive Read(string path)
    {
        try
        {
            if (ImageArchive.Names(path) is not { } names)
            {
                return Unusable("it is not an image archive");
            }

            using var file = File.OpenRead(path);
            var digest = $"sha256:{Convert.ToHexStringLower(SHA256.HashData(file))}";
            return new Archive(
                new ArchiveObservation(digest, file.Length, null),
                names.Select(Version).FirstOrDefault(version => version is not null)
            );
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return Unusable(error.Message);
        }
    }

    private static Archive Unusable(string problem) => new(new ArchiveObservation(null, 0, problem), null);

    private static ReleaseVersion? Version(string name) =>
        ReleaseVersion.TryParse(name[(name.LastIndexOf(':') + 1)..], out var version) ? version : null;

    /// <param name="Talos">The Talos version in the image's name, or null if the name has none.</param>
    private sealed record Archive(ArchiveObservation Seen, ReleaseVersion? Talos);
}
