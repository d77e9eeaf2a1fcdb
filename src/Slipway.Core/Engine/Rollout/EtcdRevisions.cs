namespace Slipway.Core.Etcd;

/// <summary>Checks an entry of etcd's bucket "key": a revision, and a protobuf message (etcd: mvcc/revision.go, mvccpb/kv.proto).</summary>
internal static class EtcdRevisions
{
    private const int KeyLength = 17;
    private const int TombstoneKeyLength = 18;
    private const int SeparatorOffset = 8;

    // The only wire types in a KeyValue message.
    private const ulong Varint = 0;
    private const ulong LengthDelimited = 2;

    public static bool IsValid(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value) =>
        key.Length is KeyLength or TombstoneKeyLength && key[SeparatorOffset] == '_' && IsMessage(value);

    private static bool IsMessage(ReadOnlySpan<byte> rest)
    {
        while (!rest.IsEmpty)
        {
            if (ReadVarint(ref rest) is not { } tag || ReadVarint(ref rest) is not { } number)
            {
                return false;
            }

            var fieldNumber = tag >> 3;
            var wireType = tag & 7;
            var length = wireType == LengthDelimited ? number : 0;
            if (fieldNumber == 0 || wireType is not (Varint or LengthDelimited) || length > (ulong)rest.Length)
            {
                return false;
            }

            rest = rest[(int)length..];
        }

        return true;
    }

    private static ulong? ReadVarint(ref ReadOnlySpan<byte> rest)
    {
        ulong value = 0;
        for (var shift = 0; shift < 64 && !rest.IsEmpty; shift += 7)
        {
            var next = rest[0];
            rest = rest[1..];
            value |= (ulong)(next & 0x7f) << shift;
            if (next < 0x80)
            {
                return value;
            }
        }

        return null;
    }
}
