using Slipway.Core.Configs.Generation;
using Slipway.Core.Installers;
using Slipway.Core.Secrets;
using Slipway.Core.Spec.Formats;
using Slipway.MachineConfig.Comparing;
using Slipway.MachineConfig.Yaml;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Importing.Tools;

/// <summary>The parts of an import that talhelper and topf have in common.</summary>
internal sealed class ToolDraft
{
    /// <summary>The default Talos version in talhelper's last release.</summary>
    private const string AssumedTalos = "v1.13.9";

    private readonly SopsReader? _sops;

    /// <param name="substitutes">Values to use instead of encrypted variables; null leaves a variable undefined.</param>
    public ToolDraft(
        IToolFolder folder,
        bool hasVariables,
        SopsReader? sops,
        IReadOnlyDictionary<string, string?> substitutes,
        ImportOutput output
    )
    {
        Folder = folder;
        Output = output;
        _sops = sops;
        Variables = hasVariables ? new TalhelperVariables(this, substitutes) : null;
    }

    public TalhelperVariables? Variables { get; }

    public IToolFolder Folder { get; }

    public ImportOutput Output { get; }

    /// <inheritdoc cref="TalhelperVariables.Expand"/>
    public string Expand(string text, string? encryptedFile = null) => Variables?.Expand(text, encryptedFile) ?? text;

    public List<string> MissingVariables(string text) => [.. Placeholders.Variables(text).Where(name => Variables?.Lacks(name) == true)];

    /// <summary>Adds a patch to the output, for content that cannot stay in the tool's files.</summary>
    /// <returns>The patch's path.</returns>
    public string Keep(string name, string text) => Output.Keep(name, MarkMissingVariables(text));

    public string Keep(string name, IEnumerable<YamlMappingNode> documents) => Keep(name, Join(documents));

    /// <summary>Replaces the content of a patch in the output, or deletes the patch if there are no documents.</summary>
    public void Rewrite(string path, List<YamlMappingNode> documents)
    {
        if (documents.Count == 0)
        {
            Output.Files.Remove(path);
        }
        else
        {
            Output.Files[path] = new(MarkMissingVariables(Join(documents)));
        }
    }

    private static string Join(IEnumerable<YamlMappingNode> documents) => string.Join("---\n", documents.Select(ConfigWriter.Write));

    private string MarkMissingVariables(string text) =>
        MissingVariables(text) is { Count: > 0 } missing ? Placeholders.VariablesLine(missing) + text : text;

    /// <summary>Returns the plain text of a file; null when it has values that cannot be decrypted.</summary>
    public string? Decrypt(string path, string text)
    {
        if (!SopsFile.IsEncrypted(text))
        {
            return SopsFile.HasCiphertext(text) ? null : text;
        }

        NoteLeftPlain(path);
        try
        {
            return _sops?.Invoke(path, text, []);
        }
        catch (SlipwayException error)
        {
            Output.Note($"{error.Message}: {error.Hint}");
            return null;
        }
    }

    /// <summary>Adds a note about secrets that SOPS left unencrypted in one of the tool's files.</summary>
    public void NoteLeftPlain(string path)
    {
        if (PlainSecrets.FindLeftBySops(path, Folder.Read(path) ?? "") is { } finding)
        {
            Output.Note($"{path}: {finding.Message}; {finding.Hint}");
        }
    }

    /// <summary>Writes a placeholder for a patch whose secrets cannot be resolved, and returns the placeholder's path.</summary>
    public string KeepEncrypted(string path) =>
        Output.KeepUnfinished(
            $"{Stem(path)}-decrypted",
            $"{path} has encrypted values or references to secrets",
            "write its values here, and encrypt this file with sops"
        );

    /// <summary>Returns the documents of a patch from the import's output or the tool's folder.</summary>
    public IEnumerable<YamlMappingNode> Documents(string path) =>
        MachineConfigText.Roots(path, Read(path), new List<Diagnostic>()).OfType<YamlMappingNode>();

    /// <summary>
    /// Reads a patch so that its settings can be copied into the spec. An encrypted patch reads as empty, because the spec is plain text.
    /// </summary>
    public string Read(string path)
    {
        var text = Output.Files.GetValueOrDefault(path)?.Reveal() ?? Folder.Read(path) ?? "";
        if (!Output.EncryptedSources.ContainsKey(path) && !SopsFile.IsEncrypted(text))
        {
            return text;
        }

        Output.Note($"{path} is encrypted: its settings apply, but are not reflected in the keys of cluster.yaml or in these notes");
        return "";
    }

