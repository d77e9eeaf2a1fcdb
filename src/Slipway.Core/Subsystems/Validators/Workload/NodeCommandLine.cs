using System.Text.Json.Nodes;

namespace Slipway.Core.Validators;

/// <summary>
/// The arguments that the spec defines for one node: the validator's shared arguments, the node's own, and those that other keys imply.
/// Variables with a value in the spec are expanded here. The kubelet expands the rest, so Secret values never pass through Slipway.
/// </summary>
internal sealed class NodeCommandLine
{
    /// <summary>The variables by name. A value is null if only the kubelet knows it.</summary>
    private readonly Dictionary<string, string?> _values = [];
    private readonly HashSet<string> _late = [];
    private readonly List<(string Key, string Option)> _dropped = [];
    private readonly bool _hasUnlistedVariables;

    public NodeCommandLine(ClusterSpec spec, ValidatorSpec validator, string node)
    {
        var own = validator.NodeArguments.GetValueOrDefault(node) ?? new();
        var ownExports = own.FillExports(validator.SpecVariables);
        var common = StartScript.Read(validator.Arguments.Source, ownExports);
        foreach (var (name, value) in validator.SpecVariables)
        {
            _values[name] = value;
        }

        var environment = new Dictionary<string, string>();
        foreach (var (name, value) in validator.Variables.Concat(common.FillExports(validator.SpecVariables)).Concat(ownExports))
        {
            _values[name] = environment[name] = value;
        }

        var patched = PodJson.FindContainer(ValidatorObjects.ReadPatch(validator)["spec"] as JsonObject);
        foreach (var variable in patched.FieldItems("env"))
        {
            var value = variable.FieldText("value");
            var isLate = variable.Field("valueFrom") is not null || value.Contains('$', StringComparison.Ordinal);
            _values[variable.FieldText("name")] = isLate ? null : value;
        }

        _hasUnlistedVariables = validator.VariablesFrom.Count > 0 || patched.FieldItems("envFrom").Any();
        var leftovers = new PastedOptionFilter(
            spec,
            validator,
            [.. patched.FieldItems("volumeMounts").Select(mount => mount.FieldText("mountPath"))]
        );
        var shared = Read(common, "arguments", leftovers);
        var ofNode = Read(own, $"nodeArguments.{node}", leftovers);
        List<Argument> given = [.. DropReplaced(shared, ofNode), .. ofNode];
        List<Argument> chosen = [.. given, .. DropReplaced([.. ListImplied(validator, given)], given)];
        var defaults = validator.KnownValidators is null ? FindDefaultKnownValidators(Parse(chosen)) : [];
        HasDefaultKnownValidators = defaults.Count > 0;
        Arguments = [.. chosen, .. ListKnownValidators(validator.KnownValidators ?? defaults, given)];
        Request = new()
        {
            Image = validator.Image,
            NamedBuild = validator.Build,
            Namespace = validator.Namespace,
            Arguments = [.. Arguments.Select(argument => argument.Text)],
            Environment = environment,
            EnvironmentSecrets = validator.VariablesFrom,
            LateVariables = _late,
        };
    }

    /// <summary>The arguments of <see cref="Request"/>, each with its origin in the spec.</summary>
    public IReadOnlyList<Argument> Arguments { get; }

    public ValidatorRequest Request { get; }

    /// <summary>True if Slipway chose the known validators, because the spec names none.</summary>
    public bool HasDefaultKnownValidators { get; }

    /// <summary>The options removed from a pasted start script, each with the spec key that contains the script.</summary>
    public IReadOnlyList<(string Key, string Option)> Dropped => _dropped;

    private static IReadOnlyList<AgaveOption> Parse(List<Argument> arguments) => AgaveOption.Parse(arguments.Select(one => one.Text));

    private static IEnumerable<Argument> DropReplaced(List<Argument> arguments, List<Argument> replacements)
    {
        var replaced = Parse(replacements).Select(option => option.Name).ToHashSet();
        return Drop(arguments, option => replaced.Contains(option.Name));
    }

    private static IEnumerable<Argument> Drop(List<Argument> arguments, Func<AgaveOption, bool> isDropped)
    {
        var options = Parse(arguments);
        return arguments.Where((_, index) => !isDropped(options.Last(option => option.Position <= index)));
    }

