namespace Slipway.Xdp.Reference;

internal sealed partial class PacketInspection
{
    private const int ShortestLongHeader = 21,
        ShortestInitial = 1200;

    /// <summary>Checks a QUIC packet's header (RFC 9000, sections 14.1 and 17).</summary>
    private Reason? Quic(int at, int length)
    {
        if (!Is(length >= 1, at, "QUIC packet", $"{length} bytes", $"at least 1"))
        {
            return Reason.QuicHeader;
        }

        var first = Byte(at);
        if (!Is(first >= 0x80, at, "QUIC first byte", $"0x{first:X2}", $"a long header: a connection that begins"))
        {
            return Reason.Established;
        }

        if (!Is(length >= ShortestLongHeader, at, "QUIC long header", $"{length} bytes", $"at least {ShortestLongHeader}"))
        {
            return Reason.QuicHeader;
        }

        return QuicVersion(at, length, first);
    }

    private Reason? QuicVersion(int at, int length, byte first)
    {
        var isServerOnly = _role == PortRole.TpuQuic;
        var version = DoubleWord(at + 1);
        if (version == 0)
        {
            // Only servers send version negotiation, so it is invalid on a port where the node is never a client.
            return Is(!isServerOnly, at + 1, "QUIC version", $"0 (negotiation)", $"not 0 at a server")
                ? Reason.Established
                : Reason.QuicHeader;
        }

        Note(at + 1, "QUIC version", $"{version}");
        if (version != 1)
        {
            return null;
        }

        if (!Is((first & 0x30) == 0, at, "QUIC packet type", $"{first >> 4 & 3}", $"0 (Initial): a connection that begins"))
        {
            return Reason.Established;
        }

        return Is(
            !isServerOnly || length >= ShortestInitial,
            at,
            "QUIC Initial",
            $"{length} bytes",
            $"{(isServerOnly ? ShortestInitial : ShortestLongHeader)} at least"
        )
            ? null
            : Reason.QuicInitialSize;
    }
}
