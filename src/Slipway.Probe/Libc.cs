using System.Runtime.InteropServices;

namespace Slipway.Probe;

/// <summary>System calls that .NET has no method for, or only with much code behind it; see the section 2 manual page of each.</summary>
internal static unsafe partial class Libc
{
    private const int Fifo = 1; // SCHED_FIFO

    /// <summary>SIGALRM ends a program that does not expect it, whatever it waits for.</summary>
    [LibraryImport("libc", EntryPoint = "alarm")]
    public static partial uint EndAfter(uint seconds);

    /// <summary>Runs the calling thread before all ordinary ones. False without the right to it (CAP_SYS_NICE).</summary>
    public static bool TryRealTime()
    {
        var priority = 1;
        return SetScheduler(0, Fifo, &priority) == 0;
    }

    /// <summary>Writes all of it to an open file, such as 1 for standard output.</summary>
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

    /// <summary>CPUs of the machine, also of those that this program may not use.</summary>
    public static int OnlineCpus() => (int)Configuration(84); // _SC_NPROCESSORS_ONLN

    /// <summary>bpf(2). Negative with <see cref="Marshal.GetLastPInvokeError"/>.</summary>
    public static int Bpf(int command, Span<byte> attributes)
    {
        fixed (byte* start = attributes)
        {
            return (int)SystemCall(321, command, start, (nuint)attributes.Length);
        }
    }

    /// <summary>.NET's sockets do not support netlink. Negative with <see cref="Marshal.GetLastPInvokeError"/>.</summary>
    [LibraryImport("libc", EntryPoint = "socket", SetLastError = true)]
    public static partial int Socket(int family, int type, int protocol);

    /// <summary>read(2). Negative with <see cref="Marshal.GetLastPInvokeError"/>.</summary>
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
