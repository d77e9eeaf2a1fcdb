using Slipway.Core.Configs.Generation;
using Slipway.MachineConfig.Documents;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Importing.Tools;

/// <summary>Resolves the values of talconfig.yaml that may name a file as "@path": patches, machine files and inline manifests.</summary>
internal static class TalhelperFiles
{
    /// <summary>Marks each encrypted value in all formats of sops.</summary>
    private const string SopsMark = "ENC[AES256_GCM,";

    /// <summary>Copies a list and puts the content of each named file in (talhelper: pkg/substitute/contentsubst.go).</summary>
    /// <param name="key">The key of the content in each entry.</param>
    public static YamlNode? WithContents(YamlNode? list, string key, ToolDraft draft)
    {
        var copy = list?.Copy();
        foreach (var entry in copy.Maps())
        {
            var expands = !new ForeignMap(entry, "").IsTrue("skipEnvsubst");
            // Talos does not know this key.
            entry.Put("skipEnvsubst", null);
            if (entry.Find(key).Text() is ['@', .. var path] && Content(path.Trim(), expands, draft) is { } content)
            {
                entry.Put(key, Tree.Text(content));
            }
        }

        return copy;
    }

    public static List<string> Patches(IReadOnlyList<string> patches, string name, ToolDraft draft) =>
        [
            .. patches.Select(
                (patch, index) =>
                    patch.StartsWith('@')
                        ? PatchFile(patch[1..], draft)
                        : draft.Keep(patches.Count == 1 ? name : $"{name}-{index + 1}", patch)
            ),
        ];

    /// <summary>A file stays where it is, unless it has variables: these are talhelper's alone.</summary>
    private static string PatchFile(string path, ToolDraft draft) =>
        draft.Folder.Read(path) is { } text && draft.Variables.Expand(text) is var expanded && expanded != text
            ? draft.Keep($"{Path.ChangeExtension(path.TrimStart('.', '/'), null).Replace('/', '-')}-expanded", expanded)
            : path;

    private static string? Content(string path, bool expands, ToolDraft draft)
    {
        var text = draft.Folder.Read(path);
        if (text is null || text.Contains(SopsMark, StringComparison.Ordinal))
        {
            var problem = text is null ? "cannot be read" : "is encrypted";
            draft.Notes.Add($"{path} {problem}: replace \"@{path}\" in the folder patches with its plain content");
            return null;
        }

        draft.Notes.Add(
            $"{path} is copied into a patch: make later changes there"
                + (expands ? "; talhelper reformatted it and removed comments, so 'slipway plan' may show a difference" : "")
        );
        return expands ? draft.Variables.Expand(text) : text;
    }
}
