using System.Diagnostics;
using Slipway.Xdp.Chaining;
using Slipway.Xdp.Network;

namespace Slipway.Agent.Filtering;

/// <summary>
/// Polls, on a dedicated thread, the interfaces on which the filter runs in front of another application's XDP program. When that program
/// is replaced, packets pass unfiltered until the filter is reattached. The kernel reports program loads but not replacements, so polling
/// speeds up for one second after each load.
/// </summary>
internal sealed class XdpSlotPoller : IDisposable
{
    /// <summary>The default time between polls. One poll takes about ten microseconds.</summary>
    private static readonly TimeSpan s_interval = TimeSpan.FromMilliseconds(20);

    /// <summary>The time between polls on kernels that do not report program loads.</summary>
    private static readonly TimeSpan s_intervalWithoutEvents = TimeSpan.FromMilliseconds(5);

    /// <summary>
    /// The time between polls after a program load. Faster polling gains nothing, because replacing a program holds a kernel lock for five
    /// milliseconds or more, and a poll blocks until that lock is released.
    /// </summary>
    private static readonly TimeSpan s_intervalAfterEvent = TimeSpan.FromMilliseconds(4);
    private static readonly TimeSpan s_eventLasts = TimeSpan.FromSeconds(1);

    private readonly ProgramLoads _loads = new();
    private readonly Action<Nics> _poll;
    private readonly TimeSpan _interval;
    private readonly Thread _thread;
    private volatile bool _end;

    /// <param name="poll">Called for each poll, with a netlink socket in the network namespace in which the constructor ran.</param>
    /// <param name="interval">Time between polls without an event; null for the default.</param>
    public XdpSlotPoller(Action<Nics> poll, TimeSpan? interval = null)
    {
        _poll = poll;
        _interval = interval ?? (_loads.Hears ? s_interval : s_intervalWithoutEvents);
        _thread = new Thread(Run, maxStackSize: 256 * 1024) { IsBackground = true, Name = "follow" };
        _thread.Start();
    }

    public void Dispose()
    {
        _end = true;
        _loads.Wake();
        _thread.Join();
        _loads.Dispose();
    }

    private void Run()
    {
        using var nics = new Nics();
        var eventAt = long.MinValue;
        while (true)
        {
            var recent = eventAt != long.MinValue && Stopwatch.GetElapsedTime(eventAt) < s_eventLasts;
            if (_loads.Wait(recent ? s_intervalAfterEvent : _interval))
            {
                eventAt = Stopwatch.GetTimestamp();
            }

            if (_end)
            {
                return;
            }

            _poll(nics);
        }
    }
}
