namespace Slipway.Xdp.Reference;

internal sealed partial class PacketInspection
{
    private const int Fin = 1,
        Syn = 2,
        Rst = 4,
        Ack = 16;

    /// <summary>Rule 8: checks the TCP header and rate limits new connections. The payload is never inspected.</summary>
    private Judgement Tcp(int at, int rest)
    {
        if (!Is(rest >= 20, at, "TCP header", $"{rest} bytes", $"at least 20"))
        {
            return Drop(Reason.L4Length);
        }

        var header = 4 * (Byte(at + 12) >> 4);
        if (!Is(header >= 20 && header <= rest, at + 12, "TCP data offset", $"{header}", $"20 to {rest}"))
        {
            return Drop(Reason.L4Length);
        }

        if (!Is(ReadWord(at) != 0, at, "source port", $"{ReadWord(at)}", $"not 0"))
        {
            return Drop(Reason.PortZero);
        }

        var flags = Byte(at + 13);
        if (
            !Is((flags & (Syn | Rst | Ack)) != 0, at + 13, "TCP flags", $"0x{flags:X2}", $"SYN, RST or ACK")
            || !Is((flags & Syn) == 0 || (flags & (Fin | Rst)) == 0, at + 13, "TCP flags", $"0x{flags:X2}", $"not SYN with FIN or RST")
        )
        {
            return Drop(Reason.TcpFlags);
        }

        if (!Is((flags & (Syn | Ack)) == Syn, at + 13, "TCP flags", $"0x{flags:X2}", $"SYN alone: a new connection"))
        {
            return Pass(Reason.Established);
        }

        // A SYN with data costs more tokens, because it is either TCP Fast Open or part of a flood.
        return Limits(cost: rest > header ? 4u : 1u);
    }
}
