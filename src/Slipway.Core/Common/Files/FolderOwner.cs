using System.ComponentModel;
using System.Runtime.InteropServices;

namespace Slipway.Core.Files;

/// <summary>
/// Tells whether others on this machine could have put something into a folder. A state folder's content decides what Slipway does
/// with a cluster, so one that others may write to is refused, as ssh refuses its own files.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static partial class FolderOwner
{
    private const UnixFileMode OthersMayWrite = UnixFileMode.GroupWrite | UnixFileMode.OtherWrite;

    /// <exception cref="SlipwayException">Unsafe: the folder, or the one that it lies in, is open to others.</exception>
    public static void ThrowIfNotPrivate(string folder)
    {
        // Anyone with write access to the parent can replace this folder, unless the parent is sticky like /tmp.
        var problem = Problem(folder) ?? (Path.GetDirectoryName(folder) is { } above && !IsSticky(above) ? Problem(above) : null);
        if (problem is not null)
        {
            throw new SlipwayException(FailureReason.Unsafe, $"other users of this machine can change Slipway's state folder: {problem}")
            {
                Expected = "a state folder that only you can write to",
                Found = problem,
                Hint =
                    "check its contents before you trust them; then chown and chmod 700 the folder, or choose another one with "
                    + "--state-dir",
            };
        }
    }

    /// <summary>Why others could change what lies in the folder; null when they cannot, or when there is no such folder.</summary>
    public static string? Problem(string folder) => Directory.Exists(folder) ? ProblemOf(folder) : null;

    /// <summary>As <see cref="Problem"/>, for a file or folder that is there.</summary>
    internal static string? ProblemOf(string path)
    {
        var mode = File.GetUnixFileMode(path);
        return (mode & OthersMayWrite) != 0 ? $"{path} has mode {Convert.ToString((int)mode, 8)}"
            : FileStatus.Read(path, followLinks: true)?.Owner is { } owner && owner != 0 && owner != UserId()
                ? $"{path} belongs to the user with id {owner}"
            : null;
    }

    internal static bool IsSticky(string folder) =>
        Directory.Exists(folder) && (File.GetUnixFileMode(folder) & UnixFileMode.StickyBit) != 0;

    [LibraryImport("libc", EntryPoint = "geteuid")]
    private static partial uint UserId();
}
