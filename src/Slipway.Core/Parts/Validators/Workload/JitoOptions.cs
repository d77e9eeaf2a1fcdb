namespace Slipway.Core.Validators;

/// <summary>Jito's build adds these options to Agave's (jito-solana 4.3: validator/src/commands/run and commands/bam).</summary>
internal static class JitoOptions
{
    public const string Commission = "--commission-bps";
    public const string Payment = "--tip-payment-program-pubkey";
    public const string Distribution = "--tip-distribution-program-pubkey";
    public const string Authority = "--merkle-root-upload-authority";

    public static IReadOnlyDictionary<string, JitoValue> Values { get; } =
        new Dictionary<string, JitoValue>
        {
            [Payment] = JitoValue.TipKey,
            [Distribution] = JitoValue.TipKey,
            [Authority] = JitoValue.TipKey,
            [Commission] = JitoValue.BasisPoints,
            ["--bam-url"] = JitoValue.BamUrl,
            ["--block-engine-url"] = JitoValue.Url,
            ["--relayer-url"] = JitoValue.RelayerUrl,
            ["--relayer-expected-heartbeat-interval-ms"] = JitoValue.Count,
            ["--relayer-max-failed-heartbeats"] = JitoValue.Count,
            ["--shred-receiver-address"] = JitoValue.Receivers,
            ["--shred-retransmit-receiver-address"] = JitoValue.Receivers,
            ["--gossip-host"] = JitoValue.Text,
            ["--advertised-ip"] = JitoValue.Text,
            ["--disable-block-engine-autoconfig"] = JitoValue.None,
            ["--disable-multicast-shred-check"] = JitoValue.None,
            ["--trust-block-engine-packets"] = JitoValue.None,
            ["--trust-relayer-packets"] = JitoValue.None,
        };

    public static IEnumerable<string> Names => Values.Keys;

    public static IEnumerable<(string Option, string Key)> ListKeys(PublicCluster? cluster) =>
        cluster?.Jito is { } keys
            ? [(Payment, keys.PaymentProgram), (Distribution, keys.DistributionProgram), (Authority, keys.UploadAuthority)]
            : [];
}

/// <summary>The kind of value that one of Jito's options takes.</summary>
internal enum JitoValue
{
    Unknown,
    None,
    Text,
    Count,
    TipKey,
    BasisPoints,
    Url,
    BamUrl,
    RelayerUrl,
    Receivers,
}
