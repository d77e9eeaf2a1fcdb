using System.Buffers.Binary;
using System.Globalization;
using System.Net;
using System.Text;
using Slipway.Agent.Configuration;
using Slipway.Xdp;
using Slipway.Xdp.Failures;
using Slipway.Xdp.Status;

namespace Slipway.Agent.Guarding;

/// <summary>Reads the kernel's counters of lost packets. It runs four times a second, so it reuses its buffer.</summary>
/// <param name="proc">The procfs mount point.</param>
/// <param name="missedBy">Returns an interface's missed packet count by interface index, or null if the interface no longer exists.</param>
internal sealed class LossMeter(string proc, Func<int, ulong?> missedBy)
{
    private readonly Dictionary<string, ulong> _last = [];
    private byte[] _buffer = new byte[8192];

    /// <summary>Returns the losses since the last call. A counter that cannot be read does not hide the others.</summary>
    public LossReading Read(IReadOnlyList<InterfaceStatus> interfaces, ValidatorSockets sockets, Action<string> problem)
    {
        var socketDrops = TryRead(() => sockets.CountDrops(ReadSockets()), problem) ?? [];
        var droppedBySockets = socketDrops.Values.Aggregate(0UL, (sum, drops) => sum + drops);
        var droppedByNode =
            Growth("snmp", () => ParseUdp(ReadFile("snmp")), problem) + Growth("snmp6", () => ParseUdp6(ReadIpv6File("snmp6")), problem);

        // Per-socket counters include bad checksums, and the node-wide counter includes unrelated sockets. Real loss appears in both, so
        // take the minimum.
        var udp = Math.Min(droppedBySockets, droppedByNode);
        var softnet = Growth("softnet_stat", () => ParseSoftnet(ReadFile("softnet_stat")), problem);
        var missed = 0UL;
        foreach (var nic in interfaces.Where(nic => nic.Attach != "none"))
        {
            missed += Growth($"#{nic.Index}", () => missedBy(nic.Index), problem);
        }

        var total = new LossStatus
        {
            UdpReceiveErrors = udp,
            SoftnetDrops = softnet,
            NicMissed = missed,
        };
        return new LossReading((udp | softnet | missed) == 0 ? null : total, socketDrops);
    }

    /// <summary>
    /// Whether the counter measures drops for lack of memory or buffer space. InErrors is excluded because it includes bad checksums, which
    /// any sender can cause on an idle node.
    /// </summary>
    private static bool IsShortage(ReadOnlySpan<byte> name) => name.SequenceEqual("RcvbufErrors"u8) || name.SequenceEqual("MemErrors"u8);

    /// <summary>Parses /proc/net/snmp, which has two "Udp:" lines: counter names, then their values.</summary>
    private static ulong ParseUdp(ReadOnlySpan<byte> file)
    {
        var start = file.IndexOf("\nUdp: "u8);
        file = start >= 0 ? file[(start + 1)..] : throw new FormatException("/proc/net/snmp has no line for UDP");
        var names = Next(ref file, '\n');
        var numbers = Next(ref file, '\n');
        var sum = 0UL;
        while (!names.IsEmpty)
        {
            var number = Next(ref numbers, ' ');
            sum += IsShortage(Next(ref names, ' ')) ? ulong.Parse(number, CultureInfo.InvariantCulture) : 0;
        }

        return sum;
    }

    /// <summary>Parses /proc/net/snmp6, which has a counter name and its value on each line.</summary>
    private static ulong ParseUdp6(ReadOnlySpan<byte> file)
    {
        var sum = 0UL;
        while (!file.IsEmpty)
        {
            var line = Next(ref file, '\n');
            var name = Next(ref line, '\t');
            name = name[Ascii.Trim(name)];
            sum += name.StartsWith("Udp6"u8) && IsShortage(name[4..]) ? ulong.Parse(line, CultureInfo.InvariantCulture) : 0;
        }

        return sum;
    }

    /// <summary>
    /// Sums the drops in /proc/net/softnet_stat. Each CPU has a line of hexadecimal columns, and the second column counts drops.
    /// </summary>
    private static ulong ParseSoftnet(ReadOnlySpan<byte> file)
    {
        var sum = 0UL;
        while (!file.IsEmpty)
        {
            var line = Next(ref file, '\n');
            Next(ref line, ' ');
            sum += ParseHex(Next(ref line, ' '));
        }

        return sum;
    }

