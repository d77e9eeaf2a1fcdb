using System.Text.RegularExpressions;
using Slipway.Core.Spec.Keys;
using Slipway.Core.Spec.Reading;
using Slipway.Core.Spec.Shapes;
using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Yaml;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Spec;

/// <summary>Reads from cluster.yaml only how to reach the cluster, for the emergency switches: no mistake in the rest stops it.</summary>
public static partial class SpecAccess
{
    private static readonly string[] s_keys = ["name", "endpoint", "secrets", "nodes"];

    private static readonly string[] s_nodeKeys = ["name", "address", "port", "role"];

    /// <returns>
    /// A spec with name, endpoint, secrets file, and each node's name, address, port and role. Its versions and install disks are null.
    /// </returns>
    /// <exception cref="BadInputException">One of these is missing or wrong.</exception>
    public static ClusterSpec Read(string file, string text)
    {
        var findings = new SpecFindings(file);
        var root = new YamlMappingNode();
        foreach (var (key, value) in Sections(file, text, findings).Where(entry => s_keys.Contains($"{entry.Key}")))
        {
            root.Children.TryAdd(key, value is YamlSequenceNode nodes ? new YamlSequenceNode(nodes.Select(WithNodeKeys)) : value);
        }

        var shape = Requiring(ClusterKeys.Root.Shape, s_keys);
        if (new ShapeReader(findings, new KeyPlaces(shape)).Read("", root, shape) is not { } read || findings.HasErrors)
        {
            throw new BadInputException(findings.Sorted);
        }

        // Facts are kept by name: one machine would be sent the config of the other.
        var spec = ClusterKeys.Root.Read(read);
        return spec.Nodes.GroupBy(node => node.Name).FirstOrDefault(same => same.Count() > 1) is { } twice
            ? throw new BadInputException([Diagnostic.ForFile(file, $"two nodes are named {twice.Key}", "another name for each node")])
            : spec;
    }

    /// <summary>The top-level entries. Where the whole text is no YAML, each needed one is read by itself.</summary>
    private static IEnumerable<KeyValuePair<YamlNode, YamlNode>> Sections(string file, string text, SpecFindings findings)
    {
        if (YamlText.LoadLeniently(file, text, [], SpecReader.Limits) is [YamlMappingNode whole, ..])
        {
            return whole.Children;
        }

        return Section()
            .Matches(text)
            .Where(section => s_keys.Contains(section.Groups["key"].Value))
            .SelectMany(section =>
            {
                var problems = new List<Diagnostic>();
                // Empty lines in front keep the line numbers of findings.
                var alone = new string('\n', text.AsSpan(0, section.Index).Count('\n')) + section.Value;
                var roots = YamlText.LoadLeniently(file, alone, problems, SpecReader.Limits);
                if (roots.Count == 0)
                {
                    problems.ForEach(findings.Sink.Add);
                }

                return roots.OfType<YamlMappingNode>().SelectMany(root => root.Children);
            });
    }

    private static YamlNode WithNodeKeys(YamlNode node) =>
        node is YamlMappingNode keys ? new YamlMappingNode(keys.Children.Where(entry => s_nodeKeys.Contains($"{entry.Key}"))) : node;

    /// <summary>The same shape, in which no other keys than these are required.</summary>
    private static ValueShape Requiring(ValueShape shape, string[] names) =>
        shape switch
        {
            MappingShape mapping => mapping with
            {
                Keys =
                [
                    .. mapping.Keys.Select(key =>
                        names.Contains(key.Name) ? key with { Shape = Requiring(key.Shape, s_nodeKeys) } : key with { Required = false }
                    ),
                ],
            },
            ListShape list => list with { Item = Requiring(list.Item, names) },
            _ => shape,
        };

    /// <summary>A key at the start of a line, with the lines after it that are indented, empty, comments or items of a list.</summary>
    [GeneratedRegex(@"^\uFEFF?(?<key>\w+) *:.*(\n([ \t#\r].*|- .*)?$)*", RegexOptions.Multiline | RegexOptions.ExplicitCapture)]
    private static partial Regex Section();
}
