using System.Runtime.InteropServices;
using System.Text;
using Slipway.Core.Probes.Reports;

namespace Slipway.Probe.Commands;

/// <summary>Lists the nftables tables that have a NAT chain. The numbers are from Linux: netlink.h and nf_tables.h.</summary>
internal static class NftablesCommand
{
    private const int Netlink = 16;
    private const int RawSocket = 3;
    private const int Netfilter = 12;

    /// <summary>NFNL_SUBSYS_NFTABLES and NFT_MSG_GETCHAIN.</summary>
    private const ushort GetChain = (10 << 8) | 4;

    /// <summary>NLM_F_REQUEST and NLM_F_DUMP.</summary>
    private const ushort Dump = 0x301;

    private const ushort Error = 2;
    private const ushort Done = 3;

    /// <summary>The combined size of struct nlmsghdr and struct nfgenmsg, in bytes.</summary>
    private const int HeaderLength = 16 + 4;

    private const ushort TableAttribute = 1;
    private const ushort TypeAttribute = 7;

    // A kernel without nfnetlink rejects the socket, and a kernel without nftables rejects the request.
    private const int ProtocolNotSupported = 93;
    private const int InvalidArgument = 22;

    public static ProbeReport Run(ProbeArguments args)
    {
        args.End(seconds: 5, hasTarget: false);
        return new ProbeReport { Command = args.Command, NatTables = [.. ListNatTables()] };
    }

    private static SortedSet<string> ListNatTables()
    {
        var tables = new SortedSet<string>(StringComparer.Ordinal);
        var socket = Libc.Socket(Netlink, RawSocket, Netfilter);
        if (socket < 0)
        {
            var error = Marshal.GetLastPInvokeError();
            return error == ProtocolNotSupported ? tables : throw CreateError(error);
        }

        Libc.Print(socket, CreateRequest());
        var buffer = new byte[ushort.MaxValue];
        while (true)
        {
            var length = Libc.Read(socket, buffer);
            if (length <= 0)
            {
                throw CreateError(Marshal.GetLastPInvokeError());
            }

            if (ReadMessages(buffer.AsSpan(0, length), tables))
            {
                return tables;
            }
        }
    }

    private static byte[] CreateRequest()
    {
        var request = new byte[HeaderLength];
        BitConverter.TryWriteBytes(request.AsSpan(0), HeaderLength);
        BitConverter.TryWriteBytes(request.AsSpan(4), GetChain);
        BitConverter.TryWriteBytes(request.AsSpan(6), Dump);
        return request;
    }

    /// <returns>True after the last message.</returns>
    private static bool ReadMessages(ReadOnlySpan<byte> messages, SortedSet<string> tables)
    {
        while (messages.Length >= HeaderLength)
        {
            var length = BitConverter.ToInt32(messages);
            if (BitConverter.ToUInt16(messages[4..]) is Done or Error)
            {
                var error = -BitConverter.ToInt32(messages[16..]);
                return error is 0 or InvalidArgument ? true : throw CreateError(error);
            }

            var attributes = messages[HeaderLength..length];
            if (FindText(attributes, TypeAttribute) == "nat" && FindText(attributes, TableAttribute) is { } table)
            {
                tables.Add(table);
            }

            messages = Skip(messages, length);
        }

        return false;
    }

    private static string? FindText(ReadOnlySpan<byte> attributes, ushort type)
    {
        while (attributes.Length >= 4)
        {
            int length = BitConverter.ToUInt16(attributes);
            if (BitConverter.ToUInt16(attributes[2..]) == type)
            {
                return Encoding.UTF8.GetString(attributes[4..length].TrimEnd((byte)0));
            }

            attributes = Skip(attributes, length);
        }

        return null;
    }

    /// <summary>Skips a message or attribute, including its padding to a multiple of four bytes.</summary>
    private static ReadOnlySpan<byte> Skip(ReadOnlySpan<byte> bytes, int length) => bytes[Math.Min((length + 3) & ~3, bytes.Length)..];

    private static IOException CreateError(int error) => new($"cannot list nftables: {Marshal.GetPInvokeErrorMessage(error)}");
}
