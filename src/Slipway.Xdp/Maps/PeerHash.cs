using System.Buffers.Binary;
using Slipway.Xdp.Reference;

namespace Slipway.Xdp.Maps;

/// <summary>
/// The program's hash of a source (bpf/README.md, "The hash"). The salt is random a boot, so that nobody can aim at a set.
/// </summary>
internal readonly record struct PeerHash(ulong Salt, ulong Factor)
{
    private const int Candidates = 32;

    /// <summary>A block of addresses that follow each other, and the sets of a table that they fill by half.</summary>
    private const uint Neighbours = 4096,
        Sets = 1024;

    /// <summary>A block that fills the default table by half, and how many of its addresses may find their set full.</summary>
    private const uint LargeBlock = 1 << 17,
        LargeSets = 1 << 15,
        MaxOverflow = 256;

    /// <summary>
    /// Draws several factors, and keeps the one that spreads neighbouring addresses best. One multiplication lays them on a lattice, and
    /// one random factor in ten crowds them so much that each packet costs up to three times as much. A second multiplication would
    /// slow every packet down; this costs five bits of the secret.
    /// </summary>
    public static PeerHash Draw(Func<ulong> random)
    {
        var salt = random();
        var ranked = Enumerable
            .Range(0, Candidates)
            .Select(_ => new PeerHash(salt, random() | 1))
            .OrderBy(hash => hash.CountCollisions())
            .ToList();
        // A factor that spreads a small block well can still crowd a large one so much that it does not fit.
        return ranked.FirstOrDefault(hash => hash.CountOverflow() <= MaxOverflow, ranked[0]);
    }

    public ulong Compute(AddressKey address)
    {
        if (address.IsIpv4)
        {
            return Fold(BinaryPrimitives.ReverseEndianness((uint)address.Bits) ^ Salt);
        }

        var near = Fold(BinaryPrimitives.ReverseEndianness((ulong)(address.Bits >> 64)) ^ Salt);
        return Fold(Fold(near ^ BinaryPrimitives.ReverseEndianness((ulong)address.Bits)));
    }

    /// <summary>Neighbours that find their first way in the table of peers taken, or the place of their credit.</summary>
    private int CountCollisions()
    {
        Span<bool> ways = stackalloc bool[(int)Sets * PeerImage.Ways];
        Span<bool> places = stackalloc bool[(int)Buckets.Credits];
        var collisions = 0;
        for (var address = 0u; address < Neighbours; address++)
        {
            var hash = Fold(BinaryPrimitives.ReverseEndianness(address) ^ Salt);
            collisions += CountCollision(ref ways[(int)(hash % Sets * PeerImage.Ways + (hash >> PeerImage.WayShift))]);
            collisions += CountCollision(ref places[(int)((hash >> 16) % Buckets.Credits)]);
        }

        return collisions;

        static int CountCollision(ref bool isTaken)
        {
            var collides = isTaken ? 1 : 0;
            isTaken = true;
            return collides;
        }
    }

    /// <summary>Addresses of the large block that find their set full.</summary>
    private int CountOverflow()
    {
        Span<byte> filled = stackalloc byte[(int)LargeSets];
        var overflow = 0;
        for (var address = 0u; address < LargeBlock; address++)
        {
            var set = (int)(Fold(BinaryPrimitives.ReverseEndianness(address) ^ Salt) % LargeSets);
            if (filled[set] < PeerImage.Ways)
            {
                filled[set]++;
            }
            else
            {
                overflow++;
            }
        }

        return overflow;
    }

    private ulong Fold(ulong word)
    {
        var mixed = unchecked(word * Factor);
        return mixed ^ mixed >> 32;
    }
}
