using System.ComponentModel;
using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Slipway.Core.Files;

/// <summary>
/// Reads user-supplied paths safely. A pipe without a writer, an endless device or a disk image must neither hang the program nor fill its
/// memory.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static partial class RegularFile
{
    /// <summary>The size limit for specs, patches, configs and secrets, about a thousand times their usual size.</summary>
    public const int LargestText = 64 * 1024 * 1024;

    /// <summary>O_NONBLOCK. Without it, opening a pipe blocks until its other end is opened, as with .NET's own open.</summary>
    private static int NonBlocking => OperatingSystem.IsMacOS() ? 0x4 : 0x800;

    /// <exception cref="IOException">The file does not exist, is not a regular file, or is too large.</exception>
    /// <exception cref="UnauthorizedAccessException">There is no permission to read the file.</exception>
    public static string ReadText(string path, int most = LargestText) => Decode(ReadBytes(path, most));

    /// <summary>Decodes a file's content as UTF-8, unless a byte order mark names another encoding.</summary>
    internal static string Decode(byte[] content)
    {
        using var reader = new StreamReader(new MemoryStream(content), Encoding.UTF8);
        return reader.ReadToEnd();
    }

    /// <inheritdoc cref="ReadText"/>
    public static byte[] ReadBytes(string path, int most = LargestText)
    {
        using var file = IsInherited(path) ? File.OpenRead(path) : OpenSequential(path);
        using var content = new MemoryStream();
        var buffer = new byte[64 * 1024];
        // Count while reading, because a device such as /dev/zero reports length 0 and never ends.
        for (int read; (read = file.Read(buffer)) > 0; )
        {
            if (content.Length + read > most)
            {
                throw new IOException($"{path} is larger than {most / 1024:N0} KiB");
            }

            content.Write(buffer, 0, read);
        }

        return content.ToArray();
    }

    /// <summary>Opens a regular file for streaming.</summary>
    /// <inheritdoc cref="ReadText"/>
    public static FileStream Open(string path)
    {
        // Reject a pipe, and then open the file again so that the caller can seek. Only fcntl could clear O_NONBLOCK instead, and .NET
        // cannot call a variadic function on macOS for arm64.
        OpenSequential(path).Dispose();
        return new FileStream(OpenHandle(path), FileAccess.Read);
    }

    /// <summary>
    /// True for a descriptor that the shell opened for this command, as with <c>9&lt; &lt;(sops decrypt secrets.yaml)</c>. Such a pipe has
    /// a writer, and keeps decrypted files off the disk.
    /// </summary>
    public static bool IsInherited(string path) =>
        path.StartsWith("/dev/fd/", StringComparison.Ordinal) || path.StartsWith("/proc/self/fd/", StringComparison.Ordinal);

    /// <summary>Opens an existing file for writing at its end, unless it is a link.</summary>
    internal static FileStream OpenToAppend(string path)
    {
        // O_WRONLY | O_APPEND | O_NOFOLLOW
        var flags =
            OperatingSystem.IsMacOS() ? 0x1 | 0x8 | 0x100
            : RuntimeInformation.ProcessArchitecture is Architecture.Arm64 or Architecture.Arm ? 0x1 | 0x400 | 0x8000
            : 0x1 | 0x400 | 0x20000;
        return new FileStream(OpenHandle(path, flags | NonBlocking), FileAccess.Write, bufferSize: 0);
    }

    /// <summary>Opens a file to read it from start to end. Do not seek: .NET ignores the position of a non-blocking file.</summary>
    private static FileStream OpenSequential(string path)
    {
        if (Directory.Exists(path))
        {
            throw new IOException($"{path} is a directory, not a file");
        }

        var file = new FileStream(OpenHandle(path, NonBlocking), FileAccess.Read);
        if (file.CanSeek)
        {
            return file;
        }

        file.Dispose();
        throw new IOException($"{path} is a pipe, socket or device, not a regular file");
    }

    private static SafeFileHandle OpenHandle(string path, int flags = 0)
    {
        var closeOnExec = OperatingSystem.IsMacOS() ? 0x1000000 : 0x80000;
        var descriptor = OpenFile(path, flags | closeOnExec);
        if (descriptor >= 0)
        {
            return new SafeFileHandle(descriptor, ownsHandle: true);
        }

        const int WriteOnly = 0x1;
        const int NoEntry = 2,
            Denied = 13;
        var error = Marshal.GetLastPInvokeError();
        throw error switch
        {
            NoEntry => new FileNotFoundException($"file not found: {path}", path),
            Denied => new UnauthorizedAccessException($"no permission to {((flags & WriteOnly) == 0 ? "read" : "write")} {path}"),
            _ => new IOException($"{path} cannot be opened: {Marshal.GetPInvokeErrorMessage(error)}"),
        };
    }

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int OpenFile(string path, int flags);
}