    public void LeaveOutRest(params IEnumerable<TrackedYamlMap> maps)
    {
        foreach (var key in maps.SelectMany(map => map.Left))
        {
            Output.LeaveOut($"{key} has no equivalent in a spec");
        }
    }

    /// <summary>Returns the value of a required key. If the tool's file lacks the value, returns null and adds a note.</summary>
    /// <param name="key">A key of the spec.</param>
    public YamlNode? Required(string key, string? value)
    {
        if (value is not null)
        {
            return YamlBuilder.Text(value);
        }

        Output.NotePlaceholder($"the file does not set {key}: add it to cluster.yaml");
        return null;
    }

    /// <summary>
    /// Returns the Talos version for a file that sets none, and adds a note. The real default differs between releases of talhelper and
    /// topf.
    /// </summary>
    public string AssumeTalos()
    {
        Output.Note($"the file sets no Talos version, so talos.version is {AssumedTalos}: write the version that the nodes run");
        return AssumedTalos;
    }

    /// <summary>
    /// Reads a schematic. Returns null and adds a note if it has fields other than kernel arguments and official extensions, because only
    /// the image factory can then compute its ID.
    /// </summary>
    public Schematic? ReadSchematic(string node, YamlMappingNode? given)
    {
        var schematic = new TrackedYamlMap(given, "schematic.");
        var custom = schematic.Map("customization");
        var extensions = custom.Map("systemExtensions");
        // Do not sort: the schematic ID that the nodes run depends on the original order.
        var made = new Schematic { KernelArguments = custom.Texts("extraKernelArgs"), Extensions = extensions.Texts("officialExtensions") };
        var rest = custom.Left.Concat(extensions.Left).Concat(schematic.Left).ToList();
        if (rest.Count == 0)
        {
            if (made.KernelArguments.Where(word => !LayoutFormats.KernelArgument.IsValid(word)).ToList() is [_, ..] unlisted)
            {
                var words = string.Join(' ', unlisted.Select(KernelArgumentText.Mask));
                Output.Note(
                    $"{node}: its installer has the kernel arguments {words}, which a spec cannot list; "
                        + "an installer that Slipway builds will lack them"
                );
            }

            return made;
        }

        Output.LeaveOut(
            $"{node}: {string.Join(", ", rest)} cannot be imported: set the node's talos.installer to the installer of this schematic"
        );
        return null;
    }

    /// <summary>Returns a patch that preserves a cluster name that is invalid in a spec; empty for a valid name.</summary>
    public List<string> KeepClusterName(string? name, string? endpoint, string talos)
    {
        if (name is null || name == ImportedSpecBuilder.ClusterName(name))
        {
            return [];
        }

        var endpointValue = endpoint is null ? null : YamlBuilder.Text(endpoint);
        var patch = IsAtLeast(talos, 14)
            ? YamlBuilder.Document("KubeClusterConfig", ("clusterName", YamlBuilder.Text(name)), ("endpoint", endpointValue))
            : YamlBuilder.Map(("cluster", YamlBuilder.Map(("clusterName", YamlBuilder.Text(name)))));
        return [Keep("cluster-name", [patch])];
    }

    public static bool IsAtLeast(string talos, int minor) => ReleaseVersion.TryParse(talos, out var version) && version.IsAtLeast(1, minor);

    public static string? Version(string? text) => text is null ? null : "v" + text.TrimStart('v');

    /// <summary>The path of a patch without its extensions.</summary>
    public static string Stem(string path) =>
        Path.ChangeExtension(path.EndsWith(".tpl", StringComparison.Ordinal) ? path[..^4] : path, null).TrimStart('.', '/');

    /// <summary>Lists the paths of a node's patches in a drafted spec, in their order.</summary>
    public static IEnumerable<string> PatchesOf(YamlMappingNode spec, YamlMappingNode node) =>
        [
            .. spec.FindPath("patches.all").Texts(),
            .. spec.FindPath(node.Find("role").Text() == "worker" ? "patches.worker" : "patches.controlPlane").Texts(),
            .. node.Find("patches").Texts(),
        ];

    public static YamlMappingNode? Patches(IEnumerable<(string Key, IReadOnlyList<string> Paths)> groups) =>
        YamlBuilder.Section(
            groups.Select(group => (group.Key, (YamlNode?)(group.Paths.Count == 0 ? null : YamlBuilder.Texts(group.Paths))))
        );
}
