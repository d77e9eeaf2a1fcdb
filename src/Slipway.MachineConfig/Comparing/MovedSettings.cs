using Slipway.MachineConfig.Documents;
using Slipway.MachineConfig.Formats;
using YamlDotNet.RepresentationModel;

namespace Slipway.MachineConfig.Comparing;

/// <summary>
/// Finds settings that only moved between a v1alpha1 section and the separate document that replaces it in newer Talos versions.
/// </summary>
internal static class MovedSettings
{
    /// <summary>The minimum length of a value that is matched without its key. Shorter values could match by chance.</summary>
    private const int Distinct = 8;

    public static IReadOnlyList<ChangedNode> Mark(IReadOnlyList<ChangedNode> changes)
    {
        var values = changes
            .Where(CanMove)
            .GroupBy(changed => (changed.Change.IsInLegacyDocument, changed.Change.Kind))
            .ToDictionary(side => side.Key, side => side.SelectMany(Values).ToHashSet(StringComparer.Ordinal));
        return
        [
            .. changes.Select(changed => IsMoved(changed) ? changed with { Change = changed.Change with { IsMoved = true } } : changed),
        ];

        bool IsMoved(ChangedNode changed) =>
            CanMove(changed)
            && values.TryGetValue(Opposite(changed.Change), out var others)
            && Values(changed).ToList() is { Count: > 0 } own
            && own.TrueForAll(others.Contains);
    }

    /// <summary>
    /// True if the change may be treated as a move. Changes under machine.network are always shown, because a mistake there disconnects the
    /// node.
    /// </summary>
    public static bool CanMove(ChangedNode changed) =>
        changed is { Node: not null, Change: var change }
        && (change.IsInLegacyDocument ? !change.Path.StartsWith("machine.network", StringComparison.Ordinal) : change.Path.Length == 0);

    /// <summary>
    /// Returns the change that would complete a move. For example, a removal from v1alpha1 pairs with an addition to a separate document.
    /// </summary>
    public static (bool IsLegacy, ChangeKind Kind) Opposite(ConfigChange change) =>
        (!change.IsInLegacyDocument, change.Kind == ChangeKind.Added ? ChangeKind.Removed : ChangeKind.Added);

    /// <summary>Lists the values in a node, each with as much of its path as is needed to distinguish it.</summary>
    private static IEnumerable<string> Values(ChangedNode changed) => Values(changed.Node!, "", changed.Change.Path.Split('.')[^1]);

    private static IEnumerable<string> Values(YamlNode node, string parent, string key) =>
        node switch
        {
            YamlMappingNode map => map.Children.SelectMany(pair => Values(pair.Value, key, pair.Key.KeyText())),
            YamlSequenceNode list => list.Children.SelectMany(item => Values(item, parent, key)),
            YamlScalarNode scalar => [Value(scalar.Value ?? "", parent, key)],
            _ => [],
        };

    private static string Value(string text, string parent, string key) =>
        text is "true" or "false" ? $"{parent}.{key}={text}"
        : IsDistinct(text) ? Decode(text)
        : $"{key}={text}";

    public static bool IsDistinct(string text) => text.Length >= Distinct && text.Any(char.IsAsciiLetter);

    /// <summary>Normalizes a certificate or key to PEM. They are base64-encoded in v1alpha1, and plain PEM in documents.</summary>
    public static string Decode(string text) =>
        (text.StartsWith("LS0tLS1CRUdJTi", StringComparison.Ordinal) ? Base64Text.Decode(text) ?? text : text).Trim();
}
