using Slipway.Core.Spec.Formats;
using Slipway.Core.Spec.Shapes;
using Slipway.MachineConfig.Formats;
using Slipway.MachineConfig.Validation.Kinds;
using static Slipway.Core.Spec.Shapes.KeyTypes;

namespace Slipway.Core.Spec.Keys;

internal static class ValidatorKeys
{
    private static readonly TextFormat s_address = new(
        "a Solana address",
        SolanaKey.Expected,
        "^[1-9A-HJ-NP-Za-km-z]{32,44}$",
        "Vote111111111111111111111111111111111111111"
    )
    {
        Accepts = SolanaKey.IsValid,
        Hint = text => text.EndsWith(".json", StringComparison.Ordinal) ? "'solana-keygen pubkey FILE' prints the address of a key" : null,
    };

    private static readonly TextFormat s_identity = new(
        "a validator's identity",
        SolanaKey.Expected,
        s_address.Pattern,
        PublicCluster.All[0].KnownValidators[0]
    );

    private static readonly TextFormat s_node = new("the name of a node", "a name under nodes", NameFormats.DnsLabel.Pattern, "worker1")
    {
        Hint = text => text.AsSpan().ContainsAny('.', ':') ? "write the node's name, not its address" : NameFormats.DnsLabel.Hint(text),
    };

    private static readonly TextFormat s_memory = new(
        "an amount of memory",
        "a whole number with Mi, Gi, Ti, M, G or T",
        "^[1-9][0-9]{0,8}(Mi|Gi|Ti|M|G|T)$",
        "480Gi"
    );

    private static readonly TextFormat s_variable = new(
        "the name of a variable",
        "letters, digits and '_', not starting with a digit",
        "^[A-Za-z_][A-Za-z0-9_]*$",
        "RUST_LOG"
    );

    private static readonly TextFormat s_argument = new(
        "an argument",
        "one word of the command line, on one line",
        @"^[^\x00-\x1f]+$",
        "--limit-ledger-size=50000000"
    );

    private static readonly TextFormat s_value = new("a value", "text without control characters", @"^[^\x00-\x08\x0b-\x1f]*$", "info");

    private static readonly SimpleType<WrittenArguments> s_arguments = new(
        new CommandLineShape(new ListShape(AnyText(s_argument).Shape)),
        value => StartScript.Read(value.Node),
        _ => null
    );

