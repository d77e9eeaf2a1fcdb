using System.ComponentModel;
using Slipway.Core.Secrets;
using Slipway.MachineConfig.Yaml;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Importing.Tools;

/// <summary>Makes a spec of the file of another tool: talhelper's talconfig.yaml or topf's topf.yaml.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ToolImport
{
    /// <param name="file">The name that findings carry.</param>
    /// <param name="folder">Files beside it.</param>
    /// <exception cref="BadInputException">The file is neither of the two.</exception>
    public static ImportedSpec Create(string file, string text, IToolFolder folder) => Create(file, text, folder, sops: null);

    /// <summary>
    /// Imports so that no encrypted value is written plain. A value may be quoted, cut or converted on its way, so a search would miss it.
    /// Instead the import is repeated with a stand-in for each encrypted variable, and whatever changes has its value.
    /// </summary>
    /// <param name="movesOptionalSettings">False leaves the interfaces and the component images in their patches.</param>
    internal static ImportedSpec Create(string file, string text, IToolFolder folder, SopsReader? sops, bool movesOptionalSettings = true)
    {
        if (SopsFile.IsEncrypted(text))
        {
            const string Hint = "import the running cluster, or a decrypted copy of this file that you delete afterwards";
            throw new BadInputException([Diagnostic.ForFile(file,
                "the file is encrypted, but a spec cannot be encrypted",
                "plain text", Hint)]);
        }

        Dictionary<string, string> marks = [];
        var (whole, variables) = Convert(file, text, folder, sops, [], marks, movesOptionalSettings);
        var encrypted = variables?.UsedEncrypted ?? [];
        if (encrypted.Count + whole.EncryptedSources.Count == 0)
        {
            return whole;
        }

        var inSpec = encrypted.Keys.Where(name => Repeat([], [name]).Text != whole.Text).ToList();
        if (inSpec.Count > 0 && movesOptionalSettings)
        {
            // An encrypted value, such as a gateway, can stay encrypted in a patch.
            return Create(file, text, folder, sops, movesOptionalSettings: false);
        }

        // The spec cannot be encrypted. By 'sops exec-env' the operator agrees that it shows such a value.
        var withheld = inSpec.FindAll(name => !variables!.IsExported(name));
        marks = Trace()
            .EncryptedSources.ToDictionary(one => one.Key, one => Path.GetExtension(Path.GetFileNameWithoutExtension(one.Value)));
        // The notes go into the spec too.
        var masked = Repeat(withheld, [.. encrypted.Keys.Except(inSpec)]);
        var shown = inSpec
            .Except(withheld)
            .Select(name => $"cluster.yaml shows the value of {name}, which is encrypted in {encrypted[name]}");
        return Trace() with { Notes = [.. masked.Notes, .. shown], LeftOut = masked.LeftOut };

        ImportedSpec Trace()
        {
            var imported = Repeat(withheld, []);
            var sources = imported.EncryptedSources.ToDictionary();
            foreach (var name in encrypted.Keys.Except(withheld))
            {
                var other = Repeat(withheld, [name]).Files;
                foreach (var (path, _) in imported.Files.Where(one => one.Value.Reveal() != other.GetValueOrDefault(one.Key)?.Reveal()))
                {
                    sources.TryAdd(path, encrypted[name]);
                }
            }

            return imported with
            {
                EncryptedSources = sources,
            };
        }

        ImportedSpec Repeat(List<string> without, List<string> replaced)
        {
            var substitutes = without.Concat(replaced).ToDictionary(name => name, name => replaced.Contains(name) ? $"${name}" : null);
            return Convert(file, text, folder, sops, substitutes, marks, movesOptionalSettings).Spec;
        }
    }

    private static (ImportedSpec Spec, TalhelperVariables? Variables) Convert(
        string file,
        string text,
        IToolFolder folder,
        SopsReader? sops,
        Dictionary<string, string?> substitutes,
        Dictionary<string, string> marks,
        bool movesOptionalSettings
    )
    {
        var root = Load(file, text);
        var isTopf = root?.Find("clusterEndpoint") is not null;
        if (!isTopf && root?.Find("clusterName") is null)
        {
            throw new BadInputException([
                Diagnostic.ForFile(
                    file,
                    "this is neither a talhelper nor a topf config file",
                    "clusterName and nodes, or clusterEndpoint and nodes"
                ),
            ]);
        }

        var draft = new ToolDraft(folder, hasVariables: !isTopf, sops, substitutes, new() { Marks = marks });
        var read = new ForeignMap(isTopf ? root : Load(file, draft.Expand(text)), "");
        var spec = isTopf ? TopfSpec.Read(read, draft) : TalhelperSpec.Read(read, draft);
        ToolNetwork.ReportPlugins(spec, isTopf ? null : read.Map("cniConfig").Text("name"), draft);
        draft.LeaveOutRest(read);
        draft.NoteLeftPlain(spec.Find("secrets").TextOrNothing());
        ToolNetwork.Complete(spec, draft);
        var patches = new ToolPatches(spec, draft);
        if (movesOptionalSettings)
        {
            ToolInterface.MoveIntoSpec(spec, patches, draft.Output);
            ToolVersions.RemovePins(spec, patches, draft.Output);
        }

        ToolInstall.RemoveFromPatches(spec, patches, draft.Output);
        patches.Save();
        return (draft.Output.ToSpec(YamlOutput.Write(ImportedImage.ShareInstaller(spec))), draft.Variables);
    }

    private static YamlMappingNode? Load(string file, string text)
    {
        var findings = new List<Diagnostic>();
        var roots = MachineConfigText.Roots(file, text, findings);
        return findings.Count > 0 ? throw new BadInputException(findings)
            : roots is [YamlMappingNode map] ? map
            : null;
    }
}

/// <summary>The folder of another tool's file.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IToolFolder
{
    /// <summary>Paths of the YAML files in a folder and those below, relative to the tool's file, in ordinal order.</summary>
    IReadOnlyList<string> Files(string folder);

    /// <summary>Null when there is no such file, or it cannot be read.</summary>
    string? Read(string path);

    /// <summary>A variable of the environment in which the tool would run; null when it is not set.</summary>
    string? Variable(string name) => null;
}
