using Slipway.MachineConfig.Comparing;
using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Documents;
using Slipway.MachineConfig.Schema;
using Slipway.MachineConfig.Versions;
using YamlDotNet.RepresentationModel;

namespace Slipway.MachineConfig;

/// <summary>
/// Writes the patches that turn one machine config into another. A Talos merge never clears a value and appends to lists, so a first patch
/// deletes the changed values and a second patch sets them.
/// </summary>
public static class ConfigPatchWriter
{
    /// <returns>At most two patches, to be applied in order. Empty when Talos treats the configs as equal.</returns>
    /// <exception cref="BadInputException">One of the texts is not a machine config.</exception>
    public static IReadOnlyList<Sensitive> Between(string before, string after, ReleaseVersion talos)
    {
        var right = MachineConfigText.ParseOrThrow("after", after).ToDictionary(document => document.Identity);
        var deletes = new List<ConfigDocument>();
        var sets = new List<ConfigDocument>();
        foreach (var document in MachineConfigText.ParseOrThrow("before", before))
        {
            var delete = new YamlMappingNode();
            var set = new YamlMappingNode();
            if (right.Remove(document.Identity, out var counterpart))
            {
                // Only Talos 1.12 and later can delete keys inside untyped maps.
                new Writer(FindsAll: talos.IsAtLeast(1, 12)).Maps(
                    TalosTypes.Talos.Document(document.Kind),
                    document.Root,
                    counterpart.Root,
                    delete,
                    set
                );
            }
            else
            {
                delete = Deletion();
            }

            Add(deletes, document, delete);
            Add(sets, document, set);
        }

        sets.AddRange(right.Values);
        return [.. new[] { deletes, sets }.Where(patch => patch.Count > 0).Select(patch => new Sensitive(MachineConfigText.Write(patch)))];
    }

    private static void Add(List<ConfigDocument> patch, ConfigDocument document, YamlMappingNode content)
    {
        if (content.Children.Count == 0)
        {
            return;
        }

        var root = new YamlMappingNode();
        foreach (var name in document.IsLegacy ? (string[])[] : ["apiVersion", "kind", "name"])
        {
            if (document.Root.Find(name) is { } value)
            {
                root.Put(name, value.Copy());
            }
        }

        foreach (var (key, value) in content.Children)
        {
            root.Put(key, value);
        }

        patch.Add(document with { Root = root });
    }

    private static YamlMappingNode Deletion() => new(new YamlScalarNode("$patch"), new YamlScalarNode("delete"));

    private readonly record struct Writer(bool FindsAll)
    {
        public void Maps(MergeType type, YamlMappingNode before, YamlMappingNode after, YamlMappingNode delete, YamlMappingNode set)
        {
            foreach (var name in before.Children.Keys.Concat(after.Children.Keys).Select(key => key.KeyText()).Distinct().ToList())
            {
                Value(DecodedValue.Child(type, name), name, before.Find(name), after.Find(name), delete, set);
            }

            if (set.Children.Count == 0)
            {
                return;
            }

            // Talos clears these fields when a patch contains the struct but omits them, so the patch repeats them.
            foreach (var (name, _) in type.Struct?.Losing ?? [])
            {
                if (set.Find(name) is null && after.Find(name) is { } kept && !kept.IsNil())
                {
                    set.Put(name, kept.Copy());
                }
            }
        }

        private void Value(MergeType type, string name, YamlNode? before, YamlNode? after, YamlMappingNode delete, YamlMappingNode set)
        {
            var left = DecodedValue.OrNull(type, before);
            var right = DecodedValue.OrNull(type, after);
            var isUnchanged = left is null ? right is null : right is not null && DecodedValue.Same(type, left, right);
            if (isUnchanged)
            {
                return;
            }

            if (left is YamlMappingNode leftMap && right is YamlMappingNode rightMap && IsMerged(type))
            {
                var innerDelete = new YamlMappingNode();
                var innerSet = new YamlMappingNode();
                Maps(type, leftMap, rightMap, innerDelete, innerSet);
                Put(delete, name, innerDelete);
                Put(set, name, innerSet);
                return;
            }

            if (left is not null)
            {
                delete.Put(name, Deletion());
            }

            if (right is not null)
            {
                set.Put(name, right.Copy());
            }
        }

        private bool IsMerged(MergeType type) =>
            !type.Replace
            && type.Form switch
            {
                MergeForm.Struct => true,
                MergeForm.Map => FindsAll || type.Of.Form != MergeForm.Any,
                MergeForm.Any => FindsAll,
                _ => false,
            };

        private static void Put(YamlMappingNode map, string name, YamlMappingNode inner)
        {
            if (inner.Children.Count > 0)
            {
                map.Put(name, inner);
            }
        }
    }
}
