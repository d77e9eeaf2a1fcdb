using Slipway.Core.Configs.Generation;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Documents;
using Slipway.MachineConfig.Yaml;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Importing.Tools;

/// <summary>Makes a spec of the file of another tool: talhelper's talconfig.yaml or topf's topf.yaml.</summary>
public static class ToolImport
{
    /// <param name="file">The name that findings carry.</param>
    /// <param name="folder">Files beside it.</param>
    /// <exception cref="BadInputException">The file is neither of the two.</exception>
    public static ImportedSpec Create(string file, string text, IToolFolder folder)
    {
        var root = Load(file, text);
        var isTopf = root?.Find("clusterEndpoint") is not null;
        if (!isTopf && root?.Find("clusterName") is null)
        {
            throw new BadInputException([
                Diagnostic.ForFile(
                    file,
                    "this is neither talhelper's nor topf's file",
                    "clusterName and nodes, or clusterEndpoint and nodes"
                ),
            ]);
        }

        var draft = new ToolDraft(folder);
        var read = new ForeignMap(isTopf ? root : Load(file, draft.Variables.Expand(text)), "");
        var spec = isTopf ? TopfSpec.Read(read, draft) : TalhelperSpec.Read(read, draft);
        draft.Notes.AddRange(read.Left.Select(key => $"{key} has no place in a spec"));
        return new ImportedSpec(YamlOutput.Write(spec), draft.Files, [.. draft.Notes.Distinct()]);
    }

    private static YamlMappingNode? Load(string file, string text)
    {
        var findings = new List<Diagnostic>();
        var roots = YamlText.Load(file, text, findings);
        return findings.Count > 0 ? throw new BadInputException(findings)
            : roots is [YamlMappingNode map] ? map
            : null;
    }
}

/// <summary>The folder of another tool's file.</summary>
public interface IToolFolder
{
    /// <summary>Paths of the YAML files in a folder and those below, relative to the tool's file, in ordinal order.</summary>
    IReadOnlyList<string> Files(string folder);

    /// <summary>Null when there is no such file, or it cannot be read.</summary>
    string? Read(string path);
}

/// <summary>Collects the output that accompanies the spec.</summary>
internal sealed class ToolDraft(IToolFolder folder)
{
    /// <summary>A serial number that no disk has: a plan then says what is missing.</summary>
    public const string UnknownDisk = "CHANGE-ME";

    private const string AssumedTalos = "v1.13.0";

    public IToolFolder Folder { get; } = folder;

    /// <summary>Variables of talhelper; topf has none.</summary>
    public TalhelperVariables Variables => field ??= new TalhelperVariables(Folder, Notes);

    public Dictionary<string, Sensitive> Files { get; } = [];

    public List<string> Notes { get; } = [];

    /// <summary>Keeps a patch that stood inside the tool's file.</summary>
    /// <returns>Its path.</returns>
    public string Keep(string name, string text)
    {
        var content = text.EndsWith('\n') ? text : text + "\n";
        var path = $"patches/{name}.yaml";
        // A node may have the name of a group, such as worker.
        for (var number = 2; Files.TryGetValue(path, out var other) && other.Reveal() != content; number++)
        {
            path = $"patches/{name}.{number}.yaml";
        }

        Files[path] = new Sensitive(content);
        return path;
    }

    public string Keep(string name, IEnumerable<YamlMappingNode> documents) =>
        Keep(name, string.Join("---\n", documents.Select(ConfigWriter.Write)));

    /// <summary>A required key that the tool's file lacks is omitted, with a note.</summary>
    /// <param name="key">A key of the spec.</param>
    public YamlNode? Required(string key, string? value)
    {
        if (value is not null)
        {
            return Tree.Text(value);
        }

        Notes.Add($"the file does not say {key}: write it into cluster.yaml");
        return null;
    }

    /// <summary>For a file without one: each release of talhelper and topf then has its own.</summary>
    public string AssumeTalos()
    {
        Notes.Add($"the file names no version of Talos, so talos.version is {AssumedTalos}: write the version that the nodes run");
        return AssumedTalos;
    }

    public static YamlMappingNode? Patches(IEnumerable<(string Key, IReadOnlyList<string> Paths)> groups) =>
        Tree.Section(groups.Select(group => (group.Key, (YamlNode?)(group.Paths.Count == 0 ? null : Tree.Texts(group.Paths)))));
}
