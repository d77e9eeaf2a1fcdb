using Slipway.Core.Spec.Reading;
using Slipway.MachineConfig.Yaml;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Spec.Editing;

/// <summary>Adds profiles to the text of a cluster.yaml, and leaves everything else as it was written.</summary>
internal static class ProfileStanzas
{
    private const string Key = "profiles";

    /// <param name="text">A spec whose last node was just added. A new key <c>profiles</c> goes after that node.</param>
    /// <param name="stanza">The key <c>profiles</c> and its entries in block style, indented by two spaces.</param>
    /// <returns>Null if the text has a form that cannot be edited safely.</returns>
    public static string? Add(string file, string text, string stanza)
    {
        if (Load(file, text) is not { Style: not MappingStyle.Flow, Start.Column: 1 } root || MergeKeys.Inherits(root, Key))
        {
            return null;
        }

        var places = new YamlTextPositions(text);
        var entries = stanza.TrimEnd('\n').Split('\n').Skip(1);
        switch (root.Find(Key))
        {
            case null:
                return InsertLines(text, places.LineEnd(places.End(root["nodes"])), $"\n{stanza}");
            case YamlMappingNode { Style: MappingStyle.Flow } profiles:
                return SpecText.AddEntry(text, profiles, WriteOnOneLine((YamlMappingNode)Load(file, stanza)![Key]));
            case YamlMappingNode profiles:
                // Insert the new entries before the existing ones, because the end of the last entry is unknown if that entry is an alias.
                var indent = new string(' ', (int)profiles.Children.Keys.First().Start.Column - 1);
                var key = root.Children.Keys.First(key => key.Text() == Key);
                var lines = entries.Select(line => $"{indent}{line[2..]}\n");
                return InsertLines(text, places.LineEnd(places.Index(key.Start)), string.Concat(lines));
            default:
                return null;
        }
    }

    private static YamlMappingNode? Load(string file, string text) =>
        YamlText.Load(file, text, new List<Diagnostic>()) is [YamlMappingNode root] ? root : null;

    private static string InsertLines(string text, int index, string lines)
    {
        var lineBreak = text[index - 1] == '\n' ? "" : "\n";
        return text.Insert(index, (lineBreak + lines).ReplaceLineEndings(SpecText.LineEnding(text)));
    }

    /// <summary>Writes the entries of a mapping in flow style, without the outer braces.</summary>
    private static string WriteOnOneLine(YamlMappingNode map) =>
        string.Join(", ", map.Children.Select(entry => $"{entry.Key.Text()}: {WriteValue(entry.Value)}"));

    private static string WriteValue(YamlNode value) =>
        value switch
        {
            YamlMappingNode map => $"{{{WriteOnOneLine(map)}}}",
            YamlScalarNode { Style: ScalarStyle.Plain } plain => plain.Value!,
            _ => YamlOutput.Quote(value.Text()!),
        };
}
