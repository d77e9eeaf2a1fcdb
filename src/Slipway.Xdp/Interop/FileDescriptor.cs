using System.Runtime.InteropServices;
using Slipway.Xdp.Failures;

namespace Slipway.Xdp.Interop;

/// <summary>
/// A file descriptor of a map, program, link or socket. It is closed exactly once, by the finalizer if it is not disposed.
/// </summary>
internal sealed class FileDescriptor : SafeHandle
{
    public FileDescriptor(int fd)
        : base(-1, ownsHandle: true) => SetHandle(fd);

    public override bool IsInvalid => handle < 0;

    /// <summary>The raw descriptor. The caller must keep the handle alive while using it.</summary>
    public int Fd => IsClosed ? throw new ObjectDisposedException(nameof(FileDescriptor)) : (int)handle;

    /// <summary>Duplicates <paramref name="fd"/>. The caller still owns the original descriptor.</summary>
    public static FileDescriptor Duplicate(int fd)
    {
        var copy = Libc.FileControl(fd, Libc.DuplicateCloseOnExec, 0);
        return copy >= 0
            ? new FileDescriptor(copy)
            : throw XdpException.FromErrno(Marshal.GetLastPInvokeError(), "duplicating a descriptor");
    }

    protected override bool ReleaseHandle() => Libc.Close((int)handle) == 0;
}
