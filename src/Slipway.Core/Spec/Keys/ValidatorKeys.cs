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
        "letters, digits and '_', and no digit first",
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
                Text(MiscFormats.Image),
                "Image with Agave's programs. Its tag is the version of Agave, from which the options follow.",
                (validator, image) => validator with { Image = image }
            )
            .Required(
                "nodes",
                List(Text(s_node), least: 1, most: 2),
                "Its node, or its node and a spare. The first gets the identity at the start; 'slipway validator switch' moves it.",
                (validator, nodes) => validator with { Nodes = nodes }
            )
            .Key(
                "cluster",
                Choice<PublicCluster>(PublicCluster.Names),
                "The Solana cluster, which gives entrypoints, genesis hash and Jito's keys. For another one, name these under arguments.",
                (validator, cluster) => validator with { Cluster = cluster }
            )
            .Key(
                "voteAccount",
                Text(s_address),
                "Address of the vote account. Without one the validator does not vote, and has no spare.",
                (validator, address) => validator with { VoteAccount = address }
            )
            .Key(
                "failover",
                Choice(("off", FailoverMode.Off), ("report", FailoverMode.Report), ("on", FailoverMode.On)),
                "With on, 'slipway serve' moves the identity to the spare when the holder stops working. With report, it only says so.",
                validator => validator.Failover,
                (validator, mode) => validator with { Failover = mode }
            )
            .Key(
                "knownValidators",
                List(Text(s_identity)),
                "Identities whose snapshot hashes the validator trusts. Without any, it takes a snapshot from anybody.",
                (validator, identities) => validator with { KnownValidators = identities }
            )
            .Key(
                "secret",
                Text(KubernetesFormats.Subdomain),
                "The Secret with identity.json, made by 'up --identity' or by you. Its files appear in /keys. "
                    + "The default is the name with -keys.",
                (validator, secret) => validator with { Secret = secret }
            )
            .Key(
                "namespace",
                Text(NameFormats.DnsLabel),
                "Namespace of the pods and the Secret. It allows privileged pods, so keep others out of it.",
                validator => validator.Namespace,
                (validator, name) => validator with { Namespace = name }
            )
            .Key(
                "arguments",
                s_arguments,
                "Further arguments of agave-validator, which replace Slipway's own. They may use variables, and be a pasted start script.",
                (validator, arguments) => validator with { Arguments = arguments }
            )
            .Key(
                "nodeArguments",
                Map(s_node, s_arguments),
                "Arguments for one node, such as its address or its region's URLs. Its options and exports replace those in arguments.",
                (validator, arguments) => validator with { NodeArguments = arguments }
            )
            .Key("variables", Map(s_variable, AnyText(s_value)), "Environment variables of the validator.", (validator, variables) =>
                validator with
                {
                    Variables = variables,
                }
            )
            .Key(
                "variablesFrom",
                List(Text(KubernetesFormats.Subdomain)),
                "Secrets whose keys become environment variables, for values that do not belong in this file.",
                (validator, secrets) => validator with { VariablesFrom = secrets }
            )
            .Key(
                "memory",
                Text(s_memory),
                "Memory of the validator. The default is nine tenths of the machine's, less its huge pages.",
                (validator, memory) => validator with { Memory = memory }
            )
            .Key(
                "rpcService",
                Flag,
                "Creates the Service NAME-rpc for Jupiter and other pods. It leads to the nodes whose validator has caught up.",
                validator => validator.HasRpcService,
                (validator, isWanted) => validator with { HasRpcService = isWanted }
            )
            .Key(
                "patch",
                Free("a patch of the pod"),
                "A patch of the pod, with metadata and spec, for a sidecar, a Geyser plugin or a container that fetches a snapshot. "
                    + "Containers, volumes and variables merge by name.",
                (validator, patch) => validator with { Patch = patch }
            );

    private static string? HintForKey(string key) =>
        key switch
        {
            "identity" or "keypair" or "key" or "secrets" => "remove it: the key goes into a Secret, and 'slipway up' says how",
            "args" or "extraArgs" or "flags" or "command" or "entrypoint" or "entrypoints" => "write the client's options under arguments",
            "env" or "environment" => "write variables: {NAME: VALUE}",
            "envFrom" => "write variablesFrom: [SECRET]",
            "spare" => "name the spare as the second of the validator's nodes",
            "network" => "write cluster: mainnet, testnet or devnet",
            "version" or "tag" => "the tag of the image is the version",
            "resources" or "sidecars" or "volumes" or "labels" or "annotations" => "change the pod by the validator's patch",
            _ => null,
        };
}
