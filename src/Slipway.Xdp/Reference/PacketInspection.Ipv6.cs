namespace Slipway.Xdp.Reference;

internal sealed partial class PacketInspection
{
    private const int HopByHop = 0,
        Routing = 43,
        Fragment = 44,
        Authentication = 51,
        DestinationOptions = 60,
        Mobility = 135;
    private const int MaxExtensions = 8;

    /// <summary>Rule 4: checks the IPv6 header.</summary>
    private Judgement Ipv6(int at)
    {
        if (!Is(Left(at) >= 40, at, "IPv6 header", $"{Left(at)} bytes", $"at least 40"))
        {
            return Pass(Reason.NotIp);
        }

        var destination = PacketAddress.Read(Bytes(at + 24, 16), isIpv6: true);
        if (
            !Is(
                destination.Bits != 0 && tables.Own.Contains(destination),
                at + 24,
                "destination",
                $"{destination}",
                $"an address of this node"
            )
        )
        {
            return Pass(Reason.NotOurs);
        }

        _source = PacketAddress.Read(Bytes(at + 8, 16), isIpv6: true);
        var version = Byte(at) >> 4;
        var rest = ReadWord(at + 4);
        if (
            !Is(version == 6, at, "IP version", $"{version}", $"6")
            || !Is(rest <= Left(at) - 40, at + 4, "payload length", $"{rest}", $"at most {Left(at) - 40} (frame)")
        )
        {
            return Drop(Reason.IpHeader);
        }

        return Extensions(at + 40, rest, Byte(at + 6), destination);
    }

    /// <summary>Walks the extension headers to the TCP or UDP header.</summary>
    private Judgement Extensions(int at, int rest, int protocol, PacketAddress destination)
    {
        var isFirstFragment = false;
        for (var walked = 0; protocol is HopByHop or Routing or Fragment or Authentication or DestinationOptions or Mobility; walked++)
        {
            if (!Is(walked < MaxExtensions, at, "extension headers", $"{walked + 1}", $"at most {MaxExtensions}"))
            {
                return Drop(Reason.Ipv6Chain);
            }

            var needed = protocol == Fragment ? 8 : 2;
            if (!Is(needed <= rest, at, $"extension header {protocol}", $"{rest} bytes", $"at least {needed}"))
            {
                return Drop(Reason.Ipv6Chain);
            }

            if (protocol == Fragment)
            {
                if (
                    !Is(
                        ReadWord(at + 2) >> 3 == 0,
                        at + 2,
                        "fragment offset",
                        $"{ReadWord(at + 2) & ~7}",
                        $"0: a later fragment has no ports"
                    )
                )
                {
                    return LaterFragment();
                }

                isFirstFragment |= (Byte(at + 3) & 1) != 0;
            }

            var size = protocol switch
            {
                Fragment => 8,
                Authentication => 4 * (Byte(at + 1) + 2),
                _ => 8 * (Byte(at + 1) + 1),
            };
            if (!Is(size <= rest, at + 1, $"extension header {protocol}, length", $"{size}", $"at most {rest}"))
            {
                return Drop(Reason.Ipv6Chain);
            }

            protocol = Byte(at);
            at += size;
            rest -= size;
        }

        return Is(protocol is ProtocolTcp or ProtocolUdp, null, "protocol", $"{protocol}", $"6 (TCP) or 17 (UDP)")
            ? Ports(at, rest, protocol, destination, isFirstFragment)
            : Pass(Reason.NotGuarded);
    }
}
