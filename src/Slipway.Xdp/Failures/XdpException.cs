namespace Slipway.Xdp.Failures;

/// <summary>A filter failure with a message for operators: what failed, what was found and what to try.</summary>
public sealed class XdpException(XdpFailureReason reason, string message, int errno = 0, Exception? innerException = null)
    : Exception(message, innerException)
{
    public XdpFailureReason Reason { get; } = reason;

    /// <summary>The kernel's error number, or 0.</summary>
    public int Errno { get; } = errno;

    /// <summary>
    /// Creates an exception for a failed operation, which <paramref name="what"/> describes. The failure reason is derived from the errno.
    /// </summary>
    internal static XdpException FromErrno(int errno, string what) =>
        new(ReasonOf(errno), $"{what}: {Interop.Errno.Describe(errno)}", errno);

    private static XdpFailureReason ReasonOf(int errno) =>
        errno switch
        {
            Interop.Errno.NotPermitted or Interop.Errno.AccessDenied => XdpFailureReason.NotPermitted,
            Interop.Errno.Busy or Interop.Errno.Exists => XdpFailureReason.SlotTaken,
            Interop.Errno.Range => XdpFailureReason.MtuTooLarge,
            Interop.Errno.NotSupported or Interop.Errno.NotSupportedInKernel or Interop.Errno.NoSystemCall => XdpFailureReason.NotSupported,
            Interop.Errno.NoDevice => XdpFailureReason.NoSuchNic,
            Interop.Errno.NoLink => XdpFailureReason.LinkSevered,
            Interop.Errno.NoSpace or Interop.Errno.TooBig => XdpFailureReason.TableFull,
            _ => XdpFailureReason.Kernel,
        };
}
