using System.Globalization;
using Slipway.MachineConfig.Documents;
using Slipway.MachineConfig.Schema;
using YamlDotNet.RepresentationModel;

namespace Slipway.MachineConfig.Patching;

/// <summary>Merges lists whose elements are identified by a key.</summary>
internal sealed partial class StrategicMerge
{
    private YamlNode? Keyed(MergeType type, YamlNode? left, YamlNode right, string path)
    {
        if (right is not YamlSequenceNode rightList)
        {
            return WrongForm(left, right, path, "a list");
        }

        if (!left.IsNil() && left is not YamlSequenceNode)
        {
            return WrongForm(left, right, path, left!.FormName());
        }

        if (rightList.Children.Count == 0)
        {
            return left;
        }

        // Merge the elements one by one even if the config has no list, because two elements of the patch may have the same key.
        var list = left as YamlSequenceNode ?? new YamlSequenceNode();
        var known = list.Children.Count;
        var index = new KeyIndex(type, list);
        for (var i = 0; i < known; i++)
        {
            index.Add(i);
        }

        for (var i = 0; i < rightList.Children.Count; i++)
        {
            Element(type, list, index, known, rightList.Children[i], $"{path}[{i}]");
        }

        return list;
    }

    private void Element(MergeType type, YamlSequenceNode list, KeyIndex index, int known, YamlNode right, string path)
    {
        if (right is not YamlMappingNode rightMap)
        {
            findings.Error(right, path, $"{right.FormName()} cannot be an element of this list", "a map");
            return;
        }

        var swap = type.Form == MergeForm.KeyedSwap;
        // In a list whose elements are replaced (KeyedSwap), Talos searches only the original elements and replaces the last match.
        var at = swap
            ? index.Matches(type.Names[0], rightMap).TakeWhile(place => place < known).LastOrDefault(-1)
            : index.Matches(KeyOf(type, rightMap), rightMap).FirstOrDefault(-1);
        if (at < 0)
        {
            list.Add(right);
        }
        else if (swap)
        {
            list.Children[at] = right;
        }
        else
        {
            Struct(type.Of.Struct!, (YamlMappingNode)list.Children[at], rightMap, path);
        }

        // The merge may have changed the element's key.
        index.Add(at < 0 ? list.Children.Count - 1 : at);
    }

    /// <summary>
    /// Chooses the key field to match on. A single key field is used even if its value is zero; among several, the first non-empty field is
    /// used.
    /// </summary>
    private static string? KeyOf(MergeType type, YamlMappingNode right) =>
        type.Names.Count == 1
            ? type.Names[0]
            : type.Names.FirstOrDefault(name => right.Find(name) is { } value && !value.IsNil() && value.Text() != "");

    private static bool Same(MergeStruct element, string key, YamlMappingNode left, YamlMappingNode right)
    {
        var type = element.Fields[key];
        var a = left.Find(key);
        var b = right.Find(key);
        return type.Form switch
        {
            MergeForm.Integer => Number(a) == Number(b),
            MergeForm.Struct => a is YamlMappingNode first && b is YamlMappingNode second && SameFields(type.Struct!, first, second),
            _ => (a.IsNil() ? "" : a.Text()) == (b.IsNil() ? "" : b.Text()),
        };
    }

    /// <summary>
    /// Compares two structs as Go's == does. Pointer fields are equal only when both are nil, so selectors that set <c>physical</c> never
    /// match.
    /// </summary>
    private static bool SameFields(MergeStruct type, YamlMappingNode left, YamlMappingNode right) =>
        type.Fields.All(field =>
        {
            var a = left.Find(field.Key);
            var b = right.Find(field.Key);
            if (field.Value.Pointer)
            {
                return a.IsNil() && b.IsNil();
            }

            var leftText = a.IsNil() ? "" : a.Text();
            var rightText = b.IsNil() ? "" : b.Text();
            return leftText == rightText;
        });

    private static decimal Number(YamlNode? node) => node is YamlScalarNode scalar ? Scalars.Number(scalar) ?? 0 : 0;

    /// <summary>Indexes the positions of list elements by key value, which avoids a quadratic search.</summary>
    private sealed class KeyIndex(MergeType type, YamlSequenceNode list)
    {
        private readonly Dictionary<(string Key, string Value), SortedSet<int>> _places = [];

        public void Add(int place)
        {
            if (list.Children[place] is not YamlMappingNode element)
            {
                return;
            }

            foreach (var entry in type.Names.Select(key => (key, KeyValue(key, element))))
            {
                _places.TryAdd(entry, []);
                _places[entry].Add(place);
            }
        }

        /// <summary>Returns the positions of the elements with the same key value, in order; empty if the key is null.</summary>
        public IEnumerable<int> Matches(string? key, YamlMappingNode right) =>
            key is not null && _places.TryGetValue((key, KeyValue(key, right)), out var places)
                ? places.Where(place => Same(type.Of.Struct!, key, (YamlMappingNode)list.Children[place], right))
                : [];

        private string KeyValue(string key, YamlMappingNode element) =>
            (type.Of.Struct!.Fields[key], element.Find(key)) switch
            {
                ({ Form: MergeForm.Integer }, var value) => Number(value).ToString("G29", CultureInfo.InvariantCulture),
                ({ Struct: { } fields }, YamlMappingNode map) => string.Join(
                    '\n',
                    fields.Fields.Keys.Select(name => map.Find(name).TextOrNothing())
                ),
                var (_, value) => value.TextOrNothing(),
            };
    }
}
