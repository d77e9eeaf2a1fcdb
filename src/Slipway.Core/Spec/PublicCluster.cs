namespace Slipway.Core.Spec;

/// <summary>A public Solana cluster, as docs.anza.xyz/clusters/available describes it.</summary>
internal sealed record PublicCluster(string Name, string Domain, int EntrypointCount, string GenesisHash)
{
    public static IReadOnlyList<PublicCluster> All { get; } =
    [
        new("mainnet", "mainnet-beta.solana.com", 5, "5eykt4UsFv8P8NJdTREpY1vzqKqZKvdpKuc147dw2N9d")
        {
            KnownValidators =
            [
                "7Np41oeYqPefeNQEHSv1UDhYrehxin3NStELsSKCT4K2",
                "GdnSyH3YtwcxFvQrVVJMm1JhTS4QVX7MFsX56uJLUfiZ",
                "DE1bawNcRJB9rVm3buyMVfr8mBEoyyu73NBovf2oXJsJ",
                "CakcnaRDHka2gXyfbEd2d3xsvkJkqsLw2akB3zsN1D2S",
            ],
            Jito = new(
                "T1pyyaTNZsKv2WcRAB8oVnk93mLJw2XzjtVYqCsaHqt",
                "4R3gSG8BpU4t19KYj8CfnbtRpnT8gtk4dvTHxVRwc2r7",
                "8F4jGUmxF36vQ6yabnsxX6AQVXdKBhs8kGSUuRKSg8Xt"
            ),
        },
        new("testnet", "testnet.solana.com", 3, "4uhcVJyU9pJkvQyS88uRDiswHXSCkY3zQawwpjk2NsNY")
        {
            KnownValidators =
            [
                "5D1fNXzvv5NjV1ysLjirC4WY92RNsVH18vjmcszZd8on",
                "dDzy5SR3AXdYWVqbDEkVFdvSPCtS9ihF5kJkHCtXoFs",
                "Ft5fbkqNa76vnsjYNwjDZUXoTWpP7VYm3mtsaQckQADN",
                "eoKpUABi59aT4rR9HGS3LcMecfut9x7zJyodWWP43YQ",
                "9QxCLckBiJc783jnMvXZubK4wH86Eqqvashtrwvcsgkv",
            ],
            Jito = new(
                "GJHtFqM9agxPmkeKjHny6qiRKrXZALvvFGiKf11QE7hy",
                "DzvGET57TAgEDxvm3ERUM4GNcsAJdqjDLCne9sdfY4wf",
                "7T4inmPmtNBX3MhLwJ9hFsSMnGJYYkKioVABSNTWVRuS"
            ),
        },
        new("devnet", "devnet.solana.com", 5, "EtWTRABZaYq6iMfeYKouRu166VU2xqa1wcaWoxPkrZBG")
        {
            KnownValidators =
            [
                "dv1ZAGvdsz5hHLwWXsVnM94hWf1pjbKVau1QVkaMJ92",
                "dv2eQHeP4RFrJZ6UeiZWoc3XTtmtZCUKxxCApCDcRNV",
                "dv4ACNkpYPcE3aKmYDqZm9G5EB3J4MRoeE7WNDRBVJB",
                "dv3qDFk1DTF36Z62bNvrCXe9sKATA6xvVy6A798xxAS",
            ],
        },
    ];

    /// <summary>The accepted names of each cluster. Solana's own tools call mainnet 'mainnet-beta'.</summary>
    public static IReadOnlyList<(string Word, PublicCluster Cluster)> Names { get; } =
    [.. All.Select(cluster => (cluster.Name, cluster)), ("mainnet-beta", All[0])];

    /// <summary>The identities that Anza lists for --known-validator. A pod gets them unless the spec has its own list.</summary>
    public IReadOnlyList<string> KnownValidators { get; private init; } = [];

    /// <summary>Jito's tip addresses; null if Jito has published none for this cluster.</summary>
    public JitoKeys? Jito { get; private init; }

    public IEnumerable<string> Entrypoints =>
        Enumerable.Range(1, EntrypointCount).Select(number => $"entrypoint{(number == 1 ? "" : $"{number}")}.{Domain}:8001");

    public static PublicCluster? Find(string name) => Names.FirstOrDefault(known => known.Word == name).Cluster;
}

/// <summary>Jito's tip addresses for one cluster (Firedancer: mainnet-jito.toml and testnet-jito.toml).</summary>
internal sealed record JitoKeys(string PaymentProgram, string DistributionProgram, string UploadAuthority);
