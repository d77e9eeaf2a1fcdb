using Slipway.Core.Configs.Generation;
using Slipway.Core.Secrets;
using Slipway.MachineConfig.Comparing;
using Slipway.MachineConfig.Yaml;
using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Importing;

/// <summary>Moves a running cluster's credentials from the imported spec to a file of variables, and escapes literal references.</summary>
internal static class ImportedVariables
{
    public const string File = "variables.yaml";

    public static void MoveCredentials(YamlMappingNode spec, ImportOutput output)
    {
        var variables = new YamlMappingNode();
        if (spec.FindPath("cilium.values") is { } values)
        {
            var random = FieldRedactionRule.Untyped.Masked(values).Where(masked => SpecCredentials.LooksRandom(masked.Value.Value!));
            List<(string Path, YamlScalarNode Node)> secrets =
            [
                .. PlainSecrets.Find(values),
                .. random.Select(masked => ("value", masked.Value)),
            ];
            foreach (var (path, node) in secrets.DistinctBy(secret => (object)secret.Node, ReferenceEqualityComparer.Instance))
            {
                Move(node, $"cilium.{path}", variables);
            }

            Escape([values], kept: [.. variables.Children.Keys.Select(name => name.KeyText())]);
        }

        if (spec.FindPath("xdp.stake.rpc") is YamlScalarNode url && SpecCredentials.HasApiKey(url.Value!))
        {
            Move(url, "stake_rpc", variables);
        }

        if (variables.Children.Count > 0)
        {
            output.Files[File] = new(YamlOutput.Write(variables));
            spec.Put("variableFiles", YamlBuilder.Texts([File]));
        }
    }

    /// <summary>Escapes the text in a patch that would otherwise be a reference to a variable. Keeps the import's placeholders.</summary>
    public static string Escape(string patch)
    {
        var roots = VariableReference.MayBeIn(patch) ? MachineConfigText.Roots("", patch, new List<Diagnostic>()) : [];
        if (!Escape(roots, Placeholders.ListMissing(patch)))
        {
            return patch;
        }

        var comments = patch.Split('\n').TakeWhile(line => line.StartsWith('#')).Select(line => $"{line}\n");
        return string.Concat(comments) + string.Join("---\n", roots.Select(YamlOutput.Write));
    }

    /// <returns>True if any text has changed.</returns>
    private static bool Escape(IEnumerable<YamlNode> roots, IReadOnlyCollection<string> kept)
    {
        var scalars = roots.SelectMany(root => root.AllNodes).OfType<YamlScalarNode>();
        var changed = scalars.Where(scalar => scalar.Value is { } text && VariableReference.Escape(text, kept) != text).ToList();
        changed.ForEach(scalar => scalar.Value = VariableReference.Escape(scalar.Value!, kept));
        return changed.Count > 0;
    }

    private static void Move(YamlScalarNode value, string path, YamlMappingNode variables)
    {
        var stem = string.Concat(path.Select(letter => char.IsAsciiLetterOrDigit(letter) ? letter : '_'));
        var name = stem;
        for (var number = 2; variables.Find(name) is not null; number++)
        {
            name = $"{stem}_{number}";
        }

        variables.Add(name, value.Copy());
        value.Value = $"{new VariableReference(name)}";
        value.Style = ScalarStyle.DoubleQuoted;
    }
}
