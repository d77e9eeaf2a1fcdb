using Slipway.Core.Configs.Generation;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Importing.Tools;

/// <summary>Removes the settings that have become keys of the spec from a tool's patches. The tool's own files are never changed.</summary>
internal sealed class ToolPatches(YamlMappingNode spec, ToolDraft draft)
{
    private readonly Dictionary<string, List<YamlMappingNode>> _documents = [];

    public IEnumerable<YamlMappingNode> Nodes => spec.Find("nodes").Maps();

    /// <summary>Returns the documents of a node's patches, in order, for editing. Nodes that share a patch get the same objects.</summary>
    public List<YamlMappingNode> GetDocuments(YamlMappingNode node) => [.. ToolDraft.PatchesOf(spec, node).SelectMany(Load)];

    /// <summary>True if a patch that cannot be edited, such as an encrypted or a JSON patch, may contain one of these words.</summary>
    public bool MayHide(YamlMappingNode node, params string[] words) =>
        ToolDraft
            .PatchesOf(spec, node)
            .Where(path => Load(path).Count == 0)
            .Select(draft.Read)
            .Any(text => text.Length == 0 || words.Any(word => text.Contains(word, StringComparison.Ordinal)));

    /// <summary>Removes the value at a dotted path, and the parents that this leaves empty.</summary>
    public static void Remove(YamlMappingNode map, string path)
    {
        var keys = path.Split('.', 2);
        if (keys.Length == 1)
        {
            map.Put(path, null);
        }
        else if (map.FindPath(path) is not null && map.Find(keys[0]) is YamlMappingNode child)
        {
            Remove(child, keys[1]);
            map.Put(keys[0], child.Children.Count > 0 ? child : null);
        }
    }

    public static bool HasOnly(YamlMappingNode map, params string[] keys) => map.Children.Keys.All(key => keys.Contains(key.KeyText()));

    /// <summary>Empties a document that has no settings left, so that it is not written.</summary>
    public static void ClearIfBare(YamlMappingNode document)
    {
        if (HasOnly(document, "apiVersion", "kind", "name"))
        {
            document.Children.Clear();
        }
    }

    /// <summary>Replaces each edited patch in the spec with a copy, or with nothing if no setting is left.</summary>
    public void Save()
    {
        var copies = _documents.Keys.Where(IsEdited).ToList().ToDictionary(path => path, KeepCopy);
        foreach (var node in Nodes)
        {
            Replace(node, "patches");
        }

        if (spec.Find("patches") is YamlMappingNode shared)
        {
            shared.Children.Keys.ToList().ForEach(group => Replace(shared, group.KeyText()));
            spec.Put("patches", shared.Children.Count > 0 ? shared : null);
        }

        void Replace(YamlMappingNode owner, string key)
        {
            var paths = owner.Find(key).Texts().Select(path => copies.GetValueOrDefault(path, path)).OfType<string>().ToList();
            owner.Put(key, paths.Count > 0 ? YamlBuilder.Texts(paths) : null);
        }
    }

    private List<YamlMappingNode> Load(string path)
    {
        if (!_documents.TryGetValue(path, out var documents))
        {
            documents = Parse(path);
            _documents[path] = documents;
        }

        return documents;
    }

    /// <summary>
    /// Parses a patch for editing. Returns no documents if the patch contains a placeholder, because an edited copy would lose the comment
    /// that marks the patch as unfinished.
    /// </summary>
    private List<YamlMappingNode> Parse(string path) =>
        draft.Read(path).Contains(Placeholders.Disk, StringComparison.Ordinal)
            ? []
            : [.. draft.Documents(path).Select(document => (YamlMappingNode)document.Copy())];

    private bool IsEdited(string path) =>
        !_documents[path].Select(ConfigWriter.Write).SequenceEqual(Parse(path).Select(ConfigWriter.Write));

    private string? KeepCopy(string path)
    {
        var documents = _documents[path].FindAll(document => document.Children.Count > 0);
        if (draft.Output.Files.ContainsKey(path))
        {
            draft.Rewrite(path, documents);
            return documents.Count > 0 ? path : null;
        }

        var copy = documents.Count > 0 ? draft.Keep($"{ToolDraft.Stem(path)}-remainder", documents) : null;
        if (copy is not null && draft.Output.PatchGroups.TryGetValue(path, out var group))
        {
            draft.Output.PatchGroups[copy] = group;
        }

        var rest = copy is null ? "" : $" and {copy}";
        draft.Output.Note($"{path} is not used: its settings are now in cluster.yaml{rest}");
        return copy;
    }
}
