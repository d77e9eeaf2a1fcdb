namespace Slipway.Core.Validators;

/// <summary>One option on the command line of agave-validator (Agave: validator/src/cli.rs and commands/run/args.rs).</summary>
/// <param name="Name">The long name in Agave 4.2, whichever alias was used. Empty for arguments that belong to no option.</param>
/// <param name="Written">The name as it was written.</param>
internal sealed record AgaveOption(string Name, string Written, IReadOnlyList<string> Values)
{
    public const string PohCpu = "--poh-pinned-cpu-core";
    public const string XdpCpus = "--xdp-cpu-cores";
    public const string XdpZeroCopy = "--xdp-zero-copy";
    public const string NoXdp = "--no-xdp";
    public const string NoXdpZeroCopy = "--no-xdp-zero-copy";
    public const string KnownValidator = "--known-validator";
    public const string RpcAddress = "--rpc-bind-address";
    public const string PublicRpc = "--public-rpc-address";
    public const string LedgerSize = "--limit-ledger-size";
    public const string BlockstoreSize = "--limit-blockstore-size";

    /// <summary>
    /// Options that Agave renamed: the current name, the previous name, and the minor version of Agave 4 that renamed it.
    /// </summary>
    private static readonly (string Name, string Former, int Since)[] s_renamed =
    [
        (PohCpu, "--experimental-poh-pinned-cpu-core", 2),
        (XdpCpus, "--experimental-retransmit-xdp-cpu-cores", 1),
        ("--xdp-interface", "--experimental-retransmit-xdp-interface", 1),
        (XdpZeroCopy, "--experimental-retransmit-xdp-zero-copy", 1),
    ];

    private static readonly Dictionary<string, string> s_aliases = new(s_renamed.ToDictionary(entry => entry.Former, entry => entry.Name))
    {
        ["-h"] = "--help",
        ["-i"] = "--identity",
        ["-l"] = "--ledger",
        ["-n"] = "--entrypoint",
        ["-o"] = "--log",
        ["-V"] = "--version",
        ["--accountsdb-plugin-config"] = "--geyser-plugin-config",
        ["--incremental-snapshot-interval-slots"] = "--snapshot-interval-slots",
        ["--maximum-snapshots-to-retain"] = "--maximum-full-snapshots-to-retain",
        ["--no-untrusted-rpc"] = "--only-known-rpc",
        ["--snapshot-compression"] = "--snapshot-archive-format",
        ["--tpu-host-addr"] = "--public-tpu-address",
        ["--trusted-validator"] = "--known-validator",
        ["--tvu-host-addr"] = "--public-tvu-address",
    };

    /// <summary>Options that may be given more than once. The last two exist only in forks of Agave.</summary>
    private static readonly HashSet<string> s_repeatable =
    [
        "--account-index",
        "--account-index-exclude-key",
        "--account-index-include-key",
        "--account-shrink-path",
        "--accounts",
        "--accounts-index-path",
        "--authorized-voter",
        "--bind-address",
        "--debug-key",
        "--entrypoint",
        "--geyser-plugin-config",
        "--gossip-validator",
        "--hard-fork",
        "--known-validator",
        "--repair-validator",
        "--repair-whitelist",
        "--rpc-send-transaction-tpu-peer",
        "--votor-peer-overrides",
        "--shred-receiver-address",
        "--shred-retransmit-receiver-address",
    ];

    /// <summary>Options without a value, in addition to those that begin with --no- or --skip-.</summary>
    private static readonly HashSet<string> s_switches =
    [
        "--accounts-db-verify-refcounts",
        "--allow-private-addr",
        "--disable-banking-trace",
        "--do-not-require-vote-history",
        "--enable-accounts-disk-index",
        "--enable-bigtable-ledger-upload",
        "--enable-extended-tx-metadata-storage",
        "--enable-rpc-bigtable-ledger-storage",
        "--enable-rpc-transaction-history",
        "--enable-scheduler-bindings",
        "--full-rpc-api",
        "--geyser-plugin-always-enabled",
        "--only-known-rpc",
        "--private-rpc",
        "--process-ledger-before-services",
        "--require-tower",
        "--restricted-repair-only-mode",
        "--rpc-pubsub-enable-block-subscription",
        "--rpc-pubsub-enable-vote-subscription",
        "--rpc-scan-and-fix-roots",
        "--rpc-send-transaction-also-leader",
        XdpZeroCopy,
    ];

    /// <summary>Every option of Agave 4.2, and those that came later.</summary>
    public static IReadOnlySet<string> Names { get; } = AgaveOptionHistory.Present.Union(AgaveOptionHistory.Added.Keys).ToHashSet();

    /// <summary>Pairs of options that Agave's parser rejects when both are given.</summary>
    public static IReadOnlyList<(string Name, string Other)> Conflicts { get; } =
    [
        (BlockstoreSize, LedgerSize),
        (PublicRpc, "--private-rpc"),
        (NoXdpZeroCopy, XdpZeroCopy),
        ("--account-index-include-key", "--account-index-exclude-key"),
        ("--accounts-db-cache-limit-mb", "--accounts-db-write-cache-limit"),
        ("--check-vote-account", "--no-voting"),
        ("--disable-banking-trace", "--enable-banking-trace"),
        ("--enable-accounts-disk-index", "--accounts-index-limit"),
        ("--no-snapshots", "--full-snapshot-interval-slots"),
        ("--no-snapshots", "--no-incremental-snapshots"),
        ("--no-snapshots", "--snapshot-interval-slots"),
    ];

