using System.Buffers.Binary;

namespace Slipway.Rehearsal.Clusters;

/// <summary>Writes a bolt database, which etcd's tools open and check (etcd-io/bbolt: internal/common).</summary>
internal static class BoltFile
{
    public const int Page = 4096;
    public const int MagicAt = Header;
    public const uint Magic = 0xED0CDAED;

    /// <summary>The size of a page's header, and also of a leaf's entry.</summary>
    private const int Header = 16;

    private const ushort Leaf = 0x02;
    private const ushort Meta = 0x04;
    private const ushort FreeList = 0x10;
    private const uint IsBucket = 1;

    // Pages 0 and 1 are the two copies of the meta page.
    private const ulong FreeListPage = 2;
    private const ulong RootPage = 3;

    /// <param name="buckets">The buckets, sorted by name, each with its entries sorted by key.</param>
    public static byte[] Write(params (byte[] Name, (byte[] Key, byte[] Value)[] Entries)[] buckets)
    {
        var root = new List<(byte[], byte[])>();
        var data = new List<byte>();
        var next = RootPage + 1;
        foreach (var (name, entries) in buckets)
        {
            // A bucket's value is the ID of its first page, followed by its sequence number.
            root.Add((name, Bytes(writer => Array.ForEach<ulong>([next, 0], writer.Write))));
            data.AddRange(LeafPage(next, 0, entries));
            next = RootPage + 1 + (ulong)(data.Count / Page);
        }

        return
        [
            .. MetaPage(0, next),
            .. MetaPage(1, next),
            .. Pages(FreeListPage, FreeList, 0, []),
            .. LeafPage(RootPage, IsBucket, [.. root]),
            .. data,
        ];
    }

    private static byte[] MetaPage(ulong id, ulong pages)
    {
        var meta = Bytes(writer =>
        {
            // The meta page holds the magic number, format version, page size and flags. Then follow the root bucket's page and sequence
            // number, the free list's page, the page count and the transaction ID.
            Array.ForEach<uint>([Magic, 2, Page, 0], writer.Write);
            Array.ForEach<ulong>([RootPage, 0, FreeListPage, pages, id], writer.Write);
        });
        var fnv = meta.Aggregate(0xcbf29ce484222325UL, (hash, next) => unchecked((hash ^ next) * 0x100000001b3UL));
        return Pages(id, Meta, 0, [.. meta, .. Bytes(writer => writer.Write(fnv))]);
    }

    private static byte[] LeafPage(ulong id, uint flags, (byte[] Key, byte[] Value)[] entries) =>
        Pages(
            id,
            Leaf,
            entries.Length,
            Bytes(writer =>
            {
                // Each entry stores the offset from itself to its key.
                var distance = entries.Length * Header;
                foreach (var (key, value) in entries)
                {
                    Array.ForEach<uint>([flags, (uint)distance, (uint)key.Length, (uint)value.Length], writer.Write);
                    distance += key.Length + value.Length - Header;
                }

                foreach (var (key, value) in entries)
                {
                    writer.Write(key);
                    writer.Write(value);
                }
            })
        );

    /// <summary>Builds a page, plus the overflow pages that its content needs.</summary>
    private static byte[] Pages(ulong id, ushort kind, int count, byte[] content)
    {
        var pages = new byte[(Header + content.Length + Page - 1) / Page * Page];
        BinaryPrimitives.WriteUInt64LittleEndian(pages, id);
        BinaryPrimitives.WriteUInt16LittleEndian(pages.AsSpan(8), kind);
        BinaryPrimitives.WriteUInt16LittleEndian(pages.AsSpan(10), (ushort)count);
        BinaryPrimitives.WriteInt32LittleEndian(pages.AsSpan(12), (pages.Length / Page) - 1);
        content.CopyTo(pages, Header);
        return pages;
    }

    private static byte[] Bytes(Action<BinaryWriter> write)
    {
        using var bytes = new MemoryStream();
        using var writer = new BinaryWriter(bytes);
        write(writer);
        return bytes.ToArray();
    }
}
