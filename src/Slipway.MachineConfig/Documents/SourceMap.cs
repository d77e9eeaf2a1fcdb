using YamlDotNet.RepresentationModel;

namespace Slipway.MachineConfig.Documents;

/// <summary>
/// Tracks the source location of each value in a patched config. Patching moves YAML nodes from the patches into the config, so a finding
/// about the result can still name the original file and line.
/// </summary>
/// <param name="shared">The source map of a base config that other cluster nodes share; null when nothing is shared.</param>
internal sealed class SourceMap(SourceMap? shared = null)
{
    private readonly Dictionary<YamlNode, SourceLocation> _places = new(ReferenceEqualityComparer.Instance);

    private readonly HashSet<YamlNode> _shared = new(ReferenceEqualityComparer.Instance);

    /// <summary>Marks documents from a patch that other cluster nodes also use (<see cref="ParsedSharedPatch"/>).</summary>
    public void Share(IEnumerable<ConfigDocument> documents) => _shared.UnionWith(documents.Select(document => document.Root));

    /// <summary>True for an unmodified document from a shared patch. Such a document is already validated.</summary>
    public bool IsShared(ConfigDocument document) => _shared.Contains(document.Root);

    /// <summary>
    /// Records the locations of the new YAML nodes below <paramref name="root"/>. Does nothing for text that Slipway generated.
    /// </summary>
    public void Add(PatchSource source, YamlNode root)
    {
        if (!source.IsGenerated)
        {
            Add(source.Name, root, new SourceLocation(source.Name, 0, 0));
        }
    }

    /// <summary>Returns the first known location among the given YAML nodes; null if none comes from a user's file.</summary>
    public SourceLocation? Find(params ReadOnlySpan<YamlNode?> nodes)
    {
        foreach (var node in nodes)
        {
            if (node is not null && (_places.TryGetValue(node, out var place) || shared?._places.TryGetValue(node, out place) == true))
            {
                return place;
            }
        }

        return null;
    }

    public bool Has(YamlNode node) => _places.ContainsKey(node);

    /// <summary>Returns a document that is safe to modify. A shared document is first replaced by a copy in the config.</summary>
    public ConfigDocument Own(List<ConfigDocument> config, ConfigDocument document)
    {
        if (shared?.Has(document.Root) != true && !IsShared(document))
        {
            return document;
        }

        var own = document with { Root = (YamlMappingNode)Copy(document.Root) };
        config[config.FindIndex(candidate => ReferenceEquals(candidate, document))] = own;
        return own;
    }

    /// <summary>
    /// Copies maps and lists, keeping their source locations. Scalars stay shared because they are replaced, never modified.
    /// </summary>
    private YamlNode Copy(YamlNode node)
    {
        YamlNode copy;
        switch (node)
        {
            case YamlMappingNode map:
                copy = new YamlMappingNode(map.Children.Select(pair => KeyValuePair.Create(pair.Key, Copy(pair.Value))))
                {
                    Style = map.Style,
                    Tag = map.Tag,
                };
                break;
            case YamlSequenceNode list:
                copy = new YamlSequenceNode(list.Children.Select(Copy)) { Style = list.Style, Tag = list.Tag };
                break;
            default:
                return node;
        }

        if (Find(node) is { } place)
        {
            _places[copy] = place;
        }

        return copy;
    }

    /// <param name="near">The fallback location for copies and replaced values, which have no location of their own.</param>
    private void Add(string file, YamlNode node, SourceLocation near)
    {
        var place = node.Start.Line > 0 ? new SourceLocation(file, (int)node.Start.Line, (int)node.Start.Column) : near;
        _places.TryAdd(node, place);
        switch (node)
        {
            case YamlMappingNode map:
                foreach (var (key, value) in map.Children)
                {
                    Add(file, key, place);
                    Add(file, value, _places[key]);
                }

                break;
            case YamlSequenceNode list:
                foreach (var item in list.Children)
                {
                    Add(file, item, place);
                }

                break;
        }
    }
}

/// <param name="Line">1-based; 0 when only the file is known.</param>
internal readonly record struct SourceLocation(string File, int Line, int Column)
{
    public override string ToString() => Line > 0 ? $"{File}:{Line}" : File;
}
