using Slipway.Core.Configs.Generation;
using Slipway.Core.Configs.Rendering;
using Slipway.Core.Secrets;
using Slipway.MachineConfig.Patching;
using Slipway.MachineConfig.Yaml;
using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Importing.Tools;

/// <summary>The template from which an import rendered a patch.</summary>
/// <param name="Source">The tool's file.</param>
/// <param name="Text">The file's text, with variable references in Slipway's form, <c>${name}</c>.</param>
internal sealed record PatchTemplate(string Source, string Text)
{
    /// <summary>
    /// True if the tool's file already contains exactly <see cref="Text"/>, so that the spec can reference that file instead of a copy.
    /// </summary>
    public bool IsInPlace { get; init; }

    /// <summary>The variable values that come from the tool's own file and apply to all nodes.</summary>
    public Dictionary<string, string> SharedValues { get; init; } = [];

    /// <summary>The values that may differ between nodes.</summary>
    public Dictionary<string, string> NodeValues { get; init; } = [];
}

/// <summary>
/// Replaces the filled-in copies of a tool's template by one patch with variables. A template qualifies only if Slipway's variables
/// render it to the same documents as each of its copies. Otherwise the copies stay.
/// </summary>
internal sealed class PatchTemplates(ImportedSpec imported, IToolFolder folder)
{
    private readonly YamlMappingNode _spec = (YamlMappingNode)Parse(imported.Text)[0];

    private readonly Dictionary<string, PatchTemplate> _copies = imported
        .Templates.Where(copy => imported.Files.ContainsKey(copy.Key))
        .ToDictionary();

    private readonly List<(string Path, IReadOnlyDictionary<string, Variable> Variables)> _files = [.. ReadFiles(imported)];

    private IEnumerable<YamlMappingNode> Nodes => _spec.Find("nodes").Maps();

    public static ImportedSpec Restore(ImportedSpec imported, IToolFolder folder) =>
        imported.Templates.Count == 0 ? imported : new PatchTemplates(imported, folder).Restore();

    private ImportedSpec Restore()
    {
        var replaced = _copies
            .GroupBy(copy => copy.Value.Source)
            .Where(copies => copies.All(copy => CanReplace(copy.Key, copy.Value)))
            .SelectMany(copies => copies)
            .ToDictionary();
        var used = replaced.Values.SelectMany(template => Substitution.ListNames(template.Text)).ToHashSet();
        var files = _files.FindAll(file => file.Variables.Keys.Any(used.Contains));
        var defined = used.Union(files.SelectMany(file => file.Variables.Keys)).ToList();
        if (replaced.Count == 0 || HasAmbiguousName(replaced) || ListPatches().Except(replaced.Keys).Any(path => RefersTo(path, defined)))
        {
            return imported;
        }

        var output = new ImportOutput();
        foreach (var (path, content) in imported.Files.Where(file => !replaced.ContainsKey(file.Key)))
        {
            output.Files[path] = content;
        }

        var paths = replaced.ToDictionary(copy => copy.Key, copy => Keep(copy.Value, output));
        AddVariables(replaced, [.. files.Select(file => file.Path)]);
        RenamePatches(paths);
        var groups = imported.PatchGroups.DistinctBy(Rename).ToDictionary(Rename, patch => patch.Value);
        var listsSharedUnderNodes = MoveSharedPatches(groups);
        return imported with
        {
            Text = YamlOutput.Write(_spec),
            Files = output.Files,
            EncryptedSources = imported.EncryptedSources.Where(file => !replaced.ContainsKey(file.Key)).ToDictionary(),
            Notes = [.. imported.Notes.Where(note => listsSharedUnderNodes || note != TopfSpec.OrderNote)],
        };

        string Rename(KeyValuePair<string, string> patch) => paths.GetValueOrDefault(patch.Key, patch.Key);
    }

    /// <summary>True if two fields with different values have the same variable name, as topf's .Node.IP and .Node.Data.ip do.</summary>
    private bool HasAmbiguousName(Dictionary<string, PatchTemplate> replaced)
    {
        var shared = replaced.Values.SelectMany(template => template.SharedValues).ToList();
        return Nodes.Any(node => shared.Union(ListNodeValues(node, replaced)).CountBy(value => value.Key).Any(name => name.Value > 1));
    }

    private IEnumerable<KeyValuePair<string, string>> ListNodeValues(YamlMappingNode node, Dictionary<string, PatchTemplate> replaced) =>
        ToolDraft.PatchesOf(_spec, node).Where(replaced.ContainsKey).SelectMany(path => replaced[path].NodeValues);

    private static string Keep(PatchTemplate template, ImportOutput output) =>
        template.IsInPlace ? template.Source : output.Keep(ToolDraft.Stem(template.Source), template.Text);

    /// <summary>Reads the variable files, skipping any that Slipway cannot parse unchanged.</summary>
    private static IEnumerable<(string Path, IReadOnlyDictionary<string, Variable> Variables)> ReadFiles(ImportedSpec imported)
    {
        foreach (var file in imported.VariableFiles)
        {
            var findings = new List<Diagnostic>();
            var variables = UserVariables.ReadFile(file, findings);
            if (findings.Count == 0)
            {
                yield return (file.Name, variables);
            }
        }
    }

