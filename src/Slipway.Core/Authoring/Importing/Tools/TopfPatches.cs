using System.Text.RegularExpressions;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Importing.Tools;

/// <summary>
/// Finds the patches in topf's folders (topf: pkg/config/patches.go). Plain files are used in place. Templates that only reference values
/// are filled in; templates with functions or conditions become placeholders.
/// </summary>
internal sealed partial class TopfPatches(TrackedYamlMap root, ToolDraft draft)
{
    private readonly string _folder = root.Text("patchesDir") ?? ".";

    /// <summary>Paths of the patches of one folder, for one node.</summary>
    public List<string> Find(string name, TrackedYamlMap node)
    {
        var files = draft.Folder.Files(_folder == "." ? name : $"{_folder}/{name}");
        List<string> paths = [.. files.Select(file => Resolve(file, node)).OfType<string>()];
        if (name is "all" or "control-plane" or "worker")
        {
            paths.ForEach(path => draft.Output.PatchGroups[path] = name == "control-plane" ? "controlPlane" : name);
        }

        return paths;
    }

    /// <summary>Returns the path of the patch to use; null for an empty patch, which topf skips and Talos would reject.</summary>
    private string? Resolve(string file, TrackedYamlMap node)
    {
        if (draft.Folder.Read(file) is not { } text)
        {
            // 'slipway validate' reports why the file cannot be read.
            return file;
        }

        if (!file.EndsWith(".tpl", StringComparison.Ordinal))
        {
            return draft.Decrypt(file, text) switch
            {
                null => draft.KeepEncrypted(file),
                var plain when SecretReference().IsMatch(plain) => draft.KeepEncrypted(file),
                var plain when IsEmpty(plain) => null,
                _ => file,
            };
        }

        var name = ToolDraft.Stem(file) + (text.Contains(".Node", StringComparison.Ordinal) ? $"-{node.Text("host")}" : "");
        var filled = Field().Replace(text, field => Fill(field, node));
        if (filled.Contains("{{", StringComparison.Ordinal))
        {
            const string Task = "replace the template expressions with the values that 'topf render' generates";
            return draft.Output.KeepUnfinished(name, $"{file} is a template", Task, filled);
        }

        if (IsEmpty(filled))
        {
            return null;
        }

        var copy = draft.Keep(name, filled);
        draft.Output.Templates[copy] = Convert(file, text, node);
        return copy;
    }

    /// <summary>Writes each field as a variable: .Node.Host becomes ${node_host}, and .Data.zone becomes ${zone}.</summary>
    private PatchTemplate Convert(string file, string text, TrackedYamlMap node)
    {
        var template = new PatchTemplate(file, Field().Replace(text, ToReference));
        foreach (var path in Field().Matches(text).Select(field => field.Groups["path"].Value))
        {
            var isOfNode = path.Split('.')[0] is "Node" or "TalosVersion" or "SchematicID";
            var values = isOfNode ? template.NodeValues : template.SharedValues;
            values[NameVariable(path)] = Value(path, node).Text()!;
        }

        return template;

        static string ToReference(Match field)
        {
            var reference = $"${{{NameVariable(field.Groups["path"].Value)}}}";
            return field.Groups["quote"].Success ? $"\"{reference}\"" : reference;
        }
    }

    private static string NameVariable(string path) =>
        path.Split('.') switch
        {
            ["Data", .. var keys] => string.Join('_', keys),
            ["Node", "Data", .. var keys] => $"node_{string.Join('_', keys)}",
            ["Node", var field] => $"node_{field.ToLowerInvariant()}",
            _ => path,
        };

    private static bool IsEmpty(string text)
    {
        var findings = new List<Diagnostic>();
        var roots = MachineConfigText.Roots("patch", text, findings);
        return findings.Count == 0
            && roots.All(top => top is YamlMappingNode { Children.Count: 0 } or YamlSequenceNode { Children.Count: 0 });
    }

    private string Fill(Match field, TrackedYamlMap node) =>
        Value(field.Groups["path"].Value, node).Text() is not { } value || SecretReference().IsMatch(value) ? field.Value
        : field.Groups["quote"].Success ? ScalarWriter.DoubleQuoted(value)
        : value;

    private YamlNode? Value(string path, TrackedYamlMap node) =>
        path.Split('.') switch
        {
            ["ClusterName"] => root.TakeOver("clusterName"),
            ["ClusterEndpoint"] => root.TakeOver("clusterEndpoint"),
            ["KubernetesVersion"] => root.TakeOver("kubernetesVersion"),
            ["TalosVersion"] => node.TakeOver("talosVersion") ?? root.TakeOver("talosVersion"),
            ["SchematicID"] => FindLiteralSchematicId(node),
            ["Data", _, ..] => root.TakeOver("data").FindPath(path["Data.".Length..]),
            ["Node", "Data", _, ..] => node.TakeOver("data").FindPath(path["Node.Data.".Length..]),
            ["Node", "Host" or "IP" or "Role"] => node.TakeOver(path["Node.".Length..].ToLowerInvariant()),
            _ => null,
        };

    private YamlNode? FindLiteralSchematicId(TrackedYamlMap node)
    {
        var id = node.TakeOver("schematicId") ?? root.TakeOver("schematicId");
        var namesFile = id.Text() is ['@', ..];
        return namesFile ? null : id;
    }

    [GeneratedRegex(@"\{\{\s*\.(?<path>[\w.]+)\s*(?<quote>\|\s*quote\s*)?\}\}", RegexOptions.CultureInvariant)]
    private static partial Regex Field();

    /// <summary>Matches a secret reference, which topf resolves with the vals tool.</summary>
    [GeneratedRegex(@"ref\+\w+://", RegexOptions.CultureInvariant)]
    private static partial Regex SecretReference();
}
