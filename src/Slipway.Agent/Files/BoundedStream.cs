namespace Slipway.Agent.Files;

/// <summary>A forward-only stream over untrusted input that throws when the input exceeds a size limit.</summary>
internal sealed class BoundedStream(Stream inner, int most) : Stream
{
    private const int LargestPiece = 256 << 10;

    private int _read;

    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => false;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => _read;
        set => throw new NotSupportedException();
    }

    /// <exception cref="IOException">The input, or a single value in it, is too long.</exception>
    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        // The JSON reader requests this much only after repeatedly doubling its buffer to fit a single oversized value.
        if (buffer.Length > LargestPiece)
        {
            throw new IOException($"the answer has a value of more than {LargestPiece >> 10} KiB");
        }

        var got = await inner.ReadAsync(buffer, cancellationToken);
        _read += got;
        return _read <= most ? got : throw new IOException($"the answer is longer than {most >> 20} MiB");
    }

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void Flush() { }

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();
}
