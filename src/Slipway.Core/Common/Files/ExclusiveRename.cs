using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace Slipway.Core.Files;

/// <summary>
/// Atomically moves a finished file to a name that does not exist yet. <see cref="File.Move(string, string, bool)"/> checks first and
/// renames afterwards, so two concurrent writers could both succeed.
/// </summary>
internal static partial class ExclusiveRename
{
    /// <summary>EEXIST, the same number on Linux, macOS and the BSDs.</summary>
    private const int Exists = 17;

    /// <summary>EINVAL, returned by file systems that do not support an exclusive rename.</summary>
    private const int Unsupported = 22;

    /// <summary>AT_FDCWD and RENAME_NOREPLACE (Linux), RENAME_EXCL (macOS).</summary>
    private const int CurrentFolder = -100;
    private const uint NoReplace = 1;
    private const uint Exclusive = 4;

    /// <returns>False if the name already exists; the file is then not moved.</returns>
    /// <exception cref="IOException">The move failed for another reason.</exception>
    public static bool TryMove(string from, string to)
    {
        // Prefer the rename to a hard link, which leaves both names behind if the process is killed. Both methods are needed: NFS lacks
        // exclusive rename, and FAT lacks hard links.
        var renamed = TryRename(from, to);
        var error = renamed is 0 or Exists ? renamed : TryLink(from, to);
        return error switch
        {
            0 => true,
            Exists => false,
            _ => throw new IOException(
                $"rename: {Marshal.GetPInvokeErrorMessage(renamed)}; hard link: {Marshal.GetPInvokeErrorMessage(error)}"
            ),
        };
    }

    /// <returns>0, or the errno.</returns>
    internal static int TryRename(string from, string to)
    {
        try
        {
            return OperatingSystem.IsLinux() ? ErrorOf(RenameOnLinux(CurrentFolder, from, CurrentFolder, to, NoReplace))
                : OperatingSystem.IsMacOS() ? ErrorOf(RenameOnMac(from, to, Exclusive))
                : Unsupported;
        }
        catch (EntryPointNotFoundException)
        {
            // Older versions of musl lack renameat2.
            return Unsupported;
        }

        static int ErrorOf(int result) => result == 0 ? 0 : Marshal.GetLastPInvokeError();
    }

    /// <returns>0, or the errno.</returns>
    internal static int TryLink(string from, string to)
    {
        if (Link(from, to) != 0)
        {
            return Marshal.GetLastPInvokeError();
        }

        File.Delete(from);
        return 0;
    }

    [SupportedOSPlatform("linux")]
    [LibraryImport("libc", EntryPoint = "renameat2", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int RenameOnLinux(int fromFolder, string from, int toFolder, string to, uint flags);

    [SupportedOSPlatform("macos")]
    [LibraryImport("libc", EntryPoint = "renamex_np", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int RenameOnMac(string from, string to, uint flags);

    [LibraryImport("libc", EntryPoint = "link", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Link(string from, string to);
}
