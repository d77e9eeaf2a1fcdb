using System.Collections.Concurrent;
using System.Security.Cryptography;

namespace Slipway.Core.Installers.Effects;

/// <summary>The installers that lie on this machine, to be sent to nodes.</summary>
internal static class InstallerArchives
{
    /// <summary>An archive is looked at many times in a run and is some 200 MB: it is read anew only when it may have changed.</summary>
    private static readonly ConcurrentDictionary<(string Path, long Bytes, DateTime Written), Archive> s_seen = new();

    /// <summary>
    /// Every archive that one of the nodes shall be upgraded to, by its path. An archive that 'up' builds is listed only once it is usable:
    /// until then it is pending work, and not a problem.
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

    /// <summary>An installer installs the Talos that it is named after, whatever the spec says beside it.</summary>
    private static ArchiveObservation Evaluate(Archive archive, ClusterSpec spec, IEnumerable<NodeSpec> nodes) =>
        archive.Talos is { } talos && nodes.FirstOrDefault(node => !IsSame(spec.TalosOf(node), talos)) is { } other
            ? archive.Seen with
            {
                Problem = $"it contains Talos {talos}, but {other.Name} needs {spec.TalosOf(other)}",
            }
            : archive.Seen;

    /// <summary>Ignores the version suffix, which the image's builder chooses.</summary>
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

    /// <param name="Talos">By the image's name; null when that does not tell.</param>
    private sealed record Archive(ArchiveObservation Seen, ReleaseVersion? Talos);
}
