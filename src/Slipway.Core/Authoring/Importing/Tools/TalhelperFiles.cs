using Slipway.Core.Configs.Generation;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Importing.Tools;

/// <summary>Resolves the values of talconfig.yaml that may name a file as "@path": patches, machine files and inline manifests.</summary>
internal static class TalhelperFiles
{
    /// <summary>
    /// Copies a list and replaces each file reference with the file's content (talhelper: pkg/substitute/contentsubst.go).
    /// </summary>
    /// <param name="key">The key of the content in each entry.</param>
    public static YamlNode? WithContents(YamlNode? list, string key, ToolDraft draft)
    {
        var copy = list?.Copy();
        foreach (var entry in copy.Maps())
        {
            var expands = !new TrackedYamlMap(entry, "").IsTrue("skipEnvsubst");
            // Talos does not know this key.
            entry.Put("skipEnvsubst", null);
            if (entry.Find(key).Text() is ['@', .. var path])
            {
                entry.Put(key, YamlBuilder.Text(Content(path.Trim(), expands, draft)));
            }
        }

        return copy;
    }

    public static List<string> Patches(IReadOnlyList<string> patches, string name, ToolDraft draft)
    {
        var paths = new List<string>();
        foreach (var (index, patch) in patches.Index())
        {
            var numberedName = patches.Count == 1 ? name : $"{name}-{index + 1}";
            paths.Add(NamesFile(patch) ? PatchFile(patch.TrimStart('@').Trim(), draft) : Keep(numberedName, patch, draft));
        }

        return paths;
    }

    /// <summary>
    /// Returns the path of a patch file. A file with variables or templates is copied with the values filled in;
    /// <see cref="PatchTemplates"/> may later replace such copies with one patch that uses variables.
    /// </summary>
    public static string PatchFile(string path, ToolDraft draft)
    {
        var stored = draft.Folder.Read(path) ?? "";
        if (draft.Decrypt(path, stored) is not { } text)
        {
            return draft.KeepEncrypted(path);
        }

        var encryptedSource = text == stored ? null : path;
        var expanded = IsTemplate(text) ? text : draft.Expand(text, encryptedSource);
        if (expanded == text && !IsTemplate(text) && draft.MissingVariables(text).Count == 0)
        {
            return path;
        }

        var copy = Keep($"{ToolDraft.Stem(path)}-expanded", expanded, draft);
        if (text != stored)
        {
            draft.Output.EncryptedSources[copy] = path;
        }

        if (!IsTemplate(text) && draft.MissingVariables(text).Count == 0)
        {
            draft.Output.Templates[copy] = new(path, text) { IsInPlace = true };
        }

        return copy;
    }

    public static bool IsTemplate(string? text) => text?.Contains("{{", StringComparison.Ordinal) == true;

    /// <summary>
    /// True if the patch is a file name. Talos also treats text without whitespace as a file name
    /// (pkg/machinery/config/configpatcher/load.go).
    /// </summary>
    private static bool NamesFile(string patch) =>
        patch is ['@', ..] || (patch is [not ('[' or '{'), ..] && !patch.AsSpan().ContainsAny(' ', '\n'));

    private static string Keep(string name, string text, ToolDraft draft) =>
        IsTemplate(text)
            ? draft.Output.KeepUnfinished(
                name,
                $"the patch {name} is a template",
                "replace the template expressions with the values that 'talhelper genconfig' generates",
                text
            )
            : draft.Keep(name, text);

    /// <summary>Returns a file's content, or an undefined variable as a placeholder if the file cannot be read or decrypted.</summary>
    private static string Content(string path, bool expands, ToolDraft draft)
    {
        var stored = draft.Folder.Read(path);
        var name = $"CONTENT_OF_{string.Concat(path.TrimStart('.', '/').Select(c => char.IsAsciiLetterOrDigit(c) ? c : '_'))}";
        if (stored is null || draft.Decrypt(path, stored) is not { } text)
        {
            var variable = $"${{{name}}}";
            draft.Output.LeaveOut(
                $"{path} {(stored is null ? "cannot be read" : "is encrypted")}: its plain content must replace {variable}"
            );
            return draft.Expand(variable);
        }

        draft.Output.Note(
            $"{path} is copied into a patch: make later changes there"
                + (expands ? "; talhelper reformatted it and removed comments, so 'slipway plan' may show a difference" : "")
        );
        var encryptedSource = text == stored ? null : path;
        var content = expands ? draft.Expand(text, encryptedSource) : text;
        return text == stored ? content : draft.Variables!.InsertEncrypted(name, content, path);
    }
}
