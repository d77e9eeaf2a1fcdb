using Slipway.Core.Spec.Reading;
using Slipway.Core.Validators;
using Slipway.MachineConfig.Comparing;
using Slipway.MachineConfig.Yaml;
using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Support;

/// <summary>Separates the values in cluster.yaml that may be secrets from the rest, using the same rules as plan output.</summary>
internal sealed class SpecSecrets
{
    private readonly List<Sensitive> _hidden = [];
    private bool _hasScript;

    /// <param name="isVariableFile">True for a file of variableFiles instead of a spec.</param>
    public SpecSecrets(string yaml, bool isVariableFile = false)
    {
        List<Diagnostic> ignored = [];
        if (YamlText.LoadLeniently("", yaml, ignored, SpecReader.Limits) is [var root, ..])
        {
            var resolved = MergeKeys.Resolve("", root, ignored);
            if (isVariableFile)
            {
                MaskFields(resolved, FieldRedactionRule.Untyped);
            }
            else
            {
                MaskSpec(resolved);
            }

            Shown = YamlOutput.Write(root);
        }
    }

    /// <summary>The spec with secrets masked and comments removed.</summary>
    public string Shown { get; } = "";

    public IReadOnlyList<Sensitive> Hidden => _hidden;

    public bool HasAny => _hasScript || _hidden.Count > 0;

    private void MaskSpec(YamlNode root)
    {
        foreach (var validator in Select(root, "validators.*"))
        {
            MaskValidator(validator);
        }

        foreach (var patch in Select(root, "patches.*.*", "nodes.*.patches.*").OfType<YamlMappingNode>())
        {
            MaskFields(patch, FieldRedactionRule.Document(patch.Find("kind").Text() ?? ConfigDocument.LegacyKind));
        }

        foreach (var values in Select(root, "cilium.values", "variables", "nodes.*.variables"))
        {
            MaskFields(values, FieldRedactionRule.Untyped);
        }

        foreach (var argument in Select(root, "profiles.*.kernelArgs.*", "nodes.*.talos.kernelArgs.*").OfType<YamlScalarNode>())
        {
            Replace(argument, KernelArgumentText.Mask(argument.Value!));
        }

        foreach (var url in Select(root, "xdp.stake.rpc").OfType<YamlScalarNode>())
        {
            Replace(url, SecretText.MaskAfterHost(url.Value!));
        }
    }

    private void MaskFields(YamlNode node, FieldRedactionRule field)
    {
        foreach (var (value, shown) in field.Masked(node))
        {
            Replace(value, shown);
        }
    }

    private void MaskValidator(YamlNode validator)
    {
        var variables = (validator.FindPath("variables") as YamlMappingNode ?? []).ToList();
        foreach (var arguments in Select(validator, "arguments", "nodeArguments.*").Where(node => node is not YamlMappingNode))
        {
            MaskArguments(arguments, variables.Select(one => KeyValuePair.Create($"{one.Key}", $"{one.Value}")));
        }

        foreach (var (name, value) in variables)
        {
            MaskPod(value, isShown: !ValidatorSecrets.IsInVariable($"{name}", $"{value}"));
        }

        MaskPod(validator.FindPath("patch"), isShown: null);
    }

    /// <summary>Masks a validator's arguments. Only the options are kept, because any other line of a script may hold a password.</summary>
    private void MaskArguments(YamlNode node, IEnumerable<KeyValuePair<string, string>> variables)
    {
        var written = StartScript.Read(node);
        var options = ReadOptions(written);

        // A variable may hold a single value, or options with their values.
        var inserted = written
            .Inserted.SelectMany(text => AgaveOption.Parse(["--", .. text.Split()]).SelectMany(option => option.Values).Append(text))
            .Select(text => KeyValuePair.Create("", text));
        variables = [.. variables, .. written.Exports, .. inserted];
        var secret = options.Where(option => ValidatorSecrets.IsInOption(option, variables)).ToList();
        string[] hidden =
        [
            .. written.Exports.Where(one => ValidatorSecrets.IsInVariable(one.Key, one.Value)).Select(one => one.Value),
            .. secret.SelectMany(option => option.Values),
        ];
        _hasScript |= written.HasScript;
        _hidden.AddRange(hidden.Select(text => new Sensitive(text)));

        var lines = options.Select(option =>
            string.Join(' ', (secret.Contains(option) ? [Sensitive.Mask] : option.Values).Prepend(option.Written)).TrimStart()
        );
        if (node is YamlScalarNode script)
        {
            script.Value = string.Join('\n', lines);
            script.Style = ScalarStyle.Literal;
        }
        else if (node is YamlSequenceNode list && (written.HasScript || secret.Count > 0))
        {
            list.Children.Clear();
            lines.ToList().ForEach(list.Add);
        }
    }

    /// <summary>
    /// Groups words into options. An unknown option counts as a value if it is quoted, or if the previous option may expect a value.
    /// </summary>
    private static List<AgaveOption> ReadOptions(WrittenArguments written)
    {
        List<AgaveOption> options = [];
        foreach (var word in written.Words)
        {
            var keepsBlanks = word.Parts.Any(part => !part.Splits && part.Text.Any(char.IsWhiteSpace));
            foreach (var text in keepsBlanks ? [word.Text] : word.Pieces)
            {
                var read = AgaveOption.Parse([text])[0];
                var last = options.LastOrDefault();
                var isKnown = ValidatorSecrets.IsKnown(read) && text is ['-', '-', ..] or ['-', _];
                var mayBeValue = word.IsQuoted || read.Written.Any(char.IsWhiteSpace) || last is { IsSwitch: false, Values.Count: 0 };
                if (isKnown || (read.Name.Length > 0 && !mayBeValue))
                {
                    options.Add(read);
                }
                else if (last is null)
                {
                    options.Add(new("", "", [text]));
                }
                else
                {
                    // An option without a name is unknown, so its values are masked.
                    options[^1] = last with { Name = read.Name.Length > 0 ? "" : last.Name, Values = [.. last.Values, text] };
                }
            }
        }

        return options;
    }

    private void MaskPod(YamlNode? node, bool? isShown)
    {
        if (node is YamlScalarNode { Value: { } text } scalar)
        {
            var isHarmless = isShown ?? YamlScalars.KindOf(scalar) != YamlScalarKind.Text;
            Replace(scalar, isHarmless && !ValidatorSecrets.IsInText(text) ? text : Sensitive.Mask);
        }

        foreach (var (key, child) in ListChildren(node))
        {
            MaskPod(child, isShown ?? ValidatorSecrets.ShowsField(key));
        }
    }

    private void Replace(YamlScalarNode value, string shown)
    {
        if (shown != value.Value)
        {
            _hidden.Add(new(value.Value!));
            value.Value = shown;
            value.Style = ScalarStyle.DoubleQuoted;
        }
    }

    /// <param name="paths">Dotted paths, in which * matches every key or item.</param>
    private static IEnumerable<YamlNode> Select(YamlNode root, params string[] paths) =>
        paths.SelectMany(path =>
            path.Split('.')
                .Aggregate((IEnumerable<YamlNode>)[root], (nodes, key) =>
                    nodes.SelectMany(ListChildren).Where(child => key == "*" || child.Key == key).Select(child => child.Node)
                )
        );

    private static IEnumerable<(string Key, YamlNode Node)> ListChildren(YamlNode? node) =>
        node switch
        {
            YamlMappingNode map => map.Children.Select(entry => (entry.Key.KeyText(), entry.Value)),
            YamlSequenceNode list => list.Children.Select(item => ("", item)),
            _ => [],
        };
}
