using System.Globalization;
using System.Text;
using Slipway.MachineConfig.Documents;
using Slipway.MachineConfig.Formats;
using Slipway.MachineConfig.Patching;
using Slipway.MachineConfig.Schema;
using YamlDotNet.RepresentationModel;

namespace Slipway.MachineConfig.Comparing;

/// <summary>
/// Interprets a YAML node as Talos decodes it. <c>1</c> and <c>"1"</c> are equal in a string field, but not in an untyped value. Numbers
/// are equal in any notation, and the zero value of a non-pointer field equals a missing field.
/// </summary>
internal static class DecodedValue
{
    /// <summary>Returns the node, or null if Talos treats it as absent.</summary>
    public static YamlNode? OrNull(MergeType type, YamlNode? node)
    {
        if (node.IsNil())
        {
            // In an untyped map, null is a distinct value.
            return type.Form is MergeForm.Any ? node : null;
        }

        if (type.Pointer)
        {
            return node;
        }

        return (type.Form, node) switch
        {
            _ when type == MergeType.Argument => node is YamlScalarNode { Value.Length: 0 } ? null : node,
            (MergeForm.Any or MergeForm.Unknown, _) => node,
            (_, YamlSequenceNode list) => ListOrNull(type, list),
            (_, YamlMappingNode { Children.Count: 0 }) => null,
            // A struct that is not a pointer always exists in Go, so one with only zero values equals a missing one.
            (MergeForm.Struct, YamlMappingNode map)
                when map.Children.All(pair => OrNull(Child(type, pair.Key.KeyText()), pair.Value) is null) => null,
            (MergeForm.Integer or MergeForm.Amount, YamlScalarNode { Value: { } text }) when Scalars.IsZeroNumber(text) => null,
            (MergeForm.Duration, YamlScalarNode { Value: { } text }) when Scalars.IsZeroDuration(text) => null,
            (MergeForm.Enumeration, YamlScalarNode { Value: { } text }) when text.Equals(type.Zero, StringComparison.OrdinalIgnoreCase) =>
                null,
            (MergeForm.Boolean, YamlScalarNode scalar) when !Scalars.IsTrue(scalar) => null,
            (_, YamlScalarNode { Value.Length: 0 }) => null,
            _ => node,
        };
    }

    private static YamlSequenceNode? ListOrNull(MergeType type, YamlSequenceNode list)
    {
        var items = WithoutNothing(type.Of, list);
        return items.Children.Count > 0 || type.Optional ? items : null;
    }

    /// <summary>Removes null items, as Talos' decoder does if the item type cannot be nil.</summary>
    private static YamlSequenceNode WithoutNothing(MergeType type, YamlSequenceNode list) =>
        type.HoldsNil || !list.Children.Any(item => item.IsNil())
            ? list
            : new YamlSequenceNode(list.Children.Where(item => !item.IsNil())) { Style = list.Style };

    public static MergeType Child(MergeType type, string name) =>
        type.Form switch
        {
            MergeForm.Struct => type.Struct!.Fields.GetValueOrDefault(name) ?? MergeType.Unknown,
            MergeForm.Map => type.Of,
            MergeForm.Arguments => MergeType.Argument,
            MergeForm.Pem => new MergeType(MergeForm.Text),
            MergeForm.Any => MergeType.Any,
            _ => MergeType.Unknown,
        };

    public static MergeType Element(MergeType type) =>
        type.Form switch
        {
            MergeForm.List or MergeForm.KeyedMerge or MergeForm.KeyedSwap => type.Of,
            MergeForm.Any => MergeType.Any,
            _ => type == MergeType.Argument ? type : MergeType.Unknown,
        };

    public static bool Same(MergeType type, YamlNode left, YamlNode right) => Fingerprint(type, left) == Fingerprint(type, right);

    /// <summary>Returns a string that is the same for two nodes exactly if their decoded values are equal.</summary>
    public static string Fingerprint(MergeType type, YamlNode node)
    {
        var text = new StringBuilder();
        Write(type, node, text);
        return text.ToString();
    }

    private static void Write(MergeType type, YamlNode node, StringBuilder text)
    {
        switch (node)
        {
            case YamlMappingNode map:
                text.Append('{');
                foreach (var (key, value) in map.Children.OrderBy(pair => pair.Key.KeyText(), StringComparer.Ordinal))
                {
                    var child = Child(type, key.KeyText());
                    if (OrNull(child, value) is { } present)
                    {
                        Quote(key.KeyText(), text);
                        Write(child, present, text);
                    }
                }

                text.Append('}');
                break;
            case YamlSequenceNode list:
                text.Append('[');
                foreach (var item in list.Children)
                {
                    Write(Element(type), item, text);
                }

                text.Append(']');
                break;
            case YamlScalarNode scalar:
                Quote(Scalar(type, scalar), text);
                break;
        }
    }

    private static void Quote(string value, StringBuilder text) =>
        text.Append(CultureInfo.InvariantCulture, $"{value.Length}:").Append(value);

    private static string Scalar(MergeType type, YamlScalarNode scalar)
    {
        var value = scalar.Value ?? "";
        return type switch
        {
            { Form: MergeForm.Any } or { Form: MergeForm.Unknown, Format: ScalarFormat.Any } => Untyped(scalar),
            { Format: ScalarFormat.Integer } => Scalars.Number(scalar) is { } number
                ? decimal.Truncate(number).ToString("0", CultureInfo.InvariantCulture)
                : value,
            { Form: MergeForm.Amount } => ByteSize.TryParse(value, out var bytes)
                ? bytes.ToString("0", CultureInfo.InvariantCulture)
                : NodeComparer.Canonical(new YamlScalarNode(value)).Text,
            { Format: ScalarFormat.Boolean } => Scalars.IsTrue(scalar) ? "true" : "false",
            { Format: ScalarFormat.Duration } => GoDuration.Nanoseconds(value)?.ToString("0", CultureInfo.InvariantCulture) ?? value,
            { Format: ScalarFormat.PortRange } => Scalars.PortRange(scalar) ?? value,
            { Format: ScalarFormat.Name } => value.ToLowerInvariant(),
            { Format: ScalarFormat.Hex } => value.Replace(":", "", StringComparison.Ordinal).ToLowerInvariant(),
            { Format: ScalarFormat.Address } => IpText.Canonical(value),
            _ => value,
        };
    }

    private static string Untyped(YamlScalarNode scalar)
    {
        var (kind, canonical) = NodeComparer.Canonical(scalar);
        return $"{kind}/{canonical}";
    }
}
