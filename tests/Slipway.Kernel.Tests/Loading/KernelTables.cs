using System.Buffers.Binary;
using Slipway.Xdp;
using Slipway.Xdp.Reference;

namespace Slipway.Kernel.Tests.Loading;

/// <summary>Writes <see cref="FilterTables"/> into bank 0 of the maps, as bpf/solana_xdp.h lays them out.</summary>
internal sealed class KernelTables(KernelFilter filter, FilterTables tables, uint sets)
{
    public const int ConfigBytes = 128 + 2 * PolicyBytes;
    private const int PolicyBytes = 1856,
        HintWords = 1024,
        Ways = 8;

    public void Write(MappedMap config)
    {
        WritePolicy(config.Bytes.Slice(128, PolicyBytes));
        WritePorts();
        WritePeers();
        foreach (var rule in tables.Prefixes)
        {
            WritePrefix(rule);
        }

        config.At(24) = (ulong)(sets - 1) << 16;
        config.At(32) = tables.Hash.Salt;
        config.At(40) = tables.Hash.Factor;
        config.At(48) = tables.Hash.SourceMask;
        config.At(104) = (ulong)tables.CreditShift;
        config.At(112) = (ulong)tables.Spared.Sum(pool => 1L << (4 * (int)pool.Role + (int)pool.Group));
        if (tables.AgentIsSilent)
        {
            config.At(56) = filter.Tick() - 1000;
            config.At(64) = 10;
        }

        config.At(8) = (ulong)tables.Mode;
    }

    private void WritePolicy(Span<byte> policy)
    {
        var (ipv4, ipv6) = (0, 0);
        foreach (var own in tables.Own)
        {
            Raw(own).CopyTo(own.IsIpv6 ? policy[(32 + 16 * ipv6++)..] : policy[(4 * ipv4++)..]);
        }

        BinaryPrimitives.WriteUInt64LittleEndian(policy[160..], tables.ShredVersion);
        tables.Identity.Span.CopyTo(policy[168..]);
        foreach (var ((role, group), limits) in tables.Limits)
        {
            var at = 320 + 32 * (4 * (int)role + (int)group);
            BinaryPrimitives.WriteUInt64LittleEndian(policy[at..], Pack(limits.Source));
            BinaryPrimitives.WriteUInt64LittleEndian(policy[(at + 8)..], Pack(limits.Total));
            BinaryPrimitives.WriteUInt64LittleEndian(policy[(at + 16)..], Pack(limits.Reserves));
            BinaryPrimitives.WriteUInt64LittleEndian(policy[(at + 24)..], Pack(limits.LeastReserve));
            var behindGroups = policy[(320 + 128 * (int)role + 96)..];
            behindGroups[24] = limits.ProtectsQuietPorts ? (byte)1 : (byte)0;
            if (group == PeerGroup.Unknown)
            {
                BinaryPrimitives.WriteUInt64LittleEndian(behindGroups, Pack(limits.Newcomers));
                behindGroups[16] = limits.IsSourceSoft ? (byte)1 : (byte)0;
            }
            else if (group == PeerGroup.Staked)
            {
                behindGroups[8] = limits.IsFlat ? (byte)1 : (byte)0;
            }
        }
    }

    private void WritePorts()
    {
        using var ports = filter.Map(".data.ports", 2 * 65536);
        foreach (var (port, role) in tables.UdpRoles)
        {
            ports.Bytes[BinaryPrimitives.ReverseEndianness(port)] = (byte)role;
        }

        foreach (var (port, role) in tables.TcpRoles)
        {
            ports.Bytes[65536 + BinaryPrimitives.ReverseEndianness(port)] = (byte)role;
        }
    }

    private void WritePeers()
    {
        using var slots = filter.Map("slw_peers", (int)(2 * sets * Ways * sizeof(ulong)));
        var used = new HashSet<int>();
        foreach (var (address, meta) in tables.Peers)
        {
            var hash = Whole(address);
            var set = (int)(hash & (sets - 1));
            var slot = Enumerable.Range((int)(hash >> 61), Ways).Select(way => set * Ways + way % Ways).FirstOrDefault(used.Add, -1);
            var first = set * Ways + (int)(hash >> 61);
            slots.At(first * sizeof(ulong)) |= slot == first ? 0 : 1ul << 29;
            if (slot >= 0)
            {
                slots.At(slot * sizeof(ulong)) = hash >> 30 << 30 | Meta(meta);
            }
            else
            {
                filter.Put("slw_overflow", [0, 0, 0, 0, .. Mapped(address)], BitConverter.GetBytes((ulong)Meta(meta)));
            }
        }
    }

    private void WritePrefix(PrefixRule rule)
    {
        var length = 32 + rule.Length + (rule.Network.IsIpv6 ? 0 : 96);
        filter.Put(
            "slw_cidrs",
            [.. BitConverter.GetBytes(length), 0, 0, 0, 0, .. Mapped(rule.Network)],
            BitConverter.GetBytes((ulong)Meta(rule.Meta))
        );
        using var hint = filter.Map("slw_cidr_hint", 4 * HintWords * sizeof(ulong));
        for (var index = 0; index < 65536; index++)
        {
            if (IsHinted(rule, index))
            {
                hint.At(((rule.Network.IsIpv6 ? HintWords : 0) + (index >> 6)) * sizeof(ulong)) |= 1ul << (index & 63);
            }
        }
    }

    private static bool IsHinted(PrefixRule rule, int index)
    {
        var raw = Raw(rule.Network);
        var first = BinaryPrimitives.ReadUInt16BigEndian(raw);
        if (rule.Network.IsIpv6)
        {
            return rule.Length < 32 || index == (first ^ BinaryPrimitives.ReadUInt16BigEndian(raw.AsSpan(2)));
        }

        return rule.Length >= 16 ? index == first : (index ^ first) >> (16 - rule.Length) == 0;
    }

    private ulong Whole(PacketAddress address)
    {
        var near = tables.Hash.Near(address);
        if (!address.IsIpv6)
        {
            return near;
        }

        return Fold(Fold(near ^ BinaryPrimitives.ReadUInt64LittleEndian(Raw(address).AsSpan(8))));
    }

    private ulong Fold(ulong word)
    {
        var mixed = unchecked(word * tables.Hash.Factor);
        return mixed ^ mixed >> 32;
    }

    private static ulong Pack(Limit limit) => (ulong)limit.Burst << 32 | limit.Drain;

    private static uint Meta(PeerMeta meta) =>
        (uint)((int)meta.Class | meta.Weight << 4 | (meta.IsStakedToo ? 0x80 : 0) | meta.Part << 8 | meta.Number << 16);

    private static byte[] Mapped(PacketAddress address) =>
        address.IsIpv6 ? Raw(address) : [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xFF, 0xFF, .. Raw(address)];

    private static byte[] Raw(PacketAddress address)
    {
        var bytes = new byte[16];
        BinaryPrimitives.WriteUInt128BigEndian(bytes, address.Bits);
        return address.IsIpv6 ? bytes : bytes[12..];
    }
}
