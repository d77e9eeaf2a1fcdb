namespace Slipway.Benchmarks.Priority;

/// <summary>A validator client that processes a fixed number of packets per second. All times are seconds since the run began.</summary>
/// <param name="hasQueue">
/// False if the client reads only what it can process, so that the excess overflows its socket. True if it reads everything into a queue
/// of its own, so that the kernel counts no loss.
/// </param>
internal sealed class Client(ValidatorSocket socket, int capacity, bool hasQueue)
{
    /// <summary>A packet that waits in the queue for longer than a slot counts as lost.</summary>
    private const double MaxWait = 0.4;

    /// <summary>Agave's queue for shreds holds 65,536 batches.</summary>
    private const int QueuedPackets = 65_536 * ValidatorSocket.Batch;

    private readonly long[] _processed = new long[TrafficSource.Phases * TrafficSource.Senders];

    /// <summary>When the client will have processed all packets that it has read.</summary>
    private double _busyUntil;

    /// <param name="dueAt">When the last packets should have arrived. After a stall, the client catches up at once.</param>
    public void Work(double dueAt, double now)
    {
        while (hasQueue || _busyUntil < now)
        {
            if (ReadBatch(dueAt) < ValidatorSocket.Batch)
            {
                // An idle client cannot save its capacity for later.
                _busyUntil = Math.Max(_busyUntil, dueAt);
                return;
            }
        }
    }

    /// <summary>Reads the datagrams that still wait in the socket, because they are not lost.</summary>
    public void Finish(double now)
    {
        while (ReadBatch(now) > 0) { }
    }

    public long CountProcessed(Phase phase, Sender sender) => _processed[(int)phase * TrafficSource.Senders + (int)sender];

    private int ReadBatch(double now)
    {
        var wait = hasQueue ? _busyUntil - now : 0;
        var count = socket.ReadBatch(wait <= MaxWait ? _processed : null);
        if (wait * capacity < QueuedPackets)
        {
            _busyUntil += (double)count / capacity;
        }

        return count;
    }
}
