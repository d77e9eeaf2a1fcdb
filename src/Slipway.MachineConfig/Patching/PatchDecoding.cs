using System.Globalization;
using Slipway.MachineConfig.Documents;
using Slipway.MachineConfig.Schema;
using Slipway.MachineConfig.Validation;
using Slipway.MachineConfig.Yaml;
using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace Slipway.MachineConfig.Patching;

/// <summary>
/// Normalizes the values of a patch to what Talos has after decoding. A number in a string field becomes a quoted string, and a YAML 1.1
/// word in a boolean field becomes true or false. A null in a string map becomes an empty string, and a null list item is dropped. The
/// config being patched is not normalized.
/// </summary>
internal static class PatchDecoding
{
    public static void Normalize(ConfigDocument document, ReleaseLine talos)
    {
        if (TalosTypes.For(talos).OfKind(document.Kind) is { } type)
        {
            Struct(type, document.Root);
        }
    }

    private static void Struct(MergeStruct type, YamlMappingNode map)
    {
        foreach (var (key, value) in map.Children.ToList())
        {
            if (type.Fields.TryGetValue(key.KeyText(), out var field))
            {
                if (FormCheck.IsNothing(field, value))
                {
                    map.Children.Remove(key);
                }
                else
                {
                    map.Children[key] = Decoded(field, value, inMap: false);
                }
            }
        }
    }

    private static YamlNode Decoded(MergeType type, YamlNode node, bool inMap)
    {
        switch (node)
        {
            case YamlMappingNode map when type.Form == MergeForm.Struct:
                Struct(type.Struct!, map);
                return map;
            case YamlMappingNode map when type.Form is MergeForm.Map or MergeForm.Arguments:
                map.ReplaceValues(
                    (_, value) => Decoded(type.Form == MergeForm.Arguments ? MergeType.Argument : type.Of, value, inMap: true)
                );
                return map;
            case YamlSequenceNode list when type.Form is MergeForm.List or MergeForm.KeyedMerge or MergeForm.KeyedSwap:
                Items(type.Of, list);
                return list;
            case YamlSequenceNode list when type == MergeType.Argument:
                Items(type, list);
                return list;
            case YamlScalarNode scalar:
                return Scalar(type, scalar, inMap);
            default:
                return node;
        }
    }

    private static void Items(MergeType type, YamlSequenceNode list)
    {
        for (var i = list.Children.Count - 1; i >= 0; i--)
        {
            if (list.Children[i].IsNil() && !type.HoldsNil)
            {
                list.Children.RemoveAt(i);
            }
            else
            {
                list.Children[i] = Decoded(type, list.Children[i], inMap: true);
            }
        }
    }

    private static YamlScalarNode Scalar(MergeType type, YamlScalarNode scalar, bool inMap) =>
        (type.Format, Scalars.TypeOf(scalar)) switch
        {
            (ScalarFormat.Text, YamlScalarKind.Null) when inMap && !type.Pointer => Quoted(""),
            (ScalarFormat.Text, YamlScalarKind.Boolean or YamlScalarKind.Integer or YamlScalarKind.Float) => Quoted(scalar.Value ?? ""),
            (ScalarFormat.Boolean, YamlScalarKind.Text) when Scalars.ParseBoolean(scalar.Value) is { } word => Plain(
                word ? "true" : "false"
            ),
            (ScalarFormat.Integer, YamlScalarKind.Float) when Scalars.Number(scalar) is { } number => Plain(
                decimal.Truncate(number).ToString("0", CultureInfo.InvariantCulture)
            ),
            _ => scalar,
        };

    private static YamlScalarNode Quoted(string text) => new(text) { Style = ScalarStyle.DoubleQuoted };

    private static YamlScalarNode Plain(string text) => new(text) { Style = ScalarStyle.Plain };
}
