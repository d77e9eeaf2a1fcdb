using System.Text;

namespace Slipway.Core.Files;

/// <summary>
/// Writes files that belong to the user and hold no keys, such as the spec or a report. A file that exists keeps its mode, owner and
/// group, and keeps its content when the write fails. All members throw the errors of the file system.
/// </summary>
public static class UserFiles
{
    /// <summary>Changes a file that exists. A link to it stays a link.</summary>
    public static void Rewrite(string path, string content) =>
        Replace(File.ResolveLinkTarget(path, returnFinalTarget: true)?.FullName ?? path, content);

    /// <summary>Creates or replaces an output file. Links and devices, such as /dev/stdout, are written to directly.</summary>
    public static void Write(string path, string content)
    {
        if (FileStatus.IsSpecial(path))
        {
            // The kernel refuses to follow other users' links in /tmp; resolving the link here would bypass that.
            File.WriteAllText(path, content);
        }
        else
        {
            Replace(path, content);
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
