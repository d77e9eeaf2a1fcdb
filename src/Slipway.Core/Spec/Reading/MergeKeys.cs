using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Spec.Reading;

/// <summary>
/// YAML's merge key (yaml.org/type/merge.html): a mapping's own keys win, then the earlier of its sources. No node is copied, so findings
/// keep their lines, and the result is within the limits on aliases that the text has passed.
/// </summary>
internal static class MergeKeys
{
    /// <summary>Replaces each <c>&lt;&lt;</c> below a node by the entries that it brings.</summary>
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

    /// <summary>True when a mapping as it is written gets a key only by a merge: writing the key would replace all below it.</summary>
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
