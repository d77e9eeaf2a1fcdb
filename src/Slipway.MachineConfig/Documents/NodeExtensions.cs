using Slipway.MachineConfig.Yaml;
using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace Slipway.MachineConfig.Documents;

/// <summary>YAML node helpers for the patcher, the diff and the validator.</summary>
internal static class NodeExtensions
{
    /// <summary>The value below <paramref name="key"/>, or null when the key is not there.</summary>
    public static YamlNode? Find(this YamlMappingNode map, string key)
    {
        if (map.Children.TryGetValue(new YamlScalarNode(key), out var value))
        {
            return value;
        }

        // A key with a tag, which quoted keys may have, hashes differently, so fall back to a linear search.
        foreach (var (candidate, node) in map.Children)
        {
            if (candidate is YamlScalarNode scalar && scalar.Value == key)
            {
                return node;
            }
        }

        return null;
    }

    /// <summary>Returns the value at a dotted path, or null when a segment is missing.</summary>
    public static YamlNode? FindPath(this YamlNode? root, string path) =>
        path.Split('.').Aggregate(root, (node, key) => (node as YamlMappingNode)?.Find(key));

    /// <summary>Sets the value of a key and keeps its position. A null value removes the key.</summary>
    public static void Put(this YamlMappingNode map, string key, YamlNode? value) => map.Put(Key(key), value);

    /// <summary>
    /// Like <see cref="Put(YamlMappingNode, string, YamlNode?)"/>, but adds a new key as the given node, which keeps its style.
    /// </summary>
    public static void Put(this YamlMappingNode map, YamlNode name, YamlNode? value)
    {
        var key = name.KeyText();
        var existing = map.Children.Keys.FirstOrDefault(candidate => candidate is YamlScalarNode scalar && scalar.Value == key);
        if (value is null)
        {
            if (existing is not null)
            {
                map.Children.Remove(existing);
            }
        }
        else if (existing is null)
        {
            map.Add(name, value);
        }
        else
        {
            map.Children[existing] = value;
        }
    }

    /// <summary>
    /// Replaces the value of each key; a null result removes the key. YamlDotNet searches the whole map for each value that is set or
    /// removed, so doing this key by key is quadratic.
    /// </summary>
    public static void ReplaceValues(this YamlMappingNode map, Func<YamlNode, YamlNode, YamlNode?> replace)
    {
        var pairs = map.Children.Select(pair => (pair.Key, Old: pair.Value, New: replace(pair.Key, pair.Value))).ToList();
        if (pairs.TrueForAll(pair => ReferenceEquals(pair.Old, pair.New)))
        {
            return;
        }

        map.Children.Clear();
        foreach (var (key, _, value) in pairs.Where(pair => pair.New is not null))
        {
            map.Add(key, value!);
        }
    }

    /// <summary>Creates a key node, quoted if it would not otherwise parse as a string.</summary>
    public static YamlScalarNode Key(string text) =>
        new(text) { Style = Scalars.Resolve(text) == YamlScalarKind.Text ? ScalarStyle.Plain : ScalarStyle.DoubleQuoted };

    public static string? Text(this YamlNode? node) => (node as YamlScalarNode)?.Value;

    /// <summary>Returns the text of a field that identifies a document, or an empty string for any spelling of null.</summary>
    public static string TextOrNothing(this YamlNode? node) => node.IsNil() ? "" : node.Text() ?? "";

    /// <summary>Returns the maps in a list; empty when the node is not a list.</summary>
    public static IEnumerable<YamlMappingNode> Maps(this YamlNode? list) => (list as YamlSequenceNode ?? []).OfType<YamlMappingNode>();

    /// <summary>Returns the scalar values in a list; empty when the node is not a list.</summary>
    public static List<string> Texts(this YamlNode? list) => [.. (list as YamlSequenceNode ?? []).Select(Text).OfType<string>()];

    public static string KeyText(this YamlNode key) => (key as YamlScalarNode)?.Value ?? "";

    /// <summary>True when the key is absent or its value is null, which is the same to a Go decoder.</summary>
    public static bool IsNil(this YamlNode? node) =>
        node is null || (node is YamlScalarNode scalar && Scalars.TypeOf(scalar) == YamlScalarKind.Null);

    public static string FormName(this YamlNode node) =>
        node switch
        {
            YamlMappingNode => "a map",
            YamlSequenceNode => "a list",
            YamlScalarNode scalar => Scalars.TypeOf(scalar) switch
            {
                YamlScalarKind.Null => "null",
                YamlScalarKind.Boolean => "a boolean",
                YamlScalarKind.Integer or YamlScalarKind.Float => "a number",
                _ => "text",
            },
            _ => "something else",
        };

    /// <summary>A copy that shares nothing with the original.</summary>
    public static YamlNode Copy(this YamlNode node) =>
        node switch
        {
            YamlMappingNode map => new YamlMappingNode(map.Children.Select(pair => KeyValuePair.Create(pair.Key.Copy(), pair.Value.Copy())))
            {
                Style = map.Style,
                Tag = map.Tag,
            },
            YamlSequenceNode list => new YamlSequenceNode(list.Children.Select(Copy)) { Style = list.Style, Tag = list.Tag },
            YamlScalarNode scalar => new YamlScalarNode(scalar.Value) { Style = scalar.Style, Tag = scalar.Tag },
            _ => throw new ArgumentException($"cannot copy {node.GetType().Name}", nameof(node)),
        };
}
