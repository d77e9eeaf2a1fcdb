using Slipway.MachineConfig.Documents;
using Slipway.MachineConfig.Patching;
using Slipway.MachineConfig.Schema;
using YamlDotNet.RepresentationModel;

namespace Slipway.MachineConfig.Comparing;

/// <summary>Compares two versions of one document, field by field.</summary>
internal sealed class DocumentComparer(string document, List<ChangedNode> changes)
{
    /// <summary>
    /// The config sections that contain unrelated parts, such as registry credentials and mirrors. If such a section is added or removed,
    /// each part is reported as a separate change.
    /// </summary>
    private static readonly string[] s_apart = ["machine.network", "machine.registries", "machine.registries.config"];

    public void Compare(ConfigDocument before, ConfigDocument after)
    {
        Values(TalosTypes.Talos.Document(before.Kind), before.Root, after.Root, new Place("", FieldRedactionRule.Document(before.Kind)));
    }

    /// <summary>
    /// A value's path and its redaction rule. The path is masked too, because a key or an element's name can be a URL with a password.
    /// </summary>
    private readonly record struct Place(string Path, FieldRedactionRule Field)
    {
        public Place Below(string key, YamlMappingNode siblings) =>
            new(Path.Length == 0 ? SecretText.Mask(key) : $"{Path}.{SecretText.Mask(key)}", Field.Child(key, siblings));

        public Place At(string element) => new($"{Path}[{SecretText.Mask(element)}]", Field.Element());
    }

    private void Values(MergeType type, YamlNode? before, YamlNode? after, Place place)
    {
        before = DecodedValue.OrNull(type, before);
        after = DecodedValue.OrNull(type, after);
        switch (before, after)
        {
            case (null, null):
                break;
            case (YamlMappingNode left, YamlMappingNode right):
                Maps(type, left, right, place);
                break;
            case (YamlSequenceNode left, YamlSequenceNode right):
                Lists(type, left, right, place);
                break;
            case (not null, not null) when place.Field.AgentSettings(before) is { } left && place.Field.AgentSettings(after) is { } right:
                Maps(MergeType.Any, left, right, place with { Field = FieldRedactionRule.Untyped });
                break;
            case (not null, not null):
                if (!DecodedValue.Same(type, before, after))
                {
                    AddChange(ChangeKind.Changed, before, after, place);
                }

                break;
            case (YamlMappingNode, null) or (null, YamlMappingNode) when IsApart(type, place.Path):
                Maps(type, before as YamlMappingNode ?? new YamlMappingNode(), after as YamlMappingNode ?? new YamlMappingNode(), place);
                break;
            default:
                AddChange(before is null ? ChangeKind.Added : ChangeKind.Removed, before, after, place);
                break;
        }
    }

    private static bool IsApart(MergeType type, string path) => s_apart.Contains(path) || type.Struct?.Name == "v1alpha1.RegistryConfig";

    private void Maps(MergeType type, YamlMappingNode before, YamlMappingNode after, Place place)
    {
        var right = after.Children.ToDictionary(pair => pair.Key.KeyText(), pair => pair.Value, StringComparer.Ordinal);
        foreach (var (key, value) in before.Children)
        {
            var name = key.KeyText();
            right.Remove(name, out var counterpart);
            Values(DecodedValue.Child(type, name), value, counterpart, place.Below(name, before));
        }

        foreach (var (name, value) in right)
        {
            Values(DecodedValue.Child(type, name), null, value, place.Below(name, after));
        }
    }

    private void Lists(MergeType type, YamlSequenceNode before, YamlSequenceNode after, Place place)
    {
        var element = DecodedValue.Element(type);
        if (ListKey.Common(type, before, after) is not { } key)
        {
            Elements(element, before, after, place);
            return;
        }

        var right = after.Children.ToDictionary(item => key.Find(item)!, StringComparer.Ordinal);
        foreach (var item in before.Children)
        {
            right.Remove(key.Find(item)!, out var counterpart);
            Values(element, item, counterpart, place.At(key.Find(item)!));
        }

        foreach (var (name, item) in right)
        {
            Values(element, null, item, place.At(name));
        }
    }

