using System.ComponentModel;
using Slipway.Core.Spec.Keys;
using Slipway.Core.Spec.Reading;
using Slipway.MachineConfig.Yaml;
using YamlDotNet.Core.Events;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Spec;

/// <summary>Changes one value in the text of a cluster.yaml and leaves everything else, comments included, as it was written.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class SpecText
{
    /// <summary>Sets <c>xdp.mode</c>.</summary>
    /// <returns>Null if the text cannot be parsed or edited safely. Reading the spec reports any parse errors.</returns>
    public static string? WithXdpMode(string file, string text, FilterMode mode) =>
        SetValue(file, text, "xdp", "mode", YamlScalars.Write(XdpKeys.Mode.Write(mode)!.GetValue<string>()));

    /// <summary>Sets a flag of the section <c>policies</c>, such as <c>audit</c>.</summary>
    /// <returns>Null if the text cannot be edited safely.</returns>
    internal static string? WithPolicyFlag(string file, string text, string key, bool value) =>
        SetValue(file, text, "policies", key, value ? "true" : "false");

    private static string? SetValue(string file, string text, string section, string key, string value)
    {
        if (YamlText.Load(file, text, new List<Diagnostic>()) is not [YamlMappingNode root])
        {
            return null;
        }

        var newLine = text.Contains("\r\n", StringComparison.Ordinal) ? "\r\n" : "\n";
        var places = new YamlTextPositions(text);
        var entry = $"{key}: {value}";
        switch (root.Find(section))
        {
            case YamlMappingNode mapping when mapping.Find(key) is { } current:
                // Changing an anchored value would also change its aliases.
                return current is YamlScalarNode { Anchor.IsEmpty: true, Value.Length: > 0 }
                    ? text[..places.Index(current.Start)] + value + text[places.Index(current.End)..]
                    : null;
            case YamlMappingNode mapping:
                return AddEntry(text, mapping, entry);
            case null when root.Style != MappingStyle.Flow && !MergeKeys.Inherits(root, section):
                return $"{text.TrimEnd('\r', '\n')}{newLine}{section}:{newLine}  {entry}{newLine}";
            default:
                return null;
        }
    }

    /// <summary>Adds an entry in the mapping's own style. The entry goes first, or second if the first key is 'name'.</summary>
    internal static string AddEntry(string text, YamlMappingNode map, string entry)
    {
        var places = new YamlTextPositions(text);
        if (map.Children.Count == 0)
        {
            return text.Insert(places.End(map) - 1, entry);
        }

        var keys = map.Children.Keys.ToList();
        var next = keys is [var first, var second, ..] && first.Text() == "name" ? second : keys[0];
        var at = places.Index(next.Start);
        var indent = new string(' ', (int)next.Start.Column - 1);
        return map.Style == MappingStyle.Flow ? text.Insert(at, $"{entry}, ") : text.Insert(at, entry + LineEnding(text) + indent);
    }

    internal static string LineEnding(string text) => text.Contains("\r\n", StringComparison.Ordinal) ? "\r\n" : "\n";
}
