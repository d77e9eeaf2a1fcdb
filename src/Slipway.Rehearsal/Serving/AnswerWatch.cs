using System.Buffers.Binary;
using System.Collections.Concurrent;
using Slipway.Talos.Tls;

namespace Slipway.Rehearsal.Serving;

/// <summary>
/// Tells when the answer to a call has been sent, by the headers of the frames that go out (RFC 9113, section 4.1). Kestrel has no such
/// event: it calls a response completed while its frames still wait for another thread.
/// </summary>
internal sealed class AnswerWatch(Stream inner) : ConnectionStream
{
    private const byte Data = 0;
    private const byte Headers = 1;
    private const byte ResetStream = 3;
    private const byte EndStreamFlag = 1;

    private readonly ConcurrentDictionary<int, TaskCompletionSource> _awaited = new();
    private readonly byte[] _header = new byte[9];

    /// <summary>Bytes of the current frame that were sent. A write can end anywhere in a frame.</summary>
    private int _sent;

    private int FrameLength => _header.Length + (_sent < _header.Length ? 0 : BinaryPrimitives.ReadInt32BigEndian(_header) >>> 8);

    private bool EndsStream => _header[3] == ResetStream || (_header[3] is Data or Headers && (_header[4] & EndStreamFlag) != 0);

    /// <summary>Ask before the answer is written.</summary>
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
            var count = Math.Min(bytes.Length, FrameLength - _sent);
            if (_sent < _header.Length)
            {
                bytes[..count].CopyTo(_header.AsSpan(_sent));
            }

            bytes = bytes[count..];
            _sent += count;
            if (_sent == FrameLength)
            {
                _sent = 0;
                if (EndsStream && _awaited.TryRemove(BinaryPrimitives.ReadInt32BigEndian(_header.AsSpan(5)), out var answer))
                {
                    answer.SetResult();
                }
            }
        }
    }
}
