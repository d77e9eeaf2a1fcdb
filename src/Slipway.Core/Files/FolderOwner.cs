using System.Runtime.InteropServices;
using Slipway.Core.Failures;

namespace Slipway.Core.Files;

/// <summary>
/// Tells whether others on this machine could have put something into a folder. A state folder's content decides what Slipway does
/// with a cluster, so one that others may write to is refused, as ssh refuses its own files.
/// </summary>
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
            : OwnerOf(path) is { } owner && owner != 0 && owner != UserId() ? $"{path} belongs to the user with id {owner}"
            : null;
    }

    private static bool IsSticky(string folder) => Directory.Exists(folder) && (File.GetUnixFileMode(folder) & UnixFileMode.StickyBit) != 0;

    /// <returns>Null where the system does not tell (only Linux does).</returns>
    private static uint? OwnerOf(string path)
    {
        const int currentFolder = -100,
            ownerOffset = 20; // AT_FDCWD; stx_uid of struct statx, the same on every architecture
        const uint owner = 0x8; // STATX_UID
        var answer = new byte[256];
        try
        {
            return Statx(currentFolder, path, 0, owner, answer) == 0 ? BitConverter.ToUInt32(answer, ownerOffset) : null;
        }
        catch (EntryPointNotFoundException)
        {
            return null;
        }
    }

    [LibraryImport("libc", EntryPoint = "statx", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Statx(int folder, string path, int flags, uint mask, [Out] byte[] answer);

    [LibraryImport("libc", EntryPoint = "geteuid")]
    private static partial uint UserId();
}
