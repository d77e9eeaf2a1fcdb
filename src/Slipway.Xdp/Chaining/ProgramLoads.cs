using System.Runtime.InteropServices;
using Slipway.Xdp.Failures;
using Slipway.Xdp.Interop;

namespace Slipway.Xdp.Chaining;

/// <summary>
/// Detects when a BPF program is loaded or unloaded (PERF_RECORD_BPF_EVENT in linux/perf_event.h, since Linux 5.1). The kernel does not
/// report link updates, but the owner of an XDP slot loads a program before each update. The event's content is ignored: after any event,
/// the caller checks every interface that is in follow mode.
/// </summary>
/// <remarks>
/// Uses one descriptor and two pages per CPU, and no CPU time between events. Events on CPUs that come online later are missed.
/// </remarks>
public sealed unsafe class ProgramLoads : IDisposable
{
    private const int EventDescriptorCloseOnExec = 0x80000; // EFD_CLOEXEC

    private readonly FileDescriptor _wake;
    private readonly List<(FileDescriptor Event, MappedMemory Ring)> _cpus = [];
    private readonly Libc.PollEntry[] _polled;

    /// <summary>Starts listening. Does not throw if the kernel denies perf events; see <see cref="Hears"/>.</summary>
    public ProgramLoads()
    {
        _wake = new FileDescriptor(Libc.EventDescriptor(0, EventDescriptorCloseOnExec));
        if (_wake.IsInvalid)
        {
            throw XdpException.FromErrno(Marshal.GetLastPInvokeError(), "making an event descriptor");
        }

        for (var cpu = 0; cpu < PossibleCpus.Count; cpu++)
        {
            if (PerfEvent.TryOpenOfPrograms(cpu) is { } opened)
            {
                _cpus.Add(opened);
            }
        }

        _polled =
        [
            .. _cpus.Select(cpu => cpu.Event).Prepend(_wake).Select(handle => new Libc.PollEntry { Fd = handle.Fd, Events = Libc.PollIn }),
        ];
    }

    /// <summary>
    /// False if perf events are unavailable (missing permissions or CONFIG_PERF_EVENTS). <see cref="Wait"/> then only sleeps.
    /// </summary>
    public bool Hears => _cpus.Count > 0;

    /// <summary>
    /// Blocks until a program has been loaded or unloaded since the last call, <see cref="Wake"/> is called, or the timeout expires.
    /// </summary>
    /// <param name="atMost">The timeout, truncated to whole milliseconds and to about 24 days.</param>
    /// <returns>True if a program was loaded or unloaded.</returns>
    public bool Wait(TimeSpan atMost)
    {
        fixed (Libc.PollEntry* entries = _polled)
        {
            var ready = Libc.Poll(entries, (nuint)_polled.Length, (int)Math.Clamp(atMost.TotalMilliseconds, 0, int.MaxValue));
            if (ready < 0 && Marshal.GetLastPInvokeError() is not Errno.Interrupted and var errno)
            {
                throw XdpException.FromErrno(errno, "waiting for programs to be loaded");
            }

            return ready > 0 && _polled.Skip(1).Any(cpu => (cpu.Returned & Libc.PollIn) != 0);
        }
    }

    /// <summary>Makes the current and all later calls of <see cref="Wait"/> return immediately. Thread-safe.</summary>
    public void Wake()
    {
        var one = 1ul;
        _ = Libc.Write(_wake.Fd, &one, sizeof(ulong));
    }

    public void Dispose()
    {
        foreach (var (descriptor, ring) in _cpus)
        {
            ring.Dispose();
            descriptor.Dispose();
        }

        _wake.Dispose();
    }
}
