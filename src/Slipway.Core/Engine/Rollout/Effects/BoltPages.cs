using System.Buffers.Binary;

namespace Slipway.Core.Etcd.Effects;

/// <summary>
/// Checks the structure of etcd's database before a restore, because Talos checks it only after the members have been wiped. The rules are
/// those of bbolt 1.4.3 (tx_check.go; the layout is in internal/common) and <see cref="EtcdRevisions"/>. bbolt has no checksum for values.
/// </summary>
internal sealed class BoltPages
{
    public const uint Magic = 0xED0CDAED;
    public const int MagicOffset = 16;

    private const uint Version = 2;
    private const int MinPageSize = 512;
    private const int MaxKeyLength = 32768;
    private const long NoFreeList = -1;
    private const uint BucketFlag = 0x01;

    private const int HeaderSize = 16;
    private const int ElementSize = 16;
    private const int BucketHeaderSize = 16;

    // Offsets in a meta page.
    private const int VersionOffset = 20;
    private const int PageSizeOffset = 24;
    private const int RootOffset = 32;
    private const int FreeListOffset = 48;
    private const int PageCountOffset = 56;
    private const int TransactionOffset = 64;
    private const int ChecksumOffset = 72;

    private readonly Stream _file;
    private readonly long _pageSize;
    private readonly HashSet<long> _accountedPages = [];
    private readonly Stack<Subtree> _pending = [];
    private long _pageCount;

    private BoltPages(Stream file)
    {
        _file = file;
        _pageSize = ReadUInt32(PageSizeOffset);
    }

    private enum PageType
    {
        Branch = 0x01,
        Leaf = 0x02,
        Meta = 0x04,
        FreeList = 0x10,
    }

    /// <summary>True if the meta pages are valid, every page is used once, and all keys are in order.</summary>
    public static bool AreWhole(Stream file)
    {
        try
        {
            new BoltPages(file).Check();
            return true;
        }
        catch (InvalidDataException)
        {
            return false;
        }
    }

    private static void Require(bool condition)
    {
        if (!condition)
        {
            throw new InvalidDataException();
        }
    }

    private static bool IsBefore(byte[] left, byte[] right) => left.AsSpan().SequenceCompareTo(right) < 0;

    private void Check()
    {
        Require(_pageSize >= MinPageSize);
        _pageCount = _file.Length / _pageSize;
        var meta = ChooseMeta();
        var usedPages = ReadInt64(meta + PageCountOffset);
        Require(usedPages <= _pageCount);
        _pageCount = usedPages;

        _pending.Push(new(OpenPage(ReadInt64(meta + RootOffset))));
        while (_pending.TryPop(out var subtree))
        {
            CheckElements(subtree);
        }

        var freeList = ReadInt64(meta + FreeListOffset);
        if (freeList != NoFreeList)
        {
            CheckFreeList(OpenPage(freeList));
        }
    }

    /// <summary>Returns the position of the newest valid meta page. Transactions write the two meta pages in turn.</summary>
    private long ChooseMeta()
    {
        Page[] pages = [OpenPage(0), OpenPage(1)];
        Require(pages.All(page => page.Type == PageType.Meta));
        var valid = pages.Select(page => page.Start).Where(IsValidMeta).ToList();
        Require(valid.Count > 0);
        return valid.MaxBy(start => ReadInt64(start + TransactionOffset));
    }

    private bool IsValidMeta(long start)
    {
        const ulong FnvOffsetBasis = 0xcbf29ce484222325;
        const ulong FnvPrime = 0x100000001b3;
        var fields = Read(start + MagicOffset, ChecksumOffset - MagicOffset);
        var checksum = fields.Aggregate(FnvOffsetBasis, (hash, next) => unchecked((hash ^ next) * FnvPrime));
        return ReadUInt32(start + MagicOffset) == Magic
            && ReadUInt32(start + VersionOffset) == Version
            && ReadInt64(start + ChecksumOffset) == unchecked((long)checksum);
    }

    private void CheckElements(Subtree subtree)
    {
        var page = subtree.Page;
        Require(page.Type is PageType.Branch or PageType.Leaf);
        // Visit the elements in reverse order, because each key is the upper bound of the preceding element.
        var upperBound = subtree.UpperBound;
        for (var index = page.Count - 1; index >= 0; index--)
        {
            var element = page.Start + HeaderSize + (index * ElementSize);
            var key = page.Type == PageType.Branch ? VisitBranchElement(subtree, element, upperBound) : VisitLeafElement(subtree, element);
            Require(upperBound is null || IsBefore(key, upperBound));
            Require(subtree.LowerBound is null || !IsBefore(key, subtree.LowerBound));
            upperBound = key;
        }
    }

