using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Yaml;
using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace Slipway.MachineConfig.Documents;

/// <summary>
/// Expands aliases and merge keys (<c>&lt;&lt;</c>) into copies, so that patching one location does not change another. The node count is
/// limited, because nine lines of aliases can expand to a billion nodes.
/// </summary>
internal sealed class AliasExpander(string file, ICollection<Diagnostic> findings)
{
    private readonly HashSet<YamlNode> _seen = new(ReferenceEqualityComparer.Instance);
    private readonly HashSet<YamlNode> _open = new(ReferenceEqualityComparer.Instance);
    private int _nodes;
    private bool _failed;

    /// <summary>Expands the tree in place. Returns false if it reported a finding.</summary>
    public bool Expand(YamlNode root)
    {
        Visit(root);
        return !_failed;
    }

    private YamlNode Visit(YamlNode node)
    {
        if (_failed)
        {
            return node;
        }

        if (_open.Contains(node))
        {
            Fail(node, "an alias that contains itself");
            return node;
        }

        // Nested aliases can make the expanded tree deeper than the source text.
        if (_open.Count > YamlLimits.Default.Depth)
        {
            Fail(node, $"aliases that nest more than {YamlLimits.Default.Depth} levels deep");
            return node;
        }

        if (++_nodes > YamlLimits.Default.Nodes)
        {
            Fail(node, $"aliases that expand to more than {YamlLimits.Default.Nodes:N0} values");
            return node;
        }

        if (!IsPlain(node.Tag))
        {
            Fail(node, "a custom tag");
            return node;
        }

        var target = _seen.Add(node) ? node : Shallow(node);
        target.Anchor = AnchorName.Empty;
        _open.Add(node);
        switch (target)
        {
            case YamlMappingNode map:
                VisitMap(map);
                break;
            case YamlSequenceNode list:
                for (var i = 0; i < list.Children.Count; i++)
                {
                    list.Children[i] = Visit(list.Children[i]);
                }

                break;
        }

        _open.Remove(node);
        return target;
    }

    private void VisitMap(YamlMappingNode map)
    {
        foreach (var key in map.Children.Keys)
        {
            if (key is not YamlScalarNode scalar)
            {
                Fail(key, "a key that is itself a map or a list");
                return;
            }

            // Reject null keys: null has several spellings, so a later lookup by the written text would miss the key.
            if (Scalars.TypeOf(scalar) == YamlScalarKind.Null || !IsPlain(scalar.Tag))
            {
                Fail(key, IsPlain(scalar.Tag) ? "a key that is null" : "a custom tag");
                return;
            }

            key.Anchor = AnchorName.Empty;
        }

        map.ReplaceValues((_, value) => Visit(value));
        if (map.Children.Keys.FirstOrDefault(key => key is YamlScalarNode { Value: "<<", Style: ScalarStyle.Plain }) is { } merge)
        {
            var sources = map.Children[merge];
            map.Children.Remove(merge);
            foreach (var source in sources is YamlSequenceNode list ? list.Children : (IEnumerable<YamlNode>)[sources])
            {
                Bring(source, map);
            }
        }
    }

    /// <summary>True for no tag or a standard YAML tag, such as !!str. Custom tags mean nothing to Talos and do not round-trip.</summary>
    private static bool IsPlain(TagName tag) =>
        tag.IsEmpty || tag.IsNonSpecific || tag.Value.StartsWith("tag:yaml.org,2002:", StringComparison.Ordinal);

    /// <summary>Copies the keys of a merge source that the map does not have yet, so an earlier source takes precedence.</summary>
    private void Bring(YamlNode source, YamlMappingNode map)
    {
        if (source is not YamlMappingNode brought)
        {
            Fail(source, "a merge key whose value is not a map");
            return;
        }

        var names = map.Children.Keys.Select(key => key.KeyText()).ToHashSet(StringComparer.Ordinal);
        foreach (var (key, value) in brought.Children.Where(pair => names.Add(pair.Key.KeyText())))
        {
            map.Add(key.Copy(), value.Copy());
        }
    }

    private static YamlNode Shallow(YamlNode node) =>
        node switch
        {
            YamlMappingNode map => new YamlMappingNode(map.Children.Select(pair => KeyValuePair.Create(pair.Key.Copy(), pair.Value)))
            {
                Style = map.Style,
                Tag = map.Tag,
            },
            YamlSequenceNode list => new YamlSequenceNode(list.Children) { Style = list.Style, Tag = list.Tag },
            _ => node.Copy(),
        };

    private void Fail(YamlNode node, string what)
    {
        _failed = true;
        findings.Add(Diagnostic.At(file, node, "", $"{what} is not allowed in a machine config"));
    }
}