    /// <summary>Options that Agave's parser accepts only together with another option.</summary>
    public static IReadOnlyList<(string Name, string Other)> Requirements { get; } =
    [
        ("--authorized-voter", "--vote-account"),
        ("--check-vote-account", "--entrypoint"),
        ("--enable-extended-tx-metadata-storage", "--enable-rpc-transaction-history"),
        ("--enable-rpc-bigtable-ledger-storage", "--enable-rpc-transaction-history"),
        ("--only-known-rpc", "--known-validator"),
        ("--rpc-pubsub-enable-block-subscription", "--enable-rpc-transaction-history"),
        ("--rpc-scan-and-fix-roots", "--enable-rpc-transaction-history"),
        ("--rpc-send-transaction-also-leader", "--rpc-send-transaction-tpu-peer"),
        ("--wait-for-supermajority", "--expected-bank-hash"),
        ("--wait-for-supermajority", "--expected-shred-version"),
    ];

    /// <summary>The index of the option's first word in the argument list.</summary>
    public int Position { get; private init; }

    /// <summary>The first value, or an empty string if the option has none.</summary>
    public string Value => Values.Count > 0 ? Values[0] : "";

    public bool MayRepeat => s_repeatable.Contains(Name);

    public bool IsSwitch =>
        s_switches.Contains(Name)
        || Name.StartsWith("--no-", StringComparison.Ordinal)
        || Name.StartsWith("--skip-", StringComparison.Ordinal);

    /// <summary>True if Agave has this option. False for the options of other builds, such as Jito's.</summary>
    public bool IsKnown => Names.Contains(Name);

    /// <summary>True if the option requires a value. The two ledger size options do not, because they have a default.</summary>
    public bool NeedsValue => IsKnown && !IsSwitch && Name is not (LedgerSize or BlockstoreSize);

    /// <summary>
    /// True if the option is an entrypoint or the genesis hash of the named Solana cluster. An entrypoint's host contains the cluster's
    /// name, as in <c>entrypoint2.mainnet-beta.solana.com:8001</c>.
    /// </summary>
    public bool Identifies(string cluster) =>
        Name switch
        {
            "--entrypoint" => Values.Any(value => value.Split('.', '-').Contains(cluster, StringComparer.OrdinalIgnoreCase)),
            "--expected-genesis-hash" => PublicCluster.All.Any(known => known.Name == cluster && known.GenesisHash == Value),
            _ => false,
        };

    public bool NamesPeers =>
        Name is KnownValidator or "--repair-validator" or "--gossip-validator" or "--repair-whitelist" or "--votor-peer-overrides";

    /// <summary>True if the value is a directory or file that the client writes to.</summary>
    public bool NamesDataPath =>
        Name switch
        {
            "--ledger" or "--accounts" or "--snapshots" or "--tower" => true,
            "--accounts-index-path" or "--accounts-hash-cache-path" or "--account-shrink-path" => true,
            "--full-snapshot-archive-path" or "--incremental-snapshot-archive-path" => true,
            "--log" => Value is not ("-" or "/dev/null" or "/dev/stdout" or "/dev/stderr"),
            _ => false,
        };

    /// <summary>True if the value looks like a path rather than a public key.</summary>
    public bool NamesFile => Value.AsSpan().ContainsAny('/', '.');

    /// <summary>True if the value is an address of the machine that the client runs on.</summary>
    public bool NamesMachine =>
        Name is "--bind-address" or "--gossip-host" or "--advertised-ip" || Name.StartsWith("--public-", StringComparison.Ordinal);

    public bool IsAboutXdp => Name.StartsWith("--xdp-", StringComparison.Ordinal) || Name == NoXdpZeroCopy;

    /// <summary>Reads <c>--name value</c>, <c>--name=value</c>, <c>-n value</c> and <c>-nvalue</c>.</summary>
    public static IReadOnlyList<AgaveOption> Parse(IEnumerable<string> arguments)
    {
        var options = new List<AgaveOption>();
        foreach (var (position, argument) in arguments.Index())
        {
            if (argument is ['-', '-', ..] or ['-', (>= 'a' and <= 'z') or (>= 'A' and <= 'Z'), ..])
            {
                var parts =
                    argument[1] == '-' || argument.Length == 2 ? argument.Split('=', 2) : [argument[..2], argument[2..].TrimStart('=')];
                var name = argument == "--" ? "" : s_aliases.GetValueOrDefault(parts[0], parts[0]);
                options.Add(new(name, parts[0], parts[1..]) { Position = position });
            }
            else if (options.Count == 0)
            {
                options.Add(new("", argument, []));
            }
            else
            {
                options[^1] = options[^1] with { Values = [.. options[^1].Values, argument] };
            }
        }

        return options;
    }

    /// <summary>The name by which the request's version of Agave knows an option.</summary>
    public static string NameIn(ValidatorRequest request, string name) =>
        s_renamed.FirstOrDefault(entry => entry.Name == name && !request.IsAtLeast(4, entry.Since)).Former ?? name;
}
