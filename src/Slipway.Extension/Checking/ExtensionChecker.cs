using Slipway.Extension.Oci;
using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Versions;

namespace Slipway.Extension.Checking;

/// <summary>
/// Checks a system extension image by the rules of Talos' extension validator, which neither Talos' imager nor the nodes run. Reports all
/// problems as findings.
/// </summary>
public static class ExtensionChecker
{
    /// <param name="name">The image as the user wrote it, for findings.</param>
    /// <param name="path">Folder or .tar file with an OCI layout.</param>
    /// <param name="talos">Talos version to check for, or null.</param>
    public static CheckReport Check(string name, string path, ReleaseVersion? talos, CheckLimits limits)
    {
        var findings = new FindingList(name);
        var images = new List<CheckedImage>();
        try
        {
            using var source = Open(path, limits, findings);
            if (source is not null)
            {
                images.AddRange(new LayoutReader(source, limits, findings).Read(talos));
            }
        }
        catch (Exception error) when (error is InvalidDataException or IOException or UnauthorizedAccessException or NotSupportedException)
        {
            findings.Error("", $"cannot be read: {error.Message}");
        }

        return new CheckReport
        {
            Image = name,
            Images = images,
            Findings = findings.All,
        };
    }

    private static ILayoutSource? Open(string path, CheckLimits limits, FindingList findings)
    {
        if (Directory.Exists(path))
        {
            if (File.Exists(Path.Combine(path, LayoutFiles.Marker)))
            {
                return new FolderSource(path);
            }

            findings.Error(
                "",
                "this directory is not an OCI layout",
                $"a directory with {LayoutFiles.Marker} and {LayoutFiles.Index}",
                "'slipway extension build' creates one; 'skopeo copy docker://REF oci-archive:FILE.tar' downloads one"
            );
            return null;
        }

        if (!File.Exists(path))
        {
            findings.Error("", "file or directory not found");
            return null;
        }

        var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.Read);
        try
        {
            Span<byte> head = stackalloc byte[2];
            if (!file.CanSeek || (file.ReadAtLeast(head, 2, throwOnEndOfStream: false) == 2 && head is [0x1f, 0x8b]))
            {
                findings.Error(
                    "",
                    file.CanSeek ? "the archive is compressed" : "not a regular file",
                    "a tar of an OCI layout",
                    file.CanSeek ? "decompress it with gunzip" : null
                );
                file.Dispose();
                return null;
            }

            file.Position = 0;
            return new TarSource(file, limits, findings);
        }
        catch (Exception)
        {
            file.Dispose();
            throw;
        }
    }
}

/// <summary>Result of an image check.</summary>
public sealed record CheckReport
{
    /// <summary>The tar file or folder, as the user wrote it.</summary>
    public required string Image { get; init; }

    /// <summary>One image for each platform.</summary>
    public required IReadOnlyList<CheckedImage> Images { get; init; }

    public required IReadOnlyList<Diagnostic> Findings { get; init; }

    public bool Valid => Findings.All(finding => finding.Severity != Severity.Error);
}
