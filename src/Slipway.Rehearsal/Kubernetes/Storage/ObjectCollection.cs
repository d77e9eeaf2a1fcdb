using System.Threading.Channels;

namespace Slipway.Rehearsal.Kubernetes.Storage;

/// <summary>The objects of one kind in the order etcd would list them, with the recent changes that a watch can still start from.</summary>
internal sealed class ObjectCollection
{
    // The number of changes kept for watches. It is enough for a client to reconnect while 500 nodes start, and small enough for a test to
    // trigger "410 Gone".
    private const int HistoryLimit = 8192;

    private static readonly Comparer<(string Namespace, string Name)> s_byText = Comparer<(string Namespace, string Name)>.Create(
        (x, y) => x.Namespace == y.Namespace ? string.CompareOrdinal(x.Name, y.Name) : string.CompareOrdinal(x.Namespace, y.Namespace)
    );

    private readonly Queue<StoreEvent> _history = new();
    private readonly List<ChannelWriter<StoreEvent>> _watchers = [];

    public SortedDictionary<(string Namespace, string Name), StoredObject> Objects { get; } = new(s_byText);

    /// <summary>The newest revision that was dropped from the history. A watch cannot start from an earlier revision.</summary>
    public long Forgotten { get; private set; }

    public void Record(StoreEvent change)
    {
        _history.Enqueue(change);
        if (_history.Count > HistoryLimit)
        {
            Forgotten = _history.Dequeue().Object.Revision;
        }

        foreach (var watcher in _watchers)
        {
            watcher.TryWrite(change);
        }
    }

    public void Forget()
    {
        if (_history.Count != 0)
        {
            Forgotten = _history.Max(change => change.Object.Revision);
        }

        _history.Clear();
    }

    public IEnumerable<StoreEvent> Since(long revision) => _history.Where(change => change.Object.Revision > revision);

    public void Attach(ChannelWriter<StoreEvent> watcher) => _watchers.Add(watcher);

    public void Detach(ChannelWriter<StoreEvent> watcher) => _watchers.Remove(watcher);
}
