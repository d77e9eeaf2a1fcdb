using Slipway.Rehearsal.Nodes;

namespace Slipway.Rehearsal.Resources;

/// <summary>
/// The resources of one node. A node's own state is the truth and resources are rendered from it when somebody asks or
/// watches, so that five hundred nodes do not keep what nobody looks at. Guarded by the world's lock.
/// </summary>
internal sealed class NodeResourcesState(VirtualClock clock, Func<ResourceType, IEnumerable<ResourceBody>> render)
{
    private readonly Dictionary<ResourceType, SortedDictionary<string, ResourceInstance>> _known = [];
    private readonly Dictionary<ResourceType, Audience<ResourceChange>> _watches = [];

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

    /// <summary>The state behind a type changed: those who watch are told.</summary>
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
        _watches.TryAdd(type, new Audience<ResourceChange>(clock));
        return _watches[type].Listen();
    }

    /// <summary>A node that goes down takes its memory and its watches with it.</summary>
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
