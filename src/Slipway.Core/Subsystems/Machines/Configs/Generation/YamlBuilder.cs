using Slipway.MachineConfig.Yaml;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Configs.Generation;

/// <summary>Builds YAML nodes with the order and style that they will have in the file.</summary>
internal static class YamlBuilder
{
    public static YamlScalarNode True => new("true") { Style = ScalarStyle.Plain };

    public static YamlScalarNode False => new("false") { Style = ScalarStyle.Plain };

    /// <summary>Creates a mapping. Pairs with a null value are omitted, so callers can make an entry conditional inline.</summary>
    public static YamlMappingNode Map(params IEnumerable<(string Key, YamlNode? Value)> pairs)
    {
        var map = new YamlMappingNode();
        foreach (var (key, value) in pairs)
        {
            if (value is not null)
            {
                map.Add(Text(key), value is YamlScalarNode { Style: ScalarStyle.Any } text ? Text(text.Value ?? "") : value);
            }
        }

        return map;
    }

    /// <summary>Creates a mapping, or returns null if it would be empty.</summary>
    public static YamlMappingNode? Section(params IEnumerable<(string Key, YamlNode? Value)> pairs) =>
        Map(pairs) is { Children.Count: > 0 } map ? map : null;

    /// <summary>Creates a config document of the given kind.</summary>
    public static YamlMappingNode Document(string kind, params IEnumerable<(string Key, YamlNode? Value)> pairs) =>
        Map([("apiVersion", "v1alpha1"), ("kind", kind), .. pairs]);

    public static YamlScalarNode Text(string value) => YamlOutput.Text(value);

    public static YamlScalarNode Number(int value) =>
        new(value.ToString(System.Globalization.CultureInfo.InvariantCulture)) { Style = ScalarStyle.Plain };

    /// <summary>Creates a literal block scalar, which preserves line breaks.</summary>
    public static YamlScalarNode Block(string value) => new(value) { Style = ScalarStyle.Literal };

    public static YamlSequenceNode List(IEnumerable<YamlNode> items) => new(items);

    public static YamlSequenceNode Texts(IEnumerable<string> items) => new(items.Select(Text)) { Style = SequenceStyle.Block };

    public static YamlMappingNode Map(IEnumerable<KeyValuePair<string, string>> pairs) =>
        Map(pairs.OrderBy(pair => pair.Key, StringComparer.Ordinal).Select(pair => (pair.Key, (YamlNode?)Text(pair.Value))));
}
