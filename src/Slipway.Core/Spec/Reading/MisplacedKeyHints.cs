using Slipway.Core.Spec.Shapes;

namespace Slipway.Core.Spec.Reading;

/// <summary>Suggests the correct location of a key that appears in the wrong mapping.</summary>
internal sealed class MisplacedKeyHints(ValueShape root)
{
    private ILookup<string, string> Places => field ??= Collect("", root).ToLookup(place => place.Key, place => place.Parent);

    /// <summary>Returns null if cluster.yaml has no key with this name.</summary>
    public string? Hint(string key)
    {
        var places = Places[key].Distinct().Select(place => place.Length == 0 ? "to the top level" : $"under {place}").ToList();
        return places.Count == 0 ? null : $"'{key}' belongs {string.Join(" or ", places)}";
    }

    private static IEnumerable<(string Key, string Parent)> Collect(string path, ValueShape shape) =>
        shape switch
        {
            MappingShape mapping => mapping.Keys.SelectMany(key =>
                Collect(path.Length == 0 ? key.Name : $"{path}.{key.Name}", key.Shape).Prepend((key.Name, path))
            ),
            ListShape list => Collect($"{path}[]", list.Item),
            MapShape map => Collect($"{path}.NAME", map.Value),
            _ => [],
        };
}