    /// <summary>Parses /proc/net/udp or udp6: a header, then one line per socket (udp4_format_sock in net/ipv4/udp.c).</summary>
    private static void ParseSockets(ReadOnlySpan<byte> file, List<UdpSocket> sockets)
    {
        Next(ref file, '\n');
        while (!file.IsEmpty)
        {
            var line = Next(ref file, '\n');
            var local = NextColumn(ref line, skipped: 1);
            var queues = NextColumn(ref line, skipped: 2);
            var inode = ulong.Parse(NextColumn(ref line, skipped: 4), CultureInfo.InvariantCulture);
            var drops = uint.Parse(NextColumn(ref line, skipped: 2), CultureInfo.InvariantCulture);
            var address = ParseAddress(Next(ref local, ':'));
            Next(ref queues, ':');
            sockets.Add(new UdpSocket(inode, address, (ushort)ParseHex(local), ParseHex(queues), drops));
        }
    }

    /// <summary>Parses an address printed as one (IPv4) or four (IPv6) little-endian 32-bit words in hexadecimal.</summary>
    private static IPAddress ParseAddress(ReadOnlySpan<byte> text)
    {
        Span<byte> bytes = stackalloc byte[text.Length is 8 or 32 ? text.Length / 2 : throw new FormatException("a socket has no address")];
        for (var at = 0; at < bytes.Length; at += sizeof(uint))
        {
            BinaryPrimitives.WriteUInt32LittleEndian(bytes[at..], ParseHex(text.Slice(2 * at, 8)));
        }

        return Addresses.Plain(new IPAddress(bytes));
    }

    private static uint ParseHex(ReadOnlySpan<byte> text) => uint.Parse(text, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture);

    private static ReadOnlySpan<byte> NextColumn(scoped ref ReadOnlySpan<byte> line, int skipped)
    {
        line = line.TrimStart((byte)' ');
        var column = Next(ref line, ' ');
        return skipped == 0 ? column : NextColumn(ref line, skipped - 1);
    }

    private static ReadOnlySpan<byte> Next(scoped ref ReadOnlySpan<byte> text, char separator)
    {
        var end = text.IndexOf((byte)separator);
        var first = end < 0 ? text : text[..end];
        text = end < 0 ? [] : text[(end + 1)..];
        return first;
    }

    private static T? TryRead<T>(Func<T> read, Action<string> problem)
    {
        try
        {
            return read();
        }
        catch (Exception error)
            when (error is IOException or UnauthorizedAccessException or FormatException or OverflowException or XdpException)
        {
            problem($"guard: cannot see whether the node loses packets: {error.Message}");
            return default;
        }
    }

    /// <summary>Returns a counter's increase since the last call, or 0 for the first reading and after a reset or overflow.</summary>
    private ulong Growth(string counter, Func<ulong?> read, Action<string> problem)
    {
        if (TryRead(read, problem) is not { } now)
        {
            return 0;
        }

        var before = _last.GetValueOrDefault(counter, now);
        _last[counter] = now;
        return now > before ? now - before : 0;
    }

    private List<UdpSocket> ReadSockets()
    {
        List<UdpSocket> sockets = [];
        ParseSockets(ReadFile("udp"), sockets);
        ParseSockets(ReadIpv6File("udp6"), sockets);
        return sockets;
    }

    /// <summary>Reads an IPv6 file in /proc/net. Returns no bytes on a kernel without IPv6, where the file does not exist.</summary>
    private ReadOnlySpan<byte> ReadIpv6File(string name) => File.Exists(Path.Combine(proc, "net", name)) ? ReadFile(name) : [];

    private ReadOnlySpan<byte> ReadFile(string name)
    {
        using var file = File.OpenHandle(Path.Combine(proc, "net", name));
        var held = 0;
        while (RandomAccess.Read(file, _buffer.AsSpan(held), held) is > 0 and var read)
        {
            held += read;
            if (held == _buffer.Length)
            {
                Array.Resize(ref _buffer, 2 * held);
            }
        }

        return _buffer.AsSpan(0, held);
    }
}

/// <param name="Total">The node's packet loss, or null if it lost nothing.</param>
/// <param name="SocketDrops">The datagrams that the sockets of each role dropped.</param>
internal sealed record LossReading(LossStatus? Total, IReadOnlyDictionary<PortRole, ulong> SocketDrops);
