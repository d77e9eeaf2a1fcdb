using Slipway.Core.Spec.Reading;
using Slipway.MachineConfig.Yaml;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Configs.Rendering;

/// <summary>Fills the spec's variables into the user's config patches.</summary>
/// <param name="shared">The variables that all nodes share.</param>
/// <param name="known">The names of all variables that any node has.</param>
internal sealed class UserVariables(IReadOnlyDictionary<string, Variable> shared, IReadOnlySet<string> known)
{
    /// <summary>False if a file of variables has errors. It may define any name, so no name is reported as missing.</summary>
    public bool HasAllFiles { get; private init; }

    /// <summary>
    /// Collects the spec's variables. Variables set in the spec override those from variable files, and a later file overrides an earlier
    /// one.
    /// </summary>
    public static UserVariables Create(ClusterSpec spec, IEnumerable<IReadOnlyDictionary<string, Variable>> files, bool hasAllFiles)
    {
        var shared = Merge([.. files, spec.Variables]);
        return new(shared, shared.Keys.Union(spec.Nodes.SelectMany(node => node.Variables.Keys)).ToHashSet()) { HasAllFiles = hasAllFiles };
    }

    public static Dictionary<string, Variable> Merge(IEnumerable<IReadOnlyDictionary<string, Variable>> layers)
    {
        var merged = new Dictionary<string, Variable>(StringComparer.Ordinal);
        foreach (var (name, value) in layers.SelectMany(layer => layer))
        {
            merged[name] = value;
        }

        return merged;
    }

    /// <summary>Reads a file of variables. No finding quotes a value, which may be secret.</summary>
    public static IReadOnlyDictionary<string, Variable> ReadFile(PatchSource file, ICollection<Diagnostic> findings)
    {
        const string Expected = "lines of the form 'NAME: value', with text, a number or a boolean as the value";
        var variables = new Dictionary<string, Variable>(StringComparer.Ordinal);
        var errors = new List<Diagnostic>();
        var roots = MachineConfigText.Roots(file.Name, file.Text, errors);
        if (errors.Count > 0)
        {
            errors.ForEach(error => findings.Add(HideAliasName(file, error)));
            return variables;
        }

        if (roots is not ([] or [YamlMappingNode]))
        {
            findings.Add(Diagnostic.At(file.Name, roots[^1], "", "this is not a single mapping of names to values", Expected));
            return variables;
        }

        foreach (var (key, value) in roots.OfType<YamlMappingNode>().SelectMany(root => root.Children))
        {
            var name = key.KeyText();
            if (!Variable.IsName(name))
            {
                const string Allowed = "letters, digits and underscores, with no digit first";
                findings.Add(Diagnostic.At(file.Name, key, "", "this is not a valid name for a variable", Allowed));
            }
            else if (value is YamlScalarNode scalar && !scalar.IsNil())
            {
                variables[name] = Variable.Read(scalar);
            }
            else
            {
                findings.Add(Diagnostic.At(file.Name, key, "", $"the variable {name} has no single value", Expected));
            }
        }

        return variables;
    }

    /// <summary>
    /// Returns the patch with the variables substituted. Returns the same object if the patch uses no variable, is not valid YAML, or would
    /// become too large.
    /// </summary>
    public static PatchSource Fill(PatchSource patch, IReadOnlyDictionary<string, Variable> variables, ICollection<Diagnostic> findings)
    {
        var used = variables
            .Where(variable => patch.Text.Contains($"${{{variable.Key}}}", StringComparison.Ordinal))
            .ToDictionary(variable => variable.Key, YamlNode (variable) => variable.Value.ToYaml());
        var errors = new List<Diagnostic>();
        var roots = used.Count == 0 ? [] : MachineConfigText.Roots(patch.Name, patch.Text, errors);
        if (roots.Count == 0 || errors.Count > 0)
        {
            return patch;
        }

        var added = ListReferences(roots).Sum(reference => (long)(variables.GetValueOrDefault(reference.Name)?.Text.Length ?? 0));
        if (added > YamlLimits.Default.Characters)
        {
            var message = $"its variables add {added:N0} characters";
            findings.Add(Diagnostic.ForFile(patch.Name, message, $"at most {YamlLimits.Default.Characters:N0}"));
            return patch;
        }

        List<YamlNode> filled = [.. roots.Select(new Substitution(used).Apply)];
        return patch with { Text = PositionPreservingYamlWriter.Write(filled) };
    }

    /// <param name="findings">
    /// Receives an error for a variable that only other nodes have, and a warning for a name that looks misspelled.
    /// </param>
    public List<PatchSource> FillForNode(IEnumerable<PatchSource> patches, NodeSpec node, ICollection<Diagnostic> findings)
    {
        if (known.Count == 0)
        {
            return [.. patches];
        }

        var variables = Merge([shared, node.Variables]);
        List<Diagnostic> found = HasAllFiles ? [.. patches.SelectMany(patch => FindUnset(patch, variables, node))] : [];
        List<PatchSource> filled = [.. patches.Select(patch => Fill(patch, variables, found))];
        foreach (var finding in found.Where(one => !findings.Contains(one)))
        {
            findings.Add(finding);
        }

        return filled;
    }

    /// <summary>A value that begins with '*' is an alias to YAML, and the parser's finding would quote it.</summary>
    private static Diagnostic HideAliasName(PatchSource file, Diagnostic error) =>
        file.Text.Split('\n').ElementAtOrDefault(error.Line - 1)?.ElementAtOrDefault(error.Column - 1) == '*'
            ? Diagnostic.AtLine(file.Name, error.Line, error.Column, "a value begins with '*'", hint: "put the value in quotes")
            : error;

    /// <summary>Lists a reference once for each alias that leads to it.</summary>
    private static IEnumerable<(YamlScalarNode Scalar, string Name)> ListReferences(IEnumerable<YamlNode> roots) =>
        from scalar in roots.SelectMany(root => root.AllNodes).OfType<YamlScalarNode>()
        from name in Substitution.ListNames(scalar.Value ?? "")
        select (scalar, name);

    private IEnumerable<Diagnostic> FindUnset(PatchSource patch, Dictionary<string, Variable> variables, NodeSpec node)
    {
        if (!patch.Text.Contains("${", StringComparison.Ordinal))
        {
            yield break;
        }

        var roots = MachineConfigText.Roots(patch.Name, patch.Text, new List<Diagnostic>());
        foreach (var (scalar, name) in ListReferences(roots).Where(reference => !variables.ContainsKey(reference.Name)))
        {
            if (known.Contains(name))
            {
                var fix = $"set it under 'variables' of {node.Name}, or give it a default under the spec's own 'variables'";
                yield return Diagnostic.At(patch.Name, scalar, "", $"the variable {name} has no value for {node.Name}", hint: fix);
            }
            else if (SuggestName(name, scalar) is { } hint)
            {
                var message = $"${{{name}}} is not a variable of the spec, so it stays as it is";
                var warning = Diagnostic.At(patch.Name, scalar, "", message, hint: hint);
                yield return warning with
                {
                    Severity = Severity.Warning,
                };
            }
        }
    }

    /// <returns>Null if the reference is probably meant for another program, such as a shell.</returns>
    private string? SuggestName(string name, YamlScalarNode scalar)
    {
        if (DidYouMean.Suggest(name, known) is { } similar)
        {
            return $"did you mean '{similar}'?";
        }

        return scalar.Value == $"${{{name}}}" ? $"define {name} under 'variables'" : null;
    }
}
