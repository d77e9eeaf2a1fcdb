using System.Buffers.Binary;
using Slipway.Xdp.Reference;

namespace Slipway.Xdp.Maps;

/// <summary>
/// The program's hash of a source address (bpf/README.md, "The hash"). The salt is random for each boot, so an attacker cannot target a
/// specific set (hash bucket) of the peer table.
/// </summary>
internal readonly record struct PeerHash(ulong Salt, ulong Factor)
{
    private const int Candidates = 32;

    /// <summary>
    /// The size of the collision test for a hash factor: 4,096 consecutive addresses are hashed into 1,024 sets of 8 slots, which half
    /// fills the table.
    /// </summary>
    private const uint Neighbours = 4096,
        Sets = 1024;

    /// <summary>
    /// The size of the overflow test for a hash factor: 131,072 consecutive addresses are hashed into the default table's 32,768 sets,
    /// which half fills it. A factor passes if at most 256 addresses find their set full.
    /// </summary>
    private const uint LargeBlock = 1 << 17,
        LargeSets = 1 << 15,
        MaxOverflow = 256;

    /// <summary>
    /// Creates a hash with a random salt and the best of 32 random factors. For speed, the hash is a single multiplication. With one factor
    /// in ten, consecutive addresses then collide so often that a packet costs up to three times as much. Choosing the best factor avoids
    /// this and reveals only five bits of the secret.
    /// </summary>
    public static PeerHash Draw(Func<ulong> random)
    {
        var salt = random();
        var ranked = Enumerable
            .Range(0, Candidates)
            .Select(_ => new PeerHash(salt, random() | 1))
            .OrderBy(hash => hash.CountCollisions())
            .ToList();
        // A factor that spreads a small block well can still make a large block overflow the table.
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

    /// <summary>
    /// Counts how often consecutive addresses collide, both in the peer table and in the per-CPU table of prepaid tokens.
    /// </summary>
    private int CountCollisions()
    {
        Span<bool> ways = stackalloc bool[(int)Sets * PeerTableImage.Ways];
        Span<bool> places = stackalloc bool[(int)Buckets.Credits];
        var collisions = 0;
        for (var address = 0u; address < Neighbours; address++)
        {
            var hash = Fold(BinaryPrimitives.ReverseEndianness(address) ^ Salt);
            collisions += CountCollision(ref ways[(int)(hash % Sets * PeerTableImage.Ways + (hash >> PeerTableImage.WayShift))]);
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

    /// <summary>Counts how many of <see cref="LargeBlock"/> consecutive addresses find their set (hash bucket) full.</summary>
    private int CountOverflow()
    {
        Span<byte> filled = stackalloc byte[(int)LargeSets];
        var overflow = 0;
        for (var address = 0u; address < LargeBlock; address++)
        {
            var set = (int)(Fold(BinaryPrimitives.ReverseEndianness(address) ^ Salt) % LargeSets);
            if (filled[set] < PeerTableImage.Ways)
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
