using System.Globalization;
using System.Numerics;
using Slipway.MachineConfig.Documents;
using Slipway.MachineConfig.Yaml;
using YamlDotNet.RepresentationModel;

namespace Slipway.MachineConfig.Patching;

/// <summary>Compares YAML values by type and content, ignoring key order, quotes and spelling.</summary>
internal static class NodeComparer
{
    public static IEqualityComparer<YamlNode> Instance { get; } =
        EqualityComparer<YamlNode>.Create((left, right) => Same(left!, right!), Hash);

    public static bool Same(YamlNode left, YamlNode right) =>
        (left, right) switch
        {
            (YamlMappingNode a, YamlMappingNode b) => a.Children.Count == b.Children.Count
                && a.Children.All(pair => b.Find(pair.Key.KeyText()) is { } other && Same(pair.Value, other)),
            (YamlSequenceNode a, YamlSequenceNode b) => a.Children.Count == b.Children.Count
                && a.Children.Zip(b.Children).All(pair => Same(pair.First, pair.Second)),
            (YamlScalarNode a, YamlScalarNode b) => Canonical(a) == Canonical(b),
            _ => false,
        };

    /// <summary>Returns the type and canonical text of a scalar: <c>0x10</c> equals <c>16</c>, but differs from <c>"16"</c>.</summary>
    public static (YamlScalarKind Type, string Text) Canonical(YamlScalarNode scalar)
    {
        var type = Scalars.TypeOf(scalar);
        var text = scalar.Value ?? "";
        return type switch
        {
            YamlScalarKind.Null => (type, ""),
            YamlScalarKind.Boolean => (type, text.ToLowerInvariant()),
            YamlScalarKind.Integer => (type, Integer(text)),
            YamlScalarKind.Float
                when double.TryParse(text.Replace("_", "", StringComparison.Ordinal), CultureInfo.InvariantCulture, out var number) => (
                YamlScalarKind.Float,
                number.ToString("R", CultureInfo.InvariantCulture)
            ),
            _ => (type, text),
        };
    }

    private static int Hash(YamlNode node) =>
        node switch
        {
            YamlMappingNode map => map.Children.Aggregate(0, (hash, pair) => hash ^ HashCode.Combine(pair.Key.KeyText(), Hash(pair.Value))),
            YamlSequenceNode list => list.Children.Aggregate(0, (hash, item) => HashCode.Combine(hash, Hash(item))),
            YamlScalarNode scalar => Canonical(scalar).GetHashCode(),
            _ => 0,
        };

    private static string Integer(string text)
    {
        var negative = text[0] == '-';
        var digits = text.TrimStart('+', '-').Replace("_", "", StringComparison.Ordinal);
        var (radix, from) =
            digits.Length > 1 && digits[0] == '0'
                ? digits[1] switch
                {
                    'x' => (16, 2),
                    'o' => (8, 2),
                    'b' => (2, 2),
                    _ => (8, 1),
                }
                : (10, 0);
        if (digits.Length > 100 || (radix == 8 && digits.AsSpan(from).ContainsAny('8', '9')))
        {
            return text;
        }

        var value = BigInteger.Zero;
        foreach (var digit in digits.AsSpan(from))
        {
            value = (value * radix) + Convert.ToInt32(digit.ToString(), 16);
        }

        return (negative ? -value : value).ToString(CultureInfo.InvariantCulture);
    }
}
