using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Spec.Reading;

/// <summary>
/// Resolves YAML merge keys (yaml.org/type/merge.html). A mapping's own keys take precedence, followed by its sources in order. No node is
/// copied, so findings keep their lines, and the result stays within the alias limits that were already checked.
/// </summary>
internal static class MergeKeys
{
    /// <summary>Replaces each <c>&lt;&lt;</c> below a node with the merged entries.</summary>
    /// <returns>The same node.</returns>
    public static YamlNode Resolve(string file, YamlNode node, ICollection<Diagnostic> findings)
    {
        foreach (var child in (node as YamlMappingNode)?.Children.Values ?? (node as YamlSequenceNode)?.Children ?? [])
        {
            Resolve(file, child, findings);
        }

        if (node is YamlMappingNode map && map.Children.Keys.Any(IsMergeKey))
        {
            foreach (var source in Sources(map).Where(source => source is not YamlMappingNode))
            {
                var hint = "write <<: *name, where &name is the anchor of a mapping";
                findings.Add(
                    Diagnostic.At(
                        file,
                        map.Children.Keys.First(IsMergeKey),
                        "",
                        $"<< merges {source.FormName()}",
                        "a mapping or a list of mappings",
                        hint
                    )
                );
            }

            var entries = Entries(map).ToList();
            map.Children.Clear();
            entries.ForEach(entry => map.Add(entry.Key, entry.Value));
        }

        return node;
    }

    /// <summary>
    /// True if an unresolved mapping has a key only through a merge. Adding the key explicitly would replace its whole inherited value.
    /// </summary>
    public static bool Inherits(YamlMappingNode map, string key) =>
        map.Find(key) is null && Entries(map).Any(entry => entry.Key.KeyText() == key);

    private static IEnumerable<KeyValuePair<YamlNode, YamlNode>> Entries(YamlMappingNode map) =>
        map
            .Children.Where(entry => !IsMergeKey(entry.Key))
            .Concat(Sources(map).OfType<YamlMappingNode>().SelectMany(Entries))
            .DistinctBy(entry => entry.Key.KeyText());

    private static IEnumerable<YamlNode> Sources(YamlMappingNode map) =>
        map
            .Children.Where(entry => IsMergeKey(entry.Key))
            .SelectMany(entry => (entry.Value as YamlSequenceNode)?.Children ?? [entry.Value]);

    private static bool IsMergeKey(YamlNode key) => key is YamlScalarNode { Value: "<<", Style: ScalarStyle.Plain };
}
