using Slipway.MachineConfig.Documents;
using YamlDotNet.RepresentationModel;
using static Slipway.MachineConfig.Comparing.MovedSettings;

namespace Slipway.MachineConfig.Comparing;

/// <summary>
/// Finds the real changes in a v1alpha1 section that moves to separate documents. Talos often splits such a section, and drops or adds
/// settings in the process. Values are paired individually, so a plan shows either both sides of a move or neither.
/// </summary>
internal static class UnmovedSettings
{
    /// <summary>
    /// Settings that the two formats express differently, in the notation of <see cref="Identify"/>. A document kind by itself means that
    /// the document exists.
    /// </summary>
    private static readonly (string Legacy, string Document)[] s_synonyms =
    [
        ("kubePrism.enabled=true", "KubePrismConfig"),
        ("proxy.disabled=true", "KubeProxyConfig.enabled=false"),
        ("name=none", "KubeNetworkConfig"),
        ("discovery.enabled=true", "https://discovery.talos.dev/"),
        ("kubernetes.disabled=true", "https://discovery.talos.dev/"),
    ];

    public static IReadOnlyList<ChangedNode> Mark(IReadOnlyList<ChangedNode> changes)
    {
        var sides = changes.Where(CanMove).ToLookup(changed => (changed.Change.IsInLegacyDocument, changed.Change.Kind));
        var values = sides
            .Where(side => sides.Contains(Opposite(side.First().Change)))
            .ToDictionary(side => side.Key, side => ListValues(side));
        return
        [
            .. changes.Select(changed =>
                CanMove(changed) && values.TryGetValue(Opposite(changed.Change), out var others) ? Mark(changed, others) : changed
            ),
        ];
    }

    private static HashSet<string> ListValues(IEnumerable<ChangedNode> side)
    {
        var values = new HashSet<string>(StringComparer.Ordinal);
        foreach (var changed in side)
        {
            // A document's kind and name count as values too, because v1alpha1 expresses them as settings.
            if (!changed.Change.IsInLegacyDocument)
            {
                values.Add(changed.Change.DocumentKind);
                values.UnionWith(changed.Change.DocumentName?.Split('/') ?? []);
            }

            Remove(changed, value => values.Add(value));
        }

        string[] synonyms =
        [
            .. s_synonyms.Where(pair => values.Contains(pair.Legacy)).Select(pair => pair.Document),
            .. s_synonyms.Where(pair => values.Contains(pair.Document)).Select(pair => pair.Legacy),
        ];
        values.UnionWith(synonyms);
        return values;
    }

    private static ChangedNode Mark(ChangedNode changed, HashSet<string> others)
    {
        var moves = false;
        var rest = Remove(changed, value =>
        {
            moves |= others.Contains(value);
            return others.Contains(value);
        });
        return moves || changed.Change.IsMoved
            ? changed with
            {
                Change = changed.Change with { Unmoved = [.. List(changed.Change, rest, changed.Change.Path, changed.Field)] },
            }
            : changed;
    }

    /// <summary>A copy of the changed value without the chosen settings and without empty ones; null when nothing is left.</summary>
    private static YamlNode? Remove(ChangedNode changed, Func<string, bool> isChosen)
    {
        string[] path = changed.Change.IsInLegacyDocument ? ["", .. changed.Change.Path.Split('.')] : ["", changed.Change.DocumentKind];
        return Copy(changed.Node!, path[^2], path[^1]);

        YamlNode? Copy(YamlNode node, string parent, string key)
        {
            switch (node)
            {
                case YamlMappingNode map:
                    var pairs = map
                        .Children.Select(pair => KeyValuePair.Create(pair.Key, Copy(pair.Value, key, pair.Key.KeyText())!))
                        .Where(pair => pair.Value is not null)
                        .ToList();
                    return pairs.Count == 0 ? null : new YamlMappingNode(pairs);
                case YamlSequenceNode list:
                    var items = list.Children.Select(item => Copy(item, parent, key)).OfType<YamlNode>().ToList();
                    return items.Count == 0 ? null : new YamlSequenceNode(items);
                default:
                    return Identify(node.Text() ?? "", parent, key) is { } value && !isChosen(value) ? node : null;
            }
        }
    }

    /// <summary>
    /// Returns a string that identifies a setting in both v1alpha1 and the newer documents: its value, with its key where needed. Returns
    /// null for a value that has no effect.
    /// </summary>
    private static string? Identify(string text, string parent, string key) =>
        (parent, key, text) switch
        {
            // These are user-chosen keys, such as sysctls, labels and arguments.
            _ when key.AsSpan().ContainsAny("./-") => $"{key}={text}",
            (_, "key", "") => null,
            // Talos has always used these values to encrypt Secrets, but v1alpha1 configs do not contain them.
            ("keys", "name", "key1" or "key2") or ("resources", "resources", "secrets") => null,
            (_, "enabled" or "disabled", _) => $"{parent}.{key}={text}",
            ("diskSelector", "serial" or "wwid", _) => $"disk.{key} == \"{text}\"",
            (_, "certExtraSANs", _) => Identify(text, parent, "certSANs"),
            _ => IsDistinct(text) ? Decode(text) : $"{key}={text}",
        };

    /// <summary>Lists one change for each setting. A list counts as one setting.</summary>
    private static IEnumerable<ConfigChange> List(ConfigChange whole, YamlNode? node, string path, FieldRedactionRule field) =>
        node switch
        {
            null => [],
            YamlMappingNode map => map.Children.SelectMany(pair =>
                List(
                    whole,
                    pair.Value,
                    $"{path}.{SecretText.Mask(pair.Key.KeyText())}".TrimStart('.'),
                    field.Child(pair.Key.KeyText(), map)
                )
            ),
            _ =>
            [
                whole with
                {
                    Path = path,
                    Before = whole.Kind == ChangeKind.Removed ? DiffValueFormatter.Write(node, field) : null,
                    After = whole.Kind == ChangeKind.Added ? DiffValueFormatter.Write(node, field) : null,
                    IsMoved = false,
                },
            ],
        };
}
