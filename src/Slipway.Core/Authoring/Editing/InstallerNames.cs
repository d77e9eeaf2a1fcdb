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

    /// <summary>
    /// Returns the text with the installers set. Writes them to the nodes' profile where possible, so that nodes added later get the
    /// installer too.
    /// </summary>
    /// <param name="installers">The installers, by node name.</param>
    /// <returns>Null if the text has a form that cannot be edited, or if every possible edit would affect other nodes.</returns>
    public static string? With(string file, string text, IReadOnlyDictionary<string, InstallerName> installers)
    {
        if (SpecReader.ReadForInstallers(file, text).Spec is not { } spec)
        {
            return null;
        }

        return Edit(inProfiles: true) ?? Edit(inProfiles: false);

        string? Edit(bool inProfiles)
        {
            var edited = text;
            foreach (var (place, name) in ListEdits(spec, installers, inProfiles).Distinct())
            {
                edited = Write(file, edited, place, name);
                if (edited is null)
                {
                    return null;
                }
            }

            // Anchors and aliases can carry a change to other nodes, so check the result.
            var after = SpecReader.ReadForInstallers(file, edited).Spec;
            return after is not null && HasExpectedInstallers(spec, after, installers) ? edited : null;
        }
    }

    private static IEnumerable<(Place Place, InstallerName Name)> ListEdits(
        ClusterSpec spec,
        IReadOnlyDictionary<string, InstallerName> installers,
        bool inProfiles
    )
    {
        foreach (var (index, node) in spec.Nodes.Index())
        {
            if (installers.TryGetValue(node.Name, out var name))
            {
                var usesProfile = inProfiles && FitsProfile(spec, node, installers);
                var place = usesProfile ? new Place(node.Profile, Node: -1) : new Place(Profile: null, index);
                yield return (place, name);
            }
        }
    }

    /// <summary>True if the named nodes have their new installers, and all other nodes have kept theirs.</summary>
    private static bool HasExpectedInstallers(ClusterSpec before, ClusterSpec after, IReadOnlyDictionary<string, InstallerName> installers)
    {
        var expected = before.Nodes.Select(node => installers.GetValueOrDefault(node.Name) ?? SelectInstaller(before, node));
        return expected.Zip(after.Nodes).All(pair => pair.First == SelectInstaller(after, pair.Second));
    }

    private static InstallerName SelectInstaller(ClusterSpec spec, NodeSpec node)
    {
        var image = NodeImage.Select(spec, node);
        return image.Archive is { } archive ? new(archive, IsArchive: true) : new(image.Reference, IsArchive: false);
    }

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

    private static string? Write(string file, string text, Place place, InstallerName name)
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

        var current = place.Profile is null ? (root.Find("nodes") as YamlSequenceNode)?[place.Node] : root;
        string[] path = place.Profile is null ? ["talos"] : ["profiles", place.Profile];
        for (var depth = 0; current is YamlMappingNode map; depth++)
        {
            if (depth == path.Length)
            {
                return Replace(file, text, map, place, name);
            }

            if (map.Find(path[depth]) is null && !MergeKeys.Inherits(map, path[depth]))
            {
                var nested = path[depth..].Reverse().Aggregate(name.ToString(), (inner, key) => $"{key}: {{{inner}}}");
                return SpecText.AddEntry(text, map, nested);
            }

            current = map.Find(path[depth]);
        }

        return null;
    }

    private static string? Replace(string file, string text, YamlMappingNode map, Place place, InstallerName name)
    {
        var places = new YamlTextPositions(text);
        var entries = map
            .Children.Select(entry => (Key: entry.Key.Text(), Start: places.Index(entry.Key.Start), End: places.End(entry.Value)))
            .ToList();
        var same = entries.FindIndex(entry => entry.Key == name.Key);
        var archive = entries.FindIndex(entry => entry.Key == ArchiveKey);
        if (same >= 0 && archive >= 0 && same != archive)
        {
            // An archive takes precedence over an image, so remove its entry first.
            var (start, end) =
                archive + 1 < entries.Count
                    ? (entries[archive].Start, entries[archive + 1].Start)
                    : (entries[archive - 1].End, entries[archive].End);
            return start < end ? Write(file, text[..start] + text[end..], place, name) : null;
        }

        var index = same >= 0 ? same : archive;
        if (index < 0)
        {
            return SpecText.AddEntry(text, map, name.ToString());
        }

        var replaced = entries[index];
        return replaced.Start < replaced.End ? text[..replaced.Start] + name + text[replaced.End..] : null;
    }

    /// <summary>Where an installer is written: in the profile, or in the node at this index if the profile is null.</summary>
    private sealed record Place(string? Profile, int Node);
}
