using System.ComponentModel;
using System.Text.RegularExpressions;
using Slipway.Core.Spec.Reading;
using Slipway.MachineConfig.Yaml;
using YamlDotNet.Core.Events;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Spec.Editing;

/// <summary>
/// Adds, changes and removes single nodes in the text of a cluster.yaml, and preserves everything else byte for byte. The methods return
/// null for an unsupported YAML layout; the operator must then edit the file by hand.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static partial class NodeStanzas
{
    /// <summary>Removes the nodes from the text, including the comments inside their entries. Comments above an entry are kept.</summary>
    public static string? Without(string file, string text, IReadOnlyCollection<string> names)
    {
        var before = text;
        foreach (var name in names)
        {
            if (FindLines(file, text, name) is not var (start, end))
            {
                return null;
            }

            text = text.Remove(start, end - start);
        }

        return KeepsOthers(file, before, text, names) ? text : null;
    }

    /// <param name="stanza">Whole lines of a list item, as <c>slipway init</c> writes it: with its dash in column 3.</param>
    public static string? With(string file, string text, string stanza)
    {
        if (Nodes(file, text) is not { Children.Count: > 0 } nodes || nodes.Style == SequenceStyle.Flow)
        {
            return null;
        }

        var places = new YamlTextPositions(text);
        if (Dash(text, places, nodes.Children[^1]) is not { } dash)
        {
            return null;
        }

        var indent = new string(' ', dash - places.LineStart(dash));
        var ending = text.Contains("\r\n", StringComparison.Ordinal) ? "\r\n" : "\n";
        var lines = stanza.TrimEnd('\n').Split('\n').Select(line => indent + line[Math.Min(2, line.Length)..] + ending);
        var end = places.LineEnd(places.End(nodes.Children[^1]));
        return text.Insert(end, (text[end - 1] == '\n' ? "" : ending) + string.Concat(lines));
    }

    /// <summary>Returns the text with new values for some keys of a node.</summary>
    /// <param name="values">
    /// The new values by key; a dotted key such as <c>interface.name</c> is a nested key. Each value is single-line YAML.
    /// </param>
    public static string? Changed(string file, string text, string name, IReadOnlyList<(string Key, string Value)> values)
    {
        var before = text;
        foreach (var (key, value) in values)
        {
            if (Find(file, text, name) is not { } found || Set(text, found.Places, found.Node, key.Split('.'), value) is not { } changed)
            {
                return null;
            }

            text = changed;
        }

        return KeepsOthers(file, before, text, [name]) ? text : null;
    }

    /// <summary>Returns the text without the comments in which 'init' or 'node add' has listed the disks of the node's machine.</summary>
    internal static string WithoutDiskComments(string file, string text, string name) =>
        FindLines(file, text, name) is var (start, end) ? text[..start] + DiskComment().Replace(text[start..end], "") + text[end..] : text;

    /// <summary>Returns the text with another value for a top-level key.</summary>
    /// <param name="value">YAML that fits into one line.</param>
    internal static string? WithClusterKey(string file, string text, string key, string value) =>
        YamlText.Load(file, text, new List<Diagnostic>()) is [YamlMappingNode root] && root.Find(key) is not { Anchor.IsEmpty: false }
            ? Set(text, new YamlTextPositions(text), root, [key], value)
            : null;

    /// <summary>
    /// True if the edit left the other nodes unchanged. A YAML anchor can propagate a change to other nodes, and removing an anchor breaks
    /// its aliases.
    /// </summary>
    private static bool KeepsOthers(string file, string before, string after, IReadOnlyCollection<string> edited)
    {
        return before == after || (Others(before) is { } old && Others(after) is { } now && old.SequenceEqual(now));

        IEnumerable<string>? Others(string text) =>
            YamlText.Load(file, text, new List<Diagnostic>()) is [var root]
                ? MergeKeys
                    .Resolve(file, root, [])
                    .FindPath("nodes")
                    .Maps()
                    .Where(node => !edited.Contains(node.Find("name").TextOrNothing()))
                    .Select(node => ConfigWriter.Write((YamlMappingNode)node.Copy()))
                : null;
    }

    private static string? Set(string text, YamlTextPositions places, YamlMappingNode map, ReadOnlySpan<string> keys, string value)
    {
        if (map.Children.TryGetValue(new YamlScalarNode(keys[0]), out var old))
        {
            if (keys.Length > 1)
            {
                return old is YamlMappingNode inner ? Set(text, places, inner, keys[1..], value) : null;
            }

            var name = keys[0];
            var key = map.Children.Keys.First(key => key is YamlScalarNode scalar && scalar.Value == name);
            var start = places.End(key);
            var end = places.End(old);
            return string.Concat(text.AsSpan(0, start), $": {value}", text.AsSpan(Math.Max(start, end)));
        }

        if (keys.Length > 1 || map.Children.Count == 0)
        {
            return null;
        }

        // Insert after the first entry, in the mapping's own style. Skip aliases, because their value is located elsewhere in the text.
        var first = map.Children.FirstOrDefault(entry => entry.Value.Anchor.IsEmpty && entry.Key.KeyText() != "<<", map.Children.First());
        var at = places.End(first.Value);
        var separator = map.Style == MappingStyle.Flow ? ", " : "\n" + new string(' ', (int)first.Key.Start.Column - 1);
        if (map.Style != MappingStyle.Flow)
        {
            // Insert after any trailing comment on the line.
            at = text.IndexOf('\n', at) is >= 0 and var end ? end : text.Length;
        }

        return text.Insert(at, $"{separator}{keys[0]}: {value}");
    }

    private static (YamlTextPositions Places, YamlMappingNode Node)? Find(string file, string text, string name) =>
        Nodes(file, text) is { } nodes
        && nodes.Style != SequenceStyle.Flow
        && nodes.Children.OfType<YamlMappingNode>().FirstOrDefault(node => node.Find("name").Text() == name) is { } found
            ? (new YamlTextPositions(text), found)
            : null;

    /// <summary>Finds the lines of a node's entry, with the comments at its end.</summary>
    private static (int Start, int End)? FindLines(string file, string text, string name)
    {
        if (Find(file, text, name) is not { } found || Dash(text, found.Places, found.Node) is not { } dash)
        {
            return null;
        }

        var start = found.Places.LineStart(dash);
        var end = found.Places.LineEnd(found.Places.End(found.Node));
        while (end < text.Length && IsCommentBehind(text, end, column: dash - start))
        {
            end = found.Places.LineEnd(end);
        }

        return (start, end);
    }

    private static YamlSequenceNode? Nodes(string file, string text) =>
        YamlText.Load(file, text, new List<Diagnostic>()) is [YamlMappingNode root] ? root.Find("nodes") as YamlSequenceNode : null;

    /// <summary>
    /// Returns the index of the dash before a list item; null if anything but whitespace precedes the dash on its line or separates it from
    /// the item.
    /// </summary>
    private static int? Dash(string text, YamlTextPositions places, YamlNode item)
    {
        var at = places.Index(item.Start) - 1;
        while (at >= 0 && char.IsWhiteSpace(text[at]))
        {
            at--;
        }

        return at >= 0 && text[at] == '-' && string.IsNullOrWhiteSpace(text[places.LineStart(at)..at]) ? at : null;
    }

    /// <summary>True if a line is a comment that is indented deeper than the list's dashes, and so belongs to the item above it.</summary>
    private static bool IsCommentBehind(string text, int start, int column)
    {
        var at = start;
        while (at < text.Length && text[at] == ' ')
        {
            at++;
        }

        return at < text.Length && text[at] == '#' && at - start > column;
    }

    /// <summary>Matches a disk that was not selected for Talos, and proposed data disks that are still commented out.</summary>
    [GeneratedRegex(
        @"^ *(# not selected: /dev/.*\n|(# To use these disks, .*\n( *# .*\n)? *)?#disks:\r?\n( *#  \w+: \{(serial|wwid): .*\n)+)",
        RegexOptions.Multiline
    )]
    private static partial Regex DiskComment();
}