    public static Mapping<ValidatorSpec> All { get; } =
        new Mapping<ValidatorSpec> { HintForKey = HintForKey }
            .Required("name", Text(NameFormats.DnsLabel), "Name of the validator in commands and plans.", (validator, name) =>
                validator with
                {
                    Name = name,
                }
            )
            .Required(
                "image",
                Text(MiscFormats.ValidatorImage),
                "Container image with Agave's binaries. The tag should be the Agave version, because Slipway selects the command-line "
                    + "options by it.",
                (validator, image) => validator with { Image = image }
            )
            .Key(
                "build",
                Choice<ClientBuild>([.. ClientBuild.OfAgave.Select(build => (build.Name, build))]),
                "The build of Agave in the image. It determines which options Slipway adds and accepts. With other, Slipway adds none "
                    + "of a build's own options, and accepts any. By default, Slipway guesses the build from the image's name and tag.",
                (validator, build) => validator with { Build = build }
            )
            .Required(
                "nodes",
                List(Text(s_node), least: 1, most: 2),
                "The validator's node, and optionally a second node as its spare. The first node starts as the holder, which votes with "
                    + "the identity. 'slipway validator switch' moves the identity to the other node.",
                (validator, nodes) => validator with { Nodes = nodes }
            )
            .Key(
                "cluster",
                Choice<PublicCluster>(PublicCluster.Names),
                "The Solana cluster to join. It determines the entrypoints, the expected genesis hash and Jito's public keys. For any "
                    + "other cluster, omit this key and set those options under arguments.",
                (validator, cluster) => validator with { Cluster = cluster }
            )
            .Key(
                "voteAccount",
                Text(s_address),
                "Address of the vote account. A validator without a vote account does not vote, and cannot have a spare.",
                (validator, address) => validator with { VoteAccount = address }
            )
            .Key(
                "failover",
                Choice(("off", FailoverMode.Off), ("report", FailoverMode.Report), ("on", FailoverMode.On)),
                "Automatic failover. With on, 'slipway serve' moves the identity to the spare when the holder stops voting. With report, "
                    + "it only reports what it would have done.",
                validator => validator.Failover,
                (validator, mode) => validator with { Failover = mode }
            )
            .Key(
                "knownValidators",
                List(Text(s_identity)),
                "Identities of the validators whose snapshot hashes this validator trusts. The default is Anza's list for its public "
                    + "Solana cluster, unless its arguments have --known-validator. With an empty list, it accepts a snapshot from anyone.",
                (validator, identities) => validator with { KnownValidators = identities }
            )
            .Key(
                "secret",
                Text(KubernetesFormats.Subdomain),
                "Name of the Secret that contains identity.json. Create it with 'slipway up --identity' or by hand. Its files are mounted "
                    + "at /keys. The default is the validator's name followed by -keys.",
                (validator, secret) => validator with { Secret = secret }
            )
            .Key(
                "namespace",
                Text(NameFormats.DnsLabel),
                "Namespace of the validator's pods and Secret. The namespace allows privileged pods, so do not run other workloads in it.",
                validator => validator.Namespace,
                (validator, name) => validator with { Namespace = name }
            )
            .Key(
                "arguments",
                s_arguments,
                "Additional arguments for agave-validator, as a list or as a pasted start script. An option here replaces Slipway's "
                    + "default for the same option. Arguments can refer to variables.",
                (validator, arguments) => validator with { Arguments = arguments }
            )
            .Key(
                "nodeArguments",
                Map(s_node, s_arguments),
                "Arguments for individual nodes, by node name, such as a node's address or the URLs of its region. Options and exported "
                    + "variables here replace those of the same name in arguments.",
                (validator, arguments) => validator with { NodeArguments = arguments }
            )
            .Key(
                "variables",
                Map(s_variable, AnyText(s_value)),
                "Environment variables of the validator. A value can refer to the spec's variables.",
                (validator, variables) => validator with { Variables = variables }
            )
            .Key(
                "variablesFrom",
                List(Text(KubernetesFormats.Subdomain)),
                "Secrets whose keys become environment variables. Use them for passwords and other values that must not be in the spec.",
                (validator, secrets) => validator with { VariablesFrom = secrets }
            )
            .Key(
                "memory",
                Text(s_memory),
                "Memory limit of the validator. The default is the machine's memory, minus its huge pages and a reserve for the system and "
                    + "other pods. The reserve is 10% of the machine's memory, and at least 2 GiB. Slipway keeps the current limit if "
                    + "this default differs from it by less than 2%.",
                (validator, memory) => validator with { Memory = memory }
            )
            .Key(
                "rpcService",
                Flag,
                "Create a Service through which Jupiter and other pods reach the RPC. The Service's name is the validator's name followed "
                    + "by -rpc. Its backends are the validator's nodes that have caught up. Requires enforced network policies and Talos' "
                    + "firewall.",
                validator => validator.HasRpcService,
                (validator, isWanted) => validator with { HasRpcService = isWanted }
            )
            .Key(
                "patch",
                Free("a pod patch"),
                "A patch for the validator's pod, with the keys metadata and spec. Use it to add a sidecar, a Geyser plugin or a "
                    + "container that fetches a snapshot. Containers, volumes and environment variables are merged by name.",
                (validator, patch) => validator with { Patch = patch }
            );

    private static string? HintForKey(string key) =>
        key switch
        {
            "identity" or "keypair" or "key" or "secrets" =>
                "remove this key: the keypair belongs in a Secret, which 'slipway up --identity FILE' creates",
            "args" or "extraArgs" or "flags" or "command" or "entrypoint" or "entrypoints" => "write the client's options under arguments",
            "env" or "environment" => "write variables: {NAME: VALUE}",
            "envFrom" => "write variablesFrom: [SECRET]",
            "spare" => "list the spare as the second entry in the validator's nodes",
            "network" => "write cluster: mainnet, testnet or devnet",
            "version" or "tag" => "the image's tag determines the version",
            "resources" or "sidecars" or "volumes" or "labels" or "annotations" => "use the validator's 'patch' key to change the pod",
            _ => null,
        };
}
