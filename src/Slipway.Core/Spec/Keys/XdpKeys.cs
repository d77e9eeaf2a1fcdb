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
                "off, observe (only count packets that would be dropped), guard (drop them in a flood; recommended) or "
                    + "enforce (always drop them). Needs the extension slipway-xdp in the nodes' installer.",
                xdp => xdp.Mode,
                (xdp, mode) => xdp with { Mode = mode }
            )
            .Key(
                "version",
                Release,
                "Version of the extension; nodes with another version are upgraded to the installer in the spec. By default "
                    + "any version is accepted.",
                (xdp, version) => xdp with { Version = version }
            )
            .Key(
                "stake",
                Stake(),
                "Source of validator stake, so that the filter limits unknown senders but not validators. "
                    + "Without it, guard and enforce only observe.",
                (xdp, stake) => xdp with { Stake = stake }
            )
            .Key(
                "known",
                Networks(most: 1024),
                "Networks of senders that are not in gossip, such as a feed of shreds. They get the limits of known senders.",
                (xdp, networks) => xdp with { Known = networks }
            )
            .Key(
                "limits",
                LimitKeys.All,
                "Changes to the rate limits, which 'slipway xdp limits' shows. Limits that are left out keep their defaults.",
                (xdp, limits) => xdp with { Limits = limits }
            )
            .Key(
                "quarantine",
                Flag,
                "Move packets that strangers send beyond their limits to a slow lane on the profile's housekeeping CPUs, instead of "
                    + "dropping them all. Needs the extension 0.3.1 or later.",
                xdp => xdp.Quarantine,
                (xdp, quarantine) => xdp with { Quarantine = quarantine }
            )
            .Key(
                "marks",
                Marks(),
                "Marks on packets that pass to guarded ports, for your tc programs and captures. Once one DSCP is set, the others are 0.",
                (xdp, marks) => xdp with { Marks = marks }
            );

    private static KeyType<int> Dscp() => Integer(0, 63);

    private static Mapping<MarksSpec> Marks() =>
        new Mapping<MarksSpec>()
            .Key("stakedDscp", Dscp(), "DSCP for validators with stake, such as 46.", (marks, dscp) => marks with { StakedDscp = dscp })
            .Key("knownDscp", Dscp(), "DSCP for known senders without stake.", (marks, dscp) => marks with { KnownDscp = dscp })
            .Key("unknownDscp", Dscp(), "DSCP for strangers.", (marks, dscp) => marks with { UnknownDscp = dscp })
            .Key(
                "metadata",
                Flag,
                "Put the port's role and the sender's class into 4 bytes of XDP metadata.",
                marks => marks.Metadata,
                (marks, metadata) => marks with { Metadata = metadata }
            );

    private static Mapping<StakeSpec> Stake() =>
        new Mapping<StakeSpec> { ExactlyOne = ["rpc", "file"] }
            .Key(
                "rpc",
                Text(SolanaFormats.Rpc, text => new Uri(text)),
                "URL of a Solana RPC (https), or http://127.0.0.1:8899 for the validator on each node, started with "
                    + "--full-rpc-api. The local validator also reports its ports, so that the filter can check their packets.",
                (stake, url) => stake with { Rpc = url }
            )
            .Key(
                "file",
                FileName,
                "JSON file with the stake in lamports by address, for nodes without access to an RPC. It is part of the "
                    + "machine config: update it regularly and run 'slipway up'.",
                (stake, file) => stake with { File = file.Path, FileLine = file.Line }
            );
}
