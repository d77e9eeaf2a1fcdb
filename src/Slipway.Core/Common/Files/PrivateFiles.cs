using System.ComponentModel;
using System.Text;

namespace Slipway.Core.Files;

/// <summary>
/// Creates files and folders that only their owner can access. <see cref="Write"/> is atomic: a crash leaves either the old or the new
/// content.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class PrivateFiles
{
    /// <summary>Makes the folder, and those above it that are missing, each with mode 0700.</summary>
    public static void EnsureFolder(string path)
    {
        if (Directory.Exists(path))
        {
            return;
        }

        // Create the folders one by one, because CreateDirectory applies the mode only to the last folder.
        EnsureFolder(FolderOf(path));
        Guard(path, () => Directory.CreateDirectory(path, DraftFile.OwnerOnly | UnixFileMode.UserExecute));
    }

    /// <summary>Replaces the file's content, and flushes it to disk before returning.</summary>
    public static void Write(string path, string content)
    {
        EnsureFolder(FolderOf(path));
        Guard(path, () =>
        {
            using var draft = new DraftFile(path);
            draft.Stream.Write(Encoding.UTF8.GetBytes(content));
            draft.Commit();
        });
    }

    /// <summary>Opens a file for appending whole lines.</summary>
    public static FileStream Append(string path)
    {
        EnsureFolder(FolderOf(path));
        FileStream? stream = null;
        Guard(path, () => stream = DraftFile.Open(path, FileMode.Append));
        return stream!;
    }

    /// <summary>Creates a file that must not exist yet.</summary>
    internal static FileStream CreateNew(string path, FileShare share = FileShare.Read) =>
        DraftFile.Open(path, FileMode.CreateNew, share: share);

    internal static string FolderOf(string path) => Path.GetDirectoryName(Path.GetFullPath(path)) ?? "/";

    /// <exception cref="SlipwayException">The file system operation failed (<see cref="FailureReason.LocalState"/>).</exception>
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
                Hint = "check free space and permissions, or choose another place",
            };
        }
    }
}
