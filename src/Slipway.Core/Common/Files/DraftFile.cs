using System.ComponentModel;

#if XDP_AGENT // The node agent compiles this file too, and tests reference both copies.
namespace Slipway.Agent.Files;

#else
namespace Slipway.Core.Files;

#endif

/// <summary>
/// Writes a file atomically: under a hidden name first, renamed when it is complete, so that a crash leaves either the old or the new
/// content. A draft that was not renamed is deleted on disposal. All members propagate file system errors.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class DraftFile : IDisposable
{
    public const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;
    public const UnixFileMode WorldReadable = OwnerOnly | UnixFileMode.GroupRead | UnixFileMode.OtherRead;

    private readonly string _target;

    /// <param name="target">The final path; its folder must exist.</param>
    /// <param name="isOnlyWriter">
    /// True to use a fixed temporary name, so that the next write replaces the temporary file of a killed process.
    /// </param>
    public DraftFile(string target, UnixFileMode mode = OwnerOnly, bool isOnlyWriter = false)
    {
        _target = Path.GetFullPath(target);
        var name = NameOf(Path.GetFileName(_target), isOnlyWriter ? "new" : $"{Guid.NewGuid():N}");
        Stream = Open(Path.Combine(Path.GetDirectoryName(_target) ?? "/", name), isOnlyWriter ? FileMode.Create : FileMode.CreateNew, mode);
    }

    public FileStream Stream { get; }

    /// <summary>
    /// Flushes the draft to disk and closes it. Without the flush, a power failure can leave an empty file under the final name.
    /// </summary>
    /// <returns>The draft's path.</returns>
    public string Close()
    {
        if (Stream.CanWrite)
        {
            Stream.Flush(flushToDisk: true);
            Stream.Dispose();
        }

        return Stream.Name;
    }

    /// <summary>Gives the draft its final name, and replaces a file of that name.</summary>
    public void Commit() => File.Move(Close(), _target, overwrite: true);

    public void Dispose()
    {
        Stream.Dispose();
        File.Delete(Stream.Name);
    }

    internal static string NameOf(string file, string suffix) => $".{file}.{suffix}";

    internal static FileStream Open(string path, FileMode how, UnixFileMode mode = OwnerOnly, FileShare share = FileShare.Read) =>
        new(
            path,
            new FileStreamOptions
            {
                Mode = how,
                Access = FileAccess.Write,
                Share = share,
                // With a buffer, a full disk would fail again on disposal and hide the first error.
                BufferSize = 0,
                // Set the mode at creation, so that other users can never open the file.
                UnixCreateMode = mode,
            }
        );
}
