using System.ComponentModel;
using System.Text;

namespace Slipway.Core.Files;

/// <summary>
/// Writes files that belong to the user and hold no keys, such as the spec or a report. An existing file keeps its mode and, as far as
/// permitted, its owner and group. A failed write leaves its content intact, except where <see cref="Write"/> has to write in place. All
/// members propagate file system errors.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class UserFiles
{
    /// <summary>Changes a file that exists. A link to it stays a link.</summary>
    public static void Rewrite(string path, string content) =>
        Replace(File.ResolveLinkTarget(path, returnFinalTarget: true)?.FullName ?? path, content);

    /// <summary>
    /// Creates or replaces an output file. A target that a rename cannot replace is written in place, so a failed write damages it. This
    /// applies to a link, a device such as /dev/stdout, a mounted file, and a file in a read-only folder.
    /// </summary>
    public static void Write(string path, string content)
    {
        // Write through a symlink instead of resolving it. Resolving it here would bypass the kernel's protection against other users'
        // links in /tmp.
        if (FileStatus.IsSpecial(path) || !TryReplace(path, content))
        {
            File.WriteAllText(path, content);
        }
    }

    private static bool TryReplace(string path, string content)
    {
        const int Busy = 16; // EBUSY
        try
        {
            if (File.Exists(path))
            {
                // Check write permission first, because a rename would also replace a read-only file.
                File.OpenHandle(path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite).Dispose();
            }

            Replace(path, content);
            return true;
        }
        catch (Exception error) when (error is UnauthorizedAccessException or IOException { HResult: Busy })
        {
            return false;
        }
    }

    private static void Replace(string path, string content)
    {
        var exists = File.Exists(path);
        using var draft = new DraftFile(path, exists ? DraftFile.OwnerOnly : DraftFile.WorldReadable);
        draft.Stream.Write(Encoding.UTF8.GetBytes(content));
        if (exists)
        {
            FileStatus.Read(path, followLinks: false)?.CopyOwnersTo(draft.Stream.SafeFileHandle);
            File.SetUnixFileMode(draft.Stream.SafeFileHandle, File.GetUnixFileMode(path));
        }

        draft.Commit();
    }
}
