using Slipway.Core.Spec.Reading;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Configs.Rendering;

/// <summary>Fills the spec's variables into the user's config patches.</summary>
/// <param name="shared">The variables that all nodes share.</param>
/// <param name="known">The names of all variables that any node has.</param>
internal sealed class UserVariables(IReadOnlyDictionary<string, Variable> shared, IReadOnlySet<string> known)
{
    /// <summary>
    /// Collects the spec's variables. Variables set in the spec override those from variable files, and a later file overrides an earlier
    /// one.
    /// </summary>
    public static UserVariables Create(ClusterSpec spec, IEnumerable<IReadOnlyDictionary<string, Variable>> files)
    {
        var shared = Merge([.. files, spec.Variables]);
        return new(shared, shared.Keys.Union(spec.Nodes.SelectMany(node => node.Variables.Keys)).ToHashSet());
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

    /// <summary>Reads a file of variables. No finding quotes its content, which may be secret.</summary>
    public static IReadOnlyDictionary<string, Variable> ReadFile(PatchSource file, ICollection<Diagnostic> findings)
    {
        const string Expected = "lines of the form 'NAME: value', with text, a number or a boolean as the value";
        var variables = new Dictionary<string, Variable>(StringComparer.Ordinal);
        var errors = new List<Diagnostic>();
        var roots = MachineConfigText.Roots(file.Name, file.Text, errors);
        if (errors.Count > 0 || roots is not ([] or [YamlMappingNode]))
        {
            var line = errors.FirstOrDefault()?.Line ?? 0;
            findings.Add(Diagnostic.AtLine(file.Name, line, 1, "this is not a file of variables", Expected));
            return variables;
        }

        foreach (var (key, value) in roots.OfType<YamlMappingNode>().SelectMany(root => root.Children))
        {
            if (value is YamlScalarNode scalar && !scalar.IsNil() && Variable.IsName(key.KeyText()))
            {
                variables[key.KeyText()] = Variable.Read(scalar);
            }
            else
            {
                findings.Add(Diagnostic.At(file.Name, key, "", "this entry is not a variable with a value", Expected));
            }
        }

        return variables;
    }

    /// <summary>
    /// Returns the patch with the variables substituted. Returns the same object if the patch uses no variable or is not valid YAML.
    /// </summary>
    public static PatchSource Fill(PatchSource patch, IReadOnlyDictionary<string, Variable> variables)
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
        foreach (var finding in patches.SelectMany(patch => FindUnset(patch, variables, node)).Where(one => !findings.Contains(one)))
        {
            findings.Add(finding);
        }

        return [.. patches.Select(patch => Fill(patch, variables))];
    }

    private IEnumerable<Diagnostic> FindUnset(PatchSource patch, Dictionary<string, Variable> variables, NodeSpec node)
    {
        if (!patch.Text.Contains("${", StringComparison.Ordinal))
        {
            yield break;
        }

        var roots = MachineConfigText.Roots(patch.Name, patch.Text, new List<Diagnostic>());
        var references =
            from scalar in roots.SelectMany(root => root.AllNodes).OfType<YamlScalarNode>()
            from name in Substitution.ListNames(scalar.Value ?? "")
            where !variables.ContainsKey(name)
            select (scalar, name);
        foreach (var (scalar, name) in references)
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
