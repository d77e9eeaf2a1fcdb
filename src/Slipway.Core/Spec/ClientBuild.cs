using System.Text.RegularExpressions;
using Slipway.Core.Configs.Generation;

namespace Slipway.Core.Spec;

/// <summary>Describes how a build of a Solana client differs from plain Agave.</summary>
/// <param name="Name">The value of a validator's <c>build</c> key.</param>
/// <param name="Title">The build's name in messages.</param>
internal sealed partial record ClientBuild(string Name, string Title)
{
    public static ClientBuild Agave { get; } = new("agave", "plain Agave");

    /// <summary>Source: jito-solana 4.3, validator/src/commands/run and commands/bam.</summary>
    public static ClientBuild Jito { get; } =
        new("jito", "Jito's build")
        {
            Options = new Dictionary<string, OptionValue>
            {
                [TipOptions.Payment] = OptionValue.TipKey,
                [TipOptions.Distribution] = OptionValue.TipKey,
                [TipOptions.Authority] = OptionValue.TipKey,
                [TipOptions.Commission] = OptionValue.BasisPoints,
                ["--bam-url"] = OptionValue.BamUrl,
                ["--block-engine-url"] = OptionValue.Url,
                ["--relayer-url"] = OptionValue.RelayerUrl,
                ["--relayer-expected-heartbeat-interval-ms"] = OptionValue.Count,
                ["--relayer-max-failed-heartbeats"] = OptionValue.Count,
                ["--shred-receiver-address"] = OptionValue.Receivers,
                ["--shred-retransmit-receiver-address"] = OptionValue.Receivers,
                ["--gossip-host"] = OptionValue.Text,
                ["--advertised-ip"] = OptionValue.Text,
                ["--disable-block-engine-autoconfig"] = OptionValue.None,
                ["--disable-multicast-shred-check"] = OptionValue.None,
                ["--trust-block-engine-packets"] = OptionValue.None,
                ["--trust-relayer-packets"] = OptionValue.None,
            },
            Required = new(TipOptions.All, Consequence: "exits", Hint: "add them as Jito's documentation describes"),
        };

    /// <summary>Source: harmonic/salsa 4.1, validator/src/commands/run/args.rs and harmonic-scheduler/README.md.</summary>
    public static ClientBuild Harmonic { get; } =
        new("harmonic", "Harmonic's build")
        {
            Options = new Dictionary<string, OptionValue>
            {
                ["--shred-receiver-address"] = OptionValue.Receivers,
                ["--shred-retransmit-receiver-address"] = OptionValue.Receivers,
                ["--disable-multicast-shred-check"] = OptionValue.None,
            },
            Required = new(
                ["--enable-scheduler-bindings", "--shred-receiver-address"],
                Consequence: "cannot use its scheduler",
                Hint: "add them as Harmonic's documentation describes"
            ),
        };

    /// <summary>
    /// Covers Firedancer and Frankendancer, which only a profile selects. Source: the two default.toml files of Firedancer
    /// 26.08 and its main branch, and src/discof/rpc/fd_rpc_tile.c.
    /// </summary>
    public static ClientBuild Firedancer { get; } =
        new("firedancer", "Firedancer")
        {
            UdpPorts =
            [
                new(8001, 8001), // Gossip.
                new(8003, 8004), // Shreds, and Alpenglow's votes.
                new(8701, 8702), // Repair.
                new(8900, 8999), // The dynamic range of the Agave inside Frankendancer.
                new(9001, 9001), // Transactions over UDP.
                new(9006, 9007), // Responses on QUIC connections that Firedancer opens, and transactions over QUIC.
            ],
            TcpPorts = [new(8001, 8001)], // Gossip's port check.

            // Frankendancer's defaults need 89 pages of 1 GiB (pull request 10586), and 6 of 2 MiB per tile for the stacks alone.
            HugePages = new() { Gigantic = 96, Huge = 512 },
            MissingRpcMethods = ["getLeaderSchedule", "getVoteAccounts"],
        };

    /// <summary>Any build of Agave whose options Slipway does not know.</summary>
    public static ClientBuild Other { get; } = new("other", "this build");

    /// <summary>The builds that a validator's <c>build</c> key accepts.</summary>
    public static IReadOnlyList<ClientBuild> OfAgave { get; } = [Agave, Jito, Harmonic, Other];

    /// <summary>The options that any of the builds adds to Agave's.</summary>
    public static IReadOnlyDictionary<string, OptionValue> AllOptions { get; } =
        OfAgave.SelectMany(build => build.Options).Distinct().ToDictionary();

    /// <summary>The options that the build adds to Agave's.</summary>
    public IReadOnlyDictionary<string, OptionValue> Options { get; private init; } = new Dictionary<string, OptionValue>();

