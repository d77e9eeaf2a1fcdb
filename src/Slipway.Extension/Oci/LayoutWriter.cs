using Slipway.Core.Failures;
using Slipway.Core.Files;

namespace Slipway.Extension.Oci;

/// <summary>
/// Writes an image to disk, as a layout folder or a .tar file. An existing .tar file or layout folder is replaced once the new image is
/// complete. A folder with other content is never overwritten.
/// </summary>
public static class LayoutWriter
{
    /// <param name="path">A name ending in <c>.tar</c> writes a tar file, others a folder.</param>
    /// <exception cref="SlipwayException">LocalState or Unsafe.</exception>
    public static async Task WriteAsync(OciImage image, string path, CancellationToken cancellationToken)
    {
        try
        {
            Directory.CreateDirectory(Path.GetDirectoryName(Path.GetFullPath(path))!);
            await (IsTar(path) ? WriteTarAsync(image, path, cancellationToken) : WriteFolderAsync(image, path, cancellationToken));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or NotSupportedException)
        {
            throw new SlipwayException(FailureReason.LocalState, $"could not write the image to {path}: {error.Message}", error);
        }
    }

    public static bool IsTar(string path) => path.EndsWith(".tar", StringComparison.OrdinalIgnoreCase);

    private static async Task WriteTarAsync(OciImage image, string path, CancellationToken cancellationToken)
    {
        if (Directory.Exists(path))
        {
            throw Occupied(path, "a directory of that name");
        }

        using var bytes = new MemoryStream();
        ReproducibleTar.Write(bytes, LayoutFiles.ReadAll(image).Select(file => new TarFile(file.Path, file.Content)));
        using var draft = new DraftFile(path, DraftFile.WorldReadable);
        await draft.Stream.WriteAsync(bytes.GetBuffer().AsMemory(0, (int)bytes.Length), cancellationToken);
        draft.Commit();
    }

    private static async Task WriteFolderAsync(OciImage image, string path, CancellationToken cancellationToken)
    {
        if (File.Exists(path))
        {
            throw Occupied(path, "a file");
        }

        if (
            Directory.Exists(path)
            && Directory.EnumerateFileSystemEntries(path).Any()
            && !File.Exists(Path.Combine(path, LayoutFiles.Marker))
        )
        {
            throw Occupied(path, "a directory with other files");
        }

        var draft = path.TrimEnd('/') + ".partial";
        Remove(draft);
        foreach (var (name, content) in LayoutFiles.ReadAll(image))
        {
            var file = Path.Combine(draft, name);
            Directory.CreateDirectory(Path.GetDirectoryName(file)!);
            await File.WriteAllBytesAsync(file, content, cancellationToken);
        }

        Remove(path);
        Directory.Move(draft, path);
    }

    private static void Remove(string folder)
    {
        if (Directory.Exists(folder))
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    private static SlipwayException Occupied(string path, string found) =>
        new(FailureReason.Unsafe, $"refusing to overwrite {path}")
        {
            Expected = "a new name, or an existing image",
            Found = found,
            Hint = "choose another path with --to",
        };
}
