using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace Slipway.Core.Files;

/// <summary>
/// Moves a finished file to a name that nobody has yet. The kernel decides in one step who gets the name;
/// <see cref="File.Move(string, string, bool)"/> looks first and renames afterwards, so that two writers can both succeed.
/// </summary>
internal static partial class ExclusiveRename
{
    /// <summary>EEXIST, the same number on Linux, macOS and the BSDs.</summary>
    private const int Exists = 17;

    /// <summary>EINVAL, which file systems without such a rename answer.</summary>
    private const int Unsupported = 22;

    /// <summary>AT_FDCWD and RENAME_NOREPLACE (Linux), RENAME_EXCL (macOS).</summary>
    private const int CurrentFolder = -100;
    private const uint NoReplace = 1;
    private const uint Exclusive = 4;

    /// <returns>False when the name is taken; the file then stays where it is.</returns>
    /// <exception cref="IOException">The file system refuses for another reason.</exception>
    public static bool TryMove(string from, string to)
    {
        // Renaming comes first: a process that is killed leaves no second name. NFS cannot do it, FAT has no hard links.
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

    /// <returns>0 or the error's number.</returns>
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
            // musl got the function late.
            return Unsupported;
        }

        static int ErrorOf(int result) => result == 0 ? 0 : Marshal.GetLastPInvokeError();
    }

    /// <returns>0 or the error's number.</returns>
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
