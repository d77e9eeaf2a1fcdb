using System.Globalization;
using Slipway.Core.Spec.Shapes;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Spec.Reading;

/// <summary>
/// A value from cluster.yaml that matches its shape, with its location. Invalid values are reported and omitted, so rules never see a wrong
/// type.
/// </summary>
internal sealed class SpecValue(string path, ValueShape shape, YamlNode node)
{
    private readonly Dictionary<string, SpecValue> _children = new(StringComparer.Ordinal);
    private readonly List<SpecValue> _items = [];

    public string Path { get; } = path;

    public YamlNode Node { get; } = node;

    public int Line => (int)Node.Start.Line;

    /// <summary>The scalar without quotes, in its format's normal spelling; empty for a collection.</summary>
    public string Text =>
        (Node, shape) switch
        {
            (YamlScalarNode { Value: { } text }, TextShape { Format: var format }) => format.Normalize(text),
            (YamlScalarNode { Value: { } text }, ChoiceShape choice) => choice.Find(text)!,
            (YamlScalarNode { Value: { } text }, _) => text,
            _ => "",
        };

    /// <summary>The valid items of a list, in order.</summary>
    public IReadOnlyList<SpecValue> Items => _items;

    /// <summary>The valid entries of a mapping with user-chosen keys, in order.</summary>
    public IReadOnlyDictionary<string, SpecValue> Entries => _children;

    /// <summary>False if an item or key under this value was omitted as invalid.</summary>
    public bool IsWhole { get; private set; } = true;

    /// <summary>Returns the value under the keys, or null if it is absent or invalid.</summary>
    /// <exception cref="InvalidOperationException">cluster.yaml defines no such key, which is a bug in Slipway.</exception>
    public SpecValue? Find(params ReadOnlySpan<string> keys)
    {
        var value = this;
        var at = shape;
        foreach (var key in keys)
        {
            at = (at as MappingShape)?.Find(key)?.Shape
                ?? throw new InvalidOperationException($"cluster.yaml has no key '{key}' in {Path}");
            value = value?._children.GetValueOrDefault(key);
        }

        return value;
    }

    public string? TextOf(params ReadOnlySpan<string> keys) => Find(keys)?.Text;

    public int? IntegerOf(params ReadOnlySpan<string> keys) =>
        Find(keys) is { } value ? int.Parse(value.Text, CultureInfo.InvariantCulture) : null;

    public bool? BooleanOf(params ReadOnlySpan<string> keys) => Find(keys) is { } value ? BooleanShape.Parse(value.Text) : null;

    public IReadOnlyList<SpecValue> ItemsOf(params ReadOnlySpan<string> keys) => Find(keys)?.Items ?? [];

    internal void Add(string key, SpecValue child) => _children[key] = child;

    internal void Add(SpecValue item) => _items.Add(item);

    internal void LeftOut() => IsWhole = false;
}
