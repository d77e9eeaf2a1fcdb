using System.Globalization;
using Slipway.MachineConfig.Comparing;
using Slipway.MachineConfig.Documents;
using Slipway.MachineConfig.Formats;
using Slipway.MachineConfig.Schema;
using YamlDotNet.RepresentationModel;

namespace Slipway.MachineConfig.Validation;

/// <summary>
/// A config value as Talos sees it after decoding. As in Go, an absent value can be queried and is empty. <see cref="KnownFieldsRule"/>
/// reports undecodable values; here they count as set, and errors about them or their children are suppressed.
/// </summary>
internal sealed class ConfigValue
{
    private readonly ValidationContext _context;
    private readonly MergeType _type;
    private readonly YamlNode? _node;
    private readonly YamlNode _place;
    private readonly string _path;
    private readonly bool _undecodable;
    private readonly bool _isUnreadable;

    private ConfigValue(ValidationContext context, MergeType type, YamlNode? node, YamlNode place, string path, bool undecodable)
    {
        var present = node.IsNil() ? null : node;
        _undecodable = undecodable || (present is not null && FormCheck.Expected(type, present, context.Talos) is not null);
        _isUnreadable = _undecodable && present is not null;
        _context = context;
        _type = type;
        _place = present ?? place;
        _path = path;
        _node =
            _undecodable || (present is not null && (FormCheck.IsNothing(type, present) || IsUntypedAndEmpty(type, present)))
                ? null
                : present;
    }

    public ReleaseLine Talos => _context.Talos;

    /// <inheritdoc cref="ValidationContext.IsRendered"/>
    public bool IsRendered => _context.IsRendered;

    /// <summary>True when the value is present, even if it is empty.</summary>
    public bool IsSet => _node is not null || _isUnreadable;

    /// <summary>True for Go's zero value, whether the value is absent or explicitly zero.</summary>
    public bool IsEmpty =>
        !_isUnreadable
        && (
            _node is null
            || (
                !_type.Pointer
                && _type.Form switch
                {
                    MergeForm.Struct => _type.Struct!.Fields.Keys.All(name => this[name].IsEmpty),
                    MergeForm.Map or MergeForm.List or MergeForm.KeyedMerge or MergeForm.KeyedSwap => false,
                    _ => DecodedValue.OrNull(_type, _node) is null,
                }
            )
        );

    public bool IsList => _node is YamlSequenceNode;

    /// <summary>True when the value is empty, or a list or map without elements.</summary>
    public bool HasNothing =>
        IsEmpty
        || (
            _node is YamlSequenceNode ? Items.Count == 0 : _node is YamlMappingNode { Children.Count: 0 } && _type.Form != MergeForm.Struct
        );

    public string Text => _node.Text() ?? "";

    public decimal Number => _node is YamlScalarNode scalar && Scalars.Number(scalar) is { } number ? decimal.Truncate(number) : 0;

    /// <summary>A duration's nanoseconds.</summary>
    public decimal Nanoseconds => GoDuration.Nanoseconds(Text) ?? 0;

    public bool IsTrue => Scalars.IsTrue(_node);

    /// <summary>True when the value is present and false.</summary>
    public bool IsFalse => IsSet && !IsTrue;

    /// <summary>The elements of a list. Talos drops null elements unless the element type is a pointer.</summary>
    public IReadOnlyList<ConfigValue> Items =>
        _node is not YamlSequenceNode list
            ? []
            :
            [
                .. list
                    .Children.Select((item, i) => (item, i))
                    .Where(pair => _type.Of.Pointer || !pair.item.IsNil())
                    .Select(pair => new ConfigValue(
                        _context,
                        _type.Of,
                        pair.item,
                        pair.item,
                        string.Create(CultureInfo.InvariantCulture, $"{_path}[{pair.i}]"),
                        _undecodable
                    )),
            ];

    /// <summary>
    /// Returns the non-null elements and reports an error for each null, because Talos fails on null elements in the lists that it
    /// validates.
    /// </summary>
    public IReadOnlyList<ConfigValue> ItemsWithoutNull()
    {
        foreach (var item in Items.Where(item => !item.IsSet))
        {
            item.Error("an element without a value", hint: "remove the '-', or add the element's fields");
        }

        return [.. Items.Where(item => item.IsSet)];
    }

    /// <summary>The entries of a map.</summary>
    public IReadOnlyList<(string Key, ConfigValue Value)> Entries =>
        _node is not YamlMappingNode map
            ? []
            :
            [
                .. map.Children.Select(pair =>
                    (pair.Key.KeyText(), new ConfigValue(_context, _type.Of, pair.Value, pair.Key, Below(pair.Key.KeyText()), _undecodable))
                ),
            ];

    /// <summary>A field, or the value of a key.</summary>
    public ConfigValue this[string name] =>
        new(_context, DecodedValue.Child(_type, name), (_node as YamlMappingNode)?.Find(name), _place, Below(name), _undecodable);

    public static ConfigValue ForDocument(ValidationContext context, ConfigDocument document) =>
        new(context, TalosTypes.Talos.Document(document.Kind), document.Root, document.Root, "", undecodable: false);

    /// <summary>Compares the value with an enumeration name, ignoring case.</summary>
    public bool Is(string name) => Text.Equals(name, StringComparison.OrdinalIgnoreCase);

    /// <summary>Reports an error at this value.</summary>
    public void Error(string message, string? expected = null, string? hint = null)
    {
        if (!_undecodable)
        {
            _context.Error(_place, _path, message, expected, hint);
        }
    }

    /// <inheritdoc cref="ValidationContext.Fault"/>
    internal void Fault(string stops, string message, string expected, string hint) =>
        _context.Fault(stops, _place, _path, message, expected, hint);

    /// <summary>Reports a warning at this value, which works but behaves unexpectedly.</summary>
    public void Warning(string message, string? expected = null, string? hint = null) =>
        _context.Warning(_place, _path, message, expected, hint);

    /// <summary>Reports advice about a user's setting that works but that Talos discourages.</summary>
    public void Advice(string message, string hint)
    {
        if (!_undecodable && !_context.IsGenerated(_place))
        {
            _context.Advice(_place, _path, message, hint);
        }
    }

    /// <summary>Reports fields that are absent or empty.</summary>
    public void Require(params ReadOnlySpan<string> names)
    {
        foreach (var name in names)
        {
            if (this[name].HasNothing)
            {
                this[name].Error($"{name} is missing");
            }
        }
    }

    /// <summary>Reports an error if the text is not empty and does not match the format.</summary>
    public void MustBe(TextFormat format)
    {
        if (Text.Length > 0 && !format.IsValid(Text))
        {
            Error($"'{Text}' is not {format.Name}", format.Expected, format.Hint(Text));
        }
    }

    /// <summary>True for an empty untyped map, which counts as absent because Talos creates the map only for its first key.</summary>
    private static bool IsUntypedAndEmpty(MergeType type, YamlNode node) =>
        type is { Form: MergeForm.Map, Of.Form: MergeForm.Any } && node is YamlMappingNode { Children.Count: 0 };

    private string Below(string name) => _path.Length == 0 ? name : $"{_path}.{name}";
}
