using Google.Protobuf;

namespace Slipway.Rehearsal.Nodes;

/// <summary>The recent events of the current boot and their listeners. Guarded by the simulation lock.</summary>
internal sealed class NodeEventsState(VirtualClock clock)
{
    private const int Kept = 100;

    /// <summary>The longest wait, in real time, for a listener to subscribe.</summary>
    private static readonly TimeSpan s_longestHold = TimeSpan.FromSeconds(10);

    private readonly Queue<NodeEvent> _past = [];
    private readonly ListenerSet<NodeEvent> _audience = new(clock);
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

    /// <summary>Pauses virtual time until the next listener subscribes or the caller disconnects.</summary>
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

    /// <summary>Clears the events and closes the listeners for a new boot.</summary>
    public void Clear()
    {
        _past.Clear();
        _count = 0;
        _audience.Close();
    }
}
