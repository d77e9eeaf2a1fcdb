using System.ComponentModel;
using System.Runtime.InteropServices;

namespace Slipway.Core.Files;

/// <summary>
/// Checks whether other users of this machine can write to a folder. The state folder's content controls what Slipway does to a cluster, so
/// Slipway refuses a folder that others can write to, as ssh does for its own files.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static partial class FolderOwner
{
    private const UnixFileMode OthersMayWrite = UnixFileMode.GroupWrite | UnixFileMode.OtherWrite;

    /// <exception cref="SlipwayException">Unsafe: other users can write to the folder or to its parent.</exception>
    public static void ThrowIfNotPrivate(string folder)
    {
        var problem = Problem(folder) ?? FindParentProblem(folder);
        if (problem is not null)
        {
            throw new SlipwayException(FailureReason.Unsafe, $"other users of this machine can change Slipway's state directory: {problem}")
            {
                Expected = "a state directory that only you can write to",
                Found = problem,
                Hint =
                    "check its contents before you trust them; then chown and chmod 700 the directory, or choose another one with "
                    + "--state-dir",
            };
        }
    }

    /// <summary>Why others could change the folder's content; null when they cannot, or when there is no such folder.</summary>
    public static string? Problem(string folder) => Directory.Exists(folder) ? ProblemOf(folder) : null;

    /// <summary>Like <see cref="Problem"/>, for a file or folder that exists.</summary>
    internal static string? ProblemOf(string path)
    {
        var mode = File.GetUnixFileMode(path);
        if ((mode & OthersMayWrite) != 0)
        {
            return $"{path} has mode {Convert.ToString((int)mode, 8)}";
        }

        var owner = FileStatus.Read(path, followLinks: true)?.Owner;
        var belongsToOtherUser = owner is not (null or 0) && owner != UserId();
        return belongsToOtherUser ? $"{path} belongs to the user with id {owner}" : null;
    }

    /// <summary>
    /// Returns why other users could replace the folder, or null. Anyone with write access to its parent can do that, unless the parent is
    /// sticky like /tmp.
    /// </summary>
    private static string? FindParentProblem(string folder)
    {
        var parent = Path.GetDirectoryName(folder);
        return parent is null || IsSticky(parent) ? null : Problem(parent);
    }

    internal static bool IsSticky(string folder) =>
        Directory.Exists(folder) && (File.GetUnixFileMode(folder) & UnixFileMode.StickyBit) != 0;

    [LibraryImport("libc", EntryPoint = "geteuid")]
    private static partial uint UserId();
}
