using Slipway.Core.Spec.Formats;
using Slipway.Core.Spec.Shapes;
using static Slipway.Core.Spec.Shapes.KeyTypes;

namespace Slipway.Core.Spec.Keys;

internal static class XdpKeys
{
    public static KeyType<FilterMode> Mode { get; } =
        Choice(("off", FilterMode.Off), ("observe", FilterMode.Observe), ("enforce", FilterMode.Enforce), ("guard", FilterMode.Guard));

    public static Mapping<XdpSpec> All { get; } =
        new Mapping<XdpSpec>()
            .Key(
                "mode",
                Mode,
                "Mode of the XDP filter. With off, it is disabled. With observe, it only counts the packets that it would drop. With "
                    + "guard (recommended), it drops them during a flood. With enforce, it always drops them. If the spec names an "
                    + "installer for the validator nodes, it must contain the extension slipway-xdp.",
                xdp => xdp.Mode,
                (xdp, mode) => xdp with { Mode = mode }
            )
            .Key(
                "version",
                Release,
                "Version of the extension slipway-xdp that the nodes must run. 'slipway up' upgrades a node that runs a different version, "
                    + "so the installer in the spec must contain this version. If the spec names no installer, the default is the version "
                    + "that comes with Slipway. For an installer that 'slipway extension installer' built, it is the version in that "
                    + "installer. For other installers, the default is to accept any version.",
                (xdp, version) => xdp with { Version = version }
            )
            .Key(
                "stake",
                Stake(),
                "The stake source, from which the XDP filter learns the addresses of staked validators, who have priority "
                    + "during a flood. By default, the source is the validator on each node, if one runs.",
                (xdp, stake) => xdp with { Stake = stake }
            )
            .Key(
                "known",
                Networks(most: 1024),
                "Networks of legitimate senders that are not in gossip, such as a shred feed. They get the rate limits of known senders.",
                (xdp, networks) => xdp with { Known = networks }
            )
            .Key(
                "limits",
                LimitKeys.All,
                "Overrides for the default rate limits. 'slipway xdp limits' shows all rate limits.",
                (xdp, limits) => xdp with { Limits = limits }
            )
            .Key(
                "quarantine",
                Flag,
                "When unknown senders exceed their rate limits, quarantine the excess packets instead of dropping all of them. The "
                    + "profile's housekeeping CPUs process up to 5,000 quarantined packets per second, and the rest are dropped. Requires "
                    + "a housekeeping CPU that is not also a network CPU, and version 0.3.1 or later of the extension slipway-xdp.",
                xdp => xdp.Quarantine,
                (xdp, quarantine) => xdp with { Quarantine = quarantine }
            )
            .Key(
                "marks",
                Marks(),
                "Mark the accepted packets on the ports that the XDP filter protects, for your own tc programs and packet captures. "
                    + "If you set a DSCP value for one class of senders, the classes without a value get DSCP 0.",
                (xdp, marks) => xdp with { Marks = marks }
            );

    private static KeyType<int> Dscp() => Integer(0, 63);

    private static Mapping<MarksSpec> Marks() =>
        new Mapping<MarksSpec>()
            .Key("stakedDscp", Dscp(), "DSCP value for packets from staked validators, such as 46.", (marks, dscp) =>
                marks with
                {
                    StakedDscp = dscp,
                }
            )
            .Key("knownDscp", Dscp(), "DSCP value for packets from known senders without stake.", (marks, dscp) =>
                marks with
                {
                    KnownDscp = dscp,
                }
            )
            .Key("unknownDscp", Dscp(), "DSCP value for packets from unknown senders.", (marks, dscp) => marks with { UnknownDscp = dscp })
            .Key(
                "metadata",
                Flag,
                "Write the port's role and the sender's class into 4 bytes of XDP metadata.",
                marks => marks.Metadata,
                (marks, metadata) => marks with { Metadata = metadata }
            );

    private static Mapping<StakeSpec> Stake() =>
        new Mapping<StakeSpec> { ExactlyOne = ["rpc", "file"] }
            .Key(
                "rpc",
                Text(SolanaFormats.Rpc),
                "HTTPS URL of a Solana RPC, or http://127.0.0.1:8899 for the validator on each node, which must run with --full-rpc-api. "
                    + "It can refer to variables, such as an API key.",
                (stake, url) => VariableReference.MayBeIn(url) ? stake with { UnfilledRpc = url } : stake with { Rpc = new Uri(url) }
            )
            .Key(
                "file",
                FileName,
                "A stake list: a JSON file that maps IP addresses to their stake in lamports. Use it for nodes that cannot reach an RPC. "
                    + "The list is stored in the machine config, so update the file and run 'slipway up' regularly. If the list is more "
                    + "than 2 days old, unknown senders get larger rate limits.",
                (stake, file) => stake with { File = file.Path, FileLine = file.Line }
            );
}
