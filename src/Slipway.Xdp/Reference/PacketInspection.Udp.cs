namespace Slipway.Xdp.Reference;

internal sealed partial class PacketInspection
{
    private const int LowestPortOfPeers = 1024;

    /// <summary>Rule 9: checks the UDP header.</summary>
    private Judgement Udp(int at, int rest, bool isFirstFragment)
    {
        if (!Is(!isFirstFragment, null, "fragment", $"{(isFirstFragment ? "the first" : "none")}", $"none: Solana never fragments"))
        {
            return Drop(Reason.Fragment);
        }

        if (!Is(rest >= 8, at, "UDP header", $"{rest} bytes", $"at least 8"))
        {
            return Drop(Reason.L4Length);
        }

        var length = ReadWord(at + 4);
        if (!Is(length >= 8 && length <= rest, at + 4, "UDP length", $"{length}", $"8 to {rest}"))
        {
            return Drop(Reason.L4Length);
        }

        var port = ReadWord(at);
        if (!Is(port != 0, at, "source port", $"{port}", $"not 0"))
        {
            return Drop(Reason.PortZero);
        }

        if (!Is(port >= LowestPortOfPeers, at, "source port", $"{port}", $"at least {LowestPortOfPeers}: below are reflectors"))
        {
            return Drop(Reason.SourcePort);
        }

        return Content(at + 8, length - 8) switch
        {
            null => Limits(cost: 1),
            Reason.Established => Limits(cost: 1, within: Reason.Established),
            { } reason => Drop(reason),
        };
    }

    /// <summary>
    /// Rule 10: checks the payload for the port's role. Returns null if it is valid, Established for an existing connection, or else the
    /// drop reason.
    /// </summary>
    private Reason? Content(int at, int length) =>
        _role switch
        {
            _ when length == 1 => null,
            PortRole.Gossip => Gossip(at, length),
            PortRole.Tvu => Shred(at, length),
            PortRole.Repair => RepairResponse(at, length),
            PortRole.ServeRepair => RepairRequest(at, length),
            PortRole.Tpu or PortRole.Vote => Transaction(at, length),
            PortRole.TpuQuic or PortRole.Quic => Quic(at, length),
            _ => null,
        };
}