    private static IEnumerable<Argument> ListImplied(ValidatorSpec validator, List<Argument> given)
    {
        if (validator.Cluster is { } cluster)
        {
            foreach (var entrypoint in cluster.Entrypoints)
            {
                yield return new($"--entrypoint={entrypoint}", "cluster");
            }

            yield return new($"--expected-genesis-hash={cluster.GenesisHash}", "cluster");
        }

        if (validator.VoteAccount is not { } account)
        {
            yield break;
        }

        yield return new($"--vote-account={account}", "voteAccount");
        // A spare starts with the staked key as its authorized voter, so a switch only has to change the identity.
        yield return new($"--authorized-voter={HolderScripts.StakedKey}", "voteAccount");

        if (NeedsTipKeys(validator, given))
        {
            foreach (var (name, key) in TipOptions.ListKeys(validator.Cluster))
            {
                yield return new($"{name}={key}", "cluster");
            }
        }
    }

    /// <summary>
    /// True if Slipway must add Jito's tip keys, which it does only if the arguments have a commission option. Only Jito's build and its
    /// forks accept that option, so an unknown build that has it also gets the keys.
    /// </summary>
    private static bool NeedsTipKeys(ValidatorSpec validator, List<Argument> given) =>
        ClientBuild.MayHaveTips(validator.Build, validator.Image) && Parse(given).Any(option => option.Name == TipOptions.Commission);

    /// <summary>
    /// Returns the list of the public Solana cluster that the options join. The genesis hash decides if there is one, because a client
    /// finds no snapshot if its known validators belong to another cluster.
    /// </summary>
    private static IReadOnlyList<string> FindDefaultKnownValidators(IReadOnlyList<AgaveOption> options)
    {
        if (options.Any(option => option.Name == AgaveOption.KnownValidator))
        {
            return [];
        }

        var signs = options.FirstOrDefault(option => option.Name == "--expected-genesis-hash") is { } genesis ? [genesis] : options;
        return PublicCluster.All.FirstOrDefault(cluster => signs.Any(option => option.Identifies(cluster.Name)))?.KnownValidators ?? [];
    }

    private static IEnumerable<Argument> ListKnownValidators(IReadOnlyList<string> identities, List<Argument> given) =>
        identities
            .Except(Parse(given).Where(option => option.Name == AgaveOption.KnownValidator).SelectMany(one => one.Values))
            .Select(identity => new Argument($"{AgaveOption.KnownValidator}={identity}", $"knownValidators.{identity}"));

    private List<Argument> Read(WrittenArguments written, string key, PastedOptionFilter leftovers)
    {
        List<Argument> arguments = [.. written.Words.SelectMany(word => Expand(word, key))];
        var dropped = written.IsPasted ? leftovers.Find(Parse(arguments)) : [];
        _dropped.AddRange(dropped.Select(option => (key, option.Name)));
        return [.. Drop(arguments, option => dropped.Exists(one => one.Position == option.Position))];
    }

    private IEnumerable<Argument> Expand(ArgumentWord word, string key)
    {
        // Null marks an argument that has no text yet. As in a shell, an empty unquoted variable produces no argument.
        List<string?> texts = [null];
        string? unset = null;
        foreach (var part in word.Parts)
        {
            var value = Resolve(part);
            unset ??= value is null ? part.Variable : null;
            value ??= part.Text;
            foreach (var (index, piece) in (part.Splits ? value.Split() : [value]).Index())
            {
                if (index > 0)
                {
                    texts.Add(null);
                }

                if (piece.Length > 0 || !part.Splits)
                {
                    texts[^1] += piece;
                }
            }
        }

        return texts.OfType<string>().Select(text => new Argument(text, key, word, unset));
    }

    /// <returns>Null if the variable is not set.</returns>
    private string? Resolve(WordPart part)
    {
        if (part.Variable is not { } name)
        {
            return part.Text;
        }

        if (_values.GetValueOrDefault(name) is { } value)
        {
            return value;
        }

        // A Secret's keys are unknown here. A lowercase name without brackets, as in 'pa$word', is more likely literal text than a key.
        var isClearlyVariable = part.Text[1] is '{' or '(' || !name.Any(char.IsLower);
        if (_values.ContainsKey(name) || (_hasUnlistedVariables && isClearlyVariable))
        {
            _late.Add(name);
            return PodVariables.Refer(name);
        }

        return null;
    }

    /// <param name="Key">The key in the validator's spec that the argument comes from.</param>
    /// <param name="Word">The word as written in the spec; null if the key only implies the argument.</param>
    /// <param name="UnsetVariable">A variable that the argument uses but that is not set.</param>
    internal sealed record Argument(string Text, string Key, ArgumentWord? Word = null, string? UnsetVariable = null);
}
