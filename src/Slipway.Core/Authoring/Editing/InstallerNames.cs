using System.ComponentModel;
using Slipway.Core.Installers;
using Slipway.Core.Spec.Reading;
using Slipway.MachineConfig.Yaml;
using YamlDotNet.Core.Events;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Spec.Editing;

/// <summary>An installer as cluster.yaml names it: an image reference, or the path of an archive.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record InstallerName(string Value, bool IsArchive)
{
    public string Key => IsArchive ? InstallerNames.ArchiveKey : "installer";

    public override string ToString() => $"{Key}: {YamlOutput.Quote(Value)}";
}

/// <summary>Writes the installers of nodes into the text of a cluster.yaml. Everything else stays as it was written.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class InstallerNames
{
    internal const string ArchiveKey = "installerArchive";

    /// <summary>Prefers the nodes' profile, so that nodes that are added later get the installer too.</summary>
    /// <param name="installers">By the name of the node.</param>
    /// <returns>Null when the text has a form that cannot be edited, or no place that would leave the other nodes as they are.</returns>
    public static string? With(string file, string text, IReadOnlyDictionary<string, InstallerName> installers)
    {
        if (SpecReader.ReadForInstallers(file, text).Spec is not { } spec)
        {
            return null;
        }

        return Edit(inProfiles: true) ?? Edit(inProfiles: false);

        string? Edit(bool inProfiles)
        {
            var edited = spec
                .Nodes.Index()
                .Where(node => installers.ContainsKey(node.Item.Name))
                .Select(node =>
                    (
                        Place: inProfiles && FitsProfile(spec, node.Item, installers) ? (node.Item.Profile, -1) : (null, node.Index),
                        Name: installers[node.Item.Name]
                    )
                )
                .Distinct()
                .Aggregate((string?)text, (so, edit) => so is null ? null : Write(file, so, edit.Place, edit.Name));
            // Anchors and aliases can carry a change to other nodes, so the result decides.
            return
                edited is not null
                && SpecReader.ReadForInstallers(file, edited).Spec is { } after
                && spec.Nodes.Zip(after.Nodes)
                    .All(node => Chosen(after, node.Second) == (installers.GetValueOrDefault(node.First.Name) ?? Chosen(spec, node.First)))
                ? edited
                : null;
        }
    }

    private static InstallerName Chosen(ClusterSpec spec, NodeSpec node) =>
        NodeImage.Select(spec, node) is var image && image.Archive is { } archive ? new(archive, true) : new(image.Reference, false);

    private static bool FitsProfile(ClusterSpec spec, NodeSpec node, IReadOnlyDictionary<string, InstallerName> installers) =>
        node.Profile is not null
        && !HasOwnSettings(node)
        && spec.Nodes.Where(other => other.Profile == node.Profile && (other.InstallerImage ?? other.InstallerArchive) is null)
            .All(other => installers.TryGetValue(other.Name, out var name) && (HasOwnSettings(other) || name == installers[node.Name]));

    private static bool HasOwnSettings(NodeSpec node) =>
        node
            is not {
                Talos: null,
                SecureBoot: null,
                Extensions.Count: 0,
                KernelArgs.Count: 0,
                InstallerImage: null,
                InstallerArchive: null
            };

    /// <param name="place">A profile, or else the index of a node.</param>
    private static string? Write(string file, string text, (string? Profile, int Node) place, InstallerName name)
    {
        if (YamlText.Load(file, text, new List<Diagnostic>()) is not [YamlMappingNode root])
        {
            return null;
        }

        if (
            place.Profile is not null
            && root.Find("profiles") is null
            && !MergeKeys.Inherits(root, "profiles")
            && root.Style != MappingStyle.Flow
        )
        {
            var lines = $"{(text.EndsWith('\n') ? "" : "\n")}profiles:\n  {place.Profile}:\n    {name}\n";
            return text + lines.ReplaceLineEndings(SpecText.LineEnding(text));
        }

        var start = place.Profile is null ? (root.Find("nodes") as YamlSequenceNode)?[place.Node] : root;
        string[] path = place.Profile is null ? ["talos"] : ["profiles", place.Profile];
        for (var depth = 0; start is YamlMappingNode map; start = map.Find(path[depth++]))
        {
            if (depth == path.Length)
            {
                return Replace(file, text, map, place, name);
            }

            if (map.Find(path[depth]) is null && !MergeKeys.Inherits(map, path[depth]))
            {
                return SpecText.AddEntry(
                    text,
                    map,
                    path[depth..].Reverse().Aggregate(name.ToString(), (inner, key) => $"{key}: {{{inner}}}")
                );
            }
        }

        return null;
    }

    private static string? Replace(string file, string text, YamlMappingNode map, (string?, int) place, InstallerName name)
    {
        var places = new YamlPlaces(text);
        var entries = map
            .Children.Select(entry => (Key: entry.Key.Text(), Start: places.Index(entry.Key.Start), End: places.End(entry.Value)))
            .ToList();
        var same = entries.FindIndex(entry => entry.Key == name.Key);
        var archive = entries.FindIndex(entry => entry.Key == ArchiveKey);
        if (same >= 0 && archive >= 0 && same != archive)
        {
            // An archive beside an image goes before it.
            var (start, end) =
                archive + 1 < entries.Count
                    ? (entries[archive].Start, entries[archive + 1].Start)
                    : (entries[archive - 1].End, entries[archive].End);
            return start < end ? Write(file, text[..start] + text[end..], place, name) : null;
        }

        return (same >= 0 ? same : archive) is not (>= 0 and var index) ? SpecText.AddEntry(text, map, name.ToString())
            : entries[index].Start < entries[index].End ? text[..entries[index].Start] + name + text[entries[index].End..]
            : null;
    }
}
