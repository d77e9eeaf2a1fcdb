using Google.Protobuf;

namespace Slipway.Rehearsal;

/// <summary>
/// Encodes single protobuf fields, for messages that have no generated class. Concatenating the fields gives the message.
/// </summary>
internal static class ProtoFields
{
    public static byte[] Bytes(int number, ReadOnlySpan<byte> value) =>
        [.. Varint(((long)number << 3) | 2), .. Varint(value.Length), .. value];

    public static byte[] Text(int number, string value) => Bytes(number, ByteString.CopyFromUtf8(value).Span);

    public static byte[] Number(int number, long value) => [.. Varint((long)number << 3), .. Varint(value)];

    private static byte[] Varint(long value)
    {
        var bytes = new byte[CodedOutputStream.ComputeInt64Size(value)];
        using var output = new CodedOutputStream(bytes);
        output.WriteInt64(value);
        return bytes;
    }
}
