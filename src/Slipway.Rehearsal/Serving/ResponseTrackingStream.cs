using System.Buffers.Binary;
using System.Collections.Concurrent;
using Slipway.Talos.Tls;

namespace Slipway.Rehearsal.Serving;

/// <summary>
/// Detects when a call's response has been sent, by parsing the outgoing HTTP/2 frame headers (RFC 9113, section 4.1). Kestrel has no such
/// event: it reports a response as completed while its frames are still queued.
/// </summary>
internal sealed class ResponseTrackingStream(Stream inner) : ConnectionStream
{
    private const byte Data = 0;
    private const byte Headers = 1;
    private const byte ResetStream = 3;
    private const byte EndStreamFlag = 1;

    private readonly ConcurrentDictionary<int, TaskCompletionSource> _awaited = new();
    private readonly byte[] _header = new byte[9];

    /// <summary>Bytes of the current frame that were sent. A write can end anywhere in a frame.</summary>
    private int _sent;

    private bool HasHeader => _sent >= _header.Length;

    /// <summary>The payload length, from the first three bytes of the frame header.</summary>
    private int PayloadLength => BinaryPrimitives.ReadInt32BigEndian(_header) >>> 8;

    private byte FrameType => _header[3];

    private byte Flags => _header[4];

    private int StreamId => BinaryPrimitives.ReadInt32BigEndian(_header.AsSpan(5));

    /// <summary>
    /// The frame length as far as it is known: only the header's length until the header is complete, then header plus payload.
    /// </summary>
    private int KnownFrameLength => HasHeader ? _header.Length + PayloadLength : _header.Length;

    private bool EndsStream => FrameType == ResetStream || (FrameType is Data or Headers && (Flags & EndStreamFlag) != 0);

    /// <summary>Returns a task that completes when the stream's response has been sent. Call this before writing the response.</summary>
    public Task WhenSentAsync(int streamId) => (_awaited[streamId] = new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        inner.ReadAsync(buffer, cancellationToken);

    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        await inner.WriteAsync(buffer, cancellationToken);
        Follow(buffer.Span);
    }

    public override Task FlushAsync(CancellationToken cancellationToken) => inner.FlushAsync(cancellationToken);

    public override void Flush() => inner.Flush();

    private void Follow(ReadOnlySpan<byte> bytes)
    {
        while (!bytes.IsEmpty)
        {
            var count = Math.Min(bytes.Length, KnownFrameLength - _sent);
            if (!HasHeader)
            {
                bytes[..count].CopyTo(_header.AsSpan(_sent));
            }

            bytes = bytes[count..];
            _sent += count;
            if (_sent == KnownFrameLength)
            {
                _sent = 0;
                if (EndsStream && _awaited.TryRemove(StreamId, out var answer))
                {
                    answer.SetResult();
                }
            }
        }
    }
}
