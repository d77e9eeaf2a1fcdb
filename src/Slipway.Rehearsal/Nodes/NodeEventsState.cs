using Google.Protobuf;

namespace Slipway.Rehearsal.Nodes;

/// <summary>The last events of one boot and those who listen. Guarded by the world's lock.</summary>
internal sealed class NodeEventsState(VirtualClock clock)
{
    private const int Kept = 100;

    /// <summary>Real time: it ends the wait for a listener that never comes.</summary>
    private static readonly TimeSpan s_longestHold = TimeSpan.FromSeconds(10);

    private readonly Queue<NodeEvent> _past = [];
    private readonly Audience<NodeEvent> _audience = new(clock);
    private long _count;
    private IDisposable? _hold;

    public IReadOnlyCollection<NodeEvent> Past => _past;

    public bool HasListeners => _audience.HasListeners;

    public void Publish(DateTimeOffset at, string actorId, IMessage payload)
    {
        var happened = new NodeEvent(++_count, at, actorId, payload);
        _past.Enqueue(happened);
        if (_past.Count > Kept)
        {
            _past.Dequeue();
        }

        _audience.Notify(happened);
    }

    /// <summary>Holds virtual time until the next listener comes, or its caller is gone.</summary>
    public void HoldTimeForNextListener(CancellationToken callerGone)
    {
        _hold?.Dispose();
        var hold = _hold = clock.Busy();
        _ = Task.Delay(s_longestHold, TimeProvider.System, callerGone).ContinueWith(_ => hold.Dispose(), TaskScheduler.Default);
    }

    public Listener<NodeEvent> Listen()
    {
        _hold?.Dispose();
        return _audience.Listen();
    }

    /// <summary>A boot forgets; its listeners hear no more.</summary>
    public void Clear()
    {
        _past.Clear();
        _count = 0;
        _audience.Close();
    }
}
