using System.Runtime.CompilerServices;
using System.Threading.Channels;

namespace Slipway.Rehearsal.Nodes;

/// <summary>
/// Somebody who is told what happens, in order. Time stands still until what was told has been sent on: or a leap could cut
/// the connection that the news of it is to go out by.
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

    /// <summary>No more will come; earlier items can still be read.</summary>
    public void Close() => _channel.Writer.TryComplete();

    /// <summary>Nobody reads any more.</summary>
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

/// <summary>Those who listen to one thing. Guarded by the world's lock, which a listener does not need to leave.</summary>
internal sealed class Audience<T>(VirtualClock clock)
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
