using System.Runtime.CompilerServices;
using System.Threading.Channels;

namespace Slipway.Rehearsal.Nodes;

/// <summary>
/// Delivers events to one subscriber, in order. Virtual time is paused until the subscriber has processed each event, because a time jump
/// could close the connection before the event is sent.
/// </summary>
internal sealed class Listener<T>(VirtualClock clock) : IDisposable
{
    private readonly Channel<(T Item, IDisposable Busy)> _channel = Channel.CreateUnbounded<(T, IDisposable)>(
        new UnboundedChannelOptions { SingleReader = true }
    );

    private volatile bool _hasLeft;

    public bool HasLeft => _hasLeft;

    public void Notify(T item)
    {
        var busy = clock.Busy();
        if (!_channel.Writer.TryWrite((item, busy)))
        {
            busy.Dispose();
        }
    }

    /// <summary>Stops accepting items. Queued items can still be read.</summary>
    public void Close() => _channel.Writer.TryComplete();

    /// <summary>Unsubscribes and discards the unread items.</summary>
    public void Dispose()
    {
        _hasLeft = true;
        _channel.Writer.TryComplete();
        while (_channel.Reader.TryRead(out var left))
        {
            left.Busy.Dispose();
        }
    }

    public async IAsyncEnumerable<T> ReadAllAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await foreach (var (item, busy) in _channel.Reader.ReadAllAsync(cancellationToken))
        {
            using (busy)
            {
                yield return item;
            }
        }
    }
}

/// <summary>The listeners of one event source. Guarded by the simulation lock; a listener can unsubscribe without that lock.</summary>
internal sealed class ListenerSet<T>(VirtualClock clock)
{
    private readonly List<Listener<T>> _listeners = [];

    public bool HasListeners => _listeners.Exists(listener => !listener.HasLeft);

    public Listener<T> Listen()
    {
        _listeners.RemoveAll(listener => listener.HasLeft);
        _listeners.Add(new Listener<T>(clock));
        return _listeners[^1];
    }

    public void Notify(T item)
    {
        _listeners.RemoveAll(listener => listener.HasLeft);
        _listeners.ForEach(listener => listener.Notify(item));
    }

    public void Close()
    {
        _listeners.ForEach(listener => listener.Close());
        _listeners.Clear();
    }
}
