using Slipway.MachineConfig.Comparing;
using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Documents;
using YamlDotNet.RepresentationModel;

namespace Slipway.MachineConfig;

/// <summary>
/// Compares machine configs as Talos decodes them. Key order, quotes, comments and document order are ignored, and an empty value equals a
/// missing value wherever Talos does not distinguish them.
/// </summary>
/// <example>
/// Lists what differs between two configs:
/// <code>
/// var before = "version: v1alpha1\nmachine: {install: {disk: /dev/sda}}";
/// var after = "version: v1alpha1\nmachine: {install: {disk: /dev/sdb}}";
/// foreach (var change in ConfigDiff.Between(before, after))
/// {
///     Console.WriteLine($"{change.Path} was {change.Before}"); // machine.install.disk was /dev/sda
/// }
/// </code>
/// </example>
public static class ConfigDiff
{
    /// <summary>
    /// Returns the changes that turn <paramref name="before"/> into <paramref name="after"/>. Documents follow the order of the first
    /// config, with added documents last; changes within a document follow its field order. Secrets appear as <c>***</c>, even when they
    /// differ.
    /// </summary>
    /// <exception cref="BadInputException">The texts differ, and one of them is not a machine config.</exception>
    public static IReadOnlyList<ConfigChange> Between(string before, string after) => [.. Compare(before, after).Select(one => one.Change)];

    /// <summary>The changes of <see cref="Between"/>, each with its values in full.</summary>
    internal static IReadOnlyList<ChangedNode> Compare(string before, string after)
    {
        // Most nodes report exactly the text that was applied, so parsing can be skipped.
        if (before == after)
        {
            return [];
        }

        var left = MachineConfigText.ReadSharedOrThrow("before", before);
        var right = MachineConfigText.ReadSharedOrThrow("after", after).ToDictionary(document => document.Identity);
        var changes = new List<ChangedNode>();
        foreach (var document in left)
        {
            if (right.Remove(document.Identity, out var counterpart))
            {
                new DocumentComparer(document.Label, changes).Compare(document, counterpart);
            }
            else
            {
                changes.Add(Whole(ChangeKind.Removed, document));
            }
        }

        changes.AddRange(right.Values.Select(document => Whole(ChangeKind.Added, document)));
        return UnmovedSettings.Mark(MovedSettings.Mark(changes));
    }

    /// <summary>
    /// Creates the change for an added or removed document. The value omits the keys that already appear in
    /// <see cref="ConfigDocument.Label"/>.
    /// </summary>
    private static ChangedNode Whole(ChangeKind kind, ConfigDocument document)
    {
        var content = new YamlMappingNode(
            document.Root.Children.Where(pair => document.IsLegacy || pair.Key.KeyText() is not ("apiVersion" or "kind" or "name"))
        )
        {
            Style = document.Root.Style,
        };
        var field = FieldRedactionRule.Document(document.Kind);
        var text = DiffValueFormatter.Write(content, field);
        var change = new ConfigChange
        {
            Kind = kind,
            Document = document.Label,
            Path = "",
        };
        return kind == ChangeKind.Added
            ? new ChangedNode(change with { After = text }, Before: null, After: content) { Field = field }
            : new ChangedNode(change with { Before = text }, Before: content, After: null) { Field = field };
    }
}
