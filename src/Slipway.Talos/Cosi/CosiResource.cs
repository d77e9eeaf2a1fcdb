using System.Globalization;
using Slipway.Core.Failures;
using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Yaml;
using YamlDotNet.RepresentationModel;

namespace Slipway.Talos.Cosi;

/// <summary>A resource of a node. Not a record, because ToString must not print secrets.</summary>
public sealed class CosiResource
{
    private readonly Lazy<YamlNode?> _spec;

    internal CosiResource(Wire.Cosi.Resource wire)
    {
        Kind = new CosiKind(wire.Metadata.Namespace, wire.Metadata.Type);
        Id = wire.Metadata.Id;
        Version = wire.Metadata.Version;
        Phase = wire.Metadata.Phase;
        Updated = wire.Metadata.Updated?.ToDateTimeOffset() ?? default;
        Labels = wire.Metadata.Labels;
        Yaml = wire.Spec?.YamlSpec ?? "";
        ProtoSpec = wire.Spec?.ProtoSpec.Memory ?? default;
        _spec = new(Parse);
    }

    public CosiKind Kind { get; }

    public string Id { get; }

    public string Version { get; }

    /// <summary><c>running</c> or <c>tearingDown</c>.</summary>
    public string Phase { get; }

    /// <summary>When it last changed, by the node's clock.</summary>
    public DateTimeOffset Updated { get; }

    public IReadOnlyDictionary<string, string> Labels { get; }

    /// <summary>The spec as YAML text.</summary>
    public string Yaml { get; }

    public ReadOnlyMemory<byte> ProtoSpec { get; }

    /// <summary>The scalar at a path of keys (list items: numbers from 0); null when missing.</summary>
    /// <exception cref="SlipwayException">Unknown: the node sent invalid YAML.</exception>
    public string? Text(params ReadOnlySpan<string> path) => (At(path) as YamlScalarNode)?.Value is { Length: > 0 } value ? value : null;

    /// <summary>
    /// Returns the boolean at a path of keys, or false if it is absent. Talos omits most fields that are false (Go's omitempty).
    /// </summary>
    public bool Flag(params ReadOnlySpan<string> path) => bool.TryParse(Text(path), out var value) && value;

    public long? Number(params ReadOnlySpan<string> path) =>
        long.TryParse(Text(path), CultureInfo.InvariantCulture, out var value) ? value : null;

    /// <summary>The items of a sequence of mappings, each as key to scalar text.</summary>
    public IReadOnlyList<IReadOnlyDictionary<string, string>> Items(params ReadOnlySpan<string> path) =>
        At(path) is YamlSequenceNode sequence ? [.. sequence.OfType<YamlMappingNode>().Select(Scalars)] : [];

    /// <summary>The items of a sequence of scalars.</summary>
    public IReadOnlyList<string> Texts(params ReadOnlySpan<string> path) =>
        At(path) is YamlSequenceNode sequence ? [.. sequence.OfType<YamlScalarNode>().Select(item => item.Value ?? "")] : [];

    /// <summary>The scalars of a mapping by their key.</summary>
    public IReadOnlyDictionary<string, string> Pairs(params ReadOnlySpan<string> path) =>
        At(path) is YamlMappingNode mapping ? Scalars(mapping) : new Dictionary<string, string>();

    /// <summary>The whole numbers of a mapping by their key.</summary>
    public IReadOnlyDictionary<string, int> Numbers(params ReadOnlySpan<string> path) =>
        At(path) is YamlMappingNode mapping
            ? Scalars(mapping)
                .Where(pair => int.TryParse(pair.Value, CultureInfo.InvariantCulture, out _))
                .ToDictionary(pair => pair.Key, pair => int.Parse(pair.Value, CultureInfo.InvariantCulture), StringComparer.Ordinal)
            : new Dictionary<string, int>();

    public override string ToString() => $"{Kind.Type}/{Id}@{Version}";

    private static Dictionary<string, string> Scalars(YamlMappingNode mapping) =>
        mapping
            .Children.Where(pair => pair is { Key: YamlScalarNode, Value: YamlScalarNode })
            .ToDictionary(
                pair => ((YamlScalarNode)pair.Key).Value ?? "",
                pair => ((YamlScalarNode)pair.Value).Value ?? "",
                StringComparer.Ordinal
            );

    private YamlNode? At(ReadOnlySpan<string> path)
    {
        var node = _spec.Value;
        foreach (var key in path)
        {
            node = FindChild(node, key);
        }

        return node;
    }

    private static YamlNode? FindChild(YamlNode? node, string key) =>
        node switch
        {
            YamlSequenceNode list when int.TryParse(key, CultureInfo.InvariantCulture, out var index) => list.ElementAtOrDefault(index),
            YamlMappingNode map => map.Children.FirstOrDefault(pair => pair.Key is YamlScalarNode scalar && scalar.Value == key).Value,
            _ => null,
        };

    private YamlNode? Parse()
    {
        var findings = new List<Diagnostic>();
        var roots = YamlText.Load(ToString(), Yaml, findings);
        return findings.Count == 0
            ? (roots.Count > 0 ? roots[0] : null)
            : throw new SlipwayException(FailureReason.Unknown, $"cannot parse the node's resource {this}")
            {
                Found = "text that is not YAML",
            };
    }
}