    /// <summary>
    /// Compares lists whose elements have no key. Reports the added and removed elements, or the whole list if only the order changed.
    /// </summary>
    private void Elements(MergeType element, YamlSequenceNode before, YamlSequenceNode after, Place place)
    {
        if (
            before.Children.Count == after.Children.Count
            && before.Children.Zip(after.Children).All(pair => DecodedValue.Same(element, pair.First, pair.Second))
        )
        {
            return;
        }

        var left = before.Children.Select(item => DecodedValue.Fingerprint(element, item)).ToList();
        var right = after.Children.Select(item => DecodedValue.Fingerprint(element, item)).ToList();
        var removed = Surplus(left, right);
        var added = Surplus(right, left);
        if (removed.Count + added.Count == 0)
        {
            AddChange(ChangeKind.Changed, before, after, place);
        }

        foreach (var i in removed)
        {
            AddChange(ChangeKind.Removed, before.Children[i], null, place.At(Index(i)));
        }

        foreach (var i in added)
        {
            AddChange(ChangeKind.Added, null, after.Children[i], place.At(Index(i)));
        }
    }

    private static string Index(int index) => index.ToString(System.Globalization.CultureInfo.InvariantCulture);

    /// <summary>
    /// Returns the indexes of the items in <paramref name="list"/> that have no match in <paramref name="other"/>. Of duplicates, the last
    /// ones are unmatched.
    /// </summary>
    private static List<int> Surplus(List<string> list, List<string> other)
    {
        var spare = other.CountBy(text => text).ToDictionary();
        var surplus = new List<int>();
        for (var i = 0; i < list.Count; i++)
        {
            if (spare.TryGetValue(list[i], out var count) && count > 0)
            {
                spare[list[i]] = count - 1;
            }
            else
            {
                surplus.Add(i);
            }
        }

        return surplus;
    }

    private void AddChange(ChangeKind kind, YamlNode? before, YamlNode? after, Place place)
    {
        var (left, right) = Describe(before, after, place.Field);
        var change = new ConfigChange
        {
            Kind = kind,
            Document = document,
            Path = place.Path,
            Before = left,
            After = right,
        };
        changes.Add(new ChangedNode(change, before, after) { Field = place.Field });
    }

    private static (string? Before, string? After) Describe(YamlNode? before, YamlNode? after, FieldRedactionRule field) =>
        (before, after) switch
        {
            (not null, not null) => DiffValueFormatter.Write(before, after, field),
            (not null, null) => (DiffValueFormatter.Write(before, field), null),
            (null, not null) => (null, DiffValueFormatter.Write(after, field)),
            _ => (null, null),
        };
}

/// <summary>The key by which a diff matches the elements of two lists.</summary>
internal sealed class ListKey(string name)
{
    /// <summary>The keys that identify elements in Talos' lists, most specific first.</summary>
    private static readonly string[] s_names =
    [
        "interface",
        "vlanId",
        "name",
        "mountPath",
        "path",
        "device",
        "destination",
        "mountpoint",
        "slot",
        "address",
        "network",
        "publicKey",
        "url",
        "endpoint",
        "ip",
        "subnet",
        "image",
    ];

    /// <summary>The element's name, or null when it has none.</summary>
    public string? Find(YamlNode element) =>
        (element as YamlMappingNode)?.Find(name) is YamlScalarNode { Value.Length: > 0 } value ? NodeComparer.Canonical(value).Text : null;

    /// <summary>
    /// Returns the first key that every element of both lists has, with unique values within each list; null if there is none.
    /// </summary>
    public static ListKey? Common(MergeType type, YamlSequenceNode before, YamlSequenceNode after)
    {
        if (!before.Children.Concat(after.Children).All(item => item is YamlMappingNode))
        {
            return null;
        }

        return type.Names.Concat(s_names).Select(name => new ListKey(name)).FirstOrDefault(key => key.Names(before) && key.Names(after));
    }

    private bool Names(YamlSequenceNode list)
    {
        var seen = new HashSet<string>(StringComparer.Ordinal);
        return list.Children.All(item => Find(item) is { } value && seen.Add(value));
    }
}
