namespace Slipway.Testing.Kernel;

/// <summary>What an RPC says of a cluster: validators with stake, each at an address, and the test's own node among them.</summary>
/// <param name="Prefix">The first three numbers of the others' addresses.</param>
internal sealed record SolanaCluster(string Prefix, int Validators = 40)
{
    /// <summary>A key of 32 bytes in base58.</summary>
    public const string Own = "7Np41oeYqPefeNQEHSv1UDhYrehxin3NStELsSKCT4K2";

    public const int ShredVersion = 50093;

    /// <summary>Of the node's entry; null for a cluster that does not know the node.</summary>
    public string? OwnAddress { get; init; } = "10.77.0.1";

    /// <summary>Lamports of each validator.</summary>
    public long Stake { get; init; } = 100_000_000_000_000;

    /// <summary>How many of them gossip knows.</summary>
    public int Located { get; init; } = Validators;

    /// <summary>The other nodes and their lamports; null for <see cref="Validators"/> equal ones at <see cref="Prefix"/>.</summary>
    public IReadOnlyList<(string Address, ulong Lamports)>? Others { get; init; }

    /// <summary>UDP and TCP ports as Agave binds them, by the names that getClusterNodes has.</summary>
    public static IReadOnlyList<(string Name, int Port)> Ports { get; } =
    [
        ("gossip", 8001),
        ("tvu", 8002),
        ("tpu", 8004),
        ("tpuForwards", 8005),
        ("tpuVote", 8006),
        ("serveRepair", 8009),
        ("tpuQuic", 8010),
        ("tpuForwardsQuic", 8011),
        ("rpc", 8899),
        ("pubsub", 8900),
    ];

    public string Answer(string request) =>
        request.Contains("getIdentity", StringComparison.Ordinal) ? $$"""{"jsonrpc":"2.0","result":{"identity":"{{Own}}"},"id":1}"""
        : request.Contains("getVoteAccounts", StringComparison.Ordinal)
            ? $$"""{"jsonrpc":"2.0","result":{"current":[{{string.Join(',', Votes())}}],"delinquent":[]},"id":1}"""
        : $$"""{"jsonrpc":"2.0","result":[{{string.Join(',', Nodes())}}],"id":1}""";

    private static string Key(int number) => $"Node{number:00000}".Replace('0', 'z').PadRight(43, '2');

    private IEnumerable<(string Address, ulong Lamports)> ListOthers() =>
        Others ?? Enumerable.Range(1, Validators).Select(number => ($"{Prefix}.{number}", (ulong)Stake));

    private IEnumerable<string> Votes() =>
        ListOthers().Select((node, index) => $$"""{"nodePubkey":"{{Key(index + 1)}}","activatedStake":{{node.Lamports}}}""");

    private IEnumerable<string> Nodes()
    {
        foreach (var (index, node) in ListOthers().Take(Others?.Count ?? Located).Index())
        {
            yield return $$"""{"pubkey":"{{Key(index + 1)}}","gossip":"{{node.Address}}:8001","shredVersion":{{ShredVersion}}}""";
        }

        if (OwnAddress is { } address)
        {
            var ports = string.Join(',', Ports.Select(port => $"\"{port.Name}\":\"{address}:{port.Port}\""));
            yield return $$"""{"pubkey":"{{Own}}","shredVersion":{{ShredVersion}},{{ports}}}""";
        }
    }
}
