using System.Buffers.Binary;
using Slipway.Xdp.Failures;
using Slipway.Xdp.Interop;
using Slipway.Xdp.Network.Netlink;

namespace Slipway.Xdp.Network;

/// <summary>Reads network interfaces through rtnetlink (man 7 rtnetlink, linux/if_link.h).</summary>
internal static class RouteLinks
{
    private const ushort GetLink = 18;
    private const int InfoLength = 16; // struct ifinfomsg

    private const uint FlagUp = 1;
    private const uint SkipStatistics = 8; // RTEXT_FILTER_SKIP_STATS

    private const ushort IflaAddress = 1;
    private const ushort IflaIfname = 3;
    private const ushort IflaMtu = 4;
    private const ushort IflaMaster = 10;
    private const ushort IflaLinkInfo = 18;
    private const ushort IflaStats64 = 23;
    private const ushort IflaExtMask = 29;
    private const ushort IflaXdp = 43;
    private const ushort IflaPermAddress = 54;
    private const ushort IflaParentDevName = 56;

    // Nested in IFLA_LINKINFO.
    private const ushort IflaInfoKind = 1;

    // Nested in IFLA_XDP.
    private const ushort IflaXdpAttached = 2;
    private const ushort IflaXdpDrvProgId = 5;
    private const ushort IflaXdpSkbProgId = 6;

    /// <summary>
    /// Lists all interfaces in the namespace, without the driver details and XDP features that rtnetlink does not report.
    /// </summary>
    public static IReadOnlyList<Nic> List(NetlinkSocket route)
    {
        // Repeat a dump that a change interrupted. The limit turns constant changes into an error instead of an endless loop.
        for (var attempt = 0; attempt < 10; attempt++)
        {
            var nics = new List<Nic>();
            var request = new NetlinkWriter(GetLink, NetlinkWriter.Dump).Fixed(new byte[InfoLength]);
            var errno = route.TryRequest(request, (_, body) => nics.Add(Parse(body)));
            if (errno == 0)
            {
                return nics;
            }

            if (errno != Errno.Again)
            {
                throw XdpException.FromErrno(errno, "listing network interfaces");
            }
        }

        throw new XdpException(XdpFailureReason.ChangedMeanwhile, "the list of network interfaces changed each time while it was read");
    }

    /// <summary>Returns the interface, or null if it no longer exists.</summary>
    public static Nic? Find(NetlinkSocket route, int index, bool withTraffic = false)
    {
        var header = new byte[InfoLength];
        BinaryPrimitives.WriteInt32LittleEndian(header.AsSpan(4), index);
        Nic? found = null;
        var request = new NetlinkWriter(GetLink, NetlinkWriter.Acknowledge)
            .Fixed(header)
            .Attribute(IflaExtMask, withTraffic ? 0 : SkipStatistics);
        var errno = route.TryRequest(request, (_, body) => found = Parse(body));
        return errno is 0 or Errno.NoDevice ? found : throw XdpException.FromErrno(errno, $"looking at network interface {index}");
    }

    /// <summary>Parses the body of an RTM_NEWLINK message.</summary>
    private static Nic Parse(ReadOnlySpan<byte> body)
    {
        var flags = BinaryPrimitives.ReadUInt32LittleEndian(body[8..]);
        var nic = new Nic
        {
            Index = BinaryPrimitives.ReadInt32LittleEndian(body[4..]),
            Up = (flags & FlagUp) != 0,
            Name = "",
            Mac = "",
            PermanentMac = "",
            Mtu = 0,
            Kind = "",
            Driver = "",
            Bus = "",
            Master = 0,
            XdpMode = XdpAttachMode.None,
            DriverProgram = 0,
            GenericProgram = 0,
            Features = null,
            Traffic = NoTraffic,
        };
        var attributes = new NetlinkAttributes(body[InfoLength..]);
        while (attributes.Next())
        {
            nic = Apply(nic, attributes);
        }

        return nic.PermanentMac.Length == 0 ? nic with { PermanentMac = nic.Mac } : nic;
    }

    private static Nic Apply(Nic nic, NetlinkAttributes attribute) =>
        attribute.Type switch
        {
            IflaAddress => nic with { Mac = ParseMac(attribute.Value) },
            IflaIfname => nic with { Name = attribute.Text },
            IflaMtu => nic with { Mtu = (int)attribute.UInt32 },
            IflaMaster => nic with { Master = (int)attribute.UInt32 },
            IflaLinkInfo => nic with { Kind = ParseKind(attribute.Value) },
            IflaStats64 => nic with { Traffic = ParseTraffic(attribute.Value) },
            IflaXdp => WithXdp(nic, attribute.Value),
            IflaPermAddress => nic with { PermanentMac = ParseMac(attribute.Value) },
            IflaParentDevName => nic with { Bus = attribute.Text },
            _ => nic,
        };

    private static Nic WithXdp(Nic nic, ReadOnlySpan<byte> nested)
    {
        var attributes = new NetlinkAttributes(nested);
        while (attributes.Next())
        {
            nic = attributes.Type switch
            {
                IflaXdpAttached => nic with { XdpMode = (XdpAttachMode)attributes.Value[0] },
                IflaXdpDrvProgId => nic with { DriverProgram = attributes.UInt32 },
                IflaXdpSkbProgId => nic with { GenericProgram = attributes.UInt32 },
                _ => nic,
            };
        }

        return nic;
    }

    private static string ParseKind(ReadOnlySpan<byte> nested)
    {
        var attributes = new NetlinkAttributes(nested);
        while (attributes.Next())
        {
            if (attributes.Type == IflaInfoKind)
            {
                return attributes.Text;
            }
        }

        return "";
    }

    private static string ParseMac(ReadOnlySpan<byte> bytes) =>
        bytes.Length == 6 ? string.Join(':', bytes.ToArray().Select(octet => octet.ToString("x2", null))) : "";

    private static NicTraffic NoTraffic { get; } = ParseTraffic(new byte[88]);

    /// <summary>Parses a struct rtnl_link_stats64.</summary>
    private static NicTraffic ParseTraffic(ReadOnlySpan<byte> stats)
    {
        Span<ulong> fields = stackalloc ulong[11];
        fields.Clear();
        for (var i = 0; i < fields.Length && (i + 1) * 8 <= stats.Length; i++)
        {
            fields[i] = BinaryPrimitives.ReadUInt64LittleEndian(stats[(i * 8)..]);
        }

        return new NicTraffic
        {
            RxPackets = fields[0],
            TxPackets = fields[1],
            RxBytes = fields[2],
            TxBytes = fields[3],
            RxErrors = fields[4],
            TxErrors = fields[5],
            RxDropped = fields[6],
            TxDropped = fields[7],
            RxMissed = stats.Length >= 16 * 8 ? BinaryPrimitives.ReadUInt64LittleEndian(stats[(15 * 8)..]) : 0,
        };
    }
}
