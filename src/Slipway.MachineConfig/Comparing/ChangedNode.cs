using Slipway.MachineConfig.Documents;
using YamlDotNet.RepresentationModel;

namespace Slipway.MachineConfig.Comparing;

/// <summary>A difference in its redacted form for display, together with its two unredacted values.</summary>
internal sealed record ChangedNode(ConfigChange Change, YamlNode? Before, YamlNode? After)
{
    /// <summary>The redaction rule that determines which parts of the two values may be shown.</summary>
    public required FieldRedactionRule Field { get; init; }

    /// <summary>The value that was added or removed; null when it was changed.</summary>
    public YamlNode? Node => Change.Kind == ChangeKind.Changed ? null : Before ?? After;

    /// <summary>
    /// Lists the individual settings in this difference, which may add or remove a whole map or document. A list counts as one setting.
    /// </summary>
    /// <returns>At least one setting, with its path in the document; null for a side that lacks it.</returns>
    public IEnumerable<(string Path, Sensitive? Before, Sensitive? After)> ListSettings()
    {
        var before = ListValues(Before, Change.Path).ToLookup(one => one.Path, one => one.Value);
        var after = ListValues(After, Change.Path).ToLookup(one => one.Path, one => one.Value);
        return before
            .Concat(after)
            .Select(values => values.Key)
            .Distinct()
            .Select(path => (path, before[path].FirstOrDefault(), after[path].FirstOrDefault()));
    }

    private static IEnumerable<(string Path, Sensitive Value)> ListValues(YamlNode? node, string path) =>
        node switch
        {
            null => [],
            YamlMappingNode { Children.Count: > 0 } map => map.Children.SelectMany(pair =>
                ListValues(pair.Value, $"{path}{(path.Length == 0 ? "" : ".")}{SecretText.Mask(pair.Key.KeyText())}")
            ),
            _ => [(path, new Sensitive(node.Text() ?? ConfigWriter.WriteFlow(node)))],
        };
}
