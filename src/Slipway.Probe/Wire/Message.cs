using System.Buffers.Binary;

namespace Slipway.Probe.Wire;

/// <summary>
/// The header of every probe datagram and connection: the shared key, the message kind, and space for two numbers in the response. A
/// response is never longer than its request, so spoofed requests cannot be used for amplification.
/// </summary>
internal static class Message
{
    public const int Length = 32;

    public static byte[] Create(ulong key, MessageKind kind, int length = Length)
    {
        var message = new byte[length];
        BinaryPrimitives.WriteUInt64LittleEndian(message, key);
        message[8] = (byte)kind;
        return message;
    }

    /// <summary>Returns the kind of a message; null if it is too short or has the wrong key.</summary>
    public static MessageKind? Kind(ReadOnlySpan<byte> message, ulong key) =>
        message.Length >= Length && BinaryPrimitives.ReadUInt64LittleEndian(message) == key ? (MessageKind)message[8] : null;

    public static void WriteNumbers(Span<byte> message, long first, long second)
    {
        BinaryPrimitives.WriteInt64LittleEndian(message[16..], first);
        BinaryPrimitives.WriteInt64LittleEndian(message[24..], second);
    }

    public static (long First, long Second) Numbers(ReadOnlySpan<byte> message) =>
        (BinaryPrimitives.ReadInt64LittleEndian(message[16..]), BinaryPrimitives.ReadInt64LittleEndian(message[24..]));
}
