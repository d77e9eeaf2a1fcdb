using System.Globalization;
using Slipway.MachineConfig.Documents;
using YamlDotNet.RepresentationModel;

namespace Slipway.MachineConfig.Patching;

/// <summary>
/// Extracts every <c>$patch: delete</c> from a patch document, removes the maps and lists that contain nothing else, and reports whether
/// anything is left to merge (pkg/machinery/config/configloader/internal/decoder/delete.go).
/// </summary>
internal sealed class DeleteExtractor(PatchFindings findings)
{
    private const string Directive = "$patch";

    private readonly List<string> _path = [];
    private readonly List<DeleteSelector> _selectors = [];
    private YamlMappingNode _root = new();

    /// <summary>Returns the delete directives of <paramref name="root"/> in order, and removes them from the document.</summary>
    /// <param name="isEmpty">
    /// True when the document contains nothing but its version, kind or name after the directives are removed.
    /// </param>
    public IReadOnlyList<DeleteSelector> Extract(YamlMappingNode root, out bool isEmpty)
    {
        _root = root;
        isEmpty = Map(root, inList: false) || IsBare(root);
        return _selectors;
    }

    private static bool IsBare(YamlMappingNode root) =>
        root.Children.All(pair => pair.Key.KeyText() is "version" or "kind" or "name" && pair.Value is YamlScalarNode);

    /// <summary>Returns true when the node must be removed from its parent.</summary>
    private bool Visit(YamlNode node, bool inList) =>
        node switch
        {
            YamlMappingNode map => Map(map, inList),
            YamlSequenceNode list => List(list),
            _ => false,
        };

    private bool Map(YamlMappingNode map, bool inList)
    {
        HashSet<YamlNode>? removed = null;
        foreach (var (key, value) in map.Children.ToList())
        {
            if (IsDirective(key, value))
            {
                Prune();
                Select(map, inList);
                return true;
            }

            _path.Add(key.KeyText());
            if (Visit(value, inList: false))
            {
                (removed ??= []).Add(key);
            }

            _path.RemoveAt(_path.Count - 1);
        }

        Prune();
        return removed is not null && map.Children.Count == 0;

        void Prune()
        {
            if (removed is not null)
            {
                map.ReplaceValues((key, value) => removed.Contains(key) ? null : value);
            }
        }
    }

    private bool List(YamlSequenceNode list)
    {
        var removed = false;
        var index = 0;
        while (index < list.Children.Count)
        {
            _path.Add(string.Create(CultureInfo.InvariantCulture, $"[{index}]"));
            if (Visit(list.Children[index], inList: true))
            {
                list.Children.RemoveAt(index);
                removed = true;
            }
            else
            {
                index++;
            }

            _path.RemoveAt(_path.Count - 1);
        }

        return removed && list.Children.Count == 0;
    }

    private static bool IsDirective(YamlNode key, YamlNode value) =>
        key.KeyText() == Directive && value is YamlScalarNode { Value: "delete" };

    private void Select(YamlMappingNode map, bool inList)
    {
        var at = map.Children.First(pair => IsDirective(pair.Key, pair.Value)).Key;
        var path = string.Join('.', _path).Replace(".[", "[", StringComparison.Ordinal);
        if (!inList && _path.Any(step => step.StartsWith('[')))
        {
            findings.Error(
                at,
                path,
                "a key inside a list element cannot be deleted",
                hint: "delete the whole element and add it again in the same patch"
            );
            return;
        }

        if (Identify(at, path) is not { } identity)
        {
            return;
        }

        string? key = null,
            text = "";
        if (inList)
        {
            var pair = map.Children.FirstOrDefault(candidate => !IsDirective(candidate.Key, candidate.Value));
            if (pair.Key is null)
            {
                findings.Error(
                    at,
                    path,
                    "the element to delete is not named",
                    "one simple key next to $patch: delete, such as interface: eth0"
                );
                return;
            }

            key = pair.Key.KeyText();
            text = pair.Value.Text() ?? "";
        }

        _selectors.Add(new DeleteSelector(identity, [.. _path], key, text!, at));
    }

    /// <summary>
    /// Returns the apiVersion, kind and name of the patch document. Like Talos, this does not check whether the kind supports names.
    /// </summary>
    private (string, string, string?)? Identify(YamlNode at, string path)
    {
        var apiVersion = _root.Find("apiVersion").TextOrNothing();
        var kind = _root.Find("kind").TextOrNothing();
        var name = _root.Find("name").TextOrNothing() is { Length: > 0 } text ? text : null;
        if (_path.Count == 0 && (apiVersion.Length == 0 || kind.Length == 0))
        {
            findings.Error(
                at,
                path,
                "the document to delete has no kind and apiVersion; the v1alpha1 document itself cannot be deleted",
                "apiVersion and kind next to $patch: delete"
            );
            return null;
        }

        if (apiVersion.Length == 0 != (kind.Length == 0))
        {
            findings.Error(at, path, "a document needs kind and apiVersion, or neither of them");
            return null;
        }

        return kind.Length == 0 ? ("", ConfigDocument.LegacyKind, name) : (apiVersion, kind, name);
    }
}
