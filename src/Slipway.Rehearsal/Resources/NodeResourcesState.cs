using Slipway.Rehearsal.Nodes;

namespace Slipway.Rehearsal.Resources;

/// <summary>
/// The COSI resources of one node. They are rendered from the node's state only when read or watched, so that 500 nodes do not store unused
/// resources. Guarded by the simulation lock.
/// </summary>
internal sealed class NodeResourcesState(VirtualClock clock, Func<ResourceType, IEnumerable<ResourceBody>> render)
{
    private readonly Dictionary<ResourceType, SortedDictionary<string, ResourceInstance>> _known = [];
    private readonly Dictionary<ResourceType, ListenerSet<ResourceChange>> _watches = [];

    public IReadOnlyCollection<ResourceInstance> Now(ResourceType type)
    {
        Refresh(type);
        return _known[type].Values;
    }

    public ResourceInstance? Find(ResourceType type, string id)
    {
        Refresh(type);
        return _known[type].GetValueOrDefault(id);
    }

    /// <summary>Notifies the watchers of a resource type that its underlying state has changed.</summary>
    public void Changed(ResourceType type)
    {
        if (_watches.GetValueOrDefault(type) is { HasListeners: true })
        {
            Refresh(type);
        }
    }

    /// <summary>Returns the current resources and subscribes to changes.</summary>
    public Listener<ResourceChange> Watch(ResourceType type, out IReadOnlyList<ResourceInstance> now)
    {
        now = [.. Now(type)];
        _watches.TryAdd(type, new ListenerSet<ResourceChange>(clock));
        return _watches[type].Listen();
    }

    /// <summary>Drops all resources and closes all watches when the node goes down.</summary>
    public void Clear()
    {
        foreach (var watch in _watches.Values)
        {
            watch.Close();
        }

        _watches.Clear();
        _known.Clear();
    }

    private void Refresh(ResourceType type)
    {
        if (!_known.TryGetValue(type, out var known))
        {
            _known[type] = known = new SortedDictionary<string, ResourceInstance>(StringComparer.Ordinal);
        }

        var gone = known.Keys.ToHashSet();
        var now = clock.GetUtcNow();
        var watches = _watches.GetValueOrDefault(type);
        foreach (var body in render(type))
        {
            gone.Remove(body.Id);
            var old = known.GetValueOrDefault(body.Id);
            if (old?.Body.Yaml != body.Yaml)
            {
                var version = (old?.Version ?? 0) + 1;
                var updated = body.Updated ?? now;
                var resource = new ResourceInstance(type, SpecEncoding.AddProto(type, body), version, old?.Created ?? updated, updated);
                known[body.Id] = resource;
                watches?.Notify(new ResourceChange(old is null ? ResourceChangeKind.Created : ResourceChangeKind.Updated, resource, old));
            }
        }

        foreach (var id in gone)
        {
            var old = known[id];
            known.Remove(id);
            watches?.Notify(new ResourceChange(ResourceChangeKind.Destroyed, old, null));
        }
    }
}
