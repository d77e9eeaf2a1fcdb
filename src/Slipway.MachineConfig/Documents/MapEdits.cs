using YamlDotNet.RepresentationModel;
using Entry = (YamlDotNet.RepresentationModel.YamlNode Key, YamlDotNet.RepresentationModel.YamlNode Value);

namespace Slipway.MachineConfig.Documents;

/// <summary>
/// Changes maps key by key in linear time. YamlDotNet searches the whole map for each value that is set or removed, so large maps are
/// changed in a copy. Until <see cref="Flush()"/>, read them through this class only.
/// </summary>
internal sealed class MapEdits
{
    /// <summary>The number of keys from which a map is edited in a copy, because searching it for each key would be slower.</summary>
    private const int Many = 50;

    private readonly Dictionary<YamlMappingNode, Copy> _copies = new(ReferenceEqualityComparer.Instance);

    /// <inheritdoc cref="NodeExtensions.Find"/>
    public YamlNode? Find(YamlMappingNode? map, string key) =>
        map is not null && Open(map) is { } copy ? copy.Places.GetValueOrDefault(key)?.Value.Value : map?.Find(key);

    public int Count(YamlMappingNode map) => _copies.GetValueOrDefault(map)?.Entries.Count ?? map.Children.Count;

    /// <inheritdoc cref="NodeExtensions.Put(YamlMappingNode, string, YamlNode?)"/>
    public void Put(YamlMappingNode map, string key, YamlNode? value)
    {
        if (Open(map) is not { } copy)
        {
            map.Put(key, value);
        }
        else if (value is null)
        {
            if (copy.Places.Remove(key, out var removed))
            {
                copy.Entries.Remove(removed);
            }
        }
        else if (copy.Places.TryGetValue(key, out var place))
        {
            place.ValueRef.Value = value;
        }
        else
        {
            copy.Places[key] = copy.Entries.AddLast((NodeExtensions.Key(key), value));
        }
    }

    /// <summary>Writes the changes into all maps.</summary>
    public void Flush() => _copies.Keys.ToList().ForEach(Flush);

    /// <summary>Writes the pending changes into this map, but not into nested maps.</summary>
    public void Flush(YamlMappingNode map)
    {
        if (_copies.Remove(map, out var copy))
        {
            map.Children.Clear();
            foreach (var (key, value) in copy.Entries)
            {
                map.Add(key, value);
            }
        }
    }

    private Copy? Open(YamlMappingNode map)
    {
        if (!_copies.TryGetValue(map, out var copy) && map.Children.Count >= Many)
        {
            _copies[map] = copy = new Copy([], []);
            foreach (var (key, value) in map.Children)
            {
                copy.Places.TryAdd(key.KeyText(), copy.Entries.AddLast((key, value)));
            }
        }

        return copy;
    }

    private sealed record Copy(LinkedList<Entry> Entries, Dictionary<string, LinkedListNode<Entry>> Places);
}
