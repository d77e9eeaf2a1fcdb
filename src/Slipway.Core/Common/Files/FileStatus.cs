using System.ComponentModel;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;

namespace Slipway.Core.Files;

/// <summary>Owner, group and type of a file, which .NET does not report. Source: statx(2), and stat(2) of macOS.</summary>
/// <param name="IsRegular">False for a folder, device, pipe or socket, and for a link that was not followed.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial record FileStatus(uint Owner, uint Group, bool IsRegular)
{
    /// <returns>Null when the file does not exist, and on systems other than Linux and macOS.</returns>
    public static FileStatus? Read(string path, bool followLinks)
    {
        if (OperatingSystem.IsMacOS())
        {
            return ReadOnMac(path, followLinks);
        }

        const int CurrentFolder = -100; // AT_FDCWD
        const int NoFollow = 0x100; // AT_SYMLINK_NOFOLLOW
        const uint Wanted = 0x1 | 0x8 | 0x10; // STATX_TYPE | STATX_UID | STATX_GID
        var answer = new byte[256];
        if (!OperatingSystem.IsLinux() || Statx(CurrentFolder, path, followLinks ? 0 : NoFollow, Wanted, answer) != 0)
        {
            return null;
        }

        // stx_uid, stx_gid and stx_mode have the same offsets on every architecture. The last test is (mode & S_IFMT) == S_IFREG, on the
        // mode's high byte.
        return new(BitConverter.ToUInt32(answer, 20), BitConverter.ToUInt32(answer, 24), (answer[29] & 0xF0) == 0x80);
    }

    /// <summary>
    /// Returns a stamp that changes whenever the file at a path changes: by a write, a new mode, a rename over it, or a retargeted symlink
    /// in the path. Empty if the file does not exist.
    /// </summary>
    public static string ReadStamp(string path)
    {
        const int CurrentFolder = -100; // AT_FDCWD
        const uint Wanted = 0x40 | 0x80 | 0x100 | 0x200; // STATX_MTIME | STATX_CTIME | STATX_INO | STATX_SIZE
        if (OperatingSystem.IsLinux())
        {
            var answer = new byte[256];
            // Offset 32 holds stx_ino and stx_size; offset 96 holds stx_ctime and stx_mtime.
            return Statx(CurrentFolder, path, 0, Wanted, answer) == 0
                ? Convert.ToHexString(answer, 32, 16) + Convert.ToHexString(answer, 96, 32)
                : "";
        }

        try
        {
            using var file = RegularFile.Open(path);
            return $"{file.Length} {File.GetCreationTimeUtc(file.SafeFileHandle):O} {File.GetLastWriteTimeUtc(file.SafeFileHandle):O}";
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }

    /// <summary>True for a link, folder, device, pipe or socket, which a rename would replace with a regular file.</summary>
    public static bool IsSpecial(string path) => Read(path, followLinks: false) is { IsRegular: false };

    /// <summary>Sets this owner and group on an open file, as far as the user has permission.</summary>
    internal void CopyOwnersTo(SafeFileHandle file)
    {
        const uint Unchanged = uint.MaxValue;
        _ = ChangeOwners(file, Unchanged, Group);
        _ = ChangeOwners(file, Owner, Unchanged);
    }

    [SupportedOSPlatform("macos")]
    private static FileStatus? ReadOnMac(string path, bool followLinks)
    {
        const int CurrentFolder = -2; // AT_FDCWD
        const int NoFollow = 0x20; // AT_SYMLINK_NOFOLLOW
        var answer = new byte[256];
        var flags = followLinks ? 0 : NoFollow;
        // On Intel Macs, plain fstatat returns an older struct layout.
        var result =
            RuntimeInformation.ProcessArchitecture == Architecture.X64
                ? StatOnIntelMac(CurrentFolder, path, answer, flags)
                : StatOnMac(CurrentFolder, path, answer, flags);
        // st_uid, st_gid and st_mode.
        return result == 0 ? new(BitConverter.ToUInt32(answer, 16), BitConverter.ToUInt32(answer, 20), (answer[5] & 0xF0) == 0x80) : null;
    }

    [SupportedOSPlatform("macos")]
    [LibraryImport("libc", EntryPoint = "fstatat", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int StatOnMac(int folder, string path, [Out] byte[] answer, int flags);

    [SupportedOSPlatform("macos")]
    [LibraryImport("libc", EntryPoint = "fstatat$INODE64", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int StatOnIntelMac(int folder, string path, [Out] byte[] answer, int flags);

    [SupportedOSPlatform("linux")]
    [LibraryImport("libc", EntryPoint = "statx", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Statx(int folder, string path, int flags, uint mask, [Out] byte[] answer);

    [LibraryImport("libc", EntryPoint = "fchown")]
    private static partial int ChangeOwners(SafeFileHandle file, uint owner, uint group);
}