    private bool CanReplace(string path, PatchTemplate template)
    {
        var copy = imported.Files[path].Reveal();
        var own = template.NodeValues.Concat(template.SharedValues).DistinctBy(value => value.Key).ToDictionary();
        var variables = UserVariables.Merge([.. _files.Select(file => file.Variables), ToVariables(own)]);
        var rendered = Parse(UserVariables.Fill(new PatchSource(template.Source, template.Text), variables, []).Text);
        return rendered.Count > 0 && rendered.SequenceEqual(Parse(copy), NodeComparer.Instance) && !MayBeSecret(own.Values, copy);
    }

    /// <summary>
    /// True if a variable's value may be a secret of the rendered patch. That patch is kept out of Git, but the value would be written to
    /// cluster.yaml, which is committed.
    /// </summary>
    private static bool MayBeSecret(IEnumerable<string> values, string copy)
    {
        if (!values.Any() || !PlainSecrets.MayBeIn(copy))
        {
            return false;
        }

        try
        {
            var shown = ConfigRedactor.Redact(copy);
            return values.Any(value => !shown.Contains(value, StringComparison.Ordinal));
        }
        catch (BadInputException)
        {
            return true;
        }
    }

    private Dictionary<string, Variable> ToVariables(Dictionary<string, string> values) =>
        values.ToDictionary(value => value.Key, value => ToVariable(value.Key, value.Value));

    /// <summary>
    /// Converts text to a variable. The tool substitutes text before it parses a patch, so an unquoted whole value can become a number or a
    /// boolean.
    /// </summary>
    private Variable ToVariable(string name, string text)
    {
        var scalars = _copies.Values.DistinctBy(template => template.Source).SelectMany(template => Parse(template.Text));
        var standsAlone = scalars
            .SelectMany(root => root.AllNodes)
            .Any(node => node is YamlScalarNode { Style: ScalarStyle.Plain } scalar && scalar.Value == $"${{{name}}}");
        return standsAlone ? Variable.Read(new YamlScalarNode(text) { Style = ScalarStyle.Plain }) : new(text, IsText: true);
    }

    private IEnumerable<string> ListPatches() => Nodes.SelectMany(node => ToolDraft.PatchesOf(_spec, node)).Distinct();

    /// <summary>True if defining these variables would change another patch, for example a script that the tool did not expand.</summary>
    private bool RefersTo(string path, List<string> names)
    {
        var text = imported.Files.GetValueOrDefault(path)?.Reveal() ?? folder.Read(path) ?? "";
        return names.Exists(name => text.Contains($"${{{name}}}", StringComparison.Ordinal));
    }

    private void AddVariables(Dictionary<string, PatchTemplate> replaced, List<string> files)
    {
        foreach (var node in Nodes)
        {
            node.Put("variables", Write(ListNodeValues(node, replaced)));
        }

        _spec.Put("variables", Write(replaced.Values.SelectMany(template => template.SharedValues)));
        _spec.Put("variableFiles", files.Count > 0 ? YamlBuilder.Texts(files) : null);

        YamlMappingNode? Write(IEnumerable<KeyValuePair<string, string>> values) =>
            YamlBuilder.Section(
                values.DistinctBy(value => value.Key).Select(value => (value.Key, (YamlNode?)ToVariable(value.Key, value.Value).ToYaml()))
            );
    }

    private void RenamePatches(Dictionary<string, string> paths)
    {
        var shared = (_spec.Find("patches") as YamlMappingNode)?.Children.Values ?? [];
        var lists = Nodes.Select(node => node.Find("patches")).Concat(shared).OfType<YamlSequenceNode>();
        foreach (var item in lists.SelectMany(list => list.Children).OfType<YamlScalarNode>())
        {
            item.Value = paths.GetValueOrDefault(item.Value!, item.Value!);
        }
    }

    /// <summary>
    /// Moves a patch from the nodes' patch lists to the list of their group (all, controlPlane or worker) if it comes first on every node
    /// of that group. Repeats until no such patch is left.
    /// </summary>
    /// <returns>True if a patch that belongs to a group is still listed on an individual node.</returns>
    private bool MoveSharedPatches(Dictionary<string, string> groups)
    {
        var shared = _spec.Find("patches") as YamlMappingNode ?? [];
        Move("all", [.. Nodes]);
        Move("controlPlane", [.. Nodes.Where(node => node.Find("role").Text() != "worker")]);
        Move("worker", [.. Nodes.Where(node => node.Find("role").Text() == "worker")]);
        _spec.Put("patches", shared.Children.Count > 0 ? shared : null);

        // Move the long node list to the end of the file.
        var nodes = _spec.Find("nodes");
        _spec.Put("nodes", null);
        _spec.Put("nodes", nodes);
        return Nodes.SelectMany(node => node.Find("patches").Texts()).Any(groups.ContainsKey);

        void Move(string group, List<YamlMappingNode> members)
        {
            while (FindCommonFirst(members) is { } path && groups.GetValueOrDefault(path) == group)
            {
                shared.Put(group, YamlBuilder.Texts([.. shared.Find(group).Texts(), path]));
                foreach (var node in members)
                {
                    var rest = node.Find("patches").Texts().Skip(1).ToList();
                    node.Put("patches", rest.Count > 0 ? YamlBuilder.Texts(rest) : null);
                }
            }
        }
    }

    private static string? FindCommonFirst(List<YamlMappingNode> nodes) =>
        nodes.Select(node => node.Find("patches").Texts().FirstOrDefault()).Distinct().ToList() is [var only] ? only : null;

    /// <summary>Returns no documents for invalid YAML.</summary>
    private static IReadOnlyList<YamlNode> Parse(string text)
    {
        var errors = new List<Diagnostic>();
        var roots = MachineConfigText.Roots("patch", text, errors);
        return errors.Count == 0 ? roots : [];
    }
}
