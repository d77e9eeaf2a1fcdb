using System.Buffers.Binary;
using System.Runtime.InteropServices;
using Slipway.Xdp.Failures;
using Slipway.Xdp.Interop;
using Slipway.Xdp.Layout;
using Slipway.Xdp.Loading;

namespace Slipway.Xdp.Maps;

/// <summary>
/// The double-buffered peer tables. The inactive bank is filled, then one write activates it (bpf/README.md, "How the loader writes").
/// </summary>
internal sealed unsafe class PeerMaps : IDisposable
{
    private const int AddressBytes = 16;
    private const int OverflowKeyBytes = 4 + AddressBytes;
    private const int CidrKeyBytes = 8 + AddressBytes;
    private const int BankBits = 32;
    private const int SetBytes = PeerTableImage.Ways * sizeof(ulong);

    private readonly ConfigMap _config;
    private readonly FileDescriptor _overflow;
    private readonly FileDescriptor _cidrs;
    private readonly FileDescriptor _sets;
    private readonly MappedMemory _hints;
    private readonly int _mostSets;
    private readonly int _mostOverflow;
    private readonly int _mostPrefixes;

    public PeerMaps(ConfigMap config, IReadOnlyDictionary<string, FileDescriptor> maps)
    {
        _config = config;
        _overflow = maps[MapNames.Overflow];
        _cidrs = maps[MapNames.Cidrs];
        _sets = maps[MapNames.Peers];
        _mostSets = (int)Bpf.MapFactsOf(_sets).MaxEntries / 2;
        _mostOverflow = (int)Bpf.MapFactsOf(_overflow).MaxEntries / 2;
        _mostPrefixes = (int)Bpf.MapFactsOf(_cidrs).MaxEntries / 2;
        _hints = MappedMemory.Map(maps[MapNames.CidrHint], 4L * PeerTableImage.HintWords * sizeof(ulong));
    }

    /// <summary>Replaces all peers at once.</summary>
    /// <param name="wait">True to wait until no packet reads the old table.</param>
    /// <exception cref="XdpException">There are too many peers, or a peer is invalid. The active table is unchanged.</exception>
    public PeerTableFill Replace(IEnumerable<Peer> peers, bool wait)
    {
        var plan = PeerPlan.Create(peers);
        var image = PeerTableImage.Build(plan, _config.Hash, _mostSets, _mostOverflow, _mostPrefixes);
        var bank = _config.Peers.Bank ^ 1;
        // The inactive bank may still hold entries from an earlier or interrupted replacement.
        Clear(bank);
        Fill(bank, image);
        _config.Peers = new PeersWord(bank, image.SetsLog2, (uint)(bank * _mostSets));
        if (wait)
        {
            GracePeriod.Pass();
        }

        Clear(bank ^ 1);
        return new PeerTableFill(
            plan.Singles.Count,
            image.Overflow.Count,
            plan.Prefixes.Count,
            _mostSets * PeerTableImage.Ways,
            ++_config.PeersGeneration
        );
    }

    public void Dispose() => _hints.Dispose();

    private void Fill(int bank, PeerTableImage image)
    {
        FillSets(bank, image);
        image.Hints.CopyTo(HintsOf(bank));
        Span<byte> overflowKey = stackalloc byte[OverflowKeyBytes];
        foreach (var (address, meta) in image.Overflow)
        {
            BinaryPrimitives.WriteInt32LittleEndian(overflowKey, bank);
            address.Write(overflowKey[4..]);
            Put(_overflow, overflowKey, meta, "a peer");
        }

        Span<byte> cidrKey = stackalloc byte[CidrKeyBytes];
        foreach (var (network, length, meta) in image.Prefixes)
        {
            BinaryPrimitives.WriteInt32LittleEndian(cidrKey, BankBits + length);
            BinaryPrimitives.WriteInt32LittleEndian(cidrKey[4..], bank);
            network.Write(cidrKey[8..]);
            Put(_cidrs, cidrKey, meta, "a prefix rule");
        }
    }

    /// <summary>
    /// Copies the sets into a bank. The 4 MB table is mapped only for the copy, because mapped pages count toward the process's memory.
    /// </summary>
    private void FillSets(int bank, PeerTableImage image)
    {
        var (page, within) = Math.DivRem((long)bank * _mostSets * SetBytes, Environment.SystemPageSize);
        using var memory = MappedMemory.Map(_sets, within + image.Slots.Length * sizeof(ulong), offset: page * Environment.SystemPageSize);
        image.Slots.CopyTo(new Span<ulong>(memory.Pointer + within, image.Slots.Length));
    }

    private Span<ulong> HintsOf(int bank) =>
        new((ulong*)_hints.Pointer + bank * 2 * PeerTableImage.HintWords, 2 * PeerTableImage.HintWords);

    private void Clear(int bank)
    {
        HintsOf(bank).Clear();
        DeleteKeys(_overflow, OverflowKeyBytes, 0, bank);
        DeleteKeys(_cidrs, CidrKeyBytes, 4, bank);
    }

    private static void Put(FileDescriptor map, ReadOnlySpan<byte> key, ulong meta, string what)
    {
        var errno = Bpf.TryUpdate(map, key, MemoryMarshal.AsBytes(new ReadOnlySpan<ulong>(in meta)));
        if (errno != 0)
        {
            throw XdpException.FromErrno(errno, $"listing {what}");
        }
    }

    /// <summary>Deletes a bank's keys. They are collected first, because deleting a key restarts the map iteration.</summary>
    private static void DeleteKeys(FileDescriptor map, int keyBytes, int bankAt, int bank)
    {
        var keys = new List<byte[]>();
        var key = new byte[keyBytes];
        for (byte[] previous = []; Bpf.TryNextKey(map, previous, key) == 0; previous = [.. key])
        {
            if (BinaryPrimitives.ReadInt32LittleEndian(key.AsSpan(bankAt)) == bank)
            {
                keys.Add([.. key]);
            }
        }

        foreach (var dead in keys)
        {
            _ = Bpf.TryDelete(map, dead);
        }
    }
}

/// <summary>How full the peer table is.</summary>
/// <param name="Peers">The number of individually listed addresses.</param>
/// <param name="Overflow">How many of those addresses overflowed their set. Each costs an extra hash map lookup.</param>
/// <param name="Prefixes">The number of prefix rules.</param>
/// <param name="Capacity">The number of slots in the largest possible table.</param>
/// <param name="Generation">How many times the table has been replaced.</param>
public sealed record PeerTableFill(int Peers, int Overflow, int Prefixes, int Capacity, ulong Generation);
