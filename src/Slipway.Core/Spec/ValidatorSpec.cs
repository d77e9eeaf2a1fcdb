namespace Slipway.Core.Spec;

/// <summary>
/// A validator that 'slipway up' deploys, on one node or on two. Of two nodes, one holds the identity and the other is the spare.
/// </summary>
internal sealed record ValidatorSpec
{
    public required string Name { get; init; }

    public required string Image { get; init; }

    /// <summary>Null lets Slipway guess the build from the image.</summary>
    public ClientBuild? Build { get; init; }

    /// <summary>The names of one or two nodes. The first node is the initial holder of the identity.</summary>
    public required IReadOnlyList<string> Nodes { get; init; }

    /// <summary>The public Solana cluster; null if the arguments define the cluster.</summary>
    public PublicCluster? Cluster { get; init; }

    /// <summary>Null for a validator that does not vote.</summary>
    public string? VoteAccount { get; init; }

    /// <summary>
    /// The validator accepts only a snapshot whose hash one of these identities has published. Null selects the list of its public Solana
    /// cluster, and an empty list accepts any snapshot.
    /// </summary>
    public IReadOnlyList<string>? KnownValidators { get; init; }

    public string Namespace { get; init; } = "validators";

    /// <summary>Name of the Secret with identity.json.</summary>
    public string Secret
    {
        get => field ?? $"{Name}-keys";
        init;
    }

    public WrittenArguments Arguments { get; init; } = new();

    /// <summary>A node's options replace those of the same name in <see cref="Arguments"/>.</summary>
    public IReadOnlyDictionary<string, WrittenArguments> NodeArguments { get; init; } = new Dictionary<string, WrittenArguments>();

    public IReadOnlyDictionary<string, string> Variables { get; init; } = new Dictionary<string, string>();

    /// <summary>The common arguments, and those of each node.</summary>
    public IEnumerable<WrittenArguments> AllArguments => NodeArguments.Values.Prepend(Arguments);

    /// <summary>The names that the arguments of any node refer to.</summary>
    public IEnumerable<string> UsedVariables => AllArguments.SelectMany(arguments => arguments.Used);

    /// <summary>The spec's variables that the arguments refer to. They are not part of the validator's environment.</summary>
    public IReadOnlyDictionary<string, string> SpecVariables { get; init; } = new Dictionary<string, string>();

    /// <summary>Names of Secrets whose keys become variables.</summary>
    public IReadOnlyList<string> VariablesFrom { get; init; } = [];

    /// <summary>The memory limit; null derives it from the machine's memory.</summary>
    public string? Memory { get; init; }

    public PatchRef? Patch { get; init; }

    public bool HasRpcService { get; init; }

    /// <summary>The failover mode. <see cref="Describe"/> omits it, because only the daemon reads it.</summary>
    public FailoverMode Failover { get; init; }

    public static string RpcServiceName(string validator) => $"{validator}-rpc";

    /// <summary>Lists every setting except the failover mode, as input for a checksum.</summary>
    public IEnumerable<string> Describe() =>
        [
            $"{Name} {Image} {Cluster?.Name} {VoteAccount} {Namespace} {Secret} {Memory} {Patch?.Inline}",
            .. Nodes,
            .. Arguments.Texts,
            .. NodeArguments.SelectMany(node => node.Value.Texts.Prepend(node.Key)),
            .. Variables.Concat(SpecVariables).Select(variable => $"{variable.Key}={variable.Value}"),
            .. VariablesFrom,
            .. KnownValidators is [] ? ["no known validators"] : KnownValidators ?? [],
            .. HasRpcService ? [RpcServiceName(Name)] : (string[])[],
            .. Build is null ? (string[])[] : [$"build {Build.Name}"],
        ];
}

/// <summary>What the daemon does when a validator's holder stops working.</summary>
internal enum FailoverMode
{
    Off,

    /// <summary>The daemon only reports what it would have done.</summary>
    Report,

    On,
}
