using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Importing.Tools;

/// <summary>A YAML mapping from another tool's file that tracks which of its keys were imported.</summary>
internal sealed class TrackedYamlMap(YamlMappingNode? map, string path)
{
    private readonly HashSet<string> _taken = new(StringComparer.Ordinal);

    public string Path { get; } = path;

    /// <summary>Marks the key as imported and returns its value; null if the key is missing or has no value.</summary>
    public YamlNode? TakeOver(string key)
    {
        _taken.Add(key);
        return map?.Find(key) is { } value && !value.IsNil() ? value : null;
    }

    /// <summary>Marks keys as handled without importing them, for keys that do not affect any machine.</summary>
    public void Ignore(params string[] keys) => _taken.UnionWith(keys);

    public string? Text(string key) => TakeOver(key).Text() is { Length: > 0 } text ? text : null;

    public bool IsTrue(string key) => Text(key) is "true" or "True" or "TRUE";

    public IReadOnlyList<string> Texts(string key) => TakeOver(key).Texts();

    public IReadOnlyList<TrackedYamlMap> Maps(string key) =>
        TakeOver(key) is YamlSequenceNode list
            ? [.. list.Children.Select((item, index) => new TrackedYamlMap(item as YamlMappingNode, $"{Path}{key}[{index}]."))]
            : [];

    public TrackedYamlMap Map(string key) => new(TakeOver(key) as YamlMappingNode, $"{Path}{key}.");

    /// <summary>The keys that have a value but were neither imported nor ignored.</summary>
    public IEnumerable<string> Left =>
        map is null
            ? []
            : map
                .Children.Where(pair => !_taken.Contains(pair.Key.KeyText()) && !pair.Value.IsNil())
                .Select(pair => Path + pair.Key.KeyText());
}
