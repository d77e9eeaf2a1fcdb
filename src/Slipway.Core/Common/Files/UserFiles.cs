using System.ComponentModel;
using System.Text;

namespace Slipway.Core.Files;

/// <summary>
/// Writes files that belong to the user and hold no keys, such as the spec or a report. A file that exists keeps its mode, owner and
/// group, and keeps its content when the write fails. All members throw the errors of the file system.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class UserFiles
{
    /// <summary>Changes a file that exists. A link to it stays a link.</summary>
    public static void Rewrite(string path, string content) =>
        Replace(File.ResolveLinkTarget(path, returnFinalTarget: true)?.FullName ?? path, content);

    /// <summary>
    /// Creates or replaces an output file. One that cannot be renamed over is written in place, and a failed write damages it: a link, a
    /// device such as /dev/stdout, a mounted file, or a file in a folder that is not writable.
    /// </summary>
    public static void Write(string path, string content)
    {
        // The kernel refuses to follow other users' links in /tmp; resolving a link here would bypass that.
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
                // A rename would replace a read-only file too.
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
