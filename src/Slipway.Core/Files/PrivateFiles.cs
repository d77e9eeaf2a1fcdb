using System.Text;
using Slipway.Core.Failures;

namespace Slipway.Core.Files;

/// <summary>Files and folders for their owner only, written so that a crash leaves the old content or the new, never half.</summary>
public static class PrivateFiles
{
    internal const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    /// <summary>Makes the folder, and those above it that are missing, each with mode 0700.</summary>
    public static void EnsureFolder(string path)
    {
        if (Directory.Exists(path))
        {
            return;
        }

        // One by one: CreateDirectory gives the mode to the last of several folders only.
        EnsureFolder(FolderOf(path));
        Guard(path, () => Directory.CreateDirectory(path, OwnerOnly | UnixFileMode.UserExecute));
    }

    /// <summary>Replaces the file's content; on disk when the call returns.</summary>
    public static void Write(string path, string content)
    {
        EnsureFolder(FolderOf(path));
        Guard(path, () =>
        {
            var draft = WriteBeside(path, content);
            try
            {
                File.Move(draft, path, overwrite: true);
            }
            finally
            {
                File.Delete(draft);
            }
        });
    }

    /// <summary>
    /// Replaces the content of a file of the user's that is there already. It keeps its mode, and a link to it stays a link.
    /// </summary>
    /// <exception cref="IOException">It is as it was.</exception>
    /// <exception cref="UnauthorizedAccessException">It is as it was.</exception>
    public static void Rewrite(string path, string content)
    {
        var file = File.ResolveLinkTarget(path, returnFinalTarget: true)?.FullName ?? path;
        var draft = WriteBeside(file, content);
        try
        {
            File.SetUnixFileMode(draft, File.GetUnixFileMode(file));
            File.Move(draft, file, overwrite: true);
        }
        finally
        {
            File.Delete(draft);
        }
    }

    /// <summary>Opens a file for appending whole lines.</summary>
    public static FileStream Append(string path)
    {
        EnsureFolder(FolderOf(path));
        FileStream? stream = null;
        Guard(path, () => stream = Open(path, FileMode.Append, FileShare.Read));
        return stream!;
    }

    /// <summary>A finished file next to <paramref name="path"/>, to be moved to its name.</summary>
    internal static string WriteBeside(string path, string content)
    {
        var temporary = DraftBeside(path);
        try
        {
            using var stream = CreateNew(temporary);
            stream.Write(Encoding.UTF8.GetBytes(content));
            // Before the rename: else a power cut can leave the new name with nothing in it.
            stream.Flush(flushToDisk: true);
            return temporary;
        }
        catch
        {
            File.Delete(temporary);
            throw;
        }
    }

    /// <summary>Creates a file that must not exist yet.</summary>
    internal static FileStream CreateNew(string path, FileShare share = FileShare.Read) => Open(path, FileMode.CreateNew, share);

    internal static string DraftBeside(string path) => Path.Combine(FolderOf(path), $".{Path.GetFileName(path)}.{Guid.NewGuid():N}");

    /// <summary>The pattern of the names that <see cref="DraftBeside"/> gives.</summary>
    internal static string DraftsOf(string name) => $".{name}.*";

    internal static string FolderOf(string path) => Path.GetDirectoryName(Path.GetFullPath(path)) ?? "/";

    /// <exception cref="SlipwayException"><see cref="FailureReason.LocalState"/> when the file system refuses.</exception>
    internal static void Guard(string path, Action write)
    {
        try
        {
            write();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new SlipwayException(FailureReason.LocalState, $"{path} cannot be written: {error.Message}", error)
            {
                Hint = "check free space and permissions, or choose another place with --state-dir",
            };
        }
    }

    private static FileStream Open(string path, FileMode mode, FileShare share) =>
        new(
            path,
            new FileStreamOptions
            {
                Mode = mode,
                Access = FileAccess.Write,
                Share = share,
                // Without a buffer: what a full disk did not take would come up again at the end, and hide the error that was told.
                BufferSize = 0,
                // At creation and not afterwards, so that no moment is left in which others could open it.
                UnixCreateMode = OwnerOnly,
            }
        );
}
