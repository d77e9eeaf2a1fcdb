using System.Runtime.InteropServices;

namespace Slipway.Probe;

/// <summary>
/// System calls that .NET does not expose, or exposes only through a large amount of code. See the section 2 manual page of each.
/// </summary>
internal static unsafe partial class Libc
{
    private const int Fifo = 1; // SCHED_FIFO

    /// <summary>Calls alarm(2). An unhandled SIGALRM terminates the process even while it is blocked.</summary>
    [LibraryImport("libc", EntryPoint = "alarm")]
    public static partial uint EndAfter(uint seconds);

    /// <summary>Gives the calling thread real-time priority. Returns false without CAP_SYS_NICE.</summary>
    public static bool TryRealTime()
    {
        var priority = 1;
        return SetScheduler(0, Fifo, &priority) == 0;
    }

    /// <summary>Writes all bytes to a file descriptor, such as 1 for standard output.</summary>
    public static void Print(int file, ReadOnlySpan<byte> text)
    {
        fixed (byte* start = text)
        {
            for (var written = 0; written < text.Length; )
            {
                var count = (int)Write(file, start + written, (nuint)(text.Length - written));
                if (count <= 0)
                {
                    return;
                }

                written += count;
            }
        }
    }

    /// <summary>Returns the number of online CPUs, including those that this process may not use.</summary>
    public static int OnlineCpus() => (int)Configuration(84); // _SC_NPROCESSORS_ONLN

    /// <summary>Calls bpf(2). On failure, returns a negative value and sets <see cref="Marshal.GetLastPInvokeError"/>.</summary>
    public static int Bpf(int command, Span<byte> attributes)
    {
        fixed (byte* start = attributes)
        {
            return (int)SystemCall(321, command, start, (nuint)attributes.Length);
        }
    }

    /// <summary>
    /// Calls socket(2), because .NET sockets do not support netlink. On failure, returns a negative value and sets
    /// <see cref="Marshal.GetLastPInvokeError"/>.
    /// </summary>
    [LibraryImport("libc", EntryPoint = "socket", SetLastError = true)]
    public static partial int Socket(int family, int type, int protocol);

    /// <summary>Calls read(2). On failure, returns a negative value and sets <see cref="Marshal.GetLastPInvokeError"/>.</summary>
    public static int Read(int file, Span<byte> buffer)
    {
        fixed (byte* start = buffer)
        {
            return (int)Read(file, start, (nuint)buffer.Length);
        }
    }

    [LibraryImport("libc", EntryPoint = "read", SetLastError = true)]
    private static partial nint Read(int file, byte* data, nuint length);

    [LibraryImport("libc", EntryPoint = "syscall", SetLastError = true)]
    private static partial nint SystemCall(nint number, nint first, byte* second, nuint third);

    [LibraryImport("libc", EntryPoint = "sysconf")]
    private static partial nint Configuration(int name);

    [LibraryImport("libc", EntryPoint = "write")]
    private static partial nint Write(int file, byte* data, nuint length);

    [LibraryImport("libc", EntryPoint = "sched_setscheduler")]
    private static partial int SetScheduler(int thread, int policy, int* priority);
}
