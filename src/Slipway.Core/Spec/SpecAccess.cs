using System.ComponentModel;
using System.Text.RegularExpressions;
using Slipway.Core.Spec.Keys;
using Slipway.Core.Spec.Reading;
using Slipway.Core.Spec.Shapes;
using Slipway.MachineConfig.Yaml;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Spec;

/// <summary>
/// Reads only the parts of cluster.yaml that are needed to reach the cluster, so that errors elsewhere cannot block emergency commands.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static partial class SpecAccess
{
    private static readonly string[] s_keys = ["name", "endpoint", "secrets"];

    private static readonly string[] s_nodeKeys = ["name", "address", "port", "role"];

    private static readonly string[] s_validatorKeys = ["name", "nodes", "voteAccount", "secret", "namespace"];

    private static readonly string[] s_portKeys = ["rpc", "gossip"];

    /// <param name="unread">
    /// Receives the errors of nodes that are skipped. A typo in one node must not keep an emergency command from reaching the others.
    /// </param>
    /// <returns>
    /// A spec with name, endpoint, secrets file, and each node's name, address, port and role. Its versions and install disks are null.
    /// </returns>
    /// <exception cref="BadInputException">The name, the endpoint or the secrets file's path is missing or invalid.</exception>
    public static ClusterSpec Read(string file, string text, List<Diagnostic> unread)
    {
        var findings = new SpecFindings(file);
        var spec = ReadAs(FindSections(file, text, s_keys, findings.Sink), s_keys, findings)
            ?? throw new BadInputException(findings.Sorted);
        List<NodeSpec> nodes = [.. ReadItems(file, text, "nodes", s_nodeKeys, unread).SelectMany(part => part.Nodes)];

        // Skip nodes with a duplicate name. Observations are keyed by name, so one machine would be sent the other's config.
        var named = nodes.GroupBy(node => node.Name).ToLookup(same => same.Count() == 1);
        unread.AddRange(named[false].Select(same => Diagnostic.ForFile(file, $"two nodes are named {same.Key}", "a name for each node")));
        if (nodes.Count == 0)
        {
            unread.Add(Diagnostic.ForFile(file, "no node can be read", "a list under 'nodes'"));
        }

        return spec with
        {
            Nodes = [.. named[true].Select(same => same.Single())],
        };
    }

    /// <summary>Also reads the validators' nodes and ports, and the maintenance windows. The validators' images are null.</summary>
    /// <inheritdoc cref="Read"/>
    internal static ClusterSpec ReadWithValidators(string file, string text, List<Diagnostic> unread)
    {
        var spec = Read(file, text, unread);
        List<ValidatorSpec> validators =
        [
            .. ReadItems(file, text, "validators", s_validatorKeys, unread).SelectMany(part => part.Validators),
        ];
        unread.AddRange(
            from validator in validators
            where validator is { Nodes.Count: > 1, VoteAccount: null }
            select Diagnostic.ForFile(file, $"{validator.Name} has a spare, but no vote account", "the key voteAccount")
        );
        return spec with
        {
            Validators = validators,
            Policies = (ReadSection("policies", s_portKeys) ?? spec).Policies,
            MaintenanceWindows = (ReadSection("maintenanceWindows", []) ?? spec).MaintenanceWindows,
        };

        ClusterSpec? ReadSection(string name, string[] keys) =>
            FindSections(file, text, [name], unread) is [var section]
                ? ReadPart(file, name, WithKeys(section.Value, keys), keys, unread)
                : null;
    }

    /// <returns>One partial spec for each readable item of a top-level list, containing only that item.</returns>
    private static IEnumerable<ClusterSpec> ReadItems(string file, string text, string name, string[] keys, List<Diagnostic> unread)
    {
        var lists = FindSections(file, text, [name], []) is [var whole] ? [whole.Value] : LoadParts(file, text, Item(), [name], unread);
        return lists
            .OfType<YamlSequenceNode>()
            .SelectMany(list => list.Children)
            .Select(item => ReadPart(file, name, new YamlSequenceNode(WithKeys(item, keys)), keys, unread))
            .OfType<ClusterSpec>();
    }

    private static ClusterSpec? ReadPart(string file, string name, YamlNode value, string[] keys, List<Diagnostic> unread)
    {
        var findings = new SpecFindings(file);
        var part = ReadAs([new(new YamlScalarNode(name), value)], [], findings, keys);
        unread.AddRange(findings.Sorted);
        return part;
    }

    private static List<KeyValuePair<YamlNode, YamlNode>> FindSections(
        string file,
        string text,
        string[] names,
        ICollection<Diagnostic> errors
    )
    {
        var roots = LoadMerged(file, text, []) is [YamlMappingNode whole, ..] ? [whole] : LoadParts(file, text, Section(), names, errors);
        var entries = roots.OfType<YamlMappingNode>().SelectMany(root => root.Children);
        return [.. entries.Where(entry => names.Contains($"{entry.Key}")).DistinctBy(entry => entry.Key)];
    }

    private static List<YamlNode> LoadMerged(string file, string yaml, ICollection<Diagnostic> errors) =>
        [.. YamlText.LoadLeniently(file, yaml, errors, SpecReader.Limits).Select(root => MergeKeys.Resolve(file, root, errors))];

    /// <summary>
    /// Parses each needed part separately, for a file that is not valid YAML as a whole. Leading empty lines preserve each part's line
    /// numbers.
    /// </summary>
    private static List<YamlNode> LoadParts(string file, string text, Regex pattern, string[] names, ICollection<Diagnostic> errors) =>
        [
            .. pattern
                .Matches(text)
                .Where(match => names.Contains(match.Groups["key"].Value))
                .SelectMany(match => match.Groups["part"].Captures)
                .Select(part => new string('\n', text.AsSpan(0, part.Index).Count('\n')) + part.Value)
                .SelectMany(alone => LoadMerged(file, alone, errors)),
        ];

    private static ClusterSpec? ReadAs(
        List<KeyValuePair<YamlNode, YamlNode>> entries,
        string[] keys,
        SpecFindings findings,
        params string[] innerKeys
    )
    {
        var shape = Requiring(ClusterKeys.Root.Shape, keys, innerKeys);
        return
            new ShapeReader(findings, new MisplacedKeyHints(shape)).Read("", new YamlMappingNode(entries), shape) is { } read
            && !findings.HasErrors
            ? ClusterKeys.Root.Read(read)
            : null;
    }

    private static YamlNode WithKeys(YamlNode node, string[] names) =>
        node is YamlMappingNode keys ? new YamlMappingNode(keys.Children.Where(entry => names.Contains($"{entry.Key}"))) : node;

    /// <summary>Returns a copy of the shape in which only the given keys can be required.</summary>
    private static ValueShape Requiring(ValueShape shape, string[] names, string[] innerNames) =>
        shape switch
        {
            MappingShape mapping => mapping with
            {
                Keys =
                [
                    .. mapping.Keys.Select(key =>
                        key with
                        {
                            Shape = innerNames.Length > 0 ? Requiring(key.Shape, innerNames, []) : key.Shape,
                            Required = key.Required && names.Contains(key.Name),
                        }
                    ),
                ],
            },
            ListShape list => list with { Item = Requiring(list.Item, names, innerNames) },
            _ => shape,
        };

    /// <summary>Matches a top-level key and the following lines that are indented, list items, empty or comments.</summary>
    [GeneratedRegex(@"^\uFEFF?(?<part>(?<key>\w+) *:.*(\n(([ \t#\r]|- ).*)?$)*)", RegexOptions.Multiline | RegexOptions.ExplicitCapture)]
    private static partial Regex Section();

    /// <summary>Each item of a top-level list, up to the next item of the same depth or the next top-level key.</summary>
    [GeneratedRegex(
        @"^(?<key>\w+) *:.*(\n[ \t]*(#.*|\r)?$)*\n(?=(?<depth> *)- )(?<part>\k<depth>- .*(\n(?!\k<depth>- )([ \t#\r].*)?$)*\n?)+",
        RegexOptions.Multiline | RegexOptions.ExplicitCapture
    )]
    private static partial Regex Item();
}