    /// <summary>Null if the build votes with Agave's options alone.</summary>
    public RequiredOptions? Required { get; private init; }

    /// <summary>The default ports that the build uses regardless of <c>policies.gossip</c>.</summary>
    public IReadOnlyList<PortRange> UdpPorts { get; private init; } = [];

    /// <inheritdoc cref="UdpPorts"/>
    public IReadOnlyList<PortRange> TcpPorts { get; private init; } = [];

    /// <summary>The huge pages that 'init' reserves; null if the build needs none.</summary>
    public HugePagesSpec? HugePages { get; private init; }

    /// <summary>
    /// The RPC methods that Slipway needs to find a restart window, and that this build may lack. Firedancer and Frankendancer share one
    /// entry, but Frankendancer has the methods, so Slipway must call them to find out.
    /// </summary>
    public IReadOnlyList<string> MissingRpcMethods { get; private init; } = [];

    /// <summary>True if the build distributes tips.</summary>
    public bool HasTips => Options.ContainsKey(TipOptions.Commission);

    /// <summary>Returns the build that a node is prepared for. All builds of Agave have the same node requirements.</summary>
    public static ClientBuild ForClient(ValidatorClient client) => client == ValidatorClient.Firedancer ? Firedancer : Agave;

    /// <summary>Returns the build that the spec names, or else guesses it from the image's name and tag.</summary>
    public static ClientBuild Choose(ClientBuild? named, string image)
    {
        var build = named ?? Guess(image);

        // Before 4.0, Harmonic's build was a fork of Jito's, with the options for tips.
        var isForkOfJito = build == Harmonic && Images.VersionOf(image)?.IsAtLeast(4, 0) == false;
        return isForkOfJito ? Jito : build;
    }

    /// <summary>
    /// Checks whether the client may be Jito's build or a fork of it. If the spec names no build, this is true for every image except
    /// Harmonic 4.0 or later, which has no tips.
    /// </summary>
    public static bool MayHaveTips(ClientBuild? named, string image)
    {
        var build = Choose(named, image);
        var isHarmonicWithoutTips = build == Harmonic && Images.VersionOf(image) is not null;
        return named is null ? !isHarmonicWithoutTips : build.HasTips;
    }

    /// <summary>
    /// Checks whether the client assumes that it votes unless it gets --no-voting, as Jito's build does. If the spec names no build, this
    /// is true only if the image's name contains "jito". Matching more images would change their arguments and restart running pods.
    /// </summary>
    public static bool AssumesThatItVotes(ClientBuild? named, string image) =>
        named is null ? MentionsJito(image) : Choose(named, image).HasTips;

    private static bool MentionsJito(string image) => image.Contains(Jito.Name, StringComparison.OrdinalIgnoreCase);

    private static ClientBuild Guess(string image)
    {
        // Harmonic's build began as a fork of Jito's, so a name may mention both.
        if (HarmonicImage().IsMatch(image))
        {
            return Harmonic;
        }

        if (MentionsJito(image))
        {
            return Jito;
        }

        return PlainAgaveImage().IsMatch(image) ? Agave : Other;
    }

    [GeneratedRegex("(harmonic|salsa)[^/]*$", RegexOptions.IgnoreCase)]
    private static partial Regex HarmonicImage();

    /// <summary>
    /// Matches only plain Agave images. Forks often keep "agave" in the image's name, but add their own name to the repository or the tag.
    /// </summary>
    [GeneratedRegex(@"(^|/)agave(-validator)?(:(latest|v?[\d.]+(-(alpha|beta|rc)[\d.]*)?))?(@|$)")]
    private static partial Regex PlainAgaveImage();
}

/// <summary>The options that a build needs in order to vote.</summary>
/// <param name="Consequence">What the build does if one is missing, such as "exits".</param>
internal sealed record RequiredOptions(IReadOnlyList<string> Names, string Consequence, string Hint);

/// <summary>The kind of value that a build's option accepts.</summary>
internal enum OptionValue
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

/// <summary>The options with which Jito's build distributes tips.</summary>
internal static class TipOptions
{
    public const string Commission = "--commission-bps";
    public const string Payment = "--tip-payment-program-pubkey";
    public const string Distribution = "--tip-distribution-program-pubkey";
    public const string Authority = "--merkle-root-upload-authority";

    public static IReadOnlyList<string> All { get; } = [Payment, Distribution, Authority, Commission];

    public static IEnumerable<(string Option, string Key)> ListKeys(PublicCluster? cluster) =>
        cluster?.Jito is { } keys
            ? [(Payment, keys.PaymentProgram), (Distribution, keys.DistributionProgram), (Authority, keys.UploadAuthority)]
            : [];
}
