using Slipway.Core.Spec.Reading;
using Slipway.MachineConfig.Yaml;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Configs.Rendering;

/// <summary>Fills the spec's variables into the user's config patches and into keys of the spec.</summary>
/// <param name="shared">The variables that all nodes share.</param>
/// <param name="known">The names of all variables that any node has.</param>
internal sealed class UserVariables(IReadOnlyDictionary<string, Variable> shared, IReadOnlySet<string> known)
{
    /// <summary>The references of each text that was searched. Many nodes share a patch.</summary>
    private readonly Dictionary<PatchSource, List<(YamlScalarNode Scalar, VariableReference Reference)>> _references = [];

    public IReadOnlyDictionary<string, Variable> Shared => shared;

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
            errors.ForEach(findings.Add);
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
        var roots =
            used.Count == 0 && !patch.Text.Contains("$${", StringComparison.Ordinal)
                ? []
                : MachineConfigText.Roots(patch.Name, patch.Text, errors);
        if (roots.Count == 0 || errors.Count > 0)
        {
            return patch;
        }

        var added = ListReferences(roots).Sum(use => (long)(variables.GetValueOrDefault(use.Reference.Name)?.Text.Length ?? 0));
        if (added > YamlLimits.Default.Characters)
        {
            var message = $"its variables add {added:N0} characters";
            findings.Add(Diagnostic.ForFile(patch.Name, message, $"at most {YamlLimits.Default.Characters:N0}"));
            return patch;
        }

        List<YamlNode> filled = [.. roots.Select(new Substitution(used).Apply)];
        return patch with { Text = PositionPreservingYamlWriter.Write(filled) };
    }

    /// <param name="findings">Receives the references without a value.</param>
    public List<PatchSource> FillForNode(IEnumerable<PatchSource> patches, NodeSpec node, ICollection<Diagnostic> findings)
    {
        var variables = Merge([shared, node.Variables]);
        return [.. patches.Select(patch => CheckAndFill(patch, variables, node.Name, FaultScope.Configs, findings))];
    }

    /// <summary>Fills the shared variables into YAML text.</summary>
    /// <param name="scope">The change that a reference without a value stops.</param>
    public PatchSource FillShared(PatchSource yaml, string scope, ICollection<Diagnostic> findings) =>
        CheckAndFill(yaml, shared, node: null, scope, findings);

    /// <summary>Fills the shared variables into the value of a key.</summary>
    /// <param name="place">An error at that key.</param>
    public string FillShared(string text, Diagnostic place, ICollection<Diagnostic> findings)
    {
        var unset = VariableReference.List(text).Where(reference => !shared.ContainsKey(reference.Name));
        AddNew(findings, unset.Select(reference => CheckUnset(reference, text, node: null, place)));
        return VariableReference.Fill(text, name => shared.GetValueOrDefault(name)?.Text);
    }

    private PatchSource CheckAndFill(
        PatchSource yaml,
        IReadOnlyDictionary<string, Variable> variables,
        string? node,
        string scope,
        ICollection<Diagnostic> findings
    )
    {
        if (!VariableReference.MayBeIn(yaml.Text))
        {
            return yaml;
        }

        if (!_references.TryGetValue(yaml, out var uses))
        {
            _references[yaml] = uses = [.. ListReferences(MachineConfigText.Roots(yaml.Name, yaml.Text, new List<Diagnostic>()))];
        }

        List<Diagnostic> tooLarge = [];
        var filled = Fill(yaml, variables, tooLarge);
        var unset =
            from use in uses
            where !variables.ContainsKey(use.Reference.Name)
            let place = Diagnostic.At(yaml.Name, use.Scalar, "", "") with
            {
                Stops = scope,
            }
            select CheckUnset(use.Reference, use.Scalar.Value!, node, place);
        AddNew(findings, [.. unset, .. tooLarge]);
        return filled;
    }

    /// <param name="value">The value that contains the reference.</param>
    /// <param name="node">The node for which the variable has no value; null for a key that applies to the whole cluster.</param>
    /// <returns>Null if the reference is probably meant for another program, such as a shell.</returns>
    private Diagnostic? CheckUnset(VariableReference reference, string value, string? node, Diagnostic place)
    {
        if (!HasAllFiles)
        {
            return null;
        }

        if (known.Contains(reference.Name))
        {
            return node is null
                ? place with
                {
                    Message = $"only single nodes define the variable {reference.Name}, but this key applies to the whole cluster",
                    Hint = "define it under the spec's own 'variables', or in one of its 'variableFiles'",
                    SentText = new($"{reference}"),
                }
                : place with
                {
                    Message = $"the variable {reference.Name} has no value for {node}",
                    Hint = "give it a default under the spec's own 'variables', or set it for each node",
                    Stops = null,
                };
        }

        var similar = DidYouMean.Suggest(reference.Name, known) is { } name ? $"did you mean '{name}'?" : null;
        if (VariableReference.IsBlock(value))
        {
            var message = $"{reference} is not a variable of the spec, so it stays as it is";
            return similar is null ? null : place with { Severity = Severity.Warning, Message = message, Hint = similar, Stops = null };
        }

        // The rest of a shell's form is not shown, because a default may be a password.
        var isName = Variable.IsName(reference.Name);
        var fix = isName
            ? similar ?? "define it under 'variables' or 'variableFiles'."
            : "write only a name of letters, digits and underscores.";
        return place with
        {
            Message = isName ? $"{reference} is not a variable of the spec" : "a reference has more than a variable's name",
            Hint = $"{fix} For the literal text, double the dollar sign",
            SentText = new($"{reference}"),
        };
    }

    private static void AddNew(ICollection<Diagnostic> findings, IEnumerable<Diagnostic?> found)
    {
        foreach (var finding in found.OfType<Diagnostic>().Where(one => !findings.Contains(one)))
        {
            findings.Add(finding);
        }
    }

    /// <summary>Lists a reference once for each alias that leads to it.</summary>
    private static IEnumerable<(YamlScalarNode Scalar, VariableReference Reference)> ListReferences(IEnumerable<YamlNode> roots) =>
        from scalar in roots.SelectMany(root => root.AllNodes).OfType<YamlScalarNode>()
        from reference in VariableReference.List(scalar.Value ?? "")
        select (scalar, reference);
}