    /// <summary>Queues the element's child page, and returns its key.</summary>
    private byte[] VisitBranchElement(Subtree parent, long element, byte[]? upperBound)
    {
        var key = ReadKey(parent.Page, start: element + ReadUInt32(element), length: ReadUInt32(element + 4));
        var child = OpenPage(ReadInt64(element + 8));
        _pending.Push(new(child, key, upperBound, parent.HasRevisions));
        return key;
    }

    /// <summary>Queues the element's bucket if it has one, and returns its key.</summary>
    private byte[] VisitLeafElement(Subtree parent, long element)
    {
        var page = parent.Page;
        var flags = ReadUInt32(element);
        var keyStart = element + ReadUInt32(element + 4);
        var key = ReadKey(page, keyStart, length: ReadUInt32(element + 8));
        var valueStart = keyStart + key.Length;
        var valueEnd = valueStart + ReadUInt32(element + 12);
        Require(valueEnd <= page.End);
        if (parent.HasRevisions)
        {
            var length = valueEnd - valueStart;
            Require(length <= Array.MaxLength && EtcdRevisions.IsValid(key, Read(valueStart, (int)length)));
        }

        if ((flags & BucketFlag) == 0)
        {
            return key;
        }

        var root = ReadInt64(valueStart);
        // A small bucket has its only leaf inside the value.
        var isInline = root == 0;
        var bucket = isInline ? ReadHeader(valueStart + BucketHeaderSize, valueEnd) : OpenPage(root);
        Require(!isInline || bucket.Type == PageType.Leaf);
        _pending.Push(new(bucket, HasRevisions: key.AsSpan().SequenceEqual("key"u8)));
        return key;
    }

    /// <summary>Checks that the free list has exactly the pages that the tree does not use.</summary>
    private void CheckFreeList(Page page)
    {
        Require(page.Type == PageType.FreeList);
        var first = page.Start + HeaderSize;
        long count = page.Count;
        if (count == ushort.MaxValue)
        {
            // A long list stores its length as the first entry.
            count = ReadInt64(first);
            first += sizeof(long);
        }

        for (var index = 0L; index < count; index++)
        {
            Account(ReadInt64(first + (index * sizeof(long))));
        }

        Require(_accountedPages.Count == _pageCount);
    }

    /// <summary>Reads a page's header, and accounts for the page and its overflow pages.</summary>
    private Page OpenPage(long id)
    {
        Account(id);
        var start = id * _pageSize;
        Require(ReadInt64(start) == id);
        var lastId = id + ReadUInt32(start + 12);
        for (var overflow = id + 1; overflow <= lastId; overflow++)
        {
            Account(overflow);
        }

        return ReadHeader(start, end: (lastId + 1) * _pageSize);
    }

    private void Account(long id) => Require(id >= 0 && id < _pageCount && _accountedPages.Add(id));

    private Page ReadHeader(long start, long end) => new(start, end, (PageType)ReadUInt16(start + 8), Count: ReadUInt16(start + 10));

    private byte[] ReadKey(Page page, long start, uint length)
    {
        Require(length is > 0 and <= MaxKeyLength && start + length <= page.End);
        return Read(start, (int)length);
    }

    private ushort ReadUInt16(long position) => BinaryPrimitives.ReadUInt16LittleEndian(Read(position, sizeof(ushort)));

    private uint ReadUInt32(long position) => BinaryPrimitives.ReadUInt32LittleEndian(Read(position, sizeof(uint)));

    private long ReadInt64(long position) => BinaryPrimitives.ReadInt64LittleEndian(Read(position, sizeof(long)));

    private byte[] Read(long position, int length)
    {
        var bytes = new byte[length];
        _file.Position = position;
        Require(_file.ReadAtLeast(bytes, length, throwOnEndOfStream: false) == length);
        return bytes;
    }

    /// <summary>A page with its overflow pages. Start and end are positions in the file.</summary>
    private sealed record Page(long Start, long End, PageType Type, int Count);

    /// <summary>A page and the range of keys that its parent assigns to it. The lower bound is inclusive.</summary>
    private sealed record Subtree(Page Page, byte[]? LowerBound = null, byte[]? UpperBound = null, bool HasRevisions = false);
}
