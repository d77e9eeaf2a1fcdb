using Slipway.MachineConfig.Documents;
using Slipway.MachineConfig.Schema;
using Slipway.MachineConfig.Yaml;
using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace Slipway.MachineConfig.Patching;

/// <summary>Merges maps, lists and untyped values.</summary>
internal sealed partial class StrategicMerge
{
    private YamlNode? Map(MergeType type, YamlNode? left, YamlNode right, string path)
    {
        if (right is not YamlMappingNode rightMap)
        {
            return WrongForm(left, right, path, "a map");
        }

        if ((type.Replace && rightMap.Children.Count > 0) || left.IsNil())
        {
            return right;
        }

        if (left is not YamlMappingNode leftMap)
        {
            return WrongForm(left, right, path, left!.FormName());
        }

        MergeKeys(leftMap, rightMap, (name, before, after) =>
            // Use the patch's value unmerged if it is an extra argument, or if the config's value is missing or nil.
            type.Form == MergeForm.Arguments
            || before is null
            || (type.Of.HoldsNil && before.IsNil())
                ? after
            : type.Of.Form == MergeForm.Any ? Dynamic(before, after, Join(path, name))
            : Value(type.Of, before, after, Join(path, name)));
        return left;
    }

    private static void MergeKeys(YamlMappingNode left, YamlMappingNode right, Func<string, YamlNode?, YamlNode, YamlNode?> merge)
    {
        // Build a dictionary first, because searching for each key would take quadratic time on large maps.
        var known = left.Children.ToDictionary(pair => pair.Key.KeyText(), pair => pair.Value, StringComparer.Ordinal);
        foreach (var (key, value) in right.Children)
        {
            if (!known.TryGetValue(key.KeyText(), out var before))
            {
                left.Add(key, merge(key.KeyText(), null, value)!);
            }
            else if (merge(key.KeyText(), before, value) is { } merged)
            {
                known[key.KeyText()] = merged;
            }
        }

        left.ReplaceValues((key, value) => known.GetValueOrDefault(key.KeyText(), value));
    }

    private YamlNode? List(MergeType type, YamlNode? left, YamlNode right, string path)
    {
        if (right is not YamlSequenceNode rightList)
        {
            return WrongForm(left, right, path, "a list");
        }

        if (type.Replace || left.IsNil())
        {
            return right;
        }

        if (left is not YamlSequenceNode leftList)
        {
            return WrongForm(left, right, path, left!.FormName());
        }

        Append(leftList, rightList.Children);
        return left;
    }

    private static void Append(YamlSequenceNode list, IEnumerable<YamlNode> items)
    {
        foreach (var item in items)
        {
            list.Add(item);
        }
    }

    /// <summary>Merges two untyped values, which Talos allows only when they decode to the same Go type.</summary>
    private YamlNode Dynamic(YamlNode left, YamlNode right, string path)
    {
        switch (left, right)
        {
            case (YamlMappingNode leftMap, YamlMappingNode rightMap):
                MergeKeys(leftMap, rightMap, (name, before, after) => before.IsNil() ? after : Dynamic(before!, after, Join(path, name)));
                return left;
            case (YamlSequenceNode leftList, YamlSequenceNode rightList):
                Append(leftList, rightList.Children);
                return left;
            case (YamlScalarNode leftScalar, YamlScalarNode rightScalar) when Scalars.TypeOf(leftScalar) == Scalars.TypeOf(rightScalar):
                var zero = Scalars.TypeOf(rightScalar) switch
                {
                    YamlScalarKind.Text => rightScalar.Value!.Length == 0,
                    YamlScalarKind.Integer or YamlScalarKind.Float => Scalars.IsZeroNumber(rightScalar.Value!),
                    _ => false,
                };
                return zero ? left : right;
            default:
                findings.Error(
                    right,
                    path,
                    $"{right.FormName()} cannot be merged over {left.FormName()}: Talos merges only values of the same type",
                    hint: "delete the old value first, in a separate patch with $patch: delete"
                );
                return left;
        }
    }

    /// <summary>
    /// Merges a field that is missing from the type table, perhaps from a newer Talos. Maps merge by key, lists are appended, and other
    /// values are replaced.
    /// </summary>
    private static YamlNode Unknown(YamlNode? left, YamlNode right)
    {
        switch (left, right)
        {
            case (YamlMappingNode leftMap, YamlMappingNode rightMap):
                MergeKeys(leftMap, rightMap, (_, before, after) => after.IsNil() && before is not null ? before : Unknown(before, after));
                return left;
            case (YamlSequenceNode leftList, YamlSequenceNode rightList):
                Append(leftList, rightList.Children);
                return left;
            default:
                return right;
        }
    }

    /// <summary>
    /// Merges a certificate and key pair. A field that the patch omits is cleared, because it decodes to empty bytes instead of nil.
    /// </summary>
    private YamlNode? Pem(MergeType type, YamlNode? left, YamlNode right, string path)
    {
        if (right is not YamlMappingNode rightMap)
        {
            return WrongForm(left, right, path, "a map");
        }

        if (left is YamlMappingNode leftMap)
        {
            foreach (var name in type.Names)
            {
                if (rightMap.Find(name).IsNil() && leftMap.Find(name) is YamlScalarNode { Value.Length: > 0 })
                {
                    rightMap.Put(name, new YamlScalarNode("") { Style = ScalarStyle.DoubleQuoted });
                    findings.Warning(
                        right,
                        Join(path, name),
                        "the value is lost: Talos clears the fields that a patch of a certificate omits",
                        "repeat the value in the patch"
                    );
                }
            }
        }

        return right;
    }
}
